package payout

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/sheets/paid"
	"github.com/phantom-paradox/paradox/sheets/paymenthistory"
)

// maxPlans bounds the nodes that are asked for a plan. Among four, two honest ones agree unless rows settle meanwhile.
const maxPlans = 4

// Plan sets the state of each row, and returns what is left to do. It signs and sends nothing.
//
// A node can hide a payment, or invent an obstacle. So with several nodes, it plans until two give the same result.
func (p *Payout) Plan(ctx context.Context) (*Plan, error) {
	defer func() { p.Ask = nil }() // A run does not stop to ask.

	if !p.Node.HasOthers() {
		return p.plan(ctx)
	}

	restore := p.Sheet.snapshot()

	// readings has what each node has shown, by the summary of its plan. A plan that fails early has none.
	readings := map[string]*paymenthistory.Facts{}
	began := time.Now()

	// slow is set while a node has only agreed with itself, in the place of a slow one.
	var slow error

	for plans := 1; ; plans++ {
		p.past = nil
		plan, err := p.plan(ctx, slices.Collect(maps.Values(readings))...)

		result := p.summary(plan, err)
		witness, isAgreed := readings[result]
		isLast := plans == maxPlans || ctx.Err() != nil

		if err == nil && (isAgreed || isLast) {
			slow = p.past.CheckSeconded(ctx, witness, began)
		}

		switch {
		case slow != nil && isLast:
			return nil, slow
		case slow != nil:
		case witness != nil && p.past != nil:
			return plan, cmp.Or(err, p.past.StoreShared(witness))
		case isAgreed || isLast:
			return plan, err
		}

		readings[result] = p.past

		restore()
		p.past.PreferLister()
		p.Node.PreferNext()
	}
}

// summary returns a text that is the same for two plans which lead to the same signatures.
func (p *Payout) summary(plan *Plan, err error) string {
	if err != nil {
		return "failed"
	}

	var text strings.Builder

	fmt.Fprint(&text, plan.blind, plan.Shortfall() != nil, p.Unlisted() != nil)

	for _, r := range p.Sheet.Rows {
		fmt.Fprint(&text, r.State == Paid || r.State == Pending, r.State == Unpaid, r.held, r.assumption != "")
	}

	return text.String()
}

// snapshot returns a function that undoes what a plan does to the sheet. The user's answers stay.
func (s *Sheet) snapshot() (restore func()) {
	reading := *s.Reading

	rows := make([]Row, len(s.Rows))
	for k, r := range s.Rows {
		rows[k] = *r
	}

	return func() {
		*s.Reading = reading

		for k, r := range s.Rows {
			rows[k].answer = r.answer
			*r = rows[k]
		}
	}
}

// proveAdopted checks the receipts of those rows that count as paid because the node lists a payment for them.
func (p *Payout) proveAdopted(ctx context.Context, rows []*Row) error {
	rows = slices.DeleteFunc(slices.Clone(rows), func(r *Row) bool { return !r.adopted || r.State != Paid })

	payments := make([]*paid.Payment, len(rows))
	for k, r := range rows {
		payments[k] = p.past.Payment(*r.ID)
	}

	err := p.past.ProveAndStore(ctx, payments)
	if err != nil {
		for _, r := range rows {
			r.State = Pending
		}
	}

	return err
}
