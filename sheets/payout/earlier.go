package payout

import (
	"context"
	"errors"
	"fmt"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// recall compares each row with what the outbox has for its reference.
func (p *Payout) recall(ctx context.Context) error {
	for _, r := range p.Sheet.Rows {
		draft := p.draftOf(r)
		if r.Reference == "" {
			continue
		}

		signed, settled, err := p.Outbox.Lookup(r.Reference, draft)
		conflict := errors.Is(err, client.ErrReferenceConflict)
		if err != nil && !conflict {
			return err
		}
		if signed == nil {
			continue
		}

		e := p.past.Add(signed, settled, r.Reference)
		conflict = conflict || paid.OtherNumber(r.number, e.Number)
		if conflict && !settled {
			if err := p.checkReplaced(ctx, r, e, signed.Expires); err != nil {
				return err
			}
		}

		switch {
		case r.replaces:
		case conflict || r.State == Invalid:
			if err := p.past.AskState(ctx, e); err != nil {
				return err
			}
			p.conflict(r, e)
		case settled:
			r.State, r.ID = Paid, &e.ID
		default:
			r.State, r.ID = Pending, &e.ID
			r.noteFee(p, signed)
		}
	}
	return nil
}

// noteFee notes the fee of a row's stored payment, unless a run would have to sign that again.
func (r *Row) noteFee(p *Payout, signed *intent.Signed) {
	r.signedFee = nil
	if p.Now().Unix() < signed.Expires && signed.Check(p.Network) == nil {
		r.signedFee = &signed.Fee
	}
}

// fee returns the fee of a due row. A pending one may be of an earlier rate.
func (r *Row) fee(n *intent.Network) uint64 {
	if r.State == Pending && r.signedFee != nil {
		return *r.signedFee
	}

	return intent.Fee(r.Amount, n.FeeBps)
}

// draftOf returns the payment of a row, or nil if the row is invalid, as which it marks it.
func (p *Payout) draftOf(r *Row) *intent.Intent {
	if r.State == Invalid {
		return nil
	}

	draft, err := p.draft(r, 1)
	if r.To == p.Wallet() {
		err = errors.New("it pays the wallet itself")
	}
	if r.debtor != nil && *r.debtor != p.Wallet() {
		err = fmt.Errorf("it is a debt of %s, and the key is that of %s", r.debtor, p.Wallet())
	}
	if err != nil {
		r.invalid(err)
		return nil
	}
	return draft
}

// checkReplaced marks a row of a round as failed if the outbox has its debt with another amount, in a payment
// that can no longer settle. That is so when a set-off follows an attempt to pay in full.
func (p *Payout) checkReplaced(ctx context.Context, r *Row, e *paid.Payment, expires int64) error {
	isSameDebt := paid.IsOfRound(r.Reference) && e.To == r.To && e.Mint == r.Mint.Mint
	if !isSameDebt || r.State == Invalid || p.past.Listed(e.ID) != nil {
		return nil
	}

	status, err := p.Node.Intent(ctx, e.ID)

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
		r.ID = &e.ID
		r.Detail = "the node reports that an attempt with another amount has failed; --retry-failed pays this one"
	}

	return nil
}

// conflict marks a row whose reference belongs to a payment with other content, or adds that payment
// to the problem which the row has.
func (p *Payout) conflict(r *Row, e *paid.Payment) {
	if r.State == Invalid {
		r.ID, r.Detail = &e.ID, fmt.Sprintf("%s; its reference belongs to %s", r.Detail, e.Describe(p.Network))
		return
	}

	remedy := "restore the row, and pay only what is still owed in a row with a new reference"
	if e.State == client.Dropped {
		remedy = "give the row a new reference only if you trust that node"
	} else if paid.IsGarbled(r.number, e.Number) {
		remedy = "that payment's file was not UTF-8, which garbled the invoice number; if it is this invoice, remove the row"
	} else if paid.OtherNumber(r.number, e.Number) {
		remedy = fmt.Sprintf("that was for the invoice %q, so give the row a new reference, or its round a name", e.Number)
	}
	r.object(e, fmt.Sprintf("%v: %s; %s", client.ErrReferenceConflict, e.Describe(p.Network), remedy))
}

// object keeps a row from being sent because of an earlier payment, if e is not nil. A signed row keeps its state.
func (r *Row) object(e *paid.Payment, detail string) {
	r.held, r.Detail = r.State != Unpaid, detail
	if r.held {
		return
	}
	if r.State = Invalid; e != nil {
		r.ID = &e.ID
	}
}

// adopt takes a payment that the outbox does not have for a row as that row's.
func (r *Row) adopt(e *paid.Payment) {
	r.State, r.ID, r.Detail = Paid, &e.ID, ""
	r.adopted, r.held, r.nonce = true, false, 0
	r.replaces = false
	if e.State != client.Settled {
		r.State, r.Detail = Pending, "it was signed elsewhere, and is not settled yet"
	}
}
