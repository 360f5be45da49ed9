# Runs networks on a real Solana validator once a week. To build the validator takes an hour, so its binary is kept between runs.
name: validator
on:
  schedule:
    - cron: "7 3 * * 0"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/tools
      - uses: actions/cache@v6
        with:
          path: program/validator
          key: validator-4.2.2
      - run: make validator-test
