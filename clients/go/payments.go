package client

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"net/url"
	"strconv"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// A Payment is a settled payment: what the payer signed, and the header of the height that accepted it.
type Payment struct {
	ID     intent.ID
	Intent *intent.Signed
	Header *ledger.Header
}

// Payments yields the settled payments to a wallet, the newest first; with a memo, those that have it, which is how a merchant finds who has paid an
// invoice. A node names them, and each is checked by its signature and its receipt. That none is left out is not proven. An error is the last pair.
//
// If the node lacks heights that may have such a payment, the last pair has an [*IncompleteError].
func (c *Client) Payments(ctx context.Context, f *network.File, to intent.Key, memo string) iter.Seq2[*Payment, error] {
	return c.PaymentsSince(ctx, f, to, memo, time.Time{})
}

// PaymentsSince is [Client.Payments] for the heights from a time on, such as that of an invoice. A node
// that has deleted older heights can answer it completely.
func (c *Client) PaymentsSince(
	ctx context.Context, f *network.File, to intent.Key, memo string, since time.Time,
) iter.Seq2[*Payment, error] {
	return c.payments(ctx, f, Request{To: to, Reference: memo, Since: since})
}

// payments yields the payments that have a request's payee and reference. It does not fetch those that
// the node lists with too small an amount, because anyone can send many.
func (c *Client) payments(ctx context.Context, f *network.File, r Request) iter.Seq2[*Payment, error] {
	to, memo, since := r.To, r.Reference, r.Since
	filter := url.Values{"kind": {string(intent.Pay)}, "direction": {Inward}}
	if memo != "" {
		filter.Set("memo", memo)
	}
	if since.Unix() > 0 {
		filter.Set("since", strconv.FormatInt(since.Unix(), 10))
	}

	return func(yield func(*Payment, error) bool) {
		var incomplete error
		listed, cursors := map[intent.ID]bool{}, map[string]bool{}
		for after := ""; ; {
			page, err := c.History(ctx, to, filter, 100, after)
			if err != nil {
				yield(nil, err)
				return
			}

			for _, h := range page.History {
				if h.ID == nil || listed[*h.ID] || h.Amount != nil && *h.Amount < r.Amount {
					continue
				}
				listed[*h.ID] = true

				p, past, err := c.payment(ctx, f, *h.ID, to, memo)
				if past && p.Header.Time < since.Unix() {
					continue // a past committee can sign for any time within its epoch
				}
				if !yield(p, err) || err != nil {
					return
				}
			}

			incomplete = cmp.Or(page.Incomplete(), incomplete)
			if after = page.Next; after == "" {
				break
			}
			if cursors[after] {
				yield(nil, fmt.Errorf("%s: %w: the pages of the history do not end", c.Address(), ErrNoNode))
				return
			}
			cursors[after] = true
		}

		if incomplete != nil {
			yield(nil, fmt.Errorf("payments to %s: %w", to, incomplete))
		}
	}
}

// payment checks that an intent is a settled payment to a wallet, with this memo if there is one.
// It also reports whether the epoch of its receipt has ended.
func (c *Client) payment(
	ctx context.Context, f *network.File, id intent.ID, to intent.Key, memo string,
) (*Payment, bool, error) {
	status, err := c.Intent(ctx, id)
	if err != nil {
		return nil, false, err
	}
	header, past, err := c.verifyReceipt(ctx, f, status)
	if err != nil {
		return nil, false, err
	}

	net := f.Intents()
	signed, err := intent.ParseJSON(status.Intent, net)
	if err == nil {
		err = signed.Verify(net)
	}
	if err != nil {
		return nil, false, fmt.Errorf("payment %s: %w: %w", id, ErrUnproven, err)
	}
	of, err := signed.ID(net)
	if err != nil || of != id || status.ID != id || signed.Kind != intent.Pay || *signed.To != to || memo != "" && signed.Memo != memo {
		return nil, false, fmt.Errorf("payment %s: %w: the node shows another intent", id, ErrUnproven)
	}
	return &Payment{ID: id, Intent: signed, Header: header}, past, nil
}
