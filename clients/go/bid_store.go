package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/filelock"
	"github.com/phantom-paradox/paradox/ledger"
)

const (
	// bidsDir is the directory of an outbox that has the links of its lots and bids. It has a lock of its own, so that
	// they hold up no payment.
	bidsDir = "bids"
	// bidDay is how long a link is kept after it has expired, and the longest default lifetime, in seconds.
	bidDay = 86_400
	// nonceBand is the width of the band in which a search for nonces begins. A key's own lots and bids have the top
	// one, and the direct bids of others have the one below.
	nonceBand = 256
)

// lock keeps other calls from choosing nonces until the result is closed.
func (t *Trader) lock(ctx context.Context) (*Outbox, error) {
	if err := demand(t.Dir != "", "the trader has no directory"); err != nil {
		return nil, err
	}

	return t.Node.AwaitOutbox(ctx, filepath.Join(t.Dir, bidsDir))
}

func (t *Trader) keep(link, suffix string) error {
	return atomicfile.Write(filepath.Join(t.Dir, bidsDir, nameOf(link)+suffix), []byte(link), 0o600)
}

// Lots returns the lots that were signed with this directory, until a day after they expire.
func (t *Trader) Lots() ([]*Lot, error) {
	return readKept(t, ".lot", ParseLot, func(l *Lot) int64 { return l.Expires })
}

// Bids is like Lots, for bids.
func (t *Trader) Bids() ([]*Bid, error) {
	return readKept(t, ".bid", ParseBid, func(b *Bid) int64 { return b.Lot.Expires })
}

func readKept[T any](
	t *Trader, suffix string, parse func(*intent.Network, string) (T, error), expires func(T) int64,
) (list []T, err error) {
	files, err := os.ReadDir(filepath.Join(t.Dir, bidsDir))

	for _, f := range files {
		path := filepath.Join(t.Dir, bidsDir, f.Name())
		if filepath.Ext(path) != suffix {
			continue
		}

		link, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}

		switch kept, err := parse(t.File.Intents(), string(link)); {
		case err != nil:
			return nil, fmt.Errorf("%s is damaged: %w", path, err)
		case expires(kept)+bidDay < time.Now().Unix():
			_ = os.Remove(path) // The next call tries again.
		default:
			list = append(list, kept)
		}
	}

	return list, unlessMissing(err)
}

func mayStillSettle(expires int64) bool { return time.Since(time.Unix(expires, 0)) <= holdMargin }

// siblings returns the unexpired bids of the same key on the same item, among the stored ones and some others.
func (t *Trader) siblings(of *Bid, others ...*Bid) (list []*Bid, err error) {
	stored, err := t.Bids()
	for _, b := range append(stored, others...) {
		if b.Bidder == of.Bidder && b.Signer == of.Signer && b.Lot.Item == of.Lot.Item && mayStillSettle(b.Lot.Expires) {
			list = append(list, b)
		}
	}

	return list, err
}

// reserved returns the nonces of the key that the directory's intents, lots and bids of a wallet may still use.
func (t *Trader) reserved(wallet intent.Key) (map[uint64]bool, error) {
	nonces := map[uint64]bool{}
	add := func(i *intent.Intent) {
		if i.From == wallet && i.SigningKey() == t.Key && mayStillSettle(i.Expires) {
			nonces[i.Nonce] = true
		}
	}

	records, recordsErr := (&Outbox{dir: t.Dir}).readAll()
	for _, r := range records {
		add(&r.last().Intent)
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

// withUpkeep returns the nonce of a lot or a bid. If choose finds none, it first removes what holds the oldest one.
func (t *Trader) withUpkeep(ctx context.Context, choose func() (uint64, error)) (nonce uint64, err error) {
	hasRoom := func(*Nonce) bool {
		nonce, err = choose()
		return !errors.Is(err, ErrNonceWindowFull)
	}

	if hasRoom(nil) {
		return nonce, err
	}

	cause := t.withOutbox(func(box *Outbox) error {
		key := nonceKey{wallet: t.Wallet, signer: t.Key}
		return box.signingWith(t.File, t.owner().Sign).makeRoom(ctx, key, intent.Ask, hasRoom)
	})
	if cause != nil {
		return 0, fmt.Errorf("%w: %w", ErrNonceWindowFull, cause)
	}

	return choose()
}

// withOutbox runs a task with the wallet's outbox, unless another program has that open.
func (t *Trader) withOutbox(task func(*Outbox) error) error {
	for _, open := range t.Node.outboxes.Range {
		if box, ok := open.(*Outbox); ok && filepath.Clean(box.dir) == filepath.Clean(t.Dir) {
			return task(box)
		}
	}

	box, err := t.Node.OpenOutbox(t.Dir)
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
func (t *Trader) lotNonce(ctx context.Context, tries uint64) (uint64, error) {
	w, err := t.Node.Nonce(ctx, t.Key, t.Key)
	if err != nil {
		return 0, err
	}

	reserved, err := t.reserved(t.Key)
	if err != nil {
		return 0, err
	}

	return pickNonce(w, bidReach, tries, reserved)
}

// bidNonce returns the nonce of an earlier bid to the same seller if that is still free, or else a new one. Any seller
// who holds a bid can occupy its nonce, so two sellers must not share one.
func (t *Trader) bidNonce(ctx context.Context, b *Bid, known []*Bid) (uint64, error) {
	w, err := t.Node.Nonce(ctx, b.Bidder, t.Key)
	if err != nil {
		return 0, err
	}

	siblings, err := t.siblings(b, known...)
	if err != nil {
		return 0, err
	}

	reserved, err := t.reserved(b.Bidder)
	if err != nil {
		return 0, err
	}

	for _, earlier := range siblings {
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
		first := w.Floor + (top+ledger.NonceWindow-(k^shuffle))%ledger.NonceWindow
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
