# Each alert fires on what it is for, and is silent on a node that is well. `make alerts` runs these tests with promtool.
# Write bounds of buckets as Prometheus 2 stores them, such as le="5". The tests run again with those of Prometheus 3, le="5.0".
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: a node that is well
    interval: 1m
    input_series:
      - series: 'paradox_start_seconds{instance="n",job="paradox"}'
        values: '1x60'
      - series: 'paradox_netting_seconds_count{instance="n",job="paradox",step="execute"}'
        values: '0+10x60'
      - series: 'paradox_netting_seconds_bucket{instance="n",job="paradox",step="execute",le="5"}'
        values: '0+10x60'
      - series: 'paradox_rpc_failovers_total{instance="n",job="paradox"}'
        values: '0x60'
      - series: 'paradox_view_changes_total{instance="n",job="paradox"}'
        values: '0+0.1x60'
      - series: 'paradox_ipfs_gateway_failures_total{instance="n",job="paradox"}'
        values: '0+0.05x60'
      - series: 'paradox_http_requests_total{instance="n",job="paradox",route="GET /api/status",status="200"}'
        values: '0+100x60'
      - series: 'paradox_http_requests_total{instance="n",job="paradox",route="GET /api/status",status="500"}'
        values: '0+1x60'
      - series: 'paradox_http_requests_total{instance="n",job="paradox",route="GET /readyz",status="503"}'
        values: '0+60x60'
      - series: 'paradox_storage_failures_total{instance="n",job="paradox"}'
        values: '0x60'
      - series: 'paradox_disk_free_bytes{instance="n",job="paradox"}'
        values: '9e9x60'
      - series: 'paradox_disk_least_bytes{instance="n",job="paradox"}'
        values: '2e8x60'
      - series: 'paradox_peers{instance="n",job="paradox"}'
        values: '3x60'
      - series: 'paradox_heights_signed_total{instance="n",job="paradox"}'
        values: '0+2x60'
      - series: 'paradox_heights_unsigned_total{instance="n",job="paradox"}'
        values: '0+1x60'
      - series: 'paradox_member{instance="n",job="paradox"}'
        values: '1x60'
      - series: 'paradox_voting{instance="n",job="paradox"}'
        values: '1x60'
      - series: 'paradox_settlement_waiting_seconds{instance="n",job="paradox"}'
        values: '13x60'
      - series: 'paradox_fee_payer_lamports{instance="n",job="paradox"}'
        values: '1e9x60'
      - series: 'paradox_clock_offset_seconds{instance="n",job="paradox"}'
        values: '-0.2x60'
      - series: 'up{instance="n",job="paradox"}'
        values: '1x20 0 1x40'
      - series: 'up{instance="other",job="database"}'
        values: '0x60'
      - series: 'paradox_synced{instance="n",job="paradox"}'
        values: '1x46 0x3 1x10'
      - series: 'paradox_health{check="sync",instance="n",job="paradox"}'
        values: '0x40 1x10 0x10'
      - series: 'paradox_health{check="peers",instance="n",job="paradox"}'
        values: '0x46 2x3 0x10'
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"}) or vector(0)
        eval_time: 50m
        exp_samples: [{labels: '{}', value: 0}]
  - name: ParadoxSlowStart 1
    interval: 1m
    input_series:
      - series: 'paradox_start_seconds{instance="n",job="paradox"}'
        values: '2.5x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxSlowStart",instance="n"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="ParadoxSlowStart"}', value: 1}]
  - name: ParadoxNettingSlow 1
    interval: 1m
    input_series:
      - series: 'paradox_netting_seconds_count{instance="n",job="paradox",step="execute"}'
        values: '0+10x60'
      - series: 'paradox_netting_seconds_bucket{instance="n",job="paradox",step="execute",le="5"}'
        values: '0+9x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxNettingSlow",instance="n"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="ParadoxNettingSlow"}', value: 1}]
  - name: ParadoxFailover 1
    interval: 1m
    input_series:
      - series: 'paradox_rpc_failovers_total{instance="n",job="paradox"}'
        values: '0+1x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxFailover",instance="n"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="ParadoxFailover"}', value: 1}]
  - name: ParadoxFailover 2
    interval: 1m
    input_series:
      - series: 'paradox_view_changes_total{instance="n",job="paradox"}'
        values: '0+1x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxFailover",instance="n"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="ParadoxFailover"}', value: 1}]
  - name: ParadoxGatewayFailures 1
    interval: 1m
    input_series:
      - series: 'paradox_ipfs_gateway_failures_total{instance="n",job="paradox"}'
        values: '0+0.5x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxGatewayFailures",instance="n"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="ParadoxGatewayFailures"}', value: 1}]
  - name: ParadoxPinningLag 1
    interval: 1m
    input_series:
      - series: 'paradox_pinning_waiting_seconds{instance="n",job="paradox",service="pin.example"}'
        values: '3000+60x60'
      - series: 'paradox_pinning_waiting_seconds{instance="n",job="paradox",service="good.example"}'
        values: '0x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxPinningLag",instance="n"})
        eval_time: 12m
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxPinningLag",instance="n"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="ParadoxPinningLag"}', value: 1}]
  - name: ParadoxErrors 1
    interval: 1m
    input_series:
      - series: 'paradox_http_requests_total{instance="n",job="paradox",route="GET /api/status",status="200"}'
        values: '0+90x60'
      - series: 'paradox_http_requests_total{instance="n",job="paradox",route="GET /api/status",status="500"}'
        values: '0+10x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxErrors",instance="n"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="ParadoxErrors"}', value: 1}]
  - name: ParadoxStorageFailure 1
    interval: 1m
    input_series:
      - series: 'paradox_storage_failures_total{instance="n",job="paradox"}'
        values: '0+1x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxStorageFailure",instance="n"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="ParadoxStorageFailure"}', value: 1}]
  - name: ParadoxStorageFailure 2
    interval: 1m
    input_series:
      - series: 'paradox_disk_free_bytes{instance="n",job="paradox"}'
        values: '1e8x60'
      - series: 'paradox_disk_least_bytes{instance="n",job="paradox"}'
        values: '2e8x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxStorageFailure",instance="n"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="ParadoxStorageFailure"}', value: 1}]
  - name: ParadoxNoPeers 1
    interval: 1m
    input_series:
      - series: 'paradox_peers{instance="n",job="paradox"}'
        values: '0x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxNoPeers",instance="n"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="ParadoxNoPeers"}', value: 1}]
  - name: ParadoxMissedRounds 1
    interval: 1m
    input_series:
      - series: 'paradox_heights_signed_total{instance="n",job="paradox"}'
        values: '0x60'
      - series: 'paradox_heights_unsigned_total{instance="n",job="paradox"}'
        values: '0+1x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxMissedRounds",instance="n"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="ParadoxMissedRounds"}', value: 1}]
  - name: ParadoxMissedRounds 2
    interval: 1m
    input_series:
      - series: 'paradox_member{instance="n",job="paradox"}'
        values: '1x60'
      - series: 'paradox_voting{instance="n",job="paradox"}'
        values: '0x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxMissedRounds",instance="n"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="ParadoxMissedRounds"}', value: 1}]
  - name: ParadoxUndecided 1
    interval: 1m
    input_series:
      - series: 'paradox_health{instance="n",job="paradox",check="rounds"}'
        values: '0x30 1x30'
      - series: 'paradox_health{instance="n",job="paradox",check="disk"}'
        values: '2x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxUndecided",instance="n"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="ParadoxUndecided"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxUndecided",instance="n"})
        eval_time: 25m
        exp_samples: []
  - name: ParadoxVersions 1
    interval: 1m
    input_series:
      - series: 'paradox_health{instance="n",job="paradox",check="versions"}'
        values: '1x30 2x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxVersions",instance="n"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="ParadoxVersions"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxVersions",instance="n"})
        eval_time: 25m
        exp_samples: []
  - name: ParadoxSettlementLag 1
    interval: 1m
    input_series:
      - series: 'paradox_settlement_waiting_seconds{instance="n",job="paradox"}'
        values: '0+30x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxSettlementLag",instance="n"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="ParadoxSettlementLag"}', value: 1}]
  - name: ParadoxLowSOL 1
    interval: 1m
    input_series:
      - series: 'paradox_fee_payer_lamports{instance="n",job="paradox"}'
        values: '4e7x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxLowSOL",instance="n"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="ParadoxLowSOL"}', value: 1}]
  - name: ParadoxClockDrift 1
    interval: 1m
    input_series:
      - series: 'paradox_clock_offset_seconds{instance="n",job="paradox"}'
        values: '-1.5x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxClockDrift",instance="n"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="ParadoxClockDrift"}', value: 1}]
  - name: ParadoxClockDrift 2
    interval: 1m
    input_series:
      - series: 'paradox_clock_offset_seconds{instance="n",job="paradox"}'
        values: '3x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxClockDrift",instance="n"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="ParadoxClockDrift"}', value: 1}]
  - name: ParadoxDiskLow 1
    interval: 1m
    input_series:
      - series: 'paradox_disk_free_bytes{instance="n",job="paradox"}'
        values: '1e9x60'
      - series: 'paradox_disk_least_bytes{instance="n",job="paradox"}'
        values: '2e8x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxDiskLow",instance="n"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="ParadoxDiskLow"}', value: 1}]
  - name: ParadoxDiskLow 2
    interval: 1m
    input_series:
      - series: 'paradox_disk_free_bytes{instance="n",job="paradox"}'
        values: '9e9-1e7x60'
      - series: 'paradox_disk_least_bytes{instance="n",job="paradox"}'
        values: '2e8x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxDiskLow",instance="n"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="ParadoxDiskLow"}', value: 1}]
  - name: ParadoxVoid 1
    interval: 1m
    input_series:
      - series: 'paradox_health{check="voids",instance="n",job="paradox"}'
        values: '1x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxVoid",instance="n"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="ParadoxVoid"}', value: 1}]
  - name: ParadoxWebhook 1
    interval: 1m
    input_series:
      - series: 'paradox_webhook_failing_seconds{instance="n",job="paradox"}'
        values: '0+60x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxWebhook",instance="n"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="ParadoxWebhook"}', value: 1}]
  - name: ParadoxWebhook 2
    interval: 1m
    input_series:
      - series: 'paradox_webhook_missed_heights{instance="n",job="paradox"}'
        values: '3x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxWebhook",instance="n"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="ParadoxWebhook"}', value: 1}]
  - name: ParadoxMemberAbsent 1
    interval: 1m
    input_series:
      - series: 'paradox_committee_absent_since{member="dave",instance="n",job="paradox"}'
        values: '60x60'
      - series: 'paradox_committee_margin{instance="n",job="paradox"}'
        values: '1x30 0x30'
      - series: 'paradox_health{check="committee",instance="n",job="paradox"}'
        values: '0x30 1x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="ParadoxMemberAbsent",instance="n"})
        eval_time: 20m
        exp_samples: []
    alert_rule_test:
      - alertname: ParadoxMemberAbsent
        eval_time: 50m
        exp_alerts:
          - exp_labels: {severity: warning, member: dave, instance: n, job: paradox}
            exp_annotations:
              summary: 'n: dave has been absent since 1970-01-01 00:01:00 +0000 UTC'
              description: 'The margin of members that can still fail is 0. A committee without a quorum cannot change.'
              runbook_url: https://github.com/phantom-paradox/paradox/blob/main/docs/runbooks/committee.md
  - name: ParadoxDown, for a node that has never answered
    interval: 1m
    input_series:
      - series: 'up{instance="n",job="paradox"}'
        values: '0x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxDown",instance="n"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxDown",instance="n"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="ParadoxDown"}', value: 1}]
  - name: ParadoxDown, in a job of another name
    interval: 1m
    input_series:
      - series: 'up{instance="n",job="pods"}'
        values: '1x10 0x200'
      - series: 'paradox_synced{instance="n",job="pods"}'
        values: '1x10 stale'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxDown",instance="n"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxDown",instance="n"})
        eval_time: 3h
        exp_samples: [{labels: '{alertname="ParadoxDown"}', value: 1}]
  - name: ParadoxNotSynced 1
    interval: 1m
    input_series:
      - series: 'paradox_synced{instance="n",job="paradox"}'
        values: '1x10 0x50'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxNotSynced",instance="n"})
        eval_time: 15m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxNotSynced",instance="n"})
        eval_time: 16m
        exp_samples: [{labels: '{alertname="ParadoxNotSynced"}', value: 1}]
  - name: ParadoxUnhealthy, for any check
    interval: 1m
    input_series:
      - series: 'paradox_health{check="new",instance="n",job="paradox"}'
        values: '1x30 2x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxUnhealthy",instance="n"})
        eval_time: 30m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxUnhealthy",instance="n"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="ParadoxUnhealthy"}', value: 1}]
  - name: ParadoxDegraded, for any check
    interval: 1m
    input_series:
      - series: 'paradox_health{check="new",instance="n",job="paradox"}'
        values: '0x30 1x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxDegraded",instance="n"})
        eval_time: 40m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxDegraded",instance="n"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="ParadoxDegraded"}', value: 1}]
  - name: ParadoxDegraded, for a check that alternates with unhealthy
    interval: 1m
    input_series:
      - series: 'paradox_health{check="chain",instance="n",job="paradox"}'
        values: '1x3 2x3 1x3 2x3 1x3 2x3'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="ParadoxDegraded",instance="n"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="ParadoxDegraded"}', value: 1}]
