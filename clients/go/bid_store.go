package client

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
)

const (
	// bidsDir is the directory of an outbox that has the links of its lots and bids. It has a lock of its own, so that
	// they hold up no payment.
	bidsDir = "bids"
	// bidDay is how long a link is kept after it has expired, and the longest default lifetime, in seconds.
	bidDay = 86_400
)

// lock keeps other calls from choosing nonces until the result is closed.
func (t *Trader) lock(ctx context.Context) (*Outbox, error) {
	if err := demand(t.Dir != "", "the trader has no directory"); err != nil {
		return nil, err
	}

	return t.Node.AwaitOutbox(ctx, filepath.Join(t.Dir, bidsDir), OutboxOptions{})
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
