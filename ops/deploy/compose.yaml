# Four nodes on one machine, of a network that is there already: observers, or members whose keys its founders know.
#   docker load -i dist/paradox-0.13.0-dev-linux-amd64.image.tar      what `make image` left
#   PARADOX_NETWORK_FILE=$PWD/network.json docker compose -f ops/deploy/compose.yaml up -d
#   docker compose -f ops/deploy/compose.yaml exec node1 /paradox status
# http://127.0.0.1:3000 has Grafana with the dashboard of ../dashboard.json, http://127.0.0.1:9090 Prometheus with the rules of ../alerts.yml.
# Keys are made on each volume at the first start and lie nowhere else. `docker compose down --volumes` deletes them.
name: paradox

x-node: &node
  image: ghcr.io/phantom-paradox/paradox:${PARADOX_VERSION:-0.13.0-dev}
  restart: unless-stopped
  stop_grace_period: 30s # a node that votes finishes what it has promised; it needs a second
  user: "65532:65532"
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  tmpfs: ["/tmp:mode=1777,size=64m"]
  mem_limit: 1g
  pids_limit: 512
  configs:
    - source: network
      target: /etc/paradox/network.json
  healthcheck:
    test: ["CMD", "/paradox", "health"]
    interval: 30s
    timeout: 10s
    start_period: 60s
    retries: 3
  logging:
    driver: json-file
    options: { max-size: 20m, max-file: "5" }

services:
  node1:
    <<: *node
    volumes: ["node1:/data"]
    ports: ["127.0.0.1:8081:8080", "4001:4001/tcp", "4001:4001/udp"]
  node2:
    <<: *node
    volumes: ["node2:/data"]
    ports: ["127.0.0.1:8082:8080", "4002:4001/tcp", "4002:4001/udp"]
  node3:
    <<: *node
    volumes: ["node3:/data"]
    ports: ["127.0.0.1:8083:8080", "4003:4001/tcp", "4003:4001/udp"]
  node4:
    <<: *node
    volumes: ["node4:/data"]
    ports: ["127.0.0.1:8084:8080", "4004:4001/tcp", "4004:4001/udp"]

  prometheus:
    image: prom/prometheus:v3.16.0
    restart: unless-stopped
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    command: ["--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/prometheus", "--storage.tsdb.retention.time=30d", "--storage.tsdb.retention.size=2GB"]
    volumes: ["prometheus:/prometheus"]
    ports: ["127.0.0.1:9090:9090"]
    configs:
      - source: prometheus
        target: /etc/prometheus/prometheus.yml
      - source: alerts
        target: /etc/prometheus/alerts.yml
  grafana:
    image: grafana/grafana:13.3.3
    restart: unless-stopped
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    tmpfs: ["/tmp:mode=1777,size=64m"]
    environment: # everyone on this machine can read, no one can sign in: the first password would be "admin"
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_BASIC_ENABLED: "false"
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_PLUGINS_PREINSTALL_DISABLED: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/paradox.json
    volumes: ["grafana:/var/lib/grafana"]
    ports: ["127.0.0.1:3000:3000"]
    configs:
      - source: datasource
        target: /etc/grafana/provisioning/datasources/paradox.yml
      - source: dashboards
        target: /etc/grafana/provisioning/dashboards/paradox.yml
      - source: dashboard
        target: /etc/grafana/dashboards/paradox.json

volumes:
  node1:
  node2:
  node3:
  node4:
  prometheus:
  grafana:

configs:
  prometheus:
    file: monitoring/prometheus.yml
  alerts:
    file: ../alerts.yml
  datasource:
    file: monitoring/datasource.yml
  dashboards:
    file: monitoring/dashboards.yml
  dashboard:
    file: ../dashboard.json
  network:
    file: ${PARADOX_NETWORK_FILE:?set it to the absolute path of the network file}
