# Runs the checks that are too slow for every change: the race detector, network namespaces, hostile peers and others.
name: nightly
on:
  schedule:
    - cron: "11 1 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
          cache-dependency-path: |
            go.sum
            tools/go.sum
      - uses: actions/setup-node@v6
        with:
          node-version: "24"
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/run --nightly
