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
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
      - run: go run golang.org/x/vuln/cmd/govulncheck@v1.1.4 ./...
  npm:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v6
        with:
          node-version: "24"
      - run: for dir in $(git ls-files '*package-lock.json' | xargs -n 1 dirname); do npm audit --prefix "$dir" --package-lock-only --audit-level=high || exit 1; done
