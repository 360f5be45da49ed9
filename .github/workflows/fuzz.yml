# Divides four hours among the fuzz targets each night. Every change runs their seeds and past findings.
name: fuzz
on:
  schedule:
    - cron: "23 2 * * *"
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
      - run: make fuzz FUZZMINUTES=240 # the rest of the job's time is for compiling
      - uses: actions/upload-artifact@v7 # a finding is an input that the change which mends it adds to the tests
        if: failure()
        with:
          name: findings
          path: "**/testdata/fuzz/**"
