##@ Simulators (SEEDS is the number of seeds, FIRST the first of them, and SEED=42 replays one)
.PHONY: fresh sim sim-debts sim-permissions sim-liars sim-rpc sim-roll sim-chain sim-agreement mutants mutants-sample

# The tests read SEED, FIRST and SEEDS, which make exports from its command line. $(call seeds,N) makes N the default.
seeds = SEEDS=$(or $(SEEDS),$(1))

fresh: svm-deps js-build clients/python/.venv/made ## the randomized tests with seeds that the clock chooses (PART=core, node, cli or lives)
	.ci/fresh $(PART)

# make sim reports the blocks of these packages that no seed reaches. It fails on one that SIM_LIST lacks, unless it has
# not run the 1,000 seeds for which that list is written.
SIM_COVERS  = ./agreement
SIM_COVERS += ./chain/internal/settling
SIM_COVERS += ./chain/internal/watching
SIM_COVERS += ./node/consensus
SIM_COVERS += ./node/consensus/height
SIM_LIST    = test/sim/enginesim/unreached.txt
SIM_PROFILE = $(if $(SEED),,-coverprofile bin/$@.cover -coverpkg $$(echo $(SIM_COVERS) | tr ' ' ,))
SIM_LENIENT = $(if $(SEED)$(FIRST)$(N)$(shell [ $(or $(SEEDS),1000) -ge 1000 ] || echo few),-lenient)
sim: ## committees of real engines in virtual time: SEEDS=1000, and N=7 for one size only
	@mkdir -p bin
	$(call seeds,1000) $(GO) test ./node/consensus -run '^TestSeeds$$' -v -count=1 -timeout 0 $(SIM_PROFILE) $(if $(N),-members $(N))
	$(if $(SEED)$(N),,@$(MAKE) --no-print-directory sim-chain)
	$(if $(SEED),,$(GO) run ./test/sim/unreached -list $(SIM_LIST) $(SIM_LENIENT) bin/sim.cover $(if $(N),,bin/sim-chain.cover))

sim-chain: ## watchers and settlers alone, among endpoints and peers that fail and lie: SEEDS=1000
	@mkdir -p bin
	$(call seeds,1000) $(GO) test ./test/sim/chainsim -run '^TestSeeds$$' -v -count=1 -timeout 0 $(SIM_PROFILE)

sim-agreement: ## the agreement alone among many kinds of liars: SEEDS=1000 committees of four and fewer of each larger size, N as in make sim
	$(call seeds,1000) $(GO) test ./agreement/sim -run 'TestSeeds' -v -count=1 -timeout 0 $(if $(N),-members $(N))

DEBT_COVERS = -coverpkg ./sheets/paid,./sheets/paymenthistory
sim-debts: ## companies that clear their debts: SEEDS=1000, and all stories of up to STEPS=5 steps
	@mkdir -p bin
	STORY_STEPS=$(or $(STEPS),5) $(GO) test ./sheets/clearing -run '^TestEveryStoryOfOneInvoice$$'
	SEEDS= $(GO) test ./sheets/paid ./sheets/paymenthistory ./sheets/payout ./sheets/clearing \
		-skip '^TestSeeds$$|^TestEveryStoryOfOneInvoice$$' $(DEBT_COVERS) -coverprofile bin/$@-tables.cover
	$(call seeds,1000) $(GO) test ./sheets/clearing -run '^TestSeeds$$|^TestOneOfSeveralNodes|^TestNoNode|BetweenTwoNodes' -timeout 0 $(DEBT_COVERS) -coverprofile bin/$@.cover
	$(GO) run ./test/sim/unreached -list sheets/clearing/testdata/unreached.txt $(SIM_LENIENT) \
		bin/$@.cover bin/$@-tables.cover

# A seed runs a whole node, so there are fewer. The report is on the files of cutoffs and bids.
PERMISSION_FILES = /(ledger/(bids|bids_queue|cutoff|leftover|superseded)|clients/go/bid_(closing|withdraw))\.go:
sim-permissions: ## users who open sessions, offer and bid: SEEDS=300
	@mkdir -p bin
	$(call seeds,300) $(GO) test ./node -run '^TestSequencesInVirtualTime$$' -timeout 0 -coverpkg ./ledger,./clients/go -coverprofile bin/$@-all.cover
	grep -E '$(PERMISSION_FILES)' bin/$@-all.cover > bin/$@.cover
	$(GO) run ./test/sim/unreached -list node/testdata/unreached.txt $(SIM_LENIENT) bin/$@.cover

# These seeds run real networks in real time.
CLIENTS ?= go,cli,js,python
sim-liars: js-build clients/python/.venv/made ## wallets at a node that lies: SEEDS=100, for each of CLIENTS=go,cli,js,python
	$(call seeds,100) $(LIARS) -timeout 0 -parallel 2 -clients $(CLIENTS)

.PHONY: sim-lives-py
sim-lives: sim-lives-py
sim-lives-py: clients/python/.venv/made $(INITDB) $(PGBOUNCER) ## drawn lives of a Python program on each of its stores, in virtual time: SEEDS=600
	PYTHONPATH=clients/python:clients/python/tests .ci/postgres clients/python/.venv/bin/python -B -m lives

.PHONY: sim-lives sim-lives-go
sim-lives: sim-lives-go ## payments among ordinary mishaps, in virtual time, for all clients
sim-lives-go: ## those of the Go client and the commands, also as the last release: SEEDS=2000
	$(call seeds,2000) GO=$(GO) .ci/lives -timeout 0

sim-rpc: ## a pool of RPC endpoints that fail: SEEDS=1000
	@mkdir -p bin
	$(call seeds,1000) $(GO) test ./chain/rpc -timeout 0 -coverprofile bin/$@.cover
	$(GO) run ./test/sim/unreached -list chain/rpc/testdata/unreached.txt $(SIM_LENIENT) bin/$@.cover

sim-roll: ## years of a committee whose members come and go: SEEDS=50
	$(call seeds,50) $(GO) test ./node/committee/liveness -timeout 0 -run TestYears -years 3
	SEEDS=1 $(GO) test ./node/committee/liveness -timeout 0 -run TestYears -every 30s

mutants: ## each listed check weakened once: a test or a simulator must find it (PART=1/4)
	$(GO) run ./agreement/internal/mutants -part $(or $(PART),1/1)

mutants-sample: ## COUNT=40 mechanical mutants of the code that decides about money, drawn by SEED=1 from the paths that match IN, and their score
	$(GO) run ./agreement/internal/mutants -sample $(or $(COUNT),40) -draw $(or $(SEED),1) -in '$(IN)'
