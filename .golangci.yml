# One strict set that finds faults; nothing here is about taste. `make lint` runs it with the version tools/go.mod pins.
version: "2"

run:
  timeout: 60m # in .ci/run, it gets only the time that tests leave
  modules-download-mode: readonly

linters:
  default: none
  enable:
    - asciicheck      # names that look alike
    - bidichk         # text that reads in another order than it runs
    - bodyclose       # HTTP bodies left open
    - copyloopvar
    - depguard        # arrows between packages point one way
    - durationcheck   # duration times duration
    - errcheck
    - errorlint       # == and type switches on errors that may be wrapped
    - exptostd        # golang.org/x/exp where the standard library has it
    - forbidigo       # the clock in pure packages
    - gochecknoglobals
    - gochecknoinits
    - govet
    - ineffassign
    - makezero
    - misspell
    - nilerr          # an error seen and not returned
    - noctx           # requests without a context
    - nolintlint      # exceptions name their linter and say why
    - reassign        # another package's variables
    - rowserrcheck
    - staticcheck
    - unconvert
    - unused
    - usestdlibvars
    - wastedassign
  settings:
    errcheck:
      exclude-functions:
        # Writing to a terminal, a hash or a buffer: nothing can be done about an error, or there is none.
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        - (hash.Hash).Write
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^time\.(Now|Since|Until|After|AfterFunc|Tick|NewTimer|NewTicker|Sleep)$
          msg: a pure package has no clock; take the time as an argument
    govet:
      enable:
        - nilness
        - unusedwrite
    nolintlint:
      require-explanation: true
      require-specific: true
    staticcheck:
      checks: ["all", "-ST1000", "-ST1003", "-ST1016", "-QF1008"]
    depguard:
      rules:
        pure:
          files:
            - "${base-path}/intent/*.go"
            - "${base-path}/network/*.go"
            - "${base-path}/netting/*.go"
            - "${base-path}/ledger/*.go"
            - "${base-path}/leader/*.go"
            - "${base-path}/agreement/*.go"
            - "${base-path}/sheets/paid/*.go"
            - "${base-path}/sheets/invoicename/*.go"
            - "${base-path}/node/committee/liveness/*.go"
            - "!$test"
          list-mode: lax
          allow:
            - github.com/gagliardetto/solana-go/base58 # text alone
          deny:
            - { pkg: net, desc: "a pure package reaches no network" }
            - { pkg: net/http, desc: "a pure package reaches no network" }
            - { pkg: os, desc: "a pure package reaches no disk" }
            - { pkg: log/slog, desc: "a pure package returns what it has to say" }
            - { pkg: math/rand, desc: "a pure package is a function of its arguments" }
            - { pkg: crypto/rand, desc: "a pure package is a function of its arguments" }
            - { pkg: github.com/libp2p, desc: "a pure package reaches no network" }
            - { pkg: github.com/dgraph-io, desc: "a pure package reaches no disk" }
            - { pkg: github.com/gagliardetto, desc: "a pure package knows no chain client" }
            - { pkg: github.com/phantom-paradox/paradox/node, desc: "arrows point one way" }
            - { pkg: github.com/phantom-paradox/paradox/p2p, desc: "arrows point one way" }
            - { pkg: github.com/phantom-paradox/paradox/storage, desc: "arrows point one way" }
            - { pkg: github.com/phantom-paradox/paradox/chain, desc: "arrows point one way" }
            - { pkg: github.com/phantom-paradox/paradox/testnet, desc: "arrows point one way" }
        height:
          files: ["${base-path}/node/consensus/height/*.go", "${base-path}/node/consensus/verdict/*.go", "!$test"]
          list-mode: strict # no clock, goroutine, lock or disk: it imports nothing that has one
          allow:
            - errors$
            - fmt$
            - slices$
            - sort$
            - time$ # its types; forbidigo keeps its clock out
            - github.com/phantom-paradox/paradox/agreement$
            - github.com/phantom-paradox/paradox/intent$
            - github.com/phantom-paradox/paradox/leader$
            - github.com/phantom-paradox/paradox/ledger$
            - github.com/phantom-paradox/paradox/network$
            - github.com/phantom-paradox/paradox/node/consensus/verdict$
        machines:
          files: ["${base-path}/chain/internal/*/*.go", "${base-path}/chain/routine/*.go", "!$test"]
          deny:
            - { pkg: sync, desc: "a machine runs one routine at a time" }
            - { pkg: golang.org/x/sync, desc: "a machine runs one routine at a time" }
            - { pkg: net, desc: "a machine asks by a request" }
            - { pkg: os, desc: "a machine writes by a request" }
            - { pkg: math/rand, desc: "a machine is a function of its inputs" }
            - { pkg: github.com/phantom-paradox/paradox/chain/drive, desc: "a machine does not know its driver" }
        cli:
          files: ["$all", "!${base-path}/cmd/paradox/main.go"]
          deny:
            - { pkg: github.com/phantom-paradox/paradox/cli$, desc: "only the program's main package imports its commands" }
        p2p:
          files: ["${base-path}/p2p/**.go", "!$test"]
          deny:
            - { pkg: github.com/phantom-paradox/paradox/storage, desc: "node hands p2p what it needs" }
            - { pkg: github.com/phantom-paradox/paradox/chain, desc: "node hands p2p what it needs" }
            - { pkg: github.com/phantom-paradox/paradox/node, desc: "arrows point one way" }
        storage:
          files: ["${base-path}/storage/**.go", "!$test"]
          deny:
            - { pkg: github.com/phantom-paradox/paradox/p2p, desc: "node hands storage what it needs" }
            - { pkg: github.com/phantom-paradox/paradox/chain, desc: "node hands storage what it needs" }
            - { pkg: github.com/phantom-paradox/paradox/node, desc: "arrows point one way" }
        chain:
          files: ["${base-path}/chain/**.go", "!$test"]
          deny:
            - { pkg: github.com/phantom-paradox/paradox/p2p, desc: "node hands chain what it needs" }
            - { pkg: github.com/phantom-paradox/paradox/storage, desc: "node hands chain what it needs" }
            - { pkg: github.com/phantom-paradox/paradox/node, desc: "arrows point one way" }
        chain-read:
          files: ["${base-path}/chain/*.go", "!$test"]
          deny: &chainJobs
            - { pkg: github.com/phantom-paradox/paradox/chain/watch, desc: "the packages of chain that do one job do not know each other" }
            - { pkg: github.com/phantom-paradox/paradox/chain/settle, desc: "the packages of chain that do one job do not know each other" }
            - { pkg: github.com/phantom-paradox/paradox/chain/inspect, desc: "the packages of chain that do one job do not know each other" }
            - { pkg: github.com/phantom-paradox/paradox/chain/wallet, desc: "the packages of chain that do one job do not know each other" }
        chain-jobs:
          files: ["${base-path}/chain/watch/*.go", "${base-path}/chain/settle/*.go", "${base-path}/chain/inspect/*.go", "${base-path}/chain/wallet/*.go", "!$test"]
          deny: *chainJobs
        chain-vault:
          files: ["${base-path}/chain/vault/**.go", "${base-path}/chain/rpc/*.go", "!$test"]
          deny:
            - { pkg: github.com/phantom-paradox/paradox/chain$, desc: "bytes of the vault and endpoints know no reader" }
        helpers:
          files: ["${base-path}/internal/**", "!$test"]
          list-mode: lax
          allow:
            - github.com/phantom-paradox/paradox/internal/
          deny:
            - { pkg: github.com/phantom-paradox/paradox, desc: "every folder imports internal/, so it imports none; a package goes beside its subject" }
        akash:
          files: ["${base-path}/akash/*.go", "${base-path}/akash/*/*.go", "!$test"]
          deny:
            - { pkg: github.com/phantom-paradox/paradox/p2p, desc: "akash stands beside node, and knows text only" }
            - { pkg: github.com/phantom-paradox/paradox/storage, desc: "akash stands beside node, and knows text only" }
            - { pkg: github.com/phantom-paradox/paradox/chain, desc: "akash stands beside node, and knows text only" }
            - { pkg: github.com/phantom-paradox/paradox/node, desc: "akash stands beside node, and knows text only" }
        node:
          files: ["${base-path}/node/**.go", "!$test"]
          deny:
            - { pkg: github.com/phantom-paradox/paradox/testnet, desc: "arrows point one way" }
        node-parts:
          files: ["${base-path}/node/*/**.go", "!${base-path}/node/setup/*.go", "!$test"]
          deny:
            - { pkg: github.com/phantom-paradox/paradox/node$, desc: "a part does not know the node that it is in" }
        wire:
          files: ["${base-path}/wire/*.go", "${base-path}/clients/go/*.go", "!$test"]
          deny:
            - { pkg: github.com/phantom-paradox/paradox/node, desc: "clients need nothing of a node" }
        sheets:
          files: ["${base-path}/sheets/**.go", "!$test"]
          deny:
            - { pkg: github.com/phantom-paradox/paradox/node, desc: "sheets reach a network only as a client" }
            - { pkg: github.com/phantom-paradox/paradox/p2p, desc: "sheets reach a network only as a client" }
            - { pkg: github.com/phantom-paradox/paradox/storage, desc: "sheets reach a network only as a client" }
            - { pkg: github.com/phantom-paradox/paradox/testnet, desc: "sheets reach a network only as a client" }
            - { pkg: github.com/phantom-paradox/paradox/akash, desc: "sheets reach a network only as a client" }
        below-sheets:
          files: ["$all", "!${base-path}/cli/**.go", "!${base-path}/sheets/**.go", "!${base-path}/test/**.go", "!$test"]
          deny:
            - { pkg: github.com/phantom-paradox/paradox/sheets/, desc: "the core reads no spreadsheets" }
        product:
          files: ["$all", "!${base-path}/test/**.go", "!$test"]
          deny:
            - { pkg: github.com/phantom-paradox/paradox/test/, desc: "only tests import test/" }
  exclusions:
    presets: [std-error-handling]
    rules:
      # Tests close what they opened at the end of the process, and keep tables and -update flags in variables.
      - path: _test\.go
        linters: [errcheck, gochecknoglobals, noctx, bodyclose]
      # This test is a program of an older release, so it uses deprecated names.
      - path: ^cli/deprecated_test\.go$
        text: SA1019
      # The hostile peers are the test's own binary, which must become them before any test starts.
      - path: ^testnet/hostile_test\.go$
        linters: [gochecknoinits]
      # Only the pure packages do without a clock; their commands and simulators may measure.
      - path-except: ^(intent|network|netting|ledger|leader|agreement|node/consensus/height|node/consensus/verdict|node/committee/liveness|chain/internal/\w+|chain/routine|clients/go/internal/outboxstate|sheets/paid)/[^/]+\.go$
        linters: [forbidigo]
      - path: _test\.go
        linters: [forbidigo]
      # Sentinel errors, lookup tables and compiled patterns never change; the linter cannot see that.
      - linters: [gochecknoglobals]
        source: "^\\s*(var )?[eE]rr[A-Z]\\w* += "

formatters:
  enable: [gofmt]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
