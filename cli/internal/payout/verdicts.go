package payout

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/phantom-paradox/paradox/cli/internal/paid"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/invoicename"
)

// debt returns the row as a debt.
func (r *Row) debt() paid.Debt {
	_, invoice := paid.Split(r.Reference)

	return paid.Debt{
		Transfer:  paid.Transfer{To: r.To, Mint: r.Mint.Mint, Amount: r.Amount},
		Reference: r.Reference, Memo: r.Memo, Invoice: invoice, Number: r.number, Total: r.total, Unpaid: r.unpaid,
		OnTopOf: r.onTopOf, Aliases: r.aliases, Checked: r.checked, Shown: r.recorded,
	}
}

func debtsOf(rows []*Row) (debts []paid.Debt) {
	for _, r := range rows {
		debts = append(debts, r.debt())
	}

	return debts
}

// Names returns those by which an answer can name the row, the most specific first.
func (r *Row) Names() []string {
	return []string{"line " + strconv.Itoa(r.Line), r.Reference, r.number, r.debt().Invoice}
}

// judge finds the rows that earlier payments have paid, and objects to those that they may have paid.
func (p *Payout) judge(ctx context.Context, rows []*Row) error {
	rows = slices.DeleteFunc(slices.Clone(rows), func(r *Row) bool {
		return r.State == Paid || (r.State == Invalid && r.ID != nil) || (r.State == Pending && p.past.Listed(*r.ID) != nil)
	})
	if len(rows) == 0 {
		return nil
	}

	debts := debtsOf(p.Sheet.Rows)

	payments, err := p.past.Payments(ctx, debts)
	if err != nil {
		return err
	}

	return p.apply(paid.NewHistory(payments, debts), rows)
}

// apply gives each of some rows the state that follows from its verdict.
func (p *Payout) apply(h *paid.History, rows []*Row) error {
	used := map[intent.ID]bool{}

	for _, r := range rows {
		switch v := h.Judge(r.debt()); {
		case r.State == Invalid:
			if same := h.WithMemo(r.Reference); len(same) > 0 {
				p.conflict(r, same[0])
			}
		case v.Own != nil && v.Own.Amount == r.Amount:
			r.adopt(v.Own)
		case cmp.Or(v.Own, v.Clash) != nil && r.Memo == r.Reference:
			p.conflict(r, cmp.Or(v.Own, v.Clash))
		case v.Kind != paid.New && (v.Kind != paid.Unknown || paid.IsOfRound(r.Reference)):
			if err := p.resolve(r, &v, used); err != nil {
				return err
			}
		case v.Reason != "":
			r.Note = "counts as a new debt, although " + v.Explain(p.Network)
		case len(v.Booked) > 0:
			r.Note = "comes on top of the payment of " + v.Booked[len(v.Booked)-1].Describe(p.Network)
		}
	}

	return nil
}

// resolve deals with a row that payments under another reference have paid, or may have. used has the payments
// that other rows have taken as theirs.
func (p *Payout) resolve(r *Row, v *paid.Verdict, used map[intent.ID]bool) (err error) {
	reason := v.Explain(p.Network)
	isWhole := v.Cause.State == client.Settled && v.Cause.Mint == r.Mint.Mint && !used[v.Cause.ID] &&
		(v.Covered == r.Amount || v.Cause.Amount == r.Amount)

	answer := cmp.Or(r.answer, p.Answers.For(r.Names()...))

	switch {
	case answer != paid.Unanswered:
	case p.Allow.Similar, v.MayRecur && r.Memo != r.Reference && !invoicename.IsNumber(r.Reference):
		answer = paid.OtherDebt
	case v.Kind == paid.Conflicting && v.FitsRest && r.debt().MayBeInstalment(v.Earlier):
		answer = paid.OtherDebt
	case v.Kind == paid.Paid && !v.MayRecur:
		answer = paid.SameDebt
	case p.Ask != nil && (v.Kind == paid.Similar || v.Kind == paid.Unknown || v.MayRecur):
		answer, err = p.Ask(fmt.Sprintf("line %d: %s", r.Line, reason))
		r.answer = answer
	}

	remedy := "list only what is still owed"
	if isWhole {
		remedy = fmt.Sprintf("pass --paid %q", r.Reference)
	}

	switch {
	case answer == paid.OtherDebt:
		r.Note = "counts as a new debt, although " + reason
	case answer == paid.Unanswered && v.Kind == paid.Unknown:
		r.Note = "counts as a new debt, although " + reason + "; if the invoice was planned again, pay only the newest sheet"
	case answer == paid.SameDebt && isWhole:
		used[v.Cause.ID] = true
		r.adopt(&v.Cause)
		r.Note = "is not paid again: " + reason
	default:
		r.object(&v.Cause, fmt.Sprintf("%s; if that was for this row, %s; to pay it all the same, pass --pay-again %q, "+
			"or --allow-similar for all rows", reason, remedy, r.Reference))
	}

	return err
}
