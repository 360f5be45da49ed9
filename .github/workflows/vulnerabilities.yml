# Known vulnerabilities in what the binary is made of, every day: a new one is no fault of the change that is being made.
name: vulnerabilities
on:
  schedule:
    - cron: "17 5 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  go:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/tools
      - run: .ci/vulnerabilities
  npm:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/tools
      - run: for dir in $(git ls-files '*package-lock.json' | xargs -n 1 dirname); do npm audit --prefix "$dir" --package-lock-only --audit-level=high || exit 1; done
