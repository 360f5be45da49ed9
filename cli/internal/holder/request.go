package holder

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// An entry has one request. A second one takes the place of the first, and protects nothing until it
// is acknowledged, so the transaction that makes it first withdraws what the first protects.

// Protects reports whether a withdrawal's request keeps money from a quorum.
func (s Status) Protects() bool { return s.Amount > 0 && s.Acknowledged }

// A Replacement is what a request does about the earlier request of its entry.
type Replacement struct {
	// Take is what it withdraws first, and Request what it then requests, in base units. Both are 0
	// if the same request stands already.
	Take, Request uint64
	// Exposes is set if it gives up the protection of the earlier request, which is for more.
	Exposes bool
}

// Replace returns how an amount is requested of an entry whose withdrawal has the status s.
func Replace(e vault.Entry, s Status, amount uint64) Replacement {
	switch {
	case amount == e.Requested:
		return Replacement{}
	case !s.Protects():
		return Replacement{Request: amount}
	case amount == vault.Everything, amount == vault.ReceiveOnly:
		return Replacement{Take: s.Amount, Request: amount}
	case amount > e.Requested:
		return Replacement{Take: s.Amount, Request: amount - e.Requested}
	}
	return Replacement{Request: amount, Exposes: true}
}

// Earlier returns the entry and the status that a request for an amount has to respect. e is one
// endpoint's word, so another's counts instead if it shows a protection that would be given up. The
// program refuses to withdraw one that does not exist, but nothing would notice a hidden one.
//
// It waits for an endpoint that still shows the request before e's, and then fails with [wallet.ErrStale].
func (h *Holder) Earlier(
	ctx context.Context, mint intent.Key, e vault.Entry, amount uint64,
) (vault.Entry, Status, error) {
	for waited := time.Duration(0); ; waited += pollInterval {
		old, s, err := h.protectedAnywhere(ctx, mint, e, amount)

		// The program would pay out the newer request, and the rest would be computed from the older one.
		isReplaced := e.Requested != 0 && old.Request < e.Request && old.Requested != e.Requested
		if err != nil || !isReplaced || amount >= vault.ReceiveOnly || Replace(old, s, amount).Take == 0 {
			return old, s, err
		}

		if waited >= wallet.DefaultMaxLag || pause(ctx) != nil {
			return e, s, fmt.Errorf("%w: one of the endpoints shows a request that another shows as replaced",
				wallet.ErrStale)
		}
	}
}

// protectedAnywhere is [Holder.Earlier] by the endpoints' present answers.
func (h *Holder) protectedAnywhere(
	ctx context.Context, mint intent.Key, e vault.Entry, amount uint64,
) (vault.Entry, Status, error) {
	s, err := h.Status(ctx, e)
	if r := Replace(e, s, amount); err != nil || r.Take > 0 || r.Request == 0 {
		return e, s, err
	}

	for _, p := range h.Vault.Protections(ctx, mint, e.Number) {
		if p.Entry.Requested == amount { // Believing this would leave the request unmade.
			continue
		}
		e, s = p.Entry, NewStatus(h.Network, p.Entry, p.Status, p.Now)
		if Replace(e, s, amount).Take > 0 {
			break
		}
	}
	return e, s, nil
}

// errContradiction means that the endpoints show different requests of one entry.
var errContradiction = errors.New("the endpoints disagree about the entry's request; check it, and try again")

// Request asks the vault for an amount of an entry in all, as [Replace] says, and returns what it
// has withdrawn on the way. For that it waits until the vault is free, or races for a free slot.
func (h *Holder) Request(ctx context.Context, mint intent.Key, entry uint32, amount uint64) (uint64, error) {
	ctx, err := h.current(ctx)
	if err != nil {
		return 0, err
	}

	var r Replacement
	var taken, earlier uint64 // earlier is the number of the request that r replaces.
	request := func(amount uint64) error {
		return h.Vault.RequestBy(ctx, h.Payer, mint, h.Key, entry, amount)
	}

	err = h.persist(ctx, func() (Status, error) {
		e, err := h.Vault.EntryAt(ctx, mint, entry)
		if err == nil {
			e, err = h.Vault.EntryToRequest(ctx, mint, e, amount)
		}
		if err != nil {
			return Status{}, err
		}
		if r.Take > 0 && e.Request != earlier { // The last attempt has landed, although it was called failed.
			taken, amount = taken+r.Take, r.Request
		}

		old, s, err := h.Earlier(ctx, mint, *e, amount)
		if r = Replace(old, s, amount); r.Take == 0 {
			s.Step = wallet.StepTake // A request alone never waits.
		}

		if r.Exposes && taken > 0 { // Nothing has landed after all, and amount is only a part of the wish.
			return s, errContradiction
		}
		earlier = e.Request
		return s, err
	}, func(c *wallet.Client) error {
		switch racing := c != h.Vault; {
		case r.Take > 0 && racing && r.Request < vault.ReceiveOnly:
			// Each late copy would withdraw the rest and request it again. The withdrawal alone exposes nothing.
			if err := h.unwrapping(c).WithdrawBy(ctx, h.Payer, mint, h.Key, entry); err != nil {
				return err
			}
			if err := request(r.Request); err != nil {
				return usererr.Remedy(err, "the earlier request is already withdrawn, so request only the rest")
			}
			return nil

		case r.Take > 0:
			err := h.unwrapping(c).Renewing(r.Request).WithdrawBy(ctx, h.Payer, mint, h.Key, entry)
			if f, ok := errors.AsType[*wallet.FailedError](err); !ok || f.Code != vault.NoRequest || racing {
				return err
			}
			r.Take = 0 // An endpoint has shown a request that is gone.
			return request(amount)

		case r.Request > 0:
			return request(amount)
		}
		return nil
	})

	if err != nil {
		return 0, err
	}
	return taken + r.Take, nil
}

// unwrapping returns a client that pays out as h.Unwrap says.
func (h *Holder) unwrapping(c *wallet.Client) *wallet.Client {
	if h.Unwrap {
		return c.Wrapping()
	}
	return c
}
