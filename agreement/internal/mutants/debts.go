package main

// debtMutants weaken the rules by which an invoice is paid once.
func debtMutants() []trial {
	const (
		rest    = "sheets/paid/rest.go"
		part    = "sheets/paid/instalment.go"
		unseen  = "sheets/paymenthistory/unseen.go"
		verdict = "sheets/paid/verdict.go"
		account = "sheets/paymenthistory/account.go"
		memory  = "sheets/paymenthistory/memory.go"
	)

	seeds := witness{pkg: "sheets/clearing", test: "TestSeeds"}
	killed := witness{pkg: "sheets/clearing", test: "TestAPrunedPaymentOfAKilledPayoutIsNotRepeated"}
	tables := witness{pkg: "sheets/paid", test: "TestTheTablesHold"}

	weaken := func(name, file, old, weaker string, by witness) trial {
		return trial{mutant: mutant{name: name, file: file, old: old, new: weaker}, find: by.find}
	}

	return []trial{
		weaken("debt-pending-is-paid", verdict, "case unsettled >= 0:", "case false:", seeds),
		weaken("debt-memo-ignored", verdict, "case l < numbered,", "case l <= numbered,", seeds),
		weaken("debt-last-gap-forgotten", memory, "x.Height <= f.lastMissing", "x.Height < f.lastMissing", seeds),
		weaken("debt-unseen-forgotten", memory, " && f.own[id].State == client.Settled", "", seeds),
		weaken("debt-other-mint-counts", verdict, "case p.Mint != d.Mint:", "case false:", seeds),
		weaken("debt-old-payment-explains-nonce", account, "|| height > a.memory.Height", "|| height > 0", seeds),
		weaken("debt-booked-credit-ignored", rest, "openNow + d.creditsGone(last)", "openNow", seeds),
		weaken("debt-stale-list-trusted", rest, " && d.Listed <= last.Open", "", tables),
		weaken("debt-booking-undone", rest, "d.Listed <= last.Open", "false", tables),
		weaken("debt-rest-exceeded", part, "r.Credited+Sum(r.unbooked(payments))", "0", tables),
		weaken("debt-later-record-ignored", rest, "d.Listed <= r.Open", "false", tables),
		weaken("debt-pruned-is-unpaid", unseen, "return e.mayBeHidden(p.ID)", "return false", killed),
	}
}
