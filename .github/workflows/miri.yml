# Runs the vault program's unit tests under Miri once a week: the nightly toolchain that it needs takes longer to install than a change should wait.
name: miri
on:
  schedule:
    - cron: "37 3 * * 0"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - run: make miri
