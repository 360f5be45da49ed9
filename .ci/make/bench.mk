##@ Speed
.PHONY: bench bench-rows benchmarks peer

bench: build bin/peer js-build clients/python/.venv/made clients/js/test/bench/node_modules/.package-lock.json ## the figures of docs/performance.md (ROWS=lists,idle; TURNS=3; AGAINST=another binary, to compare)
	node .ci/bench.mjs

bench-rows: ## list the rows of make bench that have no figure in docs/performance.md
	@cat .ci/bench-rows.txt

bin/peer: FORCE
	CGO_ENABLED=0 $(GO) -C tools/peer build -trimpath -o ../../$@ .

benchmarks: ## all Go benchmarks (PKG=./netting to choose)
	$(GO) test -run '^$$' -bench . -benchmem $(or $(PKG),./...)

# The peer imports nothing of Paradox, and CometBFT takes a minute to compile. So make lint checks only its formatting, and this runs each night.
peer: ## linters and tests of tools/peer, with which make bench compares Paradox
	lint=$$($(GO) tool -modfile=tools/go.mod -n golangci-lint) && cd tools/peer && \
	  for rules in new.yml yml; do $$lint run --config ../../.golangci.$$rules || exit; done
	$(GO) -C tools/peer test -vet=off -count 1 .
