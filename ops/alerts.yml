# Alerts of a node's metrics, for Prometheus; each links to the page with the remedies. `make alerts` checks them with promtool.
groups:
  - name: paradox
    rules:
      - alert: ParadoxSlowStart
        expr: 'paradox_start_seconds > 2'
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }}: took {{ $value | humanize }} s to start'
          description: 'The node took more than two seconds from its start until it served.'
          runbook_url: https://github.com/phantom-paradox/paradox/blob/main/docs/runbooks/slow-start.md
      # Prometheus 2 stores the bucket as le="5", and Prometheus 3 as le="5.0".
      - alert: ParadoxNettingSlow
        expr: 'increase(paradox_netting_seconds_count[10m]) - on(instance, job, step) sum without (le) (increase(paradox_netting_seconds_bucket{le=~"5|5.0"}[10m])) > 0'
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }}: netting ({{ $labels.step }}) took more than 5 s'
          description: 'Netting a batch took more than five seconds.'
          runbook_url: https://github.com/phantom-paradox/paradox/blob/main/docs/runbooks/netting-slow.md
      - alert: ParadoxFailover
        expr: 'increase(paradox_rpc_failovers_total[10m]) > 0 or increase(paradox_view_changes_total[10m]) > 3'
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }}: something had to stand in, {{ $value | humanize }} times in 10 minutes'
          description: 'Solana endpoints failed and others answered for them, or leaders failed and the next led.'
          runbook_url: https://github.com/phantom-paradox/paradox/blob/main/docs/runbooks/failover.md
      - alert: ParadoxGatewayFailures
        expr: 'increase(paradox_ipfs_gateway_failures_total[10m]) >= 3'
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }}: IPFS gateways failed {{ $value | humanize }} times in 10 minutes'
          description: 'Blocks that no peer had were asked of gateways, and those did not give them.'
          runbook_url: https://github.com/phantom-paradox/paradox/blob/main/docs/runbooks/ipfs-gateway.md
      - alert: ParadoxPinningLag
        expr: 'paradox_pinning_waiting_seconds > 3600'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }}: {{ $labels.service }} lacks settled batches for {{ $value | humanizeDuration }}'
          description: 'A remote pinning service has not got a settled batch for more than an hour.'
          runbook_url: https://github.com/phantom-paradox/paradox/blob/main/docs/runbooks/pinning.md
      - alert: ParadoxErrors
        expr: 'sum by (instance, job) (rate(paradox_http_requests_total{status=~"5..",route!="GET /readyz",route!="GET /health"}[10m])) / sum by (instance, job) (rate(paradox_http_requests_total[10m])) > 0.05'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }}: {{ $value | humanizePercentage }} of requests fail'
          description: 'More than five in a hundred HTTP requests were answered with a server''s error.'
          runbook_url: https://github.com/phantom-paradox/paradox/blob/main/docs/runbooks/errors.md
      - alert: ParadoxStorageFailure
        expr: 'increase(paradox_storage_failures_total[10m]) > 0 or paradox_disk_free_bytes < paradox_disk_least_bytes'
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }}: the disk does not take writes'
          description: 'The node could not write. It acknowledges nothing that is not on disk, so it takes no intents and does not vote.'
          runbook_url: https://github.com/phantom-paradox/paradox/blob/main/docs/runbooks/storage-failure.md
      - alert: ParadoxNoPeers
        expr: 'paradox_peers == 0'
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }}: has no peers'
          description: 'The node has no peers: it sees no intents, no votes and no batches of others.'
          runbook_url: https://github.com/phantom-paradox/paradox/blob/main/docs/runbooks/no-peers.md
      - alert: ParadoxMissedRounds
        expr: '(increase(paradox_heights_unsigned_total[30m]) > 0.9 * (increase(paradox_heights_signed_total[30m]) + increase(paradox_heights_unsigned_total[30m])) and increase(paradox_heights_unsigned_total[30m]) >= 5) or (paradox_member == 1 and paradox_voting == 0)'
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }}: does not take part in rounds'
          description: 'This member''s signature is missing from nearly every certificate, or it does not vote at all.'
          runbook_url: https://github.com/phantom-paradox/paradox/blob/main/docs/runbooks/missed-rounds.md
      - alert: ParadoxUndecided
        expr: 'paradox_health{check="rounds"} > 0'
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }}: the committee does not decide'
          description: 'A height goes on and on after its first leader failed: too few members take part. Nothing settles, and no funds are lost.'
          runbook_url: https://github.com/phantom-paradox/paradox/blob/main/docs/runbooks/undecided.md
      - alert: ParadoxVoid
        expr: 'paradox_health{check="voids"} > 0'
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }}: confirmations have become void'
          description: 'Confirmed intents did not settle in their height. A payee may have delivered goods for a payment that never settles.'
          runbook_url: https://github.com/phantom-paradox/paradox/blob/main/docs/runbooks/voids.md
      - alert: ParadoxVersions
        expr: 'paradox_health{check="versions"} == 2'
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }}: cannot reach the committee because of protocol versions'
          description: 'So many members share no protocol version with this node that the others are not a quorum.'
          runbook_url: https://github.com/phantom-paradox/paradox/blob/main/docs/runbooks/versions.md
      - alert: ParadoxSettlementLag
        expr: 'paradox_settlement_waiting_seconds > 120'
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }}: a height has waited for its settlement for {{ $value | humanizeDuration }}'
          description: 'A decided height has not been settled on chain for more than two minutes. The next height does not begin before.'
          runbook_url: https://github.com/phantom-paradox/paradox/blob/main/docs/runbooks/settlement-lag.md
      - alert: ParadoxLowSOL
        expr: 'paradox_fee_payer_lamports < 50e6'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }}: the fee payer has {{ $value | humanize }} lamports left'
          description: 'The fee payer has less than 0.05 SOL: some thousands of heights.'
          runbook_url: https://github.com/phantom-paradox/paradox/blob/main/docs/runbooks/low-sol.md
      - alert: ParadoxClockDrift
        expr: 'abs(paradox_clock_offset_seconds) > 1'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }}: the clock is off by {{ $value | humanize }} s'
          description: 'The machine''s clock is off by more than a second. From about two seconds on, the node and the other members can refuse each other''s proposals. At five it reports itself unhealthy.'
          runbook_url: https://github.com/phantom-paradox/paradox/blob/main/docs/runbooks/clock-drift.md
      - alert: ParadoxDiskLow
        expr: 'paradox_disk_free_bytes < 8 * paradox_disk_least_bytes or predict_linear(paradox_disk_free_bytes[6h], 86400) < paradox_disk_least_bytes'
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }}: {{ $value | humanize1024 }}B free, now or within a day'
          description: 'The volume of the database is nearly full, or will be within a day. Below `paradox_disk_least_bytes` the node writes nothing.'
          runbook_url: https://github.com/phantom-paradox/paradox/blob/main/docs/runbooks/disk-low.md
      - alert: ParadoxWebhook
        expr: 'paradox_webhook_failing_seconds > 600 or paradox_webhook_missed_heights > 0'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }}: the webhook does not deliver all heights'
          description: 'The webhook has failed for ten minutes, or heights that it has not delivered are no longer on the node.'
          runbook_url: https://github.com/phantom-paradox/paradox/blob/main/docs/runbooks/webhook.md
      - alert: ParadoxMemberAbsent
        expr: 'paradox_committee_absent_since and ignoring (member, check) paradox_health{check="committee"} > 0'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }}: {{ $labels.member }} has been absent since {{ $value | humanizeTimestamp }}'
          description: 'The margin of members that can still fail is {{ range printf "paradox_committee_margin{instance=%q}" $labels.instance | query }}{{ .Value }}{{ end }}. A committee without a quorum cannot change.'
          runbook_url: https://github.com/phantom-paradox/paradox/blob/main/docs/runbooks/committee.md
      # In a job of another name, a target is a node if it has shown a node's metrics within a week.
      - alert: ParadoxDown
        expr: 'up{job="paradox"} == 0 or (up == 0 and on (instance, job) last_over_time(paradox_synced[7d]))'
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }}: does not answer'
          description: 'Prometheus cannot read the metrics of this node, so no other alert can fire for it.'
          runbook_url: https://github.com/phantom-paradox/paradox/blob/main/docs/runbooks/down.md
      - alert: ParadoxNotSynced
        expr: 'paradox_synced == 0'
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }}: is not in sync'
          description: 'The node lacks settled heights or does not follow the vault, so its answers can be out of date.'
          runbook_url: https://github.com/phantom-paradox/paradox/blob/main/docs/runbooks/not-synced.md
      # These two cover every check, except those for which an alert above fires sooner at any fault.
      - alert: ParadoxUnhealthy
        expr: 'paradox_health{check!~"rounds|voids"} == 2'
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }}: the check {{ $labels.check }} is unhealthy'
          description: '`paradox health` has the cause and the remedy.'
          runbook_url: https://github.com/phantom-paradox/paradox/blob/main/docs/runbooks/unhealthy.md
      - alert: ParadoxDegraded
        expr: 'paradox_health{check!~"rounds|voids"} > 0'
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }}: the check {{ $labels.check }} has not been healthy for 15 minutes'
          description: '`paradox health` has the cause and the remedy.'
          runbook_url: https://github.com/phantom-paradox/paradox/blob/main/docs/runbooks/degraded.md
