package wallet

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

// Renewing returns a client whose Withdraw and MigrateEntry end with a new request of an amount, in
// the same transaction. What the earlier request protected is then never exposed to a quorum.
func (c *Client) Renewing(amount uint64) *Client {
	renewing := *c
	renewing.renewal = amount
	return &renewing
}

// renewalOf returns the amount that a withdrawal from an entry requests anew, or 0. The entry counts
// as receive-only if any endpoint says so: a needless request can be cancelled, but a missing one
// would go unnoticed. If that endpoint stays behind, the error is [ErrStale].
func (c *Client) renewalOf(ctx context.Context, mint intent.Key, entry uint32) (uint64, error) {
	if c.renewal > 0 {
		return c.renewal, nil
	}

	e, err := c.EntryAt(ctx, mint, entry)
	switch {
	case errors.Is(err, ErrNoEntry): // The program has the last word on that.
	case err != nil:
		return 0, err
	case e.Requested == vault.ReceiveOnly:
		return vault.ReceiveOnly, nil
	}

	dissenters := askEach(ctx, c, surveyWait, func(ctx context.Context, at chain.Client) *Client {
		other := c.through(at)
		if e, err := other.EntryAt(ctx, mint, entry); err != nil || e.Requested != vault.ReceiveOnly {
			return nil
		}

		return other
	})

	// One that is behind is not ignored, since the first endpoint may have invented the slot that it lacks.
	for _, other := range slices.DeleteFunc(dissenters, func(other *Client) bool { return other == nil }) {
		other.acceptsStale = false

		e, err := other.EntryAt(ctx, mint, entry)
		if err != nil {
			return 0, fmt.Errorf("asking an endpoint that still shows entry %d as receive-only: %w", entry, err)
		}

		if e.Requested == vault.ReceiveOnly {
			return vault.ReceiveOnly, nil
		}
	}

	return 0, nil
}

// A Protection is an entry under an acknowledged request, as one endpoint shows it.
type Protection struct {
	Entry  vault.Entry
	Status WithdrawalStatus
	Now    vault.Clock
}

// Protections asks each of several endpoints about an entry, and returns the answers in which a
// request protects money. With one endpoint it asks nothing.
func (c *Client) Protections(ctx context.Context, mint intent.Key, entry uint32) []Protection {
	each := askEach(ctx, c, surveyWait, func(ctx context.Context, at chain.Client) Protection {
		e, err := c.through(at).EntryAt(ctx, mint, entry)
		if err != nil || e.Requested == 0 {
			return Protection{}
		}
		v, now, err := c.through(at).Vault(ctx)
		if err != nil {
			return Protection{}
		}
		return Protection{*e, NextStep(v, *e, now), now}
	})
	return slices.DeleteFunc(each, func(p Protection) bool { return p.Status.Amount == 0 || !p.Status.Acknowledged })
}
