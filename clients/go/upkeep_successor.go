package client

import (
	"context"
	"fmt"
	"net/url"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// offerAgain submits the successor of an intent whose cancel has settled, unless its offer has ended.
func (k *keeper) offerAgain(ctx context.Context, f offer) error {
	old := f.cancelled()
	cancel := f.Cancel.Signed

	next, err := k.owner.lookUpAsk(ctx, ledger.SuccessorOf(&old.Intent))
	if err != nil {
		return err
	}

	moved := Displaced{Intent: old, Successor: new(idOf(k.owner.File.Intents(), next.Intent))}
	if state := next.status.State; state != "" && state != Dropped { // It was sent before a crash.
		return k.conclude(moved)
	}

	f, err = k.storeSuccessor(ctx, f)
	if err != nil {
		return err
	}

	if reason := k.whyEnded(&f); reason != "" {
		if ledger.AnnouncesSuccessor(k.owner.File.Intents(), &cancel.Intent) {
			k.retract(ctx, next.Intent)
		}

		return k.conclude(Displaced{Intent: old, Reason: reason})
	}

	results, err := k.node.Submit(ctx, []*intent.Signed{f.current()})
	if err != nil {
		return err
	}

	switch r := results[0]; {
	case r.Code == "":
		return k.conclude(moved)
	case r.Code == intent.RateLimited, r.Code == intent.PoolFull,
		r.Code == intent.NonceOutOfWindow && !k.isFloorHeldBack(ctx, cancel):
		return &intent.Error{Code: r.Code, Detail: r.Detail}
	default:
		return k.conclude(Displaced{Intent: old, Reason: fmt.Sprintf("the node refuses it as %s: %s", r.Code, r.Detail)})
	}
}

// isFloorHeldBack reports whether the node has settled a cancel, and still shows an unused nonce below it. Otherwise it
// may only be behind, and the successor is tried again until it expires.
func (k *keeper) isFloorHeldBack(ctx context.Context, cancel *intent.Signed) bool {
	if s, err := k.node.status(ctx, k.idOf(cancel), ""); err != nil || s.State != Settled {
		return false
	}

	w, err := k.window(ctx)

	return err == nil && w.Next != 0 && w.Next < cancel.Nonce
}

// storeSuccessor returns the offer of a cancelled intent once it has a successor, or a reason why it has ended.
func (k *keeper) storeSuccessor(ctx context.Context, found offer) (stored offer, _ error) {
	old := found.cancelled()

	outdated, err := k.whyOutdated(ctx, old, found.Cancel.Signed.Created)
	if err != nil {
		return stored, err
	}

	lag := k.floorLag
	if found.hasSuccessor() { // An earlier call has waited, and each payment until the move ends would do so again.
		lag = 0
	}

	w, err := k.owner.awaitFloor(ctx, &old.Intent, lag)
	if err != nil {
		return stored, err
	}

	if lag > 0 && w.Floor < old.Nonce {
		k.floorLag = 0
	}

	err = k.updateOffer(old, func(f *offer) (err error) {
		f.end(outdated)

		if hasSuccessor := f.current().Nonce != old.Nonce; !hasSuccessor && k.whyEnded(f) == "" {
			err = k.signSuccessor(f, w)
		}

		stored = *f

		return err
	})

	return stored, err
}

// whyOutdated returns a reason if the wallet has named another price for an ask's goods since the time of its cancel,
// or has not owned its unique item throughout.
func (k *keeper) whyOutdated(ctx context.Context, old *intent.Signed, cancelled int64) (string, error) {
	if old.Kind != intent.Ask {
		return "", nil
	}

	asks, err := k.owner.verifiedAsks(ctx, url.Values{"from": {old.From.String()}, "item": {old.Item}, "show": {"all"}})
	if err != nil {
		return "", err
	}

	t := &Trader{Node: k.node, File: k.owner.File, Dir: k.dir}

	lots, err := t.Lots()
	if err != nil {
		return "", err
	}

	if slices.ContainsFunc(asks, func(ask *intent.Signed) bool { return ask.Created > cancelled }) ||
		slices.ContainsFunc(lots, func(l *Lot) bool { return l.Item == old.Item && l.Opened > cancelled }) {
		return "the wallet has named a new price since", nil
	}

	if old.Quantity != 0 {
		return "", nil
	}

	switch owner, parted, err := t.itemOwner(ctx, old.Item); {
	case err != nil && !isOver(err):
		return "", err
	case owner != old.From || parted >= old.Created:
		return "the item has changed hands", nil
	}

	return "", nil
}

// hasSuccessor reports whether an offer with a cancel has the successor of the cancelled ask.
func (f *offer) hasSuccessor() bool { return f.current().Nonce != f.cancelled().Nonce }

// signSuccessor adds a successor to an offer, or else ends it. The caller holds k.mu.
func (k *keeper) signSuccessor(f *offer, w *Nonce) error {
	draft := ledger.SuccessorOf(&f.current().Intent)

	if _, isHeld := k.holdOn(k.keyAt(draft.Nonce)); isHeld || !isFree(w, draft.Nonce) {
		f.end("its new nonce is not free, for example because another device has cancelled it")
		return nil
	}

	ask, refusal := k.owner.Sign(draft)
	if refusal != nil {
		f.end(fmt.Sprint("the new ask was not signed: ", refusal))
		return nil // The report has the refusal.
	}

	f.Intents = append(f.Intents, storedIntent{Signed: ask})

	return k.holdNonceOf(ask)
}

// retract cancels the nonce of a successor that was announced and will not come. The user may be cancelling that nonce
// too, so no payment should get it. After a failure, the offer shows as pending until the nonce is used.
func (k *keeper) retract(ctx context.Context, successor *intent.Intent) {
	w, err := k.window(ctx)
	if err != nil || !isFree(w, successor.Nonce) || k.heldIntent(k.keyAt(successor.Nonce)) != nil {
		return
	}

	if sent := k.owner.sendAsItIs(ctx, k.cancelOf(successor)); sent.Signed != nil {
		k.mu.Lock()
		defer k.mu.Unlock()

		_ = k.holdNonceOf(sent.Signed) // The hold in memory serves the calls that have read the nonces before.
	}
}
