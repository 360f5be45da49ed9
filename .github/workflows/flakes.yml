# Runs every test fifty times a week, half of the runs on one processor, and lists the tests that do not always pass.
name: flakes
on:
  schedule:
    - cron: "41 1 * * 6"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]
        race: ["", "-race"]
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/tools
      - run: make flakes RUNS=5 RACE=${{ matrix.race }}

  shuffle:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/tools
      - run: make shuffle

  # Under the race detector, also the tests that make race leaves out.
  race:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/tools
      - run: make race-all

  # Compiles and links for the systems that are otherwise only type-checked.
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/tools
      - run: make release
