# The targets of every day. The others are in .ci/make, and their logic is in the scripts of .ci.
# Everything here works with GNU Make 3.81, which macOS has.
GO      ?= go
LINT    := $(GO) tool -modfile=tools/go.mod golangci-lint
TAGS    := compat,hostile,hsm,image,large,soak,upgrade,validator,workbooks
LDFLAGS := -s -w

# Many tests wait for timers, so make test runs two more packages at once than there are processors. It begins with
# the networks, the simulators and the sheets, which would otherwise run alone at the end.
TEST_JOBS = $$(($$(nproc 2> /dev/null || getconf _NPROCESSORS_ONLN) + 2))

.PHONY: help all build testnet check test test-all lint fmt compat clean FORCE

help:
	@awk -F':.*## ' '/^##@ /{print gap substr($$0, 5); gap = "\n"} /^[a-z0-9-]+:.*## /{printf "  make %-15s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

all: lint test-all build

##@ Every day

build: ## bin/paradox, static
	CGO_ENABLED=0 $(GO) build -trimpath -ldflags '$(LDFLAGS)' -o bin/paradox ./cmd/paradox

testnet: $(if $(filter svm,$(CHAIN)),svm-deps) ## a network of five nodes on this machine (CHAIN=svm: on a Solana VM)
	$(GO) run ./cmd/paradox testnet up $(if $(CHAIN),--chain $(CHAIN))

check: ## linters and short tests of the Go packages that differ from BASE=origin/main; needs Go alone
	@.ci/check $(TAGS)

test: ## the short Go tests, which need Go alone (PKG=./netting RUN=TestX chooses from all tests)
ifeq ($(PKG)$(RUN)$(RACE),)
	@echo "Each package prints a line when it is done. The first run compiles for a few minutes."
	$(GO) test -short -vet=off -p $(TEST_JOBS) $(TESTFLAGS) ./testnet/... ./test/e2e/... ./test/sim/... ./sheets/... ./...
else
	@$(MAKE) --no-print-directory test-all
endif

test-all: $(if $(filter ./... ./chain% ./test% ./cli%,$(or $(PKG),./...)),svm-deps) ## all Go tests without a build tag, except make netns (needs Node 26 and curl)
	@.ci/test-all

# The linter reads the packages that `go list` compiles, so formatting and the other languages come first: they answer in seconds.
lint: formatted lint-new ## formatting, linters and types of every language but Rust (needs Python 3.15, shellcheck and the git history)
	.ci/new-lines
	$(LINT) run --build-tags $(TAGS)

fmt: ## gofmt -w
	git ls-files '*.go' | xargs gofmt -w

# Routes and metrics are read from generated pages, so the tests that compare those with the code come first.
compat: tools postgres-deps ## the documented names are there, and the frozen data of each release opens (needs Linux and Python 3.15)
	.ci/gotest -run '^(TestMetricsPage|TestOpenAPIFile)$$' ./node ./node/api
	.ci/postgres .ci/gotest -tags compat -count 1 -timeout 30m -run '$(or $(RUN),.)' -skip '^Test(Freeze|Upgrade)' ./test/compat

clean: ## remove what the build left
	rm -rf bin dist

include $(patsubst %,.ci/make/%.mk,tools tests networks sim clients launch wallets keys ipfs program release bench)
