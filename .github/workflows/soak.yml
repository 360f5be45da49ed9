# Lets the nodes of a network come and go for an hour once a week, while wallets pay each other.
name: soak
on:
  schedule:
    - cron: "23 4 * * 6"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/tools
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: make soak DURATION=1h
      - run: make volume
