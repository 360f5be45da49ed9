##@ Wallets
.PHONY: wallets

wallets: build js-build clients/js/test/wallets/node_modules/.package-lock.json $(CHROMIUM) ## MetaMask's and kit's own code and imitated devices on a real network, and the wallet guide's way out
	CHROMIUM=$(CHROMIUM) node --test --test-reporter=spec --test-concurrency=1 clients/js/test/wallets/*.test.js
