package main

const (
	watching = "chain/internal/watching/"
	settling = "chain/internal/settling/"
)

// aChainSeed returns the simulator of watchers and settlers.
func aChainSeed() witness { return witness{"test/sim/chainsim", "TestSeeds"} }

// chainMutants weaken the watcher and the settler. A seed of their simulator must find each.
func chainMutants() []mutant {
	return []mutant{
		// A peer's refused events overwrite those of a long replay.
		{"backfill-theft", watching + "staged.go",
			"AppendUint64([]byte(a), n)" + also + "if at.Hash != s.hashAt(at.Number) {",
			"AppendUint64([]byte(eventPrefix), n)" + also + "if false {"},
		// Reading resumes after a signature that no hash covers, and nowhere else.
		{"halt-by-peers-signature", watching + "catchup.go",
			"if len(r.starts) > 0 {\n\t\tfrom = r.starts[0]",
			"if e, err := logArea.read(r.log.store, v.number()); err == nil && e.Unverified {\n" +
				"_ = from.last.UnmarshalText([]byte(e.Signature))"},
		{"one-endpoint-decides", watching + "panel.go",
			"min(chain.AgreeingSources, len(p))", "min(chain.AgreeingSources-1, len(p))"},
		// An endpoint that returns from another cluster is heard under the threshold that its absence has lowered.
		{"returning-endpoint-decides", watching + "observe.go", "m.trust.has(source)", "source >= 0"},
		// Any two answers end the wait, and a later one is lost.
		{"stuck-endpoint-takes-place", watching + "observe.go",
			"mostAlike(m.answers()) >= need" + also + "l.busy = true", "true" + also + "*l = lookout{busy: true}"},
		{"pool-forgets-return", "chain/rpc/pool.go", "e.foreign.Store(false)", ""},
		{"time-of-later-event", watching + "match.go", "min(s.time, max(vouched, r.board.Clock.Time))", "s.time"},
		{"allowance-always-renews", settling + "allowance.go", "height > a.until", "height > 0"},
		{"restart-renews-allowance", settling + "journal.go", ", until: kept.Until}", "}"},
		{"endless-list", watching + "turn.go", "if t.need() < 2 {", "if true {"},
		{"flood-of-wake-ups", watching + "machine.go", "m.wakes.Admit(sc.Now())", "sc.Now()"},
		// A settler sends to its first endpoint alone.
		{"dropped-sends", settling + "endpoints.go",
			"sources > 1" + also + "if len(sources) < 2 {", "sources < 0" + also + "if true {"},
		{"expiry-keeps-price", settling + "bid.go", "max(2*j.price, basePrice)", "j.price"},
		{"no-fallback-to-confirmed", "chain/rpc/commitment.go", "next == nil ||", "true ||"},
		{"later-version-unread", "chain/parts.go", "id.IsSignature() && p.Contradicts(id.Key())", "true"},
		{"no-quota", settling + "quota.go", "earned-q.signed", "earned"},
		{"height-never-ends", settling + "work.go", "return true, m.finish(j, stage)", "return true, nil"},
	}
}

// proofMutants weaken the proofs of a joining node's events and of a transaction's expiry, which no simulator draws.
func proofMutants() []trial {
	joining := witness{pkg: "chain/watch", test: "TestANodeJoinsAmongLiarsWithRestartsAndAFailingDisk"}.mustFind
	expiry := witness{pkg: "chain/wallet", test: "TestABlockhashThatIsNotConfirmedYetIsNotOutdated"}.mustFind
	finalized := witness{pkg: "chain/wallet", test: "TestABlockhashThatLooksInvalidAtFinalizedHasNotExpired"}.mustFind

	return []trial{
		joining("outline-of-any-hash", watching+"earlier.go",
			"f.outline.tip.end == f.end", "f.outline.tip.end.Number == f.end.Number"),
		joining("block-of-any-hash", watching+"download.go",
			"&& at != d.target"+also+"&& d.end() != d.target", "&& false"+also+"&& false"),
		joining("first-liar-stops-joining", watching+"earlier.go", "f.isWary = !f.isWary", ""),
		expiry("new-blockhash-is-outdated", "chain/wallet/outdated.go", "+ confirmingSlots", ""),
		finalized("blockhash-judged-at-finalized", "chain/rpc/commitment.go", " || method == blockhashMethod", ""),
	}
}
