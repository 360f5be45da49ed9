package main

// wishMutants weaken what keeps the Go client from paying twice.
func wishMutants() []trial {
	const proofs = "clients/go/proof_nonces.go"

	weaken := witness{pkg: "clients/go", test: "TestAPaymentSettlesOnceAmongDrawnMishaps"}.mustFind

	return []trial{
		weaken("failover-forgets-doubt", "clients/go/opinions_submit.go", "first.doubt || mayHaveArrived", "first.doubt"),
		weaken("accepted-is-final", proofs, " || u.State != Settled", ""),
		weaken("earlier-signature-is-foreign", proofs,
			"u.isOwn = slices.ContainsFunc(attempts,", "u.isOwn = slices.ContainsFunc(attempts[len(attempts)-1:],"),
	}
}

// historyMutants weaken the handling of a history that lags, or that is pruned.
func historyMutants() []trial {
	indexes := witness{pkg: "node/records", test: "TestDrawnIndexesHideNoHeight"}.mustFind
	reports := witness{pkg: "node/statesync/cutoffs", test: "TestStaleReportsEndNoRecovery"}.mustFind
	prunings := witness{pkg: "sheets/paymenthistory", test: "TestDifferentPruningsHideNoPayment"}.mustFind
	repairs := witness{pkg: "chain", test: "TestDrawnRepairsNeedOnlyRecentTransactions"}.mustFind

	return []trial{
		indexes("index-lag-hides-heights", "node/records/walletindex.go", "height > st.last() || ", ""),
		reports("lagging-report-counts", "node/statesync/cutoffs/recovery.go", "p.Height < r.missing.Height", "false"),
		prunings("shared-progress-takes-higher", "sheets/paymenthistory/progress.go",
			"min(p.Height"+also+"min(p.Floor", "max(p.Height"+also+"max(p.Floor"),
		repairs("verified-unread-not-repaired", watching+"retry.go", "again = again || verified", ""),
		repairs("anchor-repeats-slot", watching+"rewind.go", "at.slot = e.Slot + 1", "at.slot = e.Slot"),
	}
}
