package outboxstate

// Step returns the record that follows an event, and the actions to perform in their order.
func Step(r Record, e Event) (Record, []Action) { return e.apply(r) }

func (e Repeat) apply(r Record) (Record, []Action) {
	switch {
	case r.Stage == Lost && e.Renews.Lost:
		return r.signNew()
	case r.outcome() != "":
		return r.then(r.outcome())
	}

	r.Renews = e.Renews

	return r.then(Send)
}

func (Correct) apply(r Record) (Record, []Action) {
	if r.outcome() != "" {
		return r.then(r.outcome())
	}

	return r.in(Refused).then(Seek, Renew)
}

func (Restart) apply(r Record) (Record, []Action) {
	if r.Stage == Uncertain {
		return r.then(Send)
	}

	return r.then()
}

// apply has to act on the nodes' word here, because two keys share no nonce.
func (told OtherKey) apply(r Record) (Record, []Action) {
	if (told == AllDropped && r.Stage != Paid) || (told == AllUnknown && r.Stage == Barred) {
		return r.signNew()
	}

	return r.then(ReportConflict)
}

// apply never leads from a hint to Paid, Lost or SignNew.
func (h Hint) apply(r Record) (Record, []Action) {
	if r.outcome() != "" {
		return r.then(r.outcome())
	}

	if r.Cancel && r.Stage == New && (h == SaysNonceUsed || h == SaysEquivocation) {
		return r.refused().then(Report)
	}

	switch h {
	case Unanswered:
		return r.in(Uncertain).then()
	case Unsent:
		return r.afterFailedDial()
	case SaysHeld:
		return r.in(Taken).then(Report)
	case SaysSettled:
		return r.in(Taken).then(Seek, ReportPending)
	case SaysRefused:
		return r.reportedAsRefused().then(Report)
	case SaysNonceUsed:
		return r.refused().then(Seek, ReportUncertain)
	case SaysEquivocation:
		return r.reportedAsRefused().then(Seek, Report)
	case SaysSessionOver:
		return r.in(r.stageWithoutSession()).then(Report)
	case SaysStalled:
		return r.in(Stalled).then(Report)
	case SaysExpired:
		return r.afterExpired()
	case SaysWrongFee:
		return r.afterWrongFee()
	case SaysDropped:
		return r.afterDropped()
	case SaysLeftOver:
		return r.afterLeftOver()
	case SaysForeign:
		return r.afterForeign()
	default:
		return r.in(Uncertain).then(ReportUncertain)
	}
}

func (p Proof) apply(r Record) (Record, []Action) {
	switch {
	case p == OwnReceipt && r.Stage == Foreign:
		return r.then(ReportForeign)
	case p == OwnReceipt || r.Stage == Paid:
		return r.in(Paid).then(ReportPaid)
	case r.Renews.Lost:
		return r.signNew()
	}

	return r.in(Lost).then(ReportUnpaid)
}

func (r Record) afterFailedDial() (Record, []Action) {
	if r.Stage == New || r.Stage == Refused {
		return r.in(Refused).then(Report)
	}

	return r.then(ReportUncertain)
}

func (r Record) afterExpired() (Record, []Action) {
	switch {
	case r.Renews.Expired:
		return r.renewed().then(Renew)
	case r.Stage == New || r.Stage == Refused:
		return r.in(Refused).then(Report)
	}

	return r.then(ReportUncertain)
}

func (r Record) afterWrongFee() (Record, []Action) {
	if r.Renews.Fee {
		return r.refused().renewed().then(Renew)
	}

	return r.reportedAsRefused().then(Report)
}

func (r Record) afterDropped() (Record, []Action) {
	if r.Renews.Dropped {
		return r.in(Refused).renewed().then(Seek, Renew)
	}

	return r.in(Refused).then(Seek, Report)
}

func (r Record) afterLeftOver() (Record, []Action) {
	if r.Renews.Expired {
		return r.in(Stalled).renewed().then(Renew)
	}

	return r.in(Taken).then(Report)
}

func (r Record) afterForeign() (Record, []Action) {
	if r.Stage == New {
		return r.in(Foreign).then(ReportForeign)
	}

	return r.in(Taken).then(Report)
}

// refused returns the record after a refusal, which says nothing about an earlier sending.
func (r Record) refused() Record {
	if r.Stage == New || r.Stage == Barred {
		return r.in(Refused)
	}

	return r
}

// reportedAsRefused is refused for a caller that learns of the refusal. It may give the wish up, so no restart
// sends it.
func (r Record) reportedAsRefused() Record {
	if r.Stage == Uncertain {
		return r.in(Stalled)
	}

	return r.refused()
}

func (r Record) stageWithoutSession() Stage {
	switch r.Stage {
	case New, Barred:
		return Barred
	case Refused:
		return Refused
	default:
		return Stalled
	}
}

// outcome returns the report of a record that no hint can change, or "".
func (r Record) outcome() Action {
	return map[Stage]Action{Paid: ReportPaid, Lost: ReportUnpaid, Foreign: ReportForeign}[r.Stage]
}

// renewed uses up the call's one further signature under the same nonce.
func (r Record) renewed() Record {
	r.Renews = Renewals{Lost: r.Renews.Lost}
	return r
}

func (r Record) signNew() (Record, []Action) {
	r.Renews = Renewals{}
	return r.in(New).then(SignNew)
}

func (r Record) in(s Stage) Record {
	r.Stage = s
	return r
}

func (r Record) then(actions ...Action) (Record, []Action) { return r, actions }
