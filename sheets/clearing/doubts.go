package clearing

import (
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/sheets/paid"
)

// Doubts returns all that speaks against the plan without proving it wrong, apart from its [Round.Questions].
// Each states what the plan assumes.
func (r *Round) Doubts() (doubts []string) {
	if slices.ContainsFunc(r.Debts, func(d *Debt) bool { return d.Rest > 0 }) {
		doubts = slices.Clone(r.ambiguities)
	}

	// Rows outside the debts use up a credit note, or go to the next list, which does not show what spoke against them.
	for _, d := range slices.Concat(r.Debts, r.cancelled, r.absent, r.unused) {
		isPaid := d.Rest == 0 && d.Amount > 0 && !d.credit
		if d.guess != "" && d.doubt == "" && !isPaid {
			doubts = append(doubts, d.guess)
		}
	}

	for _, d := range r.Debts {
		doubts = append(doubts, r.paymentDoubts(d)...)
	}

	doubts = append(doubts, r.otherNetworkDoubts()...)

	if slices.ContainsFunc(r.Debts, func(d *Debt) bool { return d.isAssumed }) {
		doubts = append(doubts, "no record shows that the payments of this round were for these invoice numbers, and "+
			"they count as paid; if they were for an earlier list with the same amounts, name this one with --round")
	}

	return withoutRepeats(doubts)
}

// paymentDoubts returns what the plan assumes about the earlier payments of a debt.
func (r *Round) paymentDoubts(d *Debt) (doubts []string) {
	if d.decision.Warns(paid.MayBeUnbooked) && d.Rest > 0 {
		doubts = append(doubts, fmt.Sprintf("%s has fallen by more than the %s paid for it, so nothing shows that this "+
			"is booked; if it is not, book it and plan again, or it is paid twice",
			d.Place(), r.Format(paid.Sum(d.Verdict.Booked), d.Mint)))
	}

	if d.decision.Warns(paid.NoRecord) && !d.isCheckedSince() {
		doubts = append(doubts, r.lackingRecord(d))
	}

	if d.lacksPart && d.Rest > 0 {
		doubts = append(doubts, d.Place()+" is the rest after a part that the node does not list as paid; "+
			"clearing status --out of the earlier round lists all that is open")
	}

	return doubts
}

// isCheckedSince reports whether a recorded round has followed the payment that lacks a record. That round's plan has
// asked about the payment.
func (d *Debt) isCheckedSince() bool {
	checked := d.history.Checked(d.asked())

	return checked != 0 && checked >= d.decision.Cause.Height
}

func (r *Round) lackingRecord(d *Debt) string {
	return fmt.Sprintf("%s stays on the plan, and may be paid in part: %s; pass the record.json of that round "+
		"with --earlier, or check that the lists have booked it", d.Place(), d.Verdict.Explain(r.net))
}

// withoutRepeats keeps the first of equal texts.
func withoutRepeats(texts []string) []string {
	seen := map[string]bool{}

	return slices.DeleteFunc(texts, func(text string) bool {
		isRepeat := seen[text]
		seen[text] = true

		return isRepeat
	})
}

// Notes returns what the user should know about the debts, and need not decide.
func (r *Round) Notes() (notes []string) {
	isChecked := func(d *Debt) bool { return d.decision.Warns(paid.NoRecord) && d.isCheckedSince() }
	if at := slices.IndexFunc(r.Debts, isChecked); at >= 0 {
		notes = append(notes, r.lackingRecord(r.Debts[at]))
	}

	for _, d := range r.Debts {
		if d.conflict != "" && d.Rest == 0 {
			notes = append(notes, d.Place()+": "+d.conflict)
		}

		// Proof links the payment to the debt here, and a list of correct books looks just like this.
		if d.decision.Warns(paid.MayBeBooked) && !d.decision.IsInDoubt() {
			notes = append(notes, fmt.Sprintf("%s: no figure shows whether the books have taken its earlier payment off; "+
				"if the amount is the rest after that, pass --pay-again %[1]q", d.Place()))
		}

		if d.State == Unsigned && d.decision.Warns(paid.CountsAsNew) {
			notes = append(notes, d.Place()+": "+d.Verdict.Explain(r.net))
		}
	}

	for _, d := range r.absent {
		if d.doubt != "" {
			notes = append(notes, "not on the next list is "+d.doubt)
		}
	}

	return append(notes, r.garbledNotes()...)
}
