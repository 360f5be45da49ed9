# A node on Akash (SDL 2.0), with an address of its own for peers: docs/akash.md. ops/deploy/no-ip.sdl.yaml is the variant without.
# Keys are made on the volume at the first start and never leave it. This file holds no secret, because the
# provider can read all of it.
version: "2.0"

endpoints:
  p2p:
    kind: ip

services:
  node:
    image: ghcr.io/phantom-paradox/paradox:0.13.0
    command:
      - /paradox
    args:
      - run
      - --init
    env:
      - PARADOX_HOME=/data/paradox
      # Replace the path with the address of a node, and add the network's hash as PARADOX_HASH:
      # `paradox akash sdl --network URL --hash HASH` does both. The project's image has no network file.
      - PARADOX_NETWORK=/etc/paradox/network.json
      - PARADOX_API_LISTEN=0.0.0.0:8080
      - PARADOX_P2P_LISTEN=/ip4/0.0.0.0/tcp/4001,/ip4/0.0.0.0/udp/4001/quic-v1
      - PARADOX_ADMIN_LISTEN=127.0.0.1:6060 # not open to others: for paradox move out, and snapshots
      - PARADOX_LOG_FORMAT=json
      - PARADOX_STAY_UP=true # the shell and updates need a running container, also if the node fails
    expose:
      - port: 8080
        as: 80
        proto: tcp
        to:
          - global: true
      - port: 4001
        as: 4001
        proto: tcp
        to:
          - global: true
            ip: p2p
      - port: 4001
        as: 4001
        proto: udp
        to:
          - global: true
            ip: p2p
    params:
      storage:
        data:
          mount: /data
          readOnly: false

profiles:
  compute:
    node:
      resources:
        cpu:
          units: 1
        memory:
          size: 1Gi
        storage:
          - size: 512Mi
          - name: data
            size: 10Gi
            attributes:
              persistent: true
              class: beta3
  placement:
    anywhere:
      pricing:
        node:
          denom: uact
          amount: 38 # the most that a block may cost: twice what providers ask, $16 a month

deployment:
  node:
    anywhere:
      profile: node
      count: 1
