package main

// A moneyArea is code that decides about money, keys, audits or a node's claims. It names the simulator that runs it,
// if that is in another package.
type moneyArea struct {
	dir, patterns string
	// tests is a regular expression that selects among the short tests of dir. If it is empty, all of them run.
	tests     string
	simulator witness
}

// moneyAreas returns the areas of a sample. A file belongs to the first one that matches it.
func moneyAreas() []moneyArea {
	debts := witness{pkg: "sheets/clearing", test: "TestSeeds"}
	permissions := aSequence()
	lives := witness{pkg: "test/sim/scenarios/programs", test: "TestLives"}
	histories := witness{pkg: "node", test: "(TestTheIndexesGiveTheRowsOfTheWalk|TestAThinnedHomeAnswersLikeItsTwin)"}
	exports := witness{pkg: "cli/internal/exporting", test: ".*Export.*"}

	return []moneyArea{
		{dir: "netting", patterns: "fixpoint items static"},
		{dir: "sheets/obligations", patterns: "funds"},
		{dir: "ledger", patterns: "checker evaluate execute moves nonces", simulator: permissions},
		{dir: "ledger", patterns: "bids* cutoff leftover superseded", simulator: permissions},
		{dir: "clients/go/internal/outboxstate", patterns: "*"},
		{dir: "sheets/paid", patterns: "*", simulator: debts},
		{dir: "sheets/paymenthistory", patterns: "*", simulator: debts},
		{dir: "cli/internal/execkey", patterns: "*"},
		{dir: "cli/internal/pasted", patterns: "*"},
		{dir: "cli/internal/phrase", patterns: "*"},
		{dir: "chain/wallet", patterns: "entryindex keyless signer", tests: "AnIndex|Signer|WithoutConfirmed"},
		{dir: "clients/go", patterns: "outbox_duplicates", tests: "EqualPayment|UsersOfTheNonce"},
		{dir: "clients/go", patterns: "outbox_undone", tests: "Undo"},
		{dir: "clients/go", patterns: "signer", tests: "Signer"},
		{dir: "clients/go", patterns: "opinions* outbox* proof_*", simulator: lives},
		{dir: "node/records", patterns: "index merge rebuild run thinned walletindex", simulator: histories},
		{dir: "node/backend/eventindex", patterns: "*", simulator: histories},
		{dir: "node/backend/query", patterns: "finders", simulator: histories},
		{dir: "node/history/audit", patterns: "export folder", simulator: exports},
		{dir: "node/history/audit", patterns: "settlements state"},
		{dir: "node/committee/lag", patterns: "*"},
		{dir: "node/committee/liveness", patterns: "lagdetector progress",
			tests: "LagDetector|Node|Behind|Progress|Question|Lack|Evidence"},
		{dir: "node/committee/liveness", patterns: "*"},
		{dir: "node/committee/rollcall", patterns: "*"},
		{dir: "node/history/thinning", patterns: "*", simulator: histories},
	}
}
