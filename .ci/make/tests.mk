##@ More checks of the code
.PHONY: nightly test-window test-compute test-processes test-nodes test-rest test-single race race-all flakes shuffle fuzz fuzz-api workbooks lint-new formatted

nightly: ## the slow checks that CI runs each night
	.ci/run --nightly

test-window: ## the tests of package node that .ci/window lists, on networks with a window
	.ci/gotest -timeout 30m -run '$(shell .ci/pattern .ci/window)' ./node -args -window=1s

test-compute test-processes test-nodes test-rest test-single:
	@.ci/test-all $(@:test-%=%)

race: ## the tests under the race detector, but for those that .ci/norace lists (PKG and RUN to choose from all)
	@$(MAKE) --no-print-directory test-all RACE=-race

race-all: svm-deps ## make race with the tests of .ci/norace too, which takes twice as long
	@.ci/race-all

flakes: ## all tests RUNS=50 times, every second time on one processor, and a list of those that fail (PKG and RUN as in make test; RACE=-race as in make race)
	.ci/flakes $(or $(RUNS),50)

shuffle: ## the short tests in RUNS=20 orders, every second time on one processor (PKG to choose; make test TESTFLAGS='-shuffle N' repeats order N)
	$(GO) test -short -vet=off -count 1 -timeout 0 -exec '"$(CURDIR)/.ci/shuffled" $(or $(RUNS),20)' $(or $(PKG),./...)

fuzz: ## every fuzz target for FUZZTIME=20s each, or for an equal share of FUZZMINUTES
	.ci/fuzz $(or $(FUZZTIME),20s) $(or $(PKG),./...)

fuzz-api: build ## the HTTP API of a running node under schemathesis, from PyPI (CASES=40 an operation)
	node .ci/fuzz-api.mjs $(or $(CASES),40)

workbooks: $(SOFFICE) tools/workbooks/.venv/made ## drawn workbooks against what LibreOffice shows (LISTS=100, SEED; BENCH=. measures 50,000 rows)
	FIRST=$(or $(FIRST),$$(date +%s)) $(GO) test -tags workbooks -count 1 -v -run LibreOffice -bench '$(BENCH)' ./sheets/workbook -args \
		-python $(CURDIR)/tools/workbooks/.venv/bin/python -lists $(or $(LISTS),100)

lint-new: tools js-build ## the part of make lint that is not for Go
	python3 tools/python/cycles.py clients/python/paradox
	.ci/lint-new
	node --test tools/js/runtimes.test.mjs
	node tools/js/runtimes.mjs

formatted:
	@out=$$(git ls-files '*.go' | xargs gofmt -l); if [ -n "$$out" ]; then echo "not gofmt'ed:"; echo "$$out"; exit 1; fi
