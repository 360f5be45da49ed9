# Fuzzes every target for three minutes each night. Every change runs their seeds and past findings.
name: fuzz
on:
  schedule:
    - cron: "23 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
      - run: make fuzz FUZZTIME=3m
      - uses: actions/upload-artifact@v6 # a finding is an input that the change which mends it adds to the tests
        if: failure()
        with:
          name: findings
          path: "**/testdata/fuzz/**"
