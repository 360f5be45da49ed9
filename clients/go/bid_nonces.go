package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/filelock"
	"github.com/phantom-paradox/paradox/ledger"
)

const (
	// nonceBand is the width of the band in which a search for nonces begins. A key's own lots and bids have the top
	// one, and the direct bids of others have the one below.
	nonceBand = 256
	// reachAfterUpkeep is how many nonces beyond a full window any upkeep brings within bidReach.
	reachAfterUpkeep = upkeepGain + bidReach - ledger.NonceWindow
)

// reserved returns the nonces of the key that the directory's intents, lots and bids of a wallet may still use.
func (t *Trader) reserved(wallet intent.Key) (map[uint64]bool, error) {
	nonces := map[uint64]bool{}
	add := func(i *intent.Intent) {
		if i.From == wallet && i.SigningKey() == t.Key && mayStillSettle(i.Expires) {
			nonces[i.Nonce] = true
		}
	}

	records, damaged, recordsErr := (&Outbox{dir: t.Dir}).readAll()
	if len(damaged) > 0 {
		recordsErr = damaged
	}

	for _, r := range records {
		add(&r.last().Intent)
	}

	for nonce := range readSettledHolds(t.Dir, nonceKey{wallet: wallet, signer: t.Key}).all() {
		nonces[nonce] = true
	}

	bids, bidsErr := t.Bids()
	for _, b := range bids {
		add(&b.Buys[0].Intent)
	}

	lots, err := t.Lots()
	for _, l := range lots {
		for try := range l.Tries {
			add(&intent.Intent{From: l.Seller, Nonce: l.Nonce + try, Expires: l.Expires})
		}
	}

	return nonces, cmp.Or(unlessMissing(recordsErr), bidsErr, err)
}

// makeRoom cancels the lowest free nonces if no lot fits into the top bands. Unused tries leave gaps, and without
// payments the floor would stay for good.
func (t *Trader) makeRoom(ctx context.Context, count uint64) error {
	w, err := t.Node.Nonce(ctx, t.Key, t.Key)
	if err != nil {
		return err
	}

	for k := range uint64(2 * nonceBand) {
		if freeForBids(w, w.Floor+bidReach-k, count) == count {
			return nil
		}
	}

	return t.withOutbox(func(box *Outbox) error { return t.skipNonces(ctx, box, count) })
}

// ownNonce returns the nonce that choose finds for a lot or a bid. It takes one above bidReach
// only if upkeep cannot free a lower one.
func (t *Trader) ownNonce(ctx context.Context, wallet intent.Key, choose func(*Nonce) (uint64, error)) (uint64, error) {
	hasRoom := func(w *Nonce) bool {
		nonce, err := choose(w)
		return !errors.Is(err, ErrNonceWindowFull) && nonce <= w.Floor+bidReach
	}

	w, err := t.Node.Nonce(ctx, wallet, t.Key)
	if err != nil {
		return 0, err
	}

	if hasRoom(w) {
		return choose(w)
	}

	cause := t.performUpkeep(ctx, wallet, hasRoom)

	if w, err = t.Node.Nonce(ctx, wallet, t.Key); err != nil {
		return 0, err
	}

	nonce, err := choose(w)
	if err != nil && cause != nil {
		return 0, fmt.Errorf("%w: %w", err, cause)
	}

	return nonce, err
}

// performUpkeep removes what holds the key's oldest nonce, unless the key has room.
func (t *Trader) performUpkeep(ctx context.Context, wallet intent.Key, hasRoom func(*Nonce) bool) error {
	return t.withOutbox(func(box *Outbox) error {
		key := nonceKey{wallet: wallet, signer: t.Key}
		return box.signingWith(t.File, t.owner().Sign).makeRoom(ctx, key, intent.Ask, hasRoom)
	})
}

// directNonce returns the seller's nonce for a direct bid. If the seller has none, it names one that upkeep will free.
func directNonce(w *Nonce) (uint64, error) {
	if w.Next == 0 {
		return w.Floor + ledger.NonceWindow + reachAfterUpkeep - rand.Uint64N(reachAfterUpkeep/2), nil
	}

	return pickNonce(w, bidReach-nonceBand, 1, nil)
}

// awaitsUpkeep reports whether a window is full, and upkeep would free a nonce beyond it.
func awaitsUpkeep(w *Nonce, nonce uint64) bool {
	end := w.Floor + ledger.NonceWindow
	return w.Next == 0 && nonce > end && nonce <= end+reachAfterUpkeep
}

// freeDirectNonce performs the seller's upkeep if the nonce of a direct bid awaits it.
func (t *Trader) freeDirectNonce(ctx context.Context, nonce uint64) error {
	hasRoom := func(w *Nonce) bool { return !awaitsUpkeep(w, nonce) }

	if w, err := t.Node.Nonce(ctx, t.Key, t.Key); err == nil && !hasRoom(w) { // The closing reports a silent node.
		return t.performUpkeep(ctx, t.Key, hasRoom)
	}

	return nil
}

// withOutbox runs a task with the wallet's outbox, unless another program has that open.
func (t *Trader) withOutbox(task func(*Outbox) error) error {
	dir, err := filepath.Abs(t.Dir)
	if err != nil {
		return err
	}

	for _, open := range t.Node.outboxes.Range {
		if box, ok := open.(*Outbox); ok && box.dir == dir {
			return task(box)
		}
	}

	box, err := t.Node.OpenOutbox(dir)
	if errors.Is(err, filelock.ErrHeld) {
		return nil // That program is paying, which raises the floor too.
	} else if err != nil {
		return err
	}
	defer box.Close()

	return task(box)
}

// skipNonces lets the outbox choose the nonces of some cancels, so that it gives none of them to a payment.
func (t *Trader) skipNonces(ctx context.Context, box *Outbox, count uint64) (err error) {
	o := box.Owner(t.File, t.owner().Sign)
	for ; err == nil && count > 0; count-- {
		err = o.Submit(ctx, "", o.beside(&intent.Intent{From: t.Key, Created: time.Now().Unix()}, intent.Cancel)).Err
	}

	return err
}

// lotNonce returns the first of a new lot's nonces.
func (t *Trader) lotNonce(w *Nonce, tries uint64) (uint64, error) {
	reserved, err := t.reserved(t.Key)
	if err != nil {
		return 0, err
	}

	return pickNonce(w, bidReach, tries, reserved)
}

// bidNonce returns the nonce of an earlier bid to the same seller if that is still free, or else a new one. Any seller
// who holds a bid can occupy its nonce, so two sellers must not share one.
func (t *Trader) bidNonce(w *Nonce, b *Bid, known []*Bid) (uint64, error) {
	siblings, err := t.siblings(b, known...)
	if err != nil {
		return 0, err
	}

	reserved, err := t.reserved(b.Bidder)
	if err != nil {
		return 0, err
	}

	// An old bid of this device must not keep a raise from sharing the nonce of another device's bid.
	slices.SortStableFunc(siblings, func(x, y *Bid) int { return cmp.Compare(y.Placed, x.Placed) })
	given := only(siblings, func(x *Bid) bool { return slices.Contains(known, x) })

	for _, earlier := range slices.Concat(given, siblings) {
		if earlier.Lot.Seller == b.Lot.Seller && freeForBids(w, earlier.Nonce, 1) == 1 {
			return earlier.Nonce, nil
		}

		reserved[earlier.Nonce] = true
	}

	return pickNonce(w, bidReach, 1, reserved)
}

// pickNonce returns the first of count consecutive free nonces. Payments take the lowest, so it searches downwards,
// band by band, and within a band in a random order.
func pickNonce(w *Nonce, top, count uint64, reserved map[uint64]bool) (uint64, error) {
	shuffle := rand.Uint64N(nonceBand)

	for k := range uint64(ledger.NonceWindow) {
		first := w.Floor + 1 + (top-1+ledger.NonceWindow-(k^shuffle))%ledger.NonceWindow
		fits := freeForBids(w, first, count) == count

		for n := range count {
			fits = fits && !reserved[first+n]
		}

		if fits {
			return first, nil
		}
	}

	return 0, ErrNonceWindowFull
}
