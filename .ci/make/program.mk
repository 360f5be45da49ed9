##@ The vault program
.PHONY: program program-released rust miri program-mutants svm-deps svm-test validator validator-test

NIGHTLY  ?= nightly-2026-11-11
VALIDATOR = program/validator/bin/solana-test-validator

program: ## build program/vault.so (CHECK=--check to compare instead; needs rustup)
	program/build.sh $(CHECK)

program-released: ## rebuild each released build of the vault program from its commit (needs rustup and the git history)
	program/build.sh --released

rust: ## format, clippy and unit tests of the vault program and its linker (needs rustup)
	cd program && { cargo clippy --version > /dev/null 2>&1 || rustup toolchain install; }
	cd program && cargo fmt --check
	cd program && cargo clippy --quiet --locked --workspace --all-targets -- -D warnings
	cd program && cargo test --quiet --locked --workspace

miri: ## the vault program's unit tests under Miri, which finds undefined behaviour of its unsafe code (needs rustup)
	rustup toolchain install $(NIGHTLY) --profile minimal --component miri --component rust-src
	cd program && RUSTUP_TOOLCHAIN=$(NIGHTLY) cargo miri test --quiet --locked --package vault --package ed25519

program-mutants: svm-deps ## each check of the vault program weakened once: a test on the Solana VM must find it (PART=1/4; needs rustup)
	$(GO) run ./program/internal/mutants -part $(or $(PART),1/1)

svm-deps: program/svm/node_modules/.package-lock.json ## the Solana VM that tests and testnet up --chain svm run on

svm-test: svm-deps ## the vault program on the Solana VM, and a network on it
	.ci/gotest -race -timeout 30m ./chain/svm/... ./testnet

validator: ## the real solana-test-validator, unless it is in the PATH: built from source in an hour (needs rustup)
	command -v solana-test-validator || $(MAKE) --no-print-directory $(VALIDATOR)

$(VALIDATOR): # the last version that builds from the registry; with the Rust that is known to build it, and compiled fast rather than to be fast
	.ci/apt clang libclang-dev protobuf-compiler libudev-dev libssl-dev cmake pkg-config
	rustup toolchain install 1.98.1 --profile minimal
	CARGO_PROFILE_RELEASE_OPT_LEVEL=1 CARGO_PROFILE_RELEASE_CODEGEN_UNITS=16 CARGO_PROFILE_RELEASE_STRIP=debuginfo \
	  cargo +1.98.1 install agave-validator --version 4.2.2 --locked --bin solana-test-validator --root program/validator

validator-test: validator svm-deps ## networks on the real validator: deployment, traffic, a faulty endpoint, strangers, and withdrawals without nodes
	.ci/gotest -race -tags validator -timeout 60m -run OnAValidator ./testnet
