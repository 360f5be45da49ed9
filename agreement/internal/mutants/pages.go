package main

// pageMutants weaken the bound on the pages and items of a batch.
func pageMutants() []trial {
	const file = "ledger/pages.go"

	// The first removes the bound. The others remove only the members' check, or only the leader's count.
	unbounded := mutant{"pages-unbounded", file, "return o.geometry().Accounts - ", "return 1<<20 - "}
	unchecked := mutant{"pages-unchecked", file, "n > limit {", "n > limit && false {"}
	uncounted := mutant{"pages-not-selected", file, "if s.params.MaxDeltas <= b.left {", "if true {"}

	return []trial{
		{mutant: unbounded, find: aSeed().find},
		{mutant: uncounted, find: witness{"ledger", "TestALeaderFillsThePagesThatItHas"}.find},
		{mutant: unchecked, find: witness{"ledger", "TestWhatCountsAsAPageOrAnItem"}.find},
	}
}
