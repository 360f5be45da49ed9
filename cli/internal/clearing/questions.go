package clearing

import (
	"fmt"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/cli/internal/paid"
	"github.com/phantom-paradox/paradox/internal/invoicename"
	"github.com/phantom-paradox/paradox/internal/userfile"
)

// Rows returns the debts with the invoices that credit notes cover.
func (r *Round) Rows() []*Debt { return slices.Concat(r.Debts, r.cancelled) }

// Names returns those by which an answer can name the debt, the most specific first.
func (d *Debt) Names() []string { return []string{d.Place(), d.Number, d.Invoice} }

// Answer applies the user's word on the payments that are in doubt for a debt.
func (d *Debt) Answer(answer paid.Answer) {
	d.answer = answer

	switch v := &d.Verdict; answer {
	case paid.SameDebt:
		d.isAssumed = false

		if v.Kind == paid.Unknown && v.Own == nil && len(v.Booked) == 0 {
			d.conflict = "no record shows how much of it is paid; pass --earlier, or list only what is still owed"
		}

		for _, p := range v.Suspects {
			d.aliases = append(d.aliases, p.Alias())
		}

		d.Verdict = d.history.Judge(d.asked())
		if v.IsContested {
			d.conflict = "it was paid in another mint; list only what is still owed, under a new reference"
		}
	case paid.OtherDebt:
		d.Verdict = d.history.Judge(d.asked())

		if v.Kind != paid.Similar { // The doubt is about the payments that count.
			d.Verdict = paid.Verdict{Own: v.Own, Booked: slices.Concat(v.Booked, v.Earlier), Suspects: v.Suspects}
		}

		for ; len(v.Suspects) > 0; v.Suspects = d.history.Judge(d.asked()).Suspects {
			d.onTopOf = withMarks(d.onTopOf, v.Suspects)
		}
	}

	d.settle()
}

// A Question is whether earlier payments were for a debt.
type Question struct {
	*Debt
	// Handle names only this debt in an answer.
	Handle string
	// MustAsk means that payments are on record for the debt, and that the list suggests another one.
	MustAsk bool
}

// mayBeRest reports whether a payment without a record has the debt's amount, which may have been its half.
func (d *Debt) mayBeRest() bool {
	v := &d.Verdict

	return v.Kind == paid.Paid && v.MayBeBooked && v.Cause.Open == 0 && (paid.IsOfRound(v.Cause.Memo) || v.IsByMemo)
}

// remark returns why a statement cannot vouch for the debt's state, or "".
func (d *Debt) remark() string {
	switch {
	case d.isAssumed:
		return "No record shows that this payment was for this invoice number."
	case d.mayBeRest() && d.answer == paid.Unanswered:
		return "No record shows whether the amount is the rest after this payment."
	}

	return ""
}

// Questions returns those that have no answer yet.
func (r *Round) Questions() (list []Question) {
	rows := map[string]int{}

	for _, d := range r.Rows() {
		rows[strings.ToLower(d.Name())]++
	}

	for _, d := range r.Rows() {
		v := &d.Verdict
		isInDoubt := v.Kind == paid.Conflicting || v.Kind == paid.Similar || (v.MayRecur && v.Kind != paid.Pending)

		if (!isInDoubt && !d.mayBeRest()) || v.Own != nil || d.answer != paid.Unanswered {
			continue
		}

		q := Question{Debt: d, Handle: d.Name()}
		if q.Handle == "" || rows[strings.ToLower(q.Handle)] > 1 {
			q.Handle = d.Place()
		}

		q.MustAsk = v.Kind == paid.Conflicting || v.IsContested ||
			(v.MayRecur && r.isNamed && !invoicename.IsNumber(d.Invoice))
		list = append(list, q)
	}

	return list
}

// Describe returns what is paid of a debt and when, for people.
func (r *Round) Describe(d *Debt) string {
	var parts []string

	for _, p := range slices.Backward(d.Payments()) {
		parts = append(parts, r.Format(p.Amount, p.Mint)+" on "+p.Date())
	}

	text := d.Place()
	if d.Name() != "" {
		text += ", " + userfile.Quote(d.Name())
	}

	if d.Verdict.Kind == paid.Similar && d.answer == paid.Unanswered && d.Verdict.Own == nil {
		return fmt.Sprintf("%s, %s: %s", text, r.Format(d.Amount, d.Mint), d.Verdict.Explain(r.net))
	}

	text += fmt.Sprintf(", %s: %s, with %s", r.Format(d.Amount, d.Mint), d.State, strings.Join(parts, " and "))
	if d.Rest > 0 {
		text += "; the rest is " + r.Format(d.Rest, d.Mint)
	}

	return text
}

// IsRemarkable reports whether a debt is paid otherwise than by one payment of its amount in this round.
func (d *Debt) IsRemarkable() bool {
	return d.State == PaidEarlier || d.State == PaidInPart || (d.Verdict.Own != nil && d.Verdict.Own.Amount > d.Amount)
}

// LackingRecords returns the guesses that only the record of another home's round can decide. It leaves out a
// payment that a recorded round has followed, because that round's plan has asked about it.
func (r *Round) LackingRecords() []string {
	return r.lackingRecords(func(d *Debt) bool {
		checked := d.history.Checked(d.asked())

		return checked == 0 || checked < d.Verdict.Cause.Height
	})
}

func (r *Round) lackingRecords(counts func(*Debt) bool) (notes []string) {
	isUnknown := func(d *Debt) bool { return d.Verdict.Kind == paid.Unknown && d.Verdict.Own == nil && counts(d) }
	if at := slices.IndexFunc(r.Debts, isUnknown); at >= 0 {
		notes = append(notes, fmt.Sprintf("%s and others may be paid in part: %s; pass the record.json of that round "+
			"with --earlier, or check that the lists have booked it", r.Debts[at].Place(), r.Debts[at].Verdict.Explain(r.net)))
	}

	if slices.ContainsFunc(r.Debts, func(d *Debt) bool { return d.isAssumed }) {
		notes = append(notes, "no record shows that the payments of this round were for these invoice numbers; "+
			"if they were for an earlier list with the same amounts, name this one with --round")
	}

	return notes
}

// Cautions returns the notes on debts that the round's other messages do not cover.
func (r *Round) Cautions() []string {
	notes := r.lackingRecords(func(*Debt) bool { return true })

	for _, d := range r.Debts {
		if d.conflict != "" && d.Rest == 0 {
			notes = append(notes, d.Place()+": "+d.conflict)
		}

		if d.State == Unsigned && d.Verdict.Kind == paid.New && d.Verdict.Reason != "" {
			notes = append(notes, d.Place()+": "+d.Verdict.Explain(r.net))
		}

		if d.Verdict.MayBeBooked && !d.Verdict.MayRecur && d.Verdict.Own == nil {
			notes = append(notes, fmt.Sprintf("%s: no figure shows whether the books have taken its earlier payment off; "+
				"if the amount is the rest after that, pass --pay-again %[1]q", d.Place()))
		}

		if d.lacksPart {
			notes = append(notes, d.Place()+" is the rest after a part that the node does not list as paid; "+
				"clearing status --out of the earlier round lists all that is open")
		}
	}

	for _, d := range r.absent {
		if d.doubt != "" {
			notes = append(notes, "not on the next list is "+d.doubt)
		}
	}

	return notes
}
