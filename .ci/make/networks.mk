##@ Networks under strain
.PHONY: netns half-alive hostile large upgrade testnet-day testnet-life committee-life akash-life soak volume years autotls

netns: ## networks of hosts in Linux network namespaces; needs iproute2, nftables, and root or user namespaces
	.ci/gotest -timeout 15m -skip TestHalfAlive ./test/e2e/netns -args -hosts

half-alive: ## a member loses its endpoint, then its peers, and then all lose their provider; needs what netns needs
	.ci/gotest -timeout 20m -run TestHalfAlive ./test/e2e/netns -args -hosts

hostile: ## a network that 45 hostile peers or 2,048 stalled clients attack, and what its wallets notice (KINDS=1: each kind of them alone as well)
	HOSTILE_KINDS=$(KINDS) $(GO) test -tags hostile -count 1 -timeout 15m -run 'AmongHostilePeers|AmongStalledClients' -v ./testnet

large: svm-deps ## four members drop and settle one large height on the Solana VM (BALANCES=20000)
	.ci/gotest -tags large -timeout 20m -run TestALargeHeight ./node -args -balances $(or $(BALANCES),20000)

upgrade: postgres-deps ## from the last release: a network member by member while it pays, and live stores; needs the git history
	release=$$(.ci/released) && $(MAKE) --no-print-directory -C "$$release" js-build && \
	  .ci/postgres .ci/gotest -tags compat -count 1 -timeout 40m -run '^TestUpgrade' ./test/compat -args -release "$$release"
	.ci/gotest -tags upgrade -timeout 40m -run TestUpgrade ./test/e2e/chaos

testnet-day: ## each kind of testnet stays healthy for a day on a fake clock
	.ci/gotest -timeout 90m -run TestEachKindOfTestnetStaysHealthy ./testnet -args -whole-day

testnet-life: ## a public testnet from its founding with the last release to its reset, on a host and on akash practice; needs the git history
	.ci/gotest -tags upgrade -timeout 30m -run TestTheLifeOfAPublicTestnet ./cli

committee-life: ## seven members, one of the last release and one on akash practice, outlive their founders; needs the git history
	.ci/gotest -tags upgrade -timeout 30m -run TestANetworkOutlivesItsFounders ./cli

akash-life: js-build $(CHROMIUM) ## the last commit through make push to a node on akash practice, and SEEDS=200 drawn courses there
	$(call seeds,200) .ci/gotest -tags image -count 1 -timeout 45m -run '^TestDrawnCoursesOnAkash$$' ./cli
	SEEDS= CHROMIUM=$(CHROMIUM) .ci/gotest -tags image -count 1 -timeout 45m -run '^Test(FromAClone.*|DrawnCourses.+)OnAkash$$' ./cli

soak: ## four members under mixed load, with kills, full disks, lagging endpoints and slow clients; then twenty moves of a sole member (DURATION=10m, SEED; Linux; needs root or user namespaces)
	SOAK_DURATION=$(DURATION) $(GO) test -tags soak -count 1 -timeout 0 -exec 'unshare --map-root-user --mount' \
	  -run '^(TestSoak|TestASoleMemberMovesUnderLoad|TestAHaltIsKeptOnAVolumeWithoutAFreeByte|TestAdoptionsOutlastFaultsAtTheRestart)$$' -v ./test/e2e/chaos

volume: ## a million payments on a volume of 200 MiB, with the disk and memory that they take (Linux; needs root or user namespaces)
	$(GO) test -c -o bin/node.test ./node
	mkdir -p bin/volume
	unshare --map-root-user --mount sh -c 'mount -t tmpfs -o size=200m tmpfs bin/volume && TMPDIR="$$PWD/bin/volume" \
	  bin/node.test -test.run "^$$" -test.bench BoundedDisk -test.benchtime $(or $(PAYMENTS),1000000)x -test.v'

years: build ## aged members on small volumes, with kills, and SEEDS=3 thinned twins, also under 0.8.0 (Linux; needs root or user namespaces)
	REPLAY='make years' .ci/gotest -tags upgrade -count 1 -timeout 60m -exec 'unshare --map-root-user --mount' ./test/e2e/years -args \
	  -paradox "$$PWD/bin/paradox" -release "$$(.ci/released 208c4129)/bin/paradox"
	$(call seeds,40) .ci/gotest -count 1 -run TestAThinnedHomeAnswersLikeItsTwin ./node

autotls: ## a node gets a certificate for browsers from a local p2p-forge and a local ACME server
	cd p2p/forgetest && $(GO) test -race -count 1 -timeout 5m ./...
