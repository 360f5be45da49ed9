##@ Clients and pages
.PHONY: js js-quick game game-life js-checks js-packages js-build python x402 frameworks postgres postgres-quick postgres-life postgres-deps web firefox screenshot openapi solana

# make test-all runs clients/testdata/scenarios.json against the Go client and the command line.
SCENARIOS = .ci/gotest -count 1 -timeout 20m -run '^TestOneCallIsOnePayment$$' ./cli
# make test-all alters every signed field for Go. This gives the same variants to another client.
SIGNED = .ci/gotest -tags compat -count 1 -run '^TestNoClientBelieves' ./test/e2e/signed
# make test-all provokes a node's refusals with the Go client. This does so with another.
REFUSALS = .ci/gotest -count 1 -run '^TestEveryRefusalLeaves' ./node
# make test-all lets a node lie to the Go client and the command line. This can also run the other clients.
LIARS = PYTHONPATH="$$PWD/clients/python" PYTHONDONTWRITEBYTECODE=1 PATH="$$PWD/clients/python/.venv/bin:$$PATH" .ci/gotest -count 1 ./test/sim/liars

NEXT = clients/js/test/x402/next

js: js-checks clients/python/.venv/made $(CHROMIUM) $(CADDY) $(NGINX) ## the JavaScript packages in clients/js: types, vectors, sizes, packing, and the examples on a real network
	CHROMIUM=$(CHROMIUM) CADDY=$(CADDY) NGINX=$(NGINX) npm run test:live --prefix clients/js
	SCENARIO_CLIENTS=js/peers $(SCENARIOS)

js-quick: js-checks clients/python/.venv/made $(QUICK_CHROMIUM) $(CADDY) $(NGINX) ## make js with only sessions, the peers, the wallet page, the game's server, x402 and the payment scenarios on a real network
	$(MAKE) --no-print-directory --keep-going -j 2 $(JS_QUICK)

# The parts of js-quick mostly wait for their networks, so two run at once. The longest come first, so that both
# lanes end at about the same time.
JS_QUICK = js-quick-wallet js-quick-driven js-quick-pages js-quick-servers js-quick-x402
.PHONY: $(JS_QUICK)

js-quick-wallet:
	cd clients/js && CHROMIUM=$(QUICK_CHROMIUM) CADDY=$(CADDY) node --test --test-reporter=spec --test-concurrency=1 test/sessions.test.js test/wallet-page.test.js test/page-references.test.js test/x402.test.js

js-quick-servers:
	node --test --test-reporter=spec --test-concurrency=1 clients/js/test/payable.test.js clients/js/test/budgets.test.js clients/js/test/game-server.test.js clients/js/test/agent-wallet.test.js

js-quick-pages:
	CHROMIUM=$(QUICK_CHROMIUM) node --test --test-reporter=spec --test-concurrency=1 clients/js/test/page-amounts.test.js clients/js/test/page-standing.test.js clients/js/test/page-fee.test.js
	QUICK=1 CHROMIUM=$(QUICK_CHROMIUM) node --test --test-reporter=spec clients/js/test/page-shares.test.js
	QUICK=1 CHROMIUM=$(QUICK_CHROMIUM) NGINX=$(NGINX) node --test --test-reporter=spec clients/js/test/peers.test.js

js-quick-x402:
	QUICK=1 node --test --test-reporter=spec --test-concurrency=1 clients/js/test/x402/table.js clients/js/test/x402/metered.js

js-quick-driven:
	SCENARIO_CLIENTS=js $(SCENARIOS)
	SIGNED_CLIENT=js $(SIGNED)
	REFUSAL_CLIENT=js $(REFUSALS)
	$(LIARS) -clients js,python

game: build js-packages ## a testnet, a sponsor and the example game for two, with their data in dist/game (needs Node 26)
	PATH="$$PWD/bin:$$PATH" DATA=dist/game SHELF="$${SHELF:-3}" node clients/js/examples/game/start.js

.PHONY: agent
x402: agent
agent: build js-packages ## docs/build/agents.md on a testnet: an agent pays for a tool by use, and both sides print their books (needs Node 26 and curl)
	@echo "This takes a minute or two, and prints its output at the end."
	@node --test-reporter=dot clients/js/test/agent-guide.test.js

.PHONY: agent-long agent-bench
x402: agent-long
agent-long: build js-build clients/js/test/agent/openai/.venv/made ## the agent's wallet on the oldest SDK, under OpenAI's Agents SDK, and in CALLS=2000 calls with kills (SEED=1)
	WALLET_SDK=oldest node --test --test-reporter=spec clients/js/test/agent-wallet.test.js
	node --test --test-reporter=spec clients/js/test/agent/long.js

.PHONY: agent-codex
agent-codex: build js-build clients/js/test/agent/codex/node_modules/.package-lock.json ## the agent's wallet in Codex with a scripted model, in a network namespace that has only a loopback (needs Linux, unshare and ip)
	unshare --map-root-user --net sh -c 'ip link set lo up && node --test --test-reporter=spec clients/js/test/agent/codex/codex.test.js'

agent-bench: build js-build ## the processor time of the agent's wallet beside 100 and 10,000 purchases (needs Linux)
	node clients/js/test/agent/cost.js

game-life: build js-build svm-deps tools/js/node_modules/.package-lock.json $(CHROMIUM) ## the game at its limits, after an upgrade, cashing out on the Solana VM, and over MATCHES=2000 matches (SEED=1)
	tools/js/node_modules/.bin/prettier --check clients/js/examples/game clients/js/examples/sponsor
	CHROMIUM=$(CHROMIUM) node --test --test-reporter=spec --test-concurrency=1 clients/js/test/game/*.test.js

js-checks: build js-packages
	npm run types --prefix clients/js
	npm test --prefix clients/js
	node --test --test-reporter=spec clients/js/test/page-storage.test.js
	npm run size --prefix clients/js
	npm run page --prefix clients/js -- --check

js-packages: js-build ## dist/js: the JavaScript packages, built and packed
	npm run packages --prefix clients/js

js-build: clients/js/node_modules/.package-lock.json
	npm run build --prefix clients/js

python: build clients/python/.venv/made ## the Python package in clients/python: the golden vectors, and a payment on a real network (needs Python 3.15)
	PYTHONPATH=clients/python PYTHONDONTWRITEBYTECODE=1 clients/python/.venv/bin/python -m unittest discover --start-directory clients/python/tests
	PYTHONPATH="$$PWD/clients/python" PYTHONDONTWRITEBYTECODE=1 PATH="$$PWD/clients/python/.venv/bin:$$PATH" SCENARIO_CLIENTS=python $(SCENARIOS)
	PYTHONPATH="$$PWD/clients/python" PYTHONDONTWRITEBYTECODE=1 PATH="$$PWD/clients/python/.venv/bin:$$PATH" SIGNED_CLIENT=python $(SIGNED)
	PYTHONPATH="$$PWD/clients/python" PYTHONDONTWRITEBYTECODE=1 PATH="$$PWD/clients/python/.venv/bin:$$PATH" REFUSAL_CLIENT=python $(REFUSALS)

.PHONY: python-periods
x402: python-periods
python-periods: build clients/python/.venv/made ## Python's budgets and subscriptions through real periods of a minute
	PYTHONPATH=clients/python:clients/python/tests clients/python/.venv/bin/python -B -m unittest live_periods

OLDEST = clients/python/.venv/oldest

$(OLDEST)/made: clients/python/requirements-oldest.txt clients/python/.venv/made
	rm -rf $(@D)
	clients/python/.venv/bin/python -m pip install --quiet --disable-pip-version-check --no-deps --target $(@D) --requirement $<
	touch $@

x402: build js-build $(OLDEST)/made $(NEXT)/node_modules/.package-lock.json ## the tables of x402 scenarios for all adapters, with a real Next server (PAIRS=pattern to choose), and CALLS=2000 calls with kills (SEED=1)
	NEXT_TELEMETRY_DISABLED=1 node $(NEXT)/node_modules/next/dist/bin/next build $(NEXT)
	node --test --test-reporter=spec --test-concurrency=1 $(addprefix clients/js/test/x402/,table.js metered.js kills.js income.js)
	PYTHONPATH=clients/python:$(OLDEST) clients/python/.venv/bin/python -B -m unittest discover --start-directory clients/python/tests --pattern 'test_x402*.py'

frameworks: build js-packages $(CHROMIUM) $(INITDB) $(PGBOUNCER) ## the packed clients in Next.js, Express and gunicorn, with each job delivered twice (PACKAGES_FROM=another checkout)
	CHROMIUM=$(CHROMIUM) .ci/postgres node --test --test-reporter=spec --test-concurrency=1 clients/js/test/frameworks/*.test.js

postgres-deps: build js-build clients/python/.venv/made clients/js/test/postgres/node_modules/.package-lock.json $(INITDB) $(PGBOUNCER)

postgres-quick: postgres-deps ## the stores in Debian's PostgreSQL, behind PgBouncer: workers that freeze, errors, x402 and workerd
	.ci/postgres node --test --test-reporter=spec --test-concurrency=2 clients/js/test/postgres/*.test.js
	PYTHONPATH=clients/python:clients/python/tests .ci/postgres clients/python/.venv/bin/python -B -m unittest test_new_outbox test_paid_once test_repeats postgres_marks test_fees test_budgets test_subscriptions test_shares test_crowds.OnPostgres

postgres: postgres-quick ## make postgres-quick, and the payment scenarios and a node that lies on those stores
	PYTHONPATH="$$PWD/clients/python" PYTHONDONTWRITEBYTECODE=1 PATH="$$PWD/clients/python/.venv/bin:$$PATH" SCENARIO_CLIENTS=js,python .ci/postgres $(SCENARIOS)
	.ci/postgres env $(LIARS) -run TestSeeds -clients js,python

postgres-life: postgres-deps js-packages ## eight workers through kills, freezes and crashes of PostgreSQL (SEED=1), their rates, and the guide
	.ci/postgres node --test --test-reporter=spec --test-concurrency=1 clients/js/test/postgres/chaos.js clients/js/test/postgres/guide.js
	.ci/postgres node clients/js/test/postgres/rates.js

web: build $(QUICK_CHROMIUM) test/browser/node_modules/.package-lock.json ## the status page of a network in headless Chromium
	CHROMIUM=$(QUICK_CHROMIUM) npm test --prefix test/browser

firefox: build $(FIREFOX) test/browser/node_modules/.package-lock.json ## the wallet page in Firefox at a phone's widths, with axe-core (SCREENSHOTS=DIR keeps pictures)
	FIREFOX=$(FIREFOX) node --test --test-reporter=spec test/browser/phone.test.mjs

screenshot: build $(CHROMIUM) test/browser/node_modules/.package-lock.json ## docs/img/status.png, the picture of a running testnet in the README
	CHROMIUM=$(CHROMIUM) node test/browser/screenshot.mjs

.PHONY: screenshot-market
screenshot-market: build js-build $(CHROMIUM) ## docs/img/market.jpg, the picture of the market in the README
	CHROMIUM=$(CHROMIUM) node clients/js/test/market-screenshot.js

openapi: test/interop/openapi/node_modules/.package-lock.json ## docs/openapi.json under Redocly's linter, from npm
	npm test --silent --prefix test/interop/openapi

solana: build svm-deps js-build test/interop/solana/node_modules/.package-lock.json ## the localnet and the Solana VM under Solana's own JavaScript libraries, from npm
	npm test --silent --prefix test/interop/solana

.PHONY: sim-lives-js page-lives
sim-lives: sim-lives-js page-lives

sim-lives-js: js-build ## drawn lives of a JavaScript program in virtual time, with restarts as the last release (SEEDS=200)
	.ci/js-releases "$$PWD/bin/js-release"
	RELEASE=bin/js-release/client.mjs $(call seeds,200) node --test --test-reporter=spec clients/js/packages/client/test/lives.test.js clients/js/packages/client/test/fence.test.js

page-lives: build js-build $(CHROMIUM) ## drawn lives at the wallet page in Chromium
	CHROMIUM=$(CHROMIUM) node --test --test-reporter=spec clients/js/test/lives/page.test.js
	CHROMIUM=$(CHROMIUM) $(call seeds,7) node --test --test-reporter=spec clients/js/test/lives/topup.test.js
