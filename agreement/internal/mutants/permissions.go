package main

// permissionMutants weaken cutoffs and bids. The users' sequences must find each.
func permissionMutants() []trial {
	weaken := aSequence().mustFind

	return []trial{
		weaken("cutoff-has-default-age", "node/consensus/merge.go",
			"max(age.Default, age.Ask, age.Session)", "age.Default"),
		weaken("cutoff-spares-later-asks", "ledger/cutoff.go", "ask.Created <= c.Parted", "false"),
		weaken("cutoff-spares-revoked-key", "ledger/superseded.go", "stampOf(i).before(c.Ended)", "false"),
		weaken("cutoff-trusts-revokes-date", "ledger/cutoff.go",
			"stampOf(i), Revoked: ev.began()", "stampOf(i), Revoked: 0"),
		weaken("cutoff-ends-other-mint", "ledger/cutoff.go",
			"changes.add(s, Cutoff{Ended:", "changes.add(key, Cutoff{Ended:"),
		weaken("cutoff-spares-used-up", "ledger/cutoff.go", "left[s] == 0 &&", "false &&"),
		weaken("bid-outlives-revoke", "ledger/bids.go",
			"placed <= ended.BidsUntil()", "placed <= ended.BidsUntil() && placed > revoked.BidsUntil()"),
		weaken("bid-outlives-expiry", "ledger/execute.go", "Revoked: s.Expires", "Revoked: 0"),
		weaken("bid-outlives-sale", "ledger/superseded.go", "c.supersedesBid(ask)", "false"),
		weaken("bid-trusts-lots-date", "ledger/bids.go", "min(placed, ask.Created)", "max(placed, ask.Created)"),
		weaken("bid-uncovered-holds-up", "ledger/bids_queue.go", "uncovered[n] = true", "uncovered[n] = false"),
		weaken("bid-lowest-wins", "clients/go/bid_closing.go",
			"cmp.Compare(b.Amount, a.Amount)", "cmp.Compare(a.Amount, b.Amount)"),
		weaken("bid-failed-try-stays", "clients/go/bid_closing.go", `err == nil && why != ""`, "false"),
		weaken("offer-stops-its-wallet", "clients/go/upkeep.go", "len(blocked) > 0", "false"),
	}
}
