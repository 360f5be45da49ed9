##@ The sample game's shop
.PHONY: launch-day

launch-day: build js-build ## a studio's launch: ITEMS=5000 of KINDS=20, PLAYERS=50 and PURCHASES=500, with new stock and kills of the server (SEED=1)
	node --test --test-reporter=spec clients/js/test/game/launch.js
