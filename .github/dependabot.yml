# Reports upstream releases once a week. Minor and patch releases come as one pull request per group.
version: 2
updates:
  - package-ecosystem: gomod
    directories: [/, /p2p/forgetest, /tools, /tools/peer]
    schedule:
      interval: weekly
    groups:
      compatible:
        update-types: [minor, patch]
        # A test pins Badger's version (docs/decisions/0058-thinning.md), and would hold up the whole group.
        exclude-patterns: ["github.com/dgraph-io/badger*"]

  - package-ecosystem: npm
    directories: [/, /akash/sdl, /clients/js, /clients/js/test/agent/codex, /clients/js/test/wallets, /clients/js/test/x402/next, /program/svm, /test/browser, /test/interop/ipfs, /test/interop/openapi, /test/interop/solana, /tools/js]
    schedule:
      interval: weekly
    groups:
      compatible:
        update-types: [minor, patch]

  - package-ecosystem: pip
    directories: [/.ci, /clients/python, /tools/python, /tools/workbooks]
    schedule:
      interval: weekly
    groups:
      compatible:
        update-types: [minor, patch]

  # The vault program's bytes are pinned, so an update here is a report to read and not a change to merge.
  - package-ecosystem: cargo
    directories: [/program]
    schedule:
      interval: weekly
    groups:
      compatible:
        update-types: [minor, patch]

  - package-ecosystem: docker-compose
    directories: [/ops/deploy]
    schedule:
      interval: weekly
    groups:
      compatible:
        update-types: [minor, patch]

  - package-ecosystem: github-actions
    directories: [/, /.github/actions/tools]
    schedule:
      interval: weekly
    groups:
      compatible:
        update-types: [minor, patch]
