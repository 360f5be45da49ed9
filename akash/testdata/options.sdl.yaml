# What Akash's schema allows besides that which `paradox akash sdl` writes. akash/sdl/check.mjs checks it too.
version: "2.0"
endpoints:
  p2p: {kind: ip}
services:
  node:
    image: registry.example.com/you/paradox:0.13.0
    credentials: {host: registry.example.com, username: you, password: an-example, email: you@example.com}
    args: [run, --init]
    expose:
      - port: 8080
        as: 80
        accept: [pay.example.com]
        http_options: {max_body_size: 2097152, next_cases: ["off"]}
        to: [{global: true}]
      - {port: 4001, proto: TCP, to: [{global: true, ip: p2p}]}
      - {port: 6060, to: [{service: node}]}
    params:
      permissions: {read: [logs]}
      storage:
        data: {mount: /data}
profiles:
  compute:
    node:
      resources:
        cpu: {units: 500m, attributes: {arch: amd64}}
        gpu: {units: 0}
        memory: {size: 1.5Gi}
        storage: {name: data, size: 10G, attributes: {persistent: "true", class: beta3}}
  placement:
    europe:
      attributes: {region: eu-west}
      signedBy: {anyOf: [akash1auditor000000000000000000000000000000000]}
      pricing:
        node: {denom: uact, amount: "38"}
deployment:
  node:
    europe: {profile: node, count: 1}
