package client

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// Withdraw withdraws a bid, and the key's stored bids on the same item, and waits for the confirmation. If the seller
// was first, the error is an [*ObstacleError].
func (t *Trader) Withdraw(ctx context.Context, b *Bid) error {
	live, err := t.siblings(b, b)
	own := demand(t.Key == b.Signer, "only %s, which has signed the bid, can withdraw it", b.Signer)

	if err := cmp.Or(own, err); err != nil {
		return err
	}

	isBought := false

	for _, other := range live {
		bought, err := t.endBid(ctx, other)
		if err != nil {
			return fmt.Errorf("the bid may still be open: %w", err)
		}

		isBought = isBought || (bought && (other.Nonce == b.Nonce || other.Lot == b.Lot))
	}

	for _, other := range append(live, b) {
		if other.Nonce != b.Nonce && other.Lot != b.Lot {
			continue
		}

		if s, err := t.submission(ctx, other); err != nil || isBought || s.State == BidWon {
			return cmp.Or(err, obstacle("it is too late: the wallet has bought the item"))
		}
	}

	return nil
}

// endBid returns once a quorum has certified an intent with the nonce of a bid, and reports whether that is its buy.
func (t *Trader) endBid(ctx context.Context, b *Bid) (bought bool, err error) {
	if err := t.useNonce(ctx, b); err != nil {
		return false, err
	}

	u := t.Node.newProver(t.File).userOf(ctx, "", intentsOf(b.Buys)...)
	if u == nil || !u.isCertified {
		return false, fmt.Errorf("%w: no receipt shows that its nonce is used", ErrUnproven)
	}

	return u.isOwn, nil
}

// useNonce cancels the nonce of a bid and waits until it is used. It spares a payment that has taken the nonce.
func (t *Trader) useNonce(ctx context.Context, b *Bid) error {
	buy := &b.Buys[0].Intent

	w, err := t.Node.agreedNonce(ctx, b.Bidder, b.Signer)
	if err != nil || b.Nonce <= w.Floor {
		return err
	}

	if freeForBids(w, b.Nonce, 1) == 1 || b.Nonce > highestForBids(w) {
		return t.cancel(ctx, buy)
	}

	holder, sure, err := t.holder(ctx, buy)
	if holder == nil {
		return cmp.Or(err, demand(sure, "the wallet has too many pending intents to tell; try again later"))
	}

	if _, taken, err := t.lookUp(ctx, holder); taken || err != nil {
		return err
	}

	if holder.Kind == intent.Cancel || t.isBidOn(ctx, holder, b.Lot.Item) {
		return t.cancel(ctx, buy)
	}

	return fmt.Errorf("a pending %s has its nonce, and ends it by settling; try again later", holder.Kind)
}

// isBidOn reports whether an intent may be the buy of a bid on an item. A seller can make a node forget its ask.
func (t *Trader) isBidOn(ctx context.Context, i *intent.Intent, item string) bool {
	if i.Kind != intent.Buy {
		return false
	}

	ask, err := t.owner().show(ctx, *i.Ask)

	return err != nil || (ask.signed.Item == item && strings.HasPrefix(ask.signed.Memo, ledger.BidMemo))
}

// cancel cancels an intent of the key, and waits until the cancel is confirmed or another intent has used the nonce.
func (t *Trader) cancel(ctx context.Context, old *intent.Intent) error {
	cancel := new(t.owner().beside(&intent.Intent{From: old.From, Created: time.Now().Unix()}, intent.Cancel))
	cancel.Nonce = old.Nonce
	cancel.Signer = old.Signer

	sent := t.owner().sendAsItIs(ctx, cancel)
	if sent.Code == intent.NonceUsed {
		return nil
	}

	err := sent.failure()
	if sent.Code == intent.Equivocation {
		if earlier, _, _ := t.holder(ctx, old); earlier != nil && earlier.Kind == intent.Cancel {
			cancel = earlier
			err = nil
		}
	}

	for ; err == nil; err = pauseBids(ctx) {
		switch s, taken, err := t.lookUp(ctx, cancel); {
		case err != nil || taken || (s.Dropped != nil && s.Dropped.Code != intent.Expired):
			return err
		case s.State != Pending || s.Stalled():
			return fmt.Errorf("the cancel %s was not taken", s.ID)
		}
	}

	return err
}

func pauseBids(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(awaitEvery):
		return nil
	}
}
