# Everything a developer runs, in one place. Needs Go 1.26; `make web`, `make sdl` and the program's tests need Node 20 as well.
GO      ?= go
LINT    := $(GO) tool -modfile=tools/go.mod golangci-lint
PKG     ?= ./...
RUN     ?= .
FUZZTIME ?= 20s
SEEDS   ?= 1000
LDFLAGS := -s -w
CHROMIUM ?= /usr/bin/chromium
CADDY   ?= /usr/bin/caddy
PROMTOOL ?= /usr/bin/promtool
NIGHTLY ?= nightly-2026-05-20

# A release depends only on these values and the source: the version, the commit and its date. dist/ lists the results.
VERSION           ?= 0.6.0-dev
REVISION          := $(shell git rev-parse HEAD 2>/dev/null)
SOURCE_DATE_EPOCH ?= $(or $(shell git log -1 --format=%ct 2>/dev/null),0)
IMAGE_ARCH        ?= amd64 arm64
IMAGE_USER        ?= 65532
PLATFORMS         ?= linux-amd64 linux-arm64 darwin-amd64 darwin-arm64 windows-amd64 windows-arm64
RELEASE           := $(GO) run ./internal/release
SAID               = --version $(VERSION) $(if $(REVISION),--revision $(REVISION)) --epoch $(SOURCE_DATE_EPOCH)

.PHONY: help all build image release cross FORCE program rust svm-deps svm-test validator validator-test sdl web openapi solana js js-packages python test test-window test-compute test-processes test-nodes test-rest test-single race race-all flakes autotls netns hostile large upgrade lint fmt bench peer benchmarks sim sim-chain sim-agreement mutants program-mutants fuzz fuzz-api testnet clean miri soak volume formatted lint-new tools compat compat-add install-test js-build js-checks js-quick x402 nightly alerts

help: ## this list
	@awk -F':.*## ' '/^[a-z0-9-]+:.*## /{printf "  make %-9s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

all: lint test build ## lint, test, build

build: ## bin/paradox, static
	CGO_ENABLED=0 $(GO) build -trimpath -ldflags '$(LDFLAGS)' -o bin/paradox .

dist/bin/%/paradox: FORCE
	CGO_ENABLED=0 GOOS=$(firstword $(subst -, ,$*)) GOARCH=$(lastword $(subst -, ,$*)) $(GO) build -trimpath -buildvcs=false \
	  -ldflags '$(LDFLAGS) -X main.version=$(VERSION)' -o $@ .

image: $(IMAGE_ARCH:%=dist/bin/linux-%/paradox) ## dist/image, an OCI image for IMAGE_ARCH without a daemon; the same bytes wherever it is built
	$(RELEASE) image --out dist --user $(IMAGE_USER) $(if $(NETWORK),--network $(NETWORK)) $(SAID) $(foreach a,$(IMAGE_ARCH),$(a)=dist/bin/linux-$(a)/paradox)

release: $(PLATFORMS:%=dist/bin/%/paradox) ## dist/release: an archive for each of PLATFORMS, and SHA256SUMS
	$(RELEASE) archives --out dist/release $(SAID) $(foreach p,$(PLATFORMS),$(p)=dist/bin/$(p)/paradox)

cross: ## type-check for the systems that CI does not run on; make release compiles for them
	$(GO) run ./internal/typecheck windows/amd64 darwin/arm64

# A network waits for its timers half of the time, so tests run in two lanes at once, and the lane that is free takes the next part. The parts with
# networks come first, with one package at a time. Networks on separate hosts are `make netns`, since not every machine allows network namespaces.
# The packages that only COMPUTE have a third lane at a low priority, and use the processors while the networks wait. A single processor has one lane.
# The binary's packages are compiled first, because all parts need them.
#
# With -count 1, Go keeps no results. The tests that have it start programs whose files Go does not watch, and open some hundred thousand files, each of
# which it would examine afterwards.
ALL       = $(eval ALL := $(or $(shell $(GO) list $(PKG)),$(error go list $(PKG) names no package)))$(ALL)
PROCESSES = $(filter %/cli %/testnet $(if $(SKIP),,%/testnet/chaos),$(ALL))
COMPUTE   = $(if $(RACE),,$(filter %/agreement/sim %/chain/vault/model %/ledger %/netting %/node/consensus %/node/records,$(ALL)))
SINGLE    = $(filter %/agreement/sim %/chain/svm %/chain/svm/settlementbench %/chain/vault %/chain/vault/model %/internal/release %/ledger %/netting,$(filter-out $(COMPUTE),$(ALL)))
NODES     = $(filter %/paradox/node,$(ALL))
REST      = $(filter-out $(PROCESSES) $(NODES) $(COMPUTE) $(SINGLE) %/testnet/chaos %/testnet/netns,$(ALL))
# These wait for the disk or for peers, so they start first, while other packages can use the processors.
WAITING   = %/paradox/p2p %/paradox/storage
CHOSEN    = -timeout 30m -run '$(RUN)' $(if $(SKIP),-skip '$(SKIP)')
test: $(if $(filter ./... ./chain% ./testnet% ./cli%,$(PKG)),svm-deps) ## the Go tests, except those behind build tags and make netns (PKG=./netting RUN=TestX to choose)
	$(if $(PROCESSES),$(GO) list $(RACE) -export -f '{{with .Name}}{{end}}' ./cli)
	@$(MAKE) --no-print-directory --keep-going -j $(if $(filter 1,$(shell nproc 2> /dev/null)),1,$(if $(RACE),2,3)) test-compute test-processes test-nodes test-rest test-single
test-compute:
	@$(if $(COMPUTE),nice .ci/gotest -p 1 $(CHOSEN) $(COMPUTE))
test-processes:
	@$(if $(PROCESSES),.ci/gotest $(RACE) -count 1 -p 1 $(if $(RACE),-parallel 1) $(CHOSEN) $(PROCESSES))
test-nodes:
	@$(if $(NODES),.ci/gotest $(RACE) -count 1 $(CHOSEN) $(NODES))
test-rest:
	@$(if $(REST),.ci/gotest $(RACE) $(if $(RACE),-p 1) $(CHOSEN) $(filter $(WAITING),$(REST)) $(filter-out $(WAITING),$(REST)))
test-single:
	@$(if $(SINGLE),.ci/gotest $(RACE) -count 1 -timeout 30m $(if $(SKIP),-run '$(RACED)' $(filter %/chain/svm %/ledger %/netting,$(SINGLE)),-run '$(RUN)' $(SINGLE)))

test-window: ## the tests of package node that .ci/window lists, on networks with a window
	.ci/gotest -timeout 30m -run '$(shell .ci/pattern .ci/window)' ./node -args -window=1s

# The race detector has to compile everything again, and makes a network of nodes six times slower. So it is a command of its own, which CI calls
# each night. Many tests run code that others run under it, and do without: SKIP, from the list in .ci/norace, which has the reasons. The tests
# of SINGLE packages start no goroutine, but for those that are RACED: engines side by side, readers of one state, sums and checks on many cores, and the
# clients of a chain on the Solana VM. Those of testnet/chaos start programs that they build without the detector.
SKIP  := $(if $(RACE),$(if $(filter ./...,$(PKG)),$(if $(filter .,$(RUN)),$(shell .ci/pattern .ci/norace))))
RACED  = TestNothingButTheCaseReachesTheOutcome|TestClientOnMachineAndModel|TestKilled|TestWatcherKilled|TestFaults|TestFinality|TestPayer|TestReadersShareAnOpening|TestSwapAllOnManyCores|TestTheRootDoesNotDependOnTheCores|TestRandomHeights|TestEveryTakenIntentIsVerified
race: ## the tests under the race detector, but for those that .ci/norace lists (PKG and RUN to choose from all)
	@$(MAKE) --no-print-directory test RACE=-race

# Seven nodes under the race detector need both processors to keep a network's time limits, so this one runs after the lanes.
# Its summary would be the last to be seen, so the tests that failed are listed again behind it.
ALONE = TestByzantineMembersOverRealSockets/two_of_seven
race-all: ## make race with the tests of .ci/norace too, which takes twice as long
	@rc=0; export GOTEST_FAILURES=$$(mktemp); \
	$(MAKE) --no-print-directory test RACE=-race SKIP=$(ALONE) || rc=1; \
	.ci/gotest -race -run '$(ALONE)' ./node || rc=1; \
	sed 's/^/failed: /' $$GOTEST_FAILURES; rm -f $$GOTEST_FAILURES; \
	exit $$rc

flakes: ## the tests RUNS=50 times, every second time on one processor, and a list of those that fail (PKG and RUN as in make test; RACE=-race as in make race)
	.ci/flakes $(or $(RUNS),50)

autotls: ## a node gets a certificate for browsers from a local p2p-forge and a local ACME server
	cd p2p/forgetest && $(GO) test -race -count 1 -timeout 5m ./...

netns: ## networks of hosts in Linux network namespaces; needs iproute2, nftables, and root or user namespaces
	.ci/gotest -timeout 15m ./testnet/netns

hostile: ## a network that forty hostile peers attack, and what its wallets notice (KINDS=1: each kind of them alone as well)
	HOSTILE_KINDS=$(KINDS) $(GO) test -tags hostile -count 1 -timeout 15m -run AmongHostilePeers -v ./testnet

large: svm-deps ## four members drop and settle one large height on the Solana VM (BALANCES=20000)
	.ci/gotest -tags large -timeout 20m -run TestALargeHeight ./node -args -balances $(or $(BALANCES),20000)

upgrade: ## a network of an older release is upgraded while it runs, member by member; needs the git history
	.ci/gotest -tags upgrade -timeout 15m -run TestUpgrade ./testnet/chaos

soak: ## payments flow while members restart, freeze and are killed, and observers come and go (DURATION=1h)
	SOAK_DURATION=$(DURATION) $(GO) test -tags soak -count 1 -timeout 0 -run TestSoak -v ./testnet/chaos

volume: ## a million payments on a volume of 200 MiB, with the disk and memory that they take (Linux; needs root or user namespaces)
	$(GO) test -c -o bin/node.test ./node
	mkdir -p bin/volume
	unshare --map-root-user --mount sh -c 'mount -t tmpfs -o size=200m tmpfs bin/volume && TMPDIR="$$PWD/bin/volume" \
	  bin/node.test -test.run "^$$" -test.bench BoundedDisk -test.benchtime $(or $(PAYMENTS),1000000)x -test.v'

program: ## build the vault program and pin program/vault.so (CHECK=--check to compare instead)
	program/build.sh $(CHECK)

rust: ## format, clippy and unit tests of the vault program and its linker (needs rustup)
	cd program && { cargo clippy --version > /dev/null 2>&1 || rustup toolchain install; }
	cd program && cargo fmt --check
	cd program && cargo clippy --quiet --locked --workspace --all-targets -- -D warnings
	cd program && cargo test --quiet --locked --workspace

miri: ## the vault program's unit tests under Miri, which finds undefined behaviour of its unsafe code (needs rustup)
	rustup toolchain install $(NIGHTLY) --profile minimal --component miri --component rust-src
	cd program && RUSTUP_TOOLCHAIN=$(NIGHTLY) cargo miri test --quiet --locked --package vault --package ed25519

svm-deps: program/svm/node_modules/.package-lock.json ## the Solana VM that tests and testnet up --chain svm run on
program/svm/node_modules/.package-lock.json: program/svm/package-lock.json
	npm ci --prefix program/svm --no-fund --no-audit

svm-test: svm-deps ## the vault program on the Solana VM, and a network on it
	.ci/gotest -race -timeout 30m ./chain/svm/... ./testnet

VALIDATOR = program/validator/bin/solana-test-validator
validator: ## the real solana-test-validator, unless it is in the PATH: built from source in an hour (needs rustup)
	command -v solana-test-validator || $(MAKE) --no-print-directory $(VALIDATOR)
$(VALIDATOR): # the last version that builds from the registry; compiled fast rather than to be fast
	sudo=; [ "$$(id -u)" = 0 ] || sudo=sudo; \
	$$sudo apt-get update -qq && $$sudo apt-get install -y -qq --no-install-recommends clang libclang-dev protobuf-compiler libudev-dev libssl-dev cmake pkg-config
	rustup toolchain install 1.98.1 --profile minimal
	CARGO_PROFILE_RELEASE_OPT_LEVEL=1 CARGO_PROFILE_RELEASE_CODEGEN_UNITS=16 CARGO_PROFILE_RELEASE_STRIP=debuginfo \
	  cargo +1.98.1 install agave-validator --version 4.2.2 --locked --bin solana-test-validator --root program/validator

validator-test: validator svm-deps ## networks on the real validator: deployment, traffic, a faulty endpoint, strangers, and withdrawals without nodes
	.ci/gotest -race -tags validator -timeout 60m -run OnAValidator ./testnet

sdl: build akash/sdl/node_modules/.package-lock.json ## the Akash deployment files under Akash's own chain-sdk, from npm
	node akash/sdl/check.mjs bin/paradox
akash/sdl/node_modules/.package-lock.json: akash/sdl/package-lock.json
	npm ci --prefix akash/sdl --no-fund --no-audit

web: build $(CHROMIUM) web/test/node_modules/.package-lock.json ## the status page of a network in headless Chromium
	CHROMIUM=$(CHROMIUM) npm test --prefix web/test
web/test/node_modules/.package-lock.json: web/test/package-lock.json
	npm ci --prefix web/test --no-fund --no-audit
openapi: web/openapi/node_modules/.package-lock.json ## docs/openapi.json under Redocly's linter, from npm
	npm test --silent --prefix web/openapi
web/openapi/node_modules/.package-lock.json: web/openapi/package-lock.json
	npm ci --prefix web/openapi --no-fund --no-audit
solana: build svm-deps js-build web/solana/node_modules/.package-lock.json ## the localnet and the Solana VM under Solana's own JavaScript libraries, from npm
	npm test --silent --prefix web/solana
web/solana/node_modules/.package-lock.json: web/solana/package-lock.json
	npm ci --prefix web/solana --no-fund --no-audit
$(CHROMIUM): # Debian's
	sudo=; [ "$$(id -u)" = 0 ] || sudo=sudo; \
	$$sudo apt-get update -qq && $$sudo apt-get install -y -qq --no-install-recommends chromium fonts-dejavu-core
$(CADDY): # Debian's
	sudo=; [ "$$(id -u)" = 0 ] || sudo=sudo; \
	$$sudo apt-get update -qq && $$sudo apt-get install -y -qq --no-install-recommends caddy

alerts: $(PROMTOOL) ## ops/alerts.yml, its tests and the dashboard's queries under Prometheus' own promtool
	$(PROMTOOL) check rules --lint-fatal ops/alerts.yml
	$(PROMTOOL) test rules ops/alerts_test.yml
	mkdir -p bin && node .ci/dashboard.mjs > bin/dashboard.yml
	$(PROMTOOL) check rules bin/dashboard.yml
$(PROMTOOL): # Debian 12 has it only in the package of the server
	sudo=; [ "$$(id -u)" = 0 ] || sudo=sudo; \
	$$sudo apt-get update -qq && $$sudo apt-get install -y -qq --no-install-recommends \
	  $$(apt-cache show promtool 2> /dev/null | grep -q '^Package:' && echo promtool || echo prometheus)

js: js-checks clients/python/.venv/made $(CHROMIUM) $(CADDY) ## the JavaScript packages in clients/js: types, vectors, sizes, packing, and the examples on a real network
	CHROMIUM=$(CHROMIUM) CADDY=$(CADDY) npm run test:live --prefix clients/js

# make test runs clients/testdata/scenarios.json against the Go client and the command line.
SCENARIOS = .ci/gotest -count 1 -run '^TestOneCallIsOnePayment$$' ./cli
# make test alters every signed field for Go. This gives the same variants to another client.
SIGNED = .ci/gotest -tags compat -count 1 -run '^TestNoClientBelieves' ./node/internal/signed

js-quick: js-checks clients/python/.venv/made $(CHROMIUM) $(CADDY) ## make js with only sessions, the wallet page, the game's guide, x402 and the payment scenarios on a real network
	cd clients/js && CHROMIUM=$(CHROMIUM) CADDY=$(CADDY) node --test --test-reporter=spec --test-concurrency=1 test/sessions.test.js test/wallet-page.test.js test/x402.test.js
	node --test --test-reporter=spec clients/js/test/game-page.test.js
	QUICK=1 node --test --test-reporter=spec clients/js/test/x402/table.js
	SCENARIO_CLIENTS=js $(SCENARIOS)
	SIGNED_CLIENT=js $(SIGNED)

NEXT = clients/js/test/x402/next
x402: build js-build clients/python/.venv/made $(NEXT)/node_modules/.package-lock.json ## the table of x402 scenarios for all adapters, with a real Next server (PAIRS=pattern to choose)
	NEXT_TELEMETRY_DISABLED=1 node $(NEXT)/node_modules/next/dist/bin/next build $(NEXT)
	node --test --test-reporter=spec clients/js/test/x402/table.js
$(NEXT)/node_modules/.package-lock.json: $(NEXT)/package-lock.json
	npm ci --prefix $(NEXT) --no-fund --no-audit

js-checks: build js-packages
	npm run types --prefix clients/js
	npm test --prefix clients/js
	npm run size --prefix clients/js
	npm run page --prefix clients/js -- --check

js-packages: js-build ## dist/js: the JavaScript packages, built and packed
	npm run packages --prefix clients/js
js-build: clients/js/node_modules/.package-lock.json
	npm run build --prefix clients/js
clients/js/node_modules/.package-lock.json: clients/js/package-lock.json
	npm ci --prefix clients/js --no-fund --no-audit

python: build clients/python/.venv/made ## the Python package in clients/python: the golden vectors, and a payment on a real network (needs Python 3.11)
	PYTHONPATH=clients/python PYTHONDONTWRITEBYTECODE=1 clients/python/.venv/bin/python -m unittest discover --start-directory clients/python/tests
	PYTHONPATH="$$PWD/clients/python" PYTHONDONTWRITEBYTECODE=1 PATH="$$PWD/clients/python/.venv/bin:$$PATH" SCENARIO_CLIENTS=python $(SCENARIOS)
	PYTHONPATH="$$PWD/clients/python" PYTHONDONTWRITEBYTECODE=1 PATH="$$PWD/clients/python/.venv/bin:$$PATH" SIGNED_CLIENT=python $(SIGNED)
clients/python/.venv/made: clients/python/requirements.txt
	python3 -m venv --clear clients/python/.venv
	clients/python/.venv/bin/pip install --quiet --disable-pip-version-check --requirement $<
	touch $@

# The linter reads the packages that `go list` compiles, so formatting and the other languages come first: they answer in seconds.
lint: formatted lint-new ## formatting, linters and type checkers of every language but Rust (needs Python 3.11, shellcheck and the git history)
	.ci/dense
	.ci/wsl
	$(LINT) run --config .golangci.new.yml
	$(LINT) run --build-tags compat,hostile,large,soak,upgrade,validator

formatted:
	@out=$$(git ls-files '*.go' | xargs gofmt -l); if [ -n "$$out" ]; then echo "not gofmt'ed:"; echo "$$out"; exit 1; fi

lint-new: tools js-build ## the part of make lint that is not for Go
	.ci/lint-new

tools: tools/js/node_modules/.package-lock.json tools/python/.venv/made
tools/js/node_modules/.package-lock.json: tools/js/package-lock.json
	npm ci --prefix tools/js --no-fund --no-audit
tools/python/.venv/made: tools/python/requirements.txt clients/python/requirements.txt
	python3 -m venv --clear tools/python/.venv
	tools/python/.venv/bin/pip install --quiet --disable-pip-version-check --requirement $<
	touch $@

# Routes and metrics are read from generated pages, so the tests that compare those with the code come first.
compat: tools js-packages clients/python/.venv/made ## programs and data of every release in internal/compat/releases.txt still work (needs Python 3.11 and the git history)
	.ci/gotest -run '^(TestMetricsPage|TestOpenAPIFile)$$' ./node ./node/api
	.ci/gotest -tags compat -count 1 -timeout 30m -run '$(RUN)' ./internal/compat

compat-add: ## add COMMIT to the releases that make compat checks
	git rev-parse --verify '$(or $(COMMIT),$(error name the release: make compat-add COMMIT=…))^{commit}' >> internal/compat/releases.txt

nightly: ## the checks that CI runs each night: race, js, x402, install-test, cross, alerts, fuzz-api, autotls, netns, hostile, large and peer
	.ci/run --nightly

install-test: js-packages ## the last commit installs outside the checkout by go, pip and npm, and works there
	.ci/install

fmt: ## gofmt -w, and the blank lines that wsl wants in new Go files
	git ls-files '*.go' | xargs gofmt -w
	.ci/wsl --fix

bench: build bin/peer js-build clients/js/test/bench/node_modules/.package-lock.json ## the figures of docs/performance.md (ROWS=lists,idle; TURNS=3; AGAINST=another binary, to compare)
	node .ci/bench.mjs
bin/peer: FORCE
	CGO_ENABLED=0 $(GO) -C tools/peer build -trimpath -o ../../$@ .

# The peer imports nothing of Paradox, and CometBFT takes a minute to compile. So make lint checks only its formatting, and this runs each night.
peer: ## linters and tests of tools/peer, with which make bench compares Paradox
	lint=$$($(GO) tool -modfile=tools/go.mod -n golangci-lint) && cd tools/peer && \
	  for rules in wsl.yml new.yml yml; do $$lint run --config ../../.golangci.$$rules || exit; done
	$(GO) -C tools/peer test -vet=off -count 1 .

clients/js/test/bench/node_modules/.package-lock.json: clients/js/test/bench/package-lock.json
	npm ci --prefix clients/js/test/bench --no-fund --no-audit

benchmarks: ## all Go benchmarks (PKG=./netting to choose)
	$(GO) test -run '^$$' -bench . -benchmem $(PKG)

# make sim reports the blocks of these packages that no seed reaches. It fails on one that SIM_LIST lacks, unless it has
# not run the 1,000 seeds for which that list is written.
SIM_COVERS  = ./agreement
SIM_COVERS += ./chain/internal/settling
SIM_COVERS += ./chain/internal/watching
SIM_COVERS += ./node/consensus
SIM_COVERS += ./node/consensus/internal/height
SIM_LIST    = node/consensus/internal/sim/unreached.txt
SIM_PROFILE = $(if $(SEED),,-coverprofile bin/$@.cover -coverpkg $$(echo $(SIM_COVERS) | tr ' ' ,))
SIM_LENIENT = $(if $(FIRST)$(N)$(shell [ $(SEEDS) -ge 1000 ] || echo few),-lenient)
sim: ## committees of real engines in virtual time: SEEDS=1000 of them from FIRST=0 on, N=7 one size only, SEED=42 replays one seed
	@mkdir -p bin
	$(GO) test ./node/consensus -run '^TestSeeds$$' -v -count=1 -timeout 0 $(SIM_PROFILE) \
		-seeds $(SEEDS) $(if $(FIRST),-first $(FIRST)) $(if $(N),-members $(N)) $(if $(SEED),-seed $(SEED))
	$(if $(SEED)$(N),,@$(MAKE) --no-print-directory sim-chain)
	$(if $(SEED),,$(GO) run ./node/consensus/internal/sim/unreached -list $(SIM_LIST) $(SIM_LENIENT) bin/sim.cover $(if $(N),,bin/sim-chain.cover))

sim-chain: ## watchers and settlers alone, among endpoints and peers that fail and lie: SEEDS, FIRST and SEED as in make sim
	@mkdir -p bin
	$(GO) test ./node/internal/chainsim -run '^TestSeeds$$' -v -count=1 -timeout 0 $(SIM_PROFILE) \
		-seeds $(SEEDS) $(if $(FIRST),-first $(FIRST)) $(if $(SEED),-seed $(SEED))

sim-agreement: ## the agreement alone among many kinds of liars: SEEDS=1000 committees for each size, N and SEED as in make sim
	$(GO) test ./agreement/sim -run 'TestSeeds' -v -count=1 -timeout 0 -seeds $(SEEDS) $(if $(N),-members $(N)) $(if $(SEED),-seed $(SEED))

mutants: ## each check of the agreement and each rule of a window weakened once: a test or a simulator must find it (PART=1/4)
	$(GO) run ./agreement/internal/mutants -part $(or $(PART),1/1)

program-mutants: svm-deps ## each check of the vault program weakened once: a test on the Solana VM must find it (PART=1/4; needs rustup)
	$(GO) run ./program/internal/mutants -part $(or $(PART),1/1)

fuzz: ## every fuzz target for FUZZTIME each
	.ci/fuzz $(FUZZTIME) $(PKG)

fuzz-api: build ## the HTTP API of a running node under schemathesis, from PyPI (CASES=40 an operation)
	node .ci/fuzz-api.mjs $(or $(CASES),40)

testnet: $(if $(filter svm,$(CHAIN)),svm-deps) ## a network of five nodes on this machine (CHAIN=svm: on a Solana VM)
	$(GO) run ./cmd/paradox testnet up $(if $(CHAIN),--chain $(CHAIN))

clean: ## what the build left
	rm -rf bin dist
