package clearing

import (
	"fmt"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// Rows returns the debts with the invoices that credit notes cover.
func (r *Round) Rows() []*Debt { return slices.Concat(r.Debts, r.cancelled) }

// Names returns those by which an answer can name the debt, the most specific first.
func (d *Debt) Names() []string { return []string{d.Place(), d.Number, d.Invoice} }

// Answer applies the user's word on the payments that are in doubt for a debt.
func (d *Debt) Answer(answer paid.Answer) {
	if answer == paid.SameDebt {
		d.isAssumed = false
	}

	d.situation.Answer = answer
	d.decide()
}

// Decide decides on all debts again, for a plan that has --yes or can ask the user.
func (r *Round) Decide(yes, canAsk bool) {
	for _, d := range r.Rows() {
		d.situation.Yes = yes
		d.situation.CanAsk = canAsk
		d.decide()
	}
}

// A Question is whether earlier payments were for a debt.
type Question struct {
	*Debt
	// Decision is what the plan does while it has no answer.
	Decision paid.Decision
	// Handle names only this debt in an answer.
	Handle string
	// MustAsk reports whether only an answer lets the plan go on. Otherwise the user can accept the decision.
	MustAsk bool
}

// remark returns why a statement cannot vouch for the debt's state, or "".
func (d *Debt) remark() string {
	switch {
	case d.isAssumed:
		return "No record shows that this payment was for this invoice number."
	case d.decision.Warns(paid.MayBeRest):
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
		if !d.decision.IsInDoubt() {
			continue
		}

		q := Question{Debt: d, Decision: d.decision, Handle: d.Name(), MustAsk: d.decision.Action == paid.Stop}
		if q.Handle == "" || rows[strings.ToLower(q.Handle)] > 1 {
			q.Handle = d.Place()
		}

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

	if d.decision.Reason == paid.Resembles {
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
