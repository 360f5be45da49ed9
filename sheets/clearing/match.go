package clearing

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/invoicename"
	"github.com/phantom-paradox/paradox/sheets/paid"
	"github.com/phantom-paradox/paradox/sheets/paymenthistory"
)

// asked returns the debt as package paid takes it.
func (d *Debt) asked() paid.Debt {
	return paid.Debt{
		Transfer:  paid.Transfer{To: d.Creditor, Mint: d.Mint, Amount: d.Amount},
		Reference: d.Reference, Memo: d.Reference, Invoice: d.Invoice, Number: d.Number,
		Listed: d.whole.listed, Credited: d.whole.credited, Ahead: d.ahead, Total: d.whole.total,
		Unpaid: d.whole.unpaid, Gap: d.other.gap, Notes: d.pairNotes,
		OnTopOf: d.onTopOf, Aliases: d.aliases, Namesakes: d.namesakes, Rounds: d.rounds, Records: d.records,
		Renamed: d.renamed,
	}
}

func askedOf(debts []*Debt) (list []paid.Debt) {
	for _, d := range debts {
		list = append(list, d.asked())
	}

	return list
}

// A whole has the sums of an invoice, which can have a row per instalment. total and unpaid may be 0.
type whole struct{ listed, credited, total, unpaid uint64 }

// addUp gives each debt the sums of its invoice.
func (r *Round) addUp() {
	wholes := map[mirrorKey]*whole{}

	for _, d := range r.Rows() {
		d.whole = &whole{total: cmp.Or(d.total, d.other.total), unpaid: max(d.unpaid, d.other.unpaid)}

		if key := (mirrorKey{pair: d.pair(), name: invoicename.Key(d.Number)}); wholes[key] != nil {
			d.whole = wholes[key]
			d.whole.total = d.other.total
			d.whole.unpaid = d.other.unpaid
		} else if d.Number != "" {
			wholes[key] = d.whole
		}

		d.ahead = d.whole.listed - d.whole.credited
		d.whole.listed += d.Amount + d.Credited
		d.whole.credited += d.Credited
	}
}

// match judges each debt by its debtor's payments, the settled and older ones first, and by the records of rounds.
func (r *Round) match(payments map[intent.Key][]*paid.Payment, records map[string]paymenthistory.Planned) {
	r.records = records
	r.chooseReferences(payments)
	r.findAliases()
	r.findGarbled(payments)

	for debtor, debts := range r.byParty() {
		history := paid.NewHistory(payments[debtor], askedOf(debts))
		marks := map[string]bool{}

		for _, p := range payments[debtor] {
			marks[p.Mark()] = true
		}

		for _, d := range debts {
			d.history = history
			d.lacksPart = slices.ContainsFunc(d.onTopOf, func(mark string) bool { return !marks[mark] })
			d.judged = new(history.Judge(d.asked()))
			d.situation = paid.Situation{Command: paid.Plan, IsNamedRound: r.isNamed}
			d.decide()
			r.explainBookings(d)
		}
	}
}

// explainBookings notes what a debt's amount is taken to reflect, and ends a dispute that this explains.
func (r *Round) explainBookings(d *Debt) {
	if d.other.gap > 0 && d.doubt == d.other.dispute && d.Verdict.HasBooked(d.other.gap) {
		r.problems = slices.DeleteFunc(r.problems, func(text string) bool { return text == d.doubt })
		d.doubt = ""
	}

	booked := d.Verdict.Booked

	isInferred := func(p paid.Payment) bool { return !slices.Contains(d.onTopOf, p.Mark()) }
	if !slices.ContainsFunc(booked, isInferred) || d.Verdict.Own != nil || d.Rest == 0 {
		return
	}

	exceedsTotal := d.whole.total > 0 && d.whole.listed+paid.Sum(booked)+d.other.credited > d.whole.total
	if d.other.credited > 0 && len(d.onTopOf) == 0 && exceedsTotal {
		d.conflict = "it lacks a credit note or a payment, since the other party has booked credit notes of " +
			r.Format(d.other.credited, d.Mint) + "; make the books agree"
	}

	// Notef would drop the note on a long list. There is at most one per row.
	d.source.Notes = append(d.source.Notes, fmt.Sprintf("line %d counts as the rest after the %s paid for it (%s); "+
		"if a bank payment or a credit note has lowered it instead, book what is missing and plan again",
		d.Line, r.Format(paid.Sum(booked), d.Mint), r.nameAll(booked)))
}

// nameAll returns the amount, the date and the reference or the id of each payment.
func (r *Round) nameAll(payments []paid.Payment) string {
	var names []string
	for _, p := range payments {
		names = append(names, fmt.Sprintf("%s on %s as %s", r.Format(p.Amount, p.Mint), p.Date(), p.Alias()))
	}

	return strings.Join(names, ", ")
}

// serial returns a debt's reference without its invoice.
func (d *Debt) serial() string {
	serial, _, _ := strings.Cut(d.Reference, " ")
	return serial
}

// decide takes the decision on a debt in its situation. Its conflict stops the round unless nothing is left to pay.
func (d *Debt) decide() {
	d.decision = paid.Decide(*d.judged, d.situation)
	d.Verdict = *d.decision.Verdict
	d.covered = d.Verdict.Covered
	d.aliases = d.Verdict.Debt.Aliases
	d.onTopOf = d.Verdict.Debt.OnTopOf

	switch cause := d.decision.Cause; d.decision.Reason {
	case paid.Clashes:
		d.conflict = fmt.Sprintf("its reference also belongs to the %s payment %s of %d base units; "+
			"list only what is still owed, under a new reference", cause.State, cause.ID, cause.Amount)
	case paid.OtherMint:
		d.conflict = "it was paid in another mint; list only what is still owed, under a new reference"
	case paid.MayBeInPart:
		d.conflict = "a payment with shares was for it, but has not settled or does not cover it; " +
			"list only what is still owed, and pass --pay-again for that"
	case paid.NoAmount:
		d.conflict = "no record shows how much of it is paid; pass --earlier, or list only what is still owed"
	}

	d.settle()
}

// settle sets a debt's state and amounts from the decision on it.
func (d *Debt) settle() {
	v := &d.Verdict

	if d.Amount == 0 { // Credit notes cover it.
		d.Pays = 0
		d.Rest = 0
		d.State = "credited"

		return
	}

	d.Rest = d.due()
	d.Pays = d.Rest
	d.State = Unsigned

	switch {
	case v.Own != nil && v.Own.State == client.Settled:
		d.Pays = v.Own.Amount
		d.Rest -= min(d.Pays, d.Rest)
		d.State = client.Settled
	case v.Own != nil:
		d.Pays = v.Own.Amount
		d.State = v.Own.State
	case d.decision.Reason == paid.MaySettle:
		d.Rest = d.Amount
		d.State = cmp.Or(d.decision.Cause.State, client.Pending)
	case d.covered > 0:
		d.State = PaidEarlier
	}

	if d.Rest > 0 && (d.State == client.Settled || d.State == PaidEarlier) {
		d.State = PaidInPart
	}

	d.describeLatest()
}

func (d *Debt) describeLatest() {
	d.ID = nil
	d.Height = 0
	d.Date = ""
	d.Earlier = d.Verdict.Own == nil && d.State != Unsigned

	if list := d.Payments(); len(list) > 0 {
		d.ID = &list[0].ID
		d.Height = list[0].Height
		d.Date = list[0].Date()
	}
}
