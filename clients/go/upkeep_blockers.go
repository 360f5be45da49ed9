package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

const (
	// upkeepGain is how many nonces an upkeep frees at least, so that the next one is that far off.
	upkeepGain = 256
	// maxAskPages bounds the pages of 200 that are read of a wallet's asks. It can have 1,024, and pages can be short.
	maxAskPages = 32
)

// restingAsks returns the key's asks above a floor, in the order of their nonces.
func (k *keeper) restingAsks(ctx context.Context, floor uint64) ([]*intent.Signed, error) {
	if k.key.signer != k.key.wallet {
		return nil, nil
	}

	asks, err := k.owner.verifiedAsks(ctx, url.Values{"from": {k.key.wallet.String()}, "show": {"all"}})
	asks = only(asks, func(ask *intent.Signed) bool { return ask.From == k.key.wallet && ask.Nonce > floor })
	slices.SortFunc(asks, func(a, b *intent.Signed) int { return cmp.Compare(a.Nonce, b.Nonce) })

	return asks, err
}

// verifiedAsks returns the asks that the node lists for a filter. The caller checks that they match it.
func (o *Owner) verifiedAsks(ctx context.Context, filter url.Values) (asks []*intent.Signed, err error) {
	n := o.File.Intents()
	after := ""

	filter.Set("limit", "200")

	for range maxAskPages {
		page, err := o.Node.Asks(ctx, filter, after)
		if err != nil {
			return nil, err
		}

		for _, listed := range page.Asks {
			if status := (IntentStatus{ID: listed.ID, Intent: listed.Intent}); status.CheckReadableBy(n) != nil {
				continue
			}

			ask, err := intent.ParseJSON(listed.Intent, n)
			if err != nil || ask.Kind != intent.Ask || ask.Verify(cofactored(n)) != nil {
				return nil, fmt.Errorf("%w: %s is not a signed ask", ErrUnproven, listed.ID)
			}

			asks = append(asks, ask)
		}

		if after = page.Next; after == "" {
			break
		}
	}

	return asks, nil
}

// oldestAsks returns the sorted asks whose cancels free upkeepGain nonces, or none if no ask holds the floor.
func oldestAsks(asks []*intent.Signed, floor uint64) []*intent.Signed {
	if len(asks) == 0 || asks[0].Nonce != floor+1 {
		return nil
	}

	// If an ask stays, the floor rises to the nonce before it, and the successor of each moved ask takes one nonce.
	for moved, stays := range asks {
		rise := stays.Nonce - 1 - floor
		if rise >= upkeepGain+uint64(moved) {
			return asks[:moved]
		}
	}

	return asks
}

// unblock removes what holds the oldest nonce of a full window, for the sake of an intent of a kind.
func (k *keeper) unblock(ctx context.Context, w *Nonce, kind intent.Kind) error {
	asks, err := k.restingAsks(ctx, w.Floor)
	if err != nil {
		return err
	}

	if lost := k.lostAsk(w); lost != nil {
		return k.displace(ctx, []*intent.Signed{lost})
	}

	oldest := oldestAsks(asks, w.Floor)

	switch {
	case len(oldest) == 0:
		return k.unblockOther(ctx, w.Floor+1, kind)
	case len(oldest) < ledger.NonceWindow:
		return k.displace(ctx, oldest)
	case kind == intent.Ask:
		return errors.New("open asks hold all of them, so cancel the oldest")
	}

	if err := k.endOffer(oldest[0], "open asks held all nonces of the key"); err != nil {
		return err
	}

	return k.displace(ctx, oldest[:1])
}

// lostAsk returns the outbox's ask with the oldest nonce if the node has the later intents but lacks that one.
func (k *keeper) lostAsk(w *Nonce) *intent.Signed {
	k.mu.Lock()
	defer k.mu.Unlock()

	if w.Next != w.Floor+1 || len(w.Taken) <= bidReach {
		return nil
	}

	return k.heldAsk(k.keyAt(w.Next))
}

// unblockOther is unblock for an intent that is not an ask. A payment that waits for funds yields only to a revoke.
func (k *keeper) unblockOther(ctx context.Context, nonce uint64, kind intent.Kind) error {
	s, err := k.pendingWith(ctx, nonce)
	if err != nil {
		return err
	}

	rests := s.rests()

	switch {
	case rests && (s.Stalled() || s.signed.Kind != intent.Pay || kind == intent.Revoke):
		return k.displace(ctx, []*intent.Signed{s.signed})
	case rests:
		return fmt.Errorf("the oldest is the payment %s, which is %s; cover or cancel it", s.ID, s.Pending.Code)
	case kind == intent.Revoke:
		return k.awaitEnd(ctx, s.signed)
	}

	return fmt.Errorf("the oldest is %s", describeResting(s.ID, s.signed))
}

// rests reports whether an intent waits for more than the next height.
func (s shown) rests() bool {
	passing := []intent.Code{intent.Deferred, intent.Undone, intent.NotYetValid}
	return !s.isHeld() && s.Pending != nil && !slices.Contains(passing, s.Pending.Code)
}

// pendingWith returns the key's unsettled intent with a nonce.
func (k *keeper) pendingWith(ctx context.Context, nonce uint64) (shown, error) {
	w, err := k.node.Wallet(ctx, k.key.wallet)
	if err != nil {
		return shown{}, err
	}

	// A list that the node has cut is not worth a request per intent. One of them can name the head of its queue.
	ids := w.Pending
	if len(ids) >= maxPendingShown {
		ids = ids[:1]
	}

	if own := k.heldIntent(k.keyAt(nonce)); own != nil {
		ids = slices.Insert(ids, 0, k.idOf(own))
	}

	for n := 0; n < min(len(ids), maxPendingShown); n++ {
		switch s, err := k.owner.show(ctx, ids[n]); {
		case isNotFound(err), errors.Is(err, ErrUnreadable):
		case err != nil:
			return shown{}, err
		case nonceKeyOf(s.signed) == k.keyAt(nonce):
			return s, nil
		case s.Pending != nil && s.Pending.BlockedBy != nil && !slices.Contains(ids, *s.Pending.BlockedBy):
			ids = append(ids, *s.Pending.BlockedBy)
		}
	}

	return shown{}, fmt.Errorf("the oldest has the nonce %d", nonce)
}
