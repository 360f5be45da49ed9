package client

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
)

// ErrRefund means that a payment is not settled, or that the amount is more than it paid.
var ErrRefund = usererr.Input.Errorf("the payment cannot be refunded")

// RefundMemo returns the memo of a payment's refund (docs/spec/request.md), which is also its reference.
func RefundMemo(payment intent.ID) string {
	return "refund " + strings.TrimPrefix(payment.String(), "bafkrei")
}

// Refund pays a settled payment back to its payer, once. amount is in base units, and 0 means all. key is
// the payee's or one of its session keys. The fee comes on top.
//
// It first asks the node for an earlier refund, from any machine, and returns that as Resumed. If it has
// another amount, the error is a [*ConflictError]. If the node lacks heights that may have one, the error
// is an [*IncompleteError]. A refund that has expired unpaid is signed anew.
func (o *Outbox) Refund(
	ctx context.Context, f *network.File, key ed25519.PrivateKey, payment intent.ID, amount uint64,
) Sent {
	n := f.Intents()
	p, err := o.node.refundable(ctx, f, payment)
	if err != nil {
		return Sent{Err: err}
	}
	paid := p.Intent
	if amount = cmp.Or(amount, paid.Amount); amount > paid.Amount {
		return Sent{Err: fmt.Errorf("%w: %s is more than the %s that it paid",
			ErrRefund, formatAmount(n, amount, *paid.Mint), formatAmount(n, paid.Amount, *paid.Mint))}
	}

	earlier := o.node.earlierRefund(ctx, f, p, amount)
	if earlier != nil {
		return *earlier
	}

	m, _ := n.MintOf(*paid.Mint) // the payment has a text, so the network has its mint
	units := strings.TrimSuffix(intent.FormatUnits(amount, m), " "+m.Symbol)
	w := Wish{Reference: RefundMemo(payment), Wallet: *paid.To, Signer: intent.Key(key[ed25519.SeedSize:]), Renew: true}
	w.Draft = func(nonce uint64) (*intent.Intent, error) {
		b := draft.Builder{From: w.Wallet, Signer: w.Signer, Nonce: nonce, Now: time.Now(), Memo: w.Reference}
		return b.Pay(n, units, m.Mint.String(), paid.From.String())
	}

	// It looks again once the nonce is chosen: a refund elsewhere is then either seen, or competes for that nonce.
	w.Sign = func(i *intent.Intent) (*intent.Signed, error) {
		if earlier = o.node.earlierRefund(ctx, f, p, amount); earlier != nil {
			return nil, ErrRefund
		}
		return intent.Sign(key, n, *i)
	}
	sent := o.SubmitAll(ctx, n, []Wish{w})[0]
	if sent.Resumed && sent.Err == nil && sent.Code == intent.NonceUsed { // no attempt can settle any more
		if err := o.forgetNonce(w.Reference, sent.Signed); err != nil {
			return Sent{Err: err}
		}
		sent = o.SubmitAll(ctx, n, []Wish{w})[0]
	}
	return *cmp.Or(earlier, &sent)
}

// forgetNonce is [Outbox.Forget], unless another call has meanwhile signed the reference under another
// nonce than that of lost.
func (o *Outbox) forgetNonce(reference string, lost *intent.Signed) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	r, err := o.read(nameOf(reference))
	if r == nil || r.last().Nonce != lost.Nonce || r.last().SigningKey() != lost.SigningKey() {
		return err
	}

	o.weaken(r)
	return o.remove(r.name)
}

// earlierRefund returns the answer to a refund that must not be signed, or nil.
func (c *Client) earlierRefund(ctx context.Context, f *network.File, p *Payment, amount uint64) *Sent {
	earlier, err := c.findRefund(ctx, f, p)
	switch {
	case err != nil:
		return &Sent{Err: fmt.Errorf("looking for an earlier refund of %s: %w", p.ID, err)}
	case earlier != nil && earlier.Signed.Amount != amount:
		return &Sent{Err: &ConflictError{Earlier: earlier.Signed, State: earlier.State, net: f.Intents()}}
	}
	return earlier
}

// refundable returns a payment if its receipt holds and it is settled.
func (c *Client) refundable(ctx context.Context, f *network.File, id intent.ID) (*Payment, error) {
	status, err := c.Intent(ctx, id)
	if err != nil {
		return nil, fmt.Errorf("asking for the payment %s: %w", id, err)
	}
	if status.State != Settled {
		return nil, fmt.Errorf("%w: %s is %s, not settled", ErrRefund, id, status.State)
	}

	p := &Payment{ID: id}
	if p.Header, err = c.VerifyReceipt(ctx, f, status); err != nil {
		return nil, err
	}
	p.Intent, err = status.payment(f.Intents(), id)
	return p, err
}

// findRefund returns the refund of a payment that is settled or may settle, or nil.
func (c *Client) findRefund(ctx context.Context, f *network.File, p *Payment) (*Sent, error) {
	// A height's time can be a window ahead of the clocks.
	since := max(1, p.Header.Time-f.Params.MaxWait/1000-int64(clockMargin/time.Second))
	filter := url.Values{"kind": {string(intent.Pay)}, "direction": {Outward}, "memo": {RefundMemo(p.ID)},
		"with": {p.Intent.From.String()}, "since": {strconv.FormatInt(since, 10)}}

	var incomplete error
	for after := ""; ; {
		page, err := c.History(ctx, *p.Intent.To, filter, 100, after)
		if err != nil {
			return nil, err
		}

		for _, h := range append(page.History, page.Unsettled...) {
			if refund, err := c.refundOf(ctx, f, p, h.ID); refund != nil || err != nil {
				return refund, err
			}
		}
		incomplete = cmp.Or(page.Incomplete(), incomplete)
		if after = page.Next; after == "" {
			return nil, incomplete
		}
	}
}

// refundOf returns an intent if it is a refund of the payment and not dropped, and otherwise nil.
func (c *Client) refundOf(ctx context.Context, f *network.File, p *Payment, id *intent.ID) (*Sent, error) {
	if id == nil {
		return nil, nil
	}
	status, err := c.Intent(ctx, *id)
	if err != nil || status.State == Dropped {
		return nil, err
	}

	s, err := status.payment(f.Intents(), *id)
	if err != nil || s.From != *p.Intent.To || *s.To != p.Intent.From || s.Memo != RefundMemo(p.ID) {
		return nil, err
	}
	if status.State != Pending {
		if _, err := c.VerifyReceipt(ctx, f, status); err != nil {
			return nil, err
		}
	}
	return &Sent{Result: Result{ID: id, State: status.State, Resumed: true}, Signed: s, Resumed: true}, nil
}
