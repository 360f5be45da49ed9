##@ IPFS and audits
.PHONY: helia kubo bench-audit

KUBO ?= dist/kubo/bin/ipfs

helia: build js-build test/interop/ipfs/node_modules/.package-lock.json ## Helia's verified-fetch reads a history from a node's gateway
	node --test --test-reporter=spec test/interop/ipfs/test/helia.test.js

kubo: build js-build test/interop/ipfs/node_modules/.package-lock.json $(KUBO) ## Kubo does the same, and imports an export (needs openssl, and micromamba or KUBO=PATH)
	KUBO=$(abspath $(KUBO)) node --test --test-reporter=spec test/interop/ipfs/test/kubo.test.js

dist/kubo/bin/ipfs:
	micromamba create --yes --quiet --prefix "$$PWD/dist/kubo" --override-channels --channel conda-forge kubo=0.40.1

bench-audit: ## processor time and heap of the audit of a folder, at 1,000 and 10,000 heights
	$(GO) test -run '^$$' -bench '^BenchmarkFolderAudit$$' -benchtime 3x ./node
