package client

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// An ask can take the nonce of a wish that has expired. The wish then needs a receipt for that nonce, and the ask may
// never sell. So upkeep moves the ask, and its cancel has the receipt.

// vacateFor moves the asks that hold the nonces of jobs which may be signed again. It reports whether it has moved any.
func (c *call) vacateFor(ctx context.Context, jobs []*job) (hasMoved bool) {
	jobs = where(jobs, func(j *job) bool { return j.holder != nil && !j.hasVacated && (j.Renew || j.state.Renews.Lost) })

	// The move of the highest nonce includes the others.
	slices.SortFunc(jobs, func(a, b *job) int { return cmp.Compare(b.holder.Nonce, a.holder.Nonce) })

	for _, j := range jobs {
		isFree, err := c.vacate(ctx, j.holder)
		if err != nil {
			j.Err = uncertain(err)
		}

		j.hasVacated = isFree
		hasMoved = hasMoved || isFree
	}

	return hasMoved
}

// vacate moves an ask of the outbox off its nonce. It reports false, and cancels nothing, if the offer would end.
func (o *Outbox) vacate(ctx context.Context, ask *intent.Signed) (bool, error) {
	key := nonceKey{wallet: ask.From, signer: ask.From}

	stored, _ := o.owners.Load(key)
	if view, ok := stored.(*Outbox); ok && o.upkeep == nil {
		o = view
	}

	if o.upkeep == nil || !o.reclaim(ask) {
		return false, nil
	}

	select {
	case o.upkeepTurn <- struct{}{}:
		defer func() { <-o.upkeepTurn }()
	case <-ctx.Done():
		return false, ctx.Err()
	}

	isFree, err := o.keeperOf(key).raiseFloorTo(ctx, ask)
	if err != nil {
		return false, fmt.Errorf("moving the ask for %s off the nonce %d: %w", ask.Item, ask.Nonce, err)
	}

	return isFree, nil
}

// reclaim reports whether the outbox has signed all of some asks. It gives them back the holds on their nonces, by
// which upkeep knows its own asks, and which a renewed wish can have taken.
func (o *Outbox) reclaim(asks ...*intent.Signed) bool {
	o.mu.Lock()
	defer o.mu.Unlock()

	for _, ask := range asks {
		_ = o.loadNonce(nonceKeyOf(ask))             // Loading it later would replace the hold.
		records, _ := o.readSharing(nonceKeyOf(ask)) // An ask whose record cannot be read stays where it is.

		at := slices.IndexFunc(records, func(r *record) bool { return r.last().Sig == ask.Sig })
		if at < 0 {
			return false
		}

		o.held[nonceKeyOf(ask)] = hold{record: records[at], until: records[at].heldUntil()}
	}

	return true
}

// raiseFloorTo moves an ask, and has all lower nonces used, since its successor does not fit into the window before.
// It reports false if one of them is in a use that it must not end.
func (k *keeper) raiseFloorTo(ctx context.Context, ask *intent.Signed) (bool, error) {
	if err := k.finishAll(ctx, true); err != nil {
		return false, err
	}

	w, err := k.window(ctx)
	if err != nil || w.Floor >= ask.Nonce {
		return true, err
	}

	asks, err := k.restingAsks(ctx, w.Floor)
	if err != nil {
		return false, err
	}

	asks = only(asks, func(other *intent.Signed) bool { return other.Nonce < ask.Nonce })

	gaps, areSpare := k.gapsBelow(w, ask.Nonce)
	if !areSpare || !k.reclaim(asks...) {
		return false, nil
	}

	if haveSettled, err := k.awaitOthersBelow(ctx, ask.Nonce); !haveSettled {
		return false, err
	}

	if areClosed, err := k.closeGaps(ctx, gaps); !areClosed {
		return false, err
	}

	return true, k.displace(ctx, append(asks, ask))
}

// gapsBelow returns the free nonces below another, and whether they are few and no wish holds one.
func (k *keeper) gapsBelow(w *Nonce, nonce uint64) (gaps []uint64, areSpare bool) {
	if nonce-w.Floor > ledger.NonceWindow {
		return nil, false
	}

	for n := w.Floor + 1; n < nonce; n++ {
		if isFree(w, n) {
			gaps = append(gaps, n)
		}
	}

	isHeld := func(n uint64) bool { return k.heldIntent(k.keyAt(n)) != nil }

	return gaps, len(gaps) <= cancelsAtOnce && !slices.ContainsFunc(gaps, isHeld)
}

// awaitOthersBelow waits until the key's pending intents below a nonce have settled, apart from asks. It reports false
// if one of them rests.
func (k *keeper) awaitOthersBelow(ctx context.Context, nonce uint64) (bool, error) {
	w, err := k.node.Wallet(ctx, k.key.wallet)
	if err != nil {
		return false, err
	}

	pending, err := k.owner.showOwn(ctx, k.key.wallet, w.Pending[:min(len(w.Pending), maxPendingShown)])
	pending = only(pending, func(s shown) bool { return s.signed.Kind != intent.Ask && s.signed.Nonce < nonce })

	if err != nil || slices.ContainsFunc(pending, shown.rests) {
		return false, err
	}

	var ids []intent.ID
	for _, s := range pending {
		ids = append(ids, s.ID)
	}

	return k.allSettle(ctx, ids)
}

// closeGaps cancels free nonces, and reports whether those cancels have settled.
func (k *keeper) closeGaps(ctx context.Context, gaps []uint64) (bool, error) {
	var ids []intent.ID

	for _, nonce := range gaps {
		sent := k.owner.sendAsItIs(ctx, k.cancelOf(&intent.Intent{From: k.key.wallet, Nonce: nonce}))
		if err := sent.failure(); err != nil {
			return false, err
		}

		ids = append(ids, *sent.ID)
	}

	return k.allSettle(ctx, ids)
}

func (k *keeper) allSettle(ctx context.Context, ids []intent.ID) (bool, error) {
	ctx, cancel := k.withTimeout(ctx)
	defer cancel()

	for _, id := range ids {
		if hasSettled, err := k.owner.settles(ctx, id); !hasSettled {
			return false, err
		}
	}

	return true, nil
}
