package payout

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// debt returns the row as a debt.
func (r *Row) debt() paid.Debt {
	_, invoice := paid.Split(r.Reference)

	return paid.Debt{
		Transfer:  paid.Transfer{To: r.To, Mint: r.Mint.Mint, Amount: r.Amount},
		Reference: r.Reference, Memo: r.Memo, Invoice: invoice, Number: r.number, Total: r.total, Unpaid: r.unpaid,
		OnTopOf: r.onTopOf, Aliases: r.aliases, Checked: r.checked, Shown: r.recorded,
		Origin: r.origin, IsOriginUnreadable: r.isOriginUnreadable,
	}
}

func debtsOf(rows []*Row) (debts []paid.Debt) {
	for _, r := range rows {
		debts = append(debts, r.debt())
	}

	return debts
}

// storeDebts writes down what only the sheet knows: the invoice numbers of the due rows, and what a round has found
// owed. Paid rows have the latter too, so that any home can learn it.
func (p *Payout) storeDebts(due []*Row) error {
	owed := map[string]paid.Record{}

	for _, r := range p.Sheet.Rows {
		if serial := paid.Serial(r.Reference); serial != "" && r.owed > 0 && r.State != Invalid {
			owed[serial] = paid.Record{Open: r.owed, OnTopOf: strings.Join(paid.WithMarks(r.onTopOf, r.booked), " ")}
		}
	}

	return cmp.Or(p.past.StoreNumbers(debtsOf(due)), p.past.StoreOwed(owed))
}

// Names returns those by which an answer can name the row, the most specific first.
func (r *Row) Names() []string {
	return []string{"line " + strconv.Itoa(r.Line), r.Reference, r.number, r.debt().Invoice}
}

// judge finds the rows that earlier payments have paid, and objects to those that they may have paid.
func (p *Payout) judge(ctx context.Context, rows []*Row) error {
	rows = slices.DeleteFunc(slices.Clone(rows), func(r *Row) bool {
		return r.other != nil || r.State == Paid || (r.State == Invalid && r.ID != nil) ||
			(r.State == Pending && p.past.Listed(*r.ID) != nil)
	})
	if len(rows) == 0 {
		return nil
	}

	for _, r := range rows {
		planned, err := p.past.Rounds.Find(p.past.Wallet, r.To, r.Reference)
		r.origin = cmp.Or(planned.Record, r.origin)
		r.isOriginUnreadable = r.isOriginUnreadable || err != nil // Most rows do not need the record.
	}

	debts := debtsOf(p.Sheet.Rows)

	payments, err := p.past.Payments(ctx, debts)
	if err != nil {
		return err
	}

	if err := p.apply(paid.NewHistory(payments, debts), rows); err != nil {
		return err
	}

	for _, r := range rows {
		if r.cause != nil && r.cause.Network == "" {
			p.past.Cite(r.cause.ID)
		}
	}

	return p.proveAdopted(ctx, rows)
}

// apply gives each of some rows the state that follows from its verdict.
func (p *Payout) apply(h *paid.History, rows []*Row) error {
	taken := map[intent.ID]bool{}

	for _, r := range rows {
		if r.State == Invalid {
			if same := h.WithMemo(r.Reference); len(same) > 0 {
				p.conflict(r, same[0])
			}

			continue
		}

		d, err := p.decide(r, h.Judge(r.debt()), taken)
		if err != nil {
			return err
		}

		r.booked = d.Verdict.Booked
		r.cause = d.Cause
		r.assumption = ""

		switch {
		case d.Action == paid.Pay && d.IsInDoubt():
			r.Note = p.word(r, d)
			r.assumption = r.Note
		case d.Action == paid.Pay:
			r.Note = cmp.Or(p.word(r, d), r.Note)
		case d.Action == paid.Skip && d.Cause.Network != "":
			r.Note = cmp.Or(p.word(r, d), r.Note)
			p.skipForOther(r, d.Cause)
			taken[d.Cause.ID] = true
		case d.Action == paid.Skip:
			r.Note = cmp.Or(p.word(r, d), r.Note)
			r.adopt(d.Cause)
			taken[d.Cause.ID] = true
		case d.Reason == paid.Clashes:
			p.conflict(r, d.Cause)
		default:
			r.object(d.Cause, p.word(r, d))
		}
	}

	return nil
}

// decide returns the decision on a row, and asks the user if that is needed.
func (p *Payout) decide(r *Row, v paid.Verdict, taken map[intent.ID]bool) (_ paid.Decision, err error) {
	s := paid.Situation{
		Command: paid.Payout, Answer: cmp.Or(r.answer, p.Answers.For(r.Names()...)), CanAsk: p.Ask != nil,
		AllowSimilar: p.Allow.Similar, Taken: taken,
	}
	if d := paid.Decide(v, s); d.Action != paid.Ask {
		return d, nil
	}

	r.answer, err = p.Ask(fmt.Sprintf("line %d: %s", r.Line, v.Explain(p.Network)))
	s.Answer = r.answer

	return paid.Decide(v, s), err
}

// word returns the reason for a decision with its remedy, or "" if the row's state says all.
func (p *Payout) word(r *Row, d paid.Decision) string {
	const objection = "%s; if that was for this row, %s; to pay it all the same, pass --pay-again %q, " +
		"or --allow-similar for all rows"

	switch v := d.Verdict; d.Reason {
	case paid.OnTop:
		return "comes on top of the payment of " + d.Cause.Describe(p.Network)
	case paid.CountsAsNew:
		return "counts as a new debt, although " + v.Explain(p.Network)
	case paid.NoRecord:
		return fmt.Sprintf("counts as a new debt, although %s; if the invoice was planned again, pay only the newest "+
			"sheet, and if it is new, pass --pay-again %q", v.Explain(p.Network), r.Reference)
	case paid.MayRecur:
		return fmt.Sprintf("counts as a new debt, although %s; pass --paid %q if that was for this row, "+
			"or else --pay-again %[2]q", v.Explain(p.Network), r.Reference)
	case paid.MayBeRest:
		return fmt.Sprintf("comes on top of the payment of %s, although no figure shows that it is still owed; "+
			"if it is, pass --pay-again %q", d.Cause.Describe(p.Network), r.Reference)
	case paid.PaidBefore:
		return "is not paid again: " + v.Explain(p.Network)
	case paid.MayBePaid:
		return fmt.Sprintf(objection, v.Explain(p.Network), fmt.Sprintf("pass --paid %q", r.Reference), r.Reference)
	case paid.MayBeInPart:
		return fmt.Sprintf(objection, v.Explain(p.Network), "list only what is still owed", r.Reference)
	default:
		return ""
	}
}
