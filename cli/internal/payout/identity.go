package payout

import (
	"context"
	"errors"
	"slices"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/invoicename"
	"github.com/phantom-paradox/paradox/internal/lookalike"
)

// isOpen reports whether nothing that can settle is signed for a row, and nothing is in its way so far.
func (r *Row) isOpen() bool { return r.State == Unpaid || (r.State == Failed && !r.held) }

// checkIdentities objects to the open rows that another column, another row or a payment under another
// name speaks against. A row that is paid needs no such care: its file may have been marked since.
func (p *Payout) checkIdentities(ctx context.Context) error {
	for _, r := range p.Sheet.Rows {
		if r.isOpen() && r.doubt != "" {
			r.object(nil, r.doubt)
		}
	}

	if p.Allow.Similar {
		return nil
	}

	p.Sheet.checkRepeats()

	return p.checkInvoices(ctx)
}

// checkInvoices objects to the open rows whose invoice the wallet has paid under another reference.
func (p *Payout) checkInvoices(ctx context.Context) error {
	numbers, err := readNumbers(p.Dir)
	if err != nil {
		return err
	}

	byMemo := p.paymentsByMemo()
	claimed := map[intent.ID]bool{}

	for _, r := range p.Sheet.Rows {
		if r.ID != nil && r.State != Invalid {
			claimed[*r.ID] = true
		}
	}

	for _, r := range p.Sheet.Rows {
		if !r.isOpen() {
			continue
		}

		earlier, err := p.privatePayments(ctx, r)
		if err != nil {
			return err
		}

		if r.number != "" {
			earlier = slices.Concat(earlier, byMemo[invoiceKey(r.To, r.number)], numbers.payments(p, r.To, r.number))
		} else if len(numbers) > 0 {
			earlier = append(earlier, numbers.payments(p, r.To, userPart(r.Reference))...)
		}

		if invoice := userPart(r.Reference); r.Memo == r.Reference && invoicename.IsNumber(invoice) {
			for _, e := range byMemo[invoiceKey(r.To, invoice)] {
				if e.transfer == r.transfer() {
					earlier = append(earlier, e)
				}
			}
		}

		mayBeOwn := func(e *payment) bool { return e.to == r.To && !claimed[e.id] && !r.isOnTopOf(e) }
		if at := slices.IndexFunc(earlier, mayBeOwn); at >= 0 {
			p.resembles(r, earlier[at])
		}
	}

	return nil
}

// paymentsByMemo returns the wallet's payments by the [invoiceKey] of their memos, if a row is open.
func (p *Payout) paymentsByMemo() map[string][]*payment {
	if !slices.ContainsFunc(p.Sheet.Rows, (*Row).isOpen) {
		return nil
	}

	byMemo := map[string][]*payment{}

	for _, e := range p.past.all() {
		key := invoiceKey(e.to, userPart(e.memo))
		byMemo[key] = append(byMemo[key], e)
	}

	return byMemo
}

// privatePayments returns what the outbox has under the invoice or the number of a row, as from pay --reference.
func (p *Payout) privatePayments(ctx context.Context, r *Row) (found []*payment, _ error) {
	invoice, _ := InvoiceOf(r.Reference)

	for _, name := range []string{invoice, r.number} {
		if name == "" {
			continue
		}

		for _, reference := range append(lookalike.Originals(name), name) {
			signed, settled, err := p.Outbox.Lookup(reference, nil)
			if err != nil {
				return nil, err
			}

			if signed == nil {
				continue
			}

			e := paymentOf(p.Network, signed)
			if settled {
				e.state = client.Settled
			}

			if err := p.askState(ctx, e); err != nil {
				return nil, err
			}

			if e.state != client.Dropped {
				found = append(found, e)
			}
		}
	}

	return found, nil
}

// checkReplaced marks a row of a round as failed if the outbox has its debt with another amount, in a payment
// that can no longer settle. That is so when a set-off follows an attempt to pay in full.
func (p *Payout) checkReplaced(ctx context.Context, r *Row, e *payment, expires int64) error {
	_, isDebt := InvoiceOf(r.Reference)
	if !isDebt || r.State == Invalid || e.to != r.To || e.mint != r.Mint.Mint || p.past.listed[e.id] != nil {
		return nil
	}

	status, err := p.Node.Intent(ctx, e.id)

	switch {
	case errors.Is(err, client.ErrUnknown):
		r.replaces = p.Now().Unix() > expires+expiryLead
	case err != nil:
		return err
	default:
		r.replaces = status.State == client.Dropped
	}

	if r.replaces {
		r.State = Failed
		r.ID = &e.id
		r.Detail = "an attempt with another amount has paid nothing; --retry-failed pays this one"
	}

	return nil
}

// notePaid lists the rows that earlier payments have paid, with their dates.
func (p *Payout) notePaid() {
	for _, r := range p.Sheet.In(Paid) {
		reason := "paid before"

		for _, e := range []*payment{p.past.own[*r.ID], p.past.listed[*r.ID]} {
			if e != nil {
				reason = "paid on " + time.Unix(e.time, 0).UTC().Format(time.DateOnly)
			}
		}

		p.Sheet.Reading.Skip(r.Line, reason)
	}
}
