# Runs the checks that are too slow for every change: the race detector, network namespaces, hostile peers and others.
name: nightly
on:
  schedule:
    - cron: "11 1 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        run: echo "names=$(.ci/run --list --nightly | jq --raw-input --null-input --compact-output '[inputs]')" >> "$GITHUB_OUTPUT"

  run:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        name: ${{ fromJSON(needs.list.outputs.names) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the test of installing pushes the history, and the linters tell new code from old by it
      - uses: ./.github/actions/tools
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/run ${{ matrix.name }}

  # Each released build of the vault program must still be what its commit makes.
  program:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - run: make program-released
