package client

import (
	"context"
	"errors"
	"fmt"
	"net/url"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// ErrCheaperAsk means that the wallet has a cheaper ask for the same item, which the buyer of a new one could take
// instead. Nothing is signed.
var ErrCheaperAsk = usererr.Input.Errorf("a cheaper ask for this item stays open")

// checkCheaper returns [ErrCheaperAsk] for a new ask that an open one of its wallet undercuts. replaced is the ask
// whose price it changes, or nil. A reference that is stored goes on, since its ask may be open already.
func (o *Owner) checkCheaper(ctx context.Context, reference string, ask, replaced *intent.Intent) error {
	if o.box == nil || ask.Quantity != 0 || ask.Mint == nil {
		return nil
	}

	if stored, _, err := o.Lookup(reference); stored != nil || err != nil {
		return err
	}

	open, err := o.verifiedAsks(ctx, url.Values{"item": {ask.Item}, "from": {ask.From.String()}})
	if err != nil {
		return fmt.Errorf("reading the wallet's asks for the item: %w", err)
	}

	for _, old := range open {
		isReplaced := replaced != nil && AreEqual(old.Intent, *replaced) && old.Expires == replaced.Expires
		if isReplaced || !undercuts(&old.Intent, ask) {
			continue
		}

		id := idOf(o.File.Intents(), &old.Intent)

		switch s, err := o.show(ctx, id); { // One node must not stop the wallet with an ask that has ended.
		case errors.Is(err, ErrUnknown):
		case err != nil:
			return fmt.Errorf("reading the wallet's asks for the item: %w", err)
		case s.State == Pending && !s.isHeld() && !s.Stalled():
			return fmt.Errorf("%w: %s, at %s; change its price with Owner.ChangePrice, or cancel it first",
				ErrCheaperAsk, id, formatAmount(o.File.Intents(), old.Amount, *old.Mint))
		}
	}

	return nil
}

// undercuts reports whether each buyer of an ask could take an older one of the same wallet for less.
func undercuts(old, ask *intent.Intent) bool {
	isForSameBuyer := old.To == nil || (ask.To != nil && *old.To == *ask.To)
	isSameOffer := old.From == ask.From && old.Item == ask.Item && *old.Mint == *ask.Mint

	return isSameOffer && isForSameBuyer && old.Amount < ask.Amount
}
