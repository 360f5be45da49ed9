package client

import (
	"context"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
)

// RoyaltyDue returns the rate that a seller owes an item's issuer for a sale in a mint, in hundredths of a percent. It
// is 0 if the item has no royalty, if the issuer is the seller, or if the issuer cannot be paid in that mint.
//
// The rate is a node's word. The network demands the exact royalty, so a false rate only gets an ask refused.
func (c *Client) RoyaltyDue(ctx context.Context, item string, seller, mint intent.Key) (uint64, error) {
	issuer, _, isItem := intent.ItemIssuer(item)
	if !isItem || issuer == seller {
		return 0, nil
	}

	found, err := c.Item(ctx, item, "")

	switch {
	case isNotFound(err): // The node refuses an ask for it, and says why.
		return 0, nil
	case err != nil:
		return 0, fmt.Errorf("asking for the item's royalty: %w", err)
	case found.Royalty == 0:
		return 0, nil
	case found.Royalty > intent.MaxRoyalty:
		return 0, fmt.Errorf("%w: the node gives %s a higher royalty than any item can have", ErrUnproven, item)
	}

	switch w, err := c.Wallet(ctx, issuer); {
	case err != nil:
		return 0, fmt.Errorf("asking for the entry of the item's issuer: %w", err)
	case !canBePaid(w, mint):
		return 0, nil
	}

	return uint64(found.Royalty), nil
}

// AddRoyalty returns an ask with the share that is due to its item's issuer. It refuses an ask that gives the issuer
// any other share. An [Owner] calls it by itself.
func (c *Client) AddRoyalty(ctx context.Context, n *intent.Network, ask *intent.Intent) (*intent.Intent, error) {
	if ask.Kind != intent.Ask || ask.Mint == nil {
		return ask, nil
	}

	rate, err := c.RoyaltyDue(ctx, ask.Item, ask.From, *ask.Mint)
	if err != nil {
		return nil, err
	}

	if given := royaltyIn(ask); given != 0 && given != intent.RoyaltyDue(ask.Amount, rate) {
		issuer, _, _ := intent.ItemIssuer(ask.Item)
		return nil, draft.CommissionForIssuer(issuer)
	}

	return draft.WithRoyaltyShare(n, ask, rate)
}

// royaltyIn returns the share that an ask gives its item's issuer, or 0.
func royaltyIn(ask *intent.Intent) uint64 {
	if issuer, _, isItem := intent.ItemIssuer(ask.Item); isItem {
		return ask.ShareOf(issuer)
	}

	return 0
}

// addRoyalty is [Client.AddRoyalty] for the ask of a reference. A stored reference goes on after an error, since its
// ask may be open already.
func (o *Owner) addRoyalty(ctx context.Context, reference string, ask *intent.Intent) error {
	complete, err := o.Node.AddRoyalty(ctx, o.File.Intents(), ask)
	if err == nil {
		*ask = *complete
		return nil
	}

	if o.Lookup != nil {
		if stored, _, _ := o.Lookup(reference); stored != nil { // The submission reports a damaged record.
			return nil
		}
	}

	return err
}

// keepCommissions gives the new price of an ask the old commissions in proportion, unless the caller has chosen others.
func keepCommissions(old, next *intent.Intent) {
	if chosen := draft.Commissions(next); chosen == nil || slices.Equal(chosen, draft.Commissions(old)) {
		next.Shares = draft.CommissionsAt(old, next.Amount)
	} else {
		next.Shares = chosen
	}
}
