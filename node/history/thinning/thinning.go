// Package thinning shrinks what pruned heights leave behind, and forecasts when the rest fills the volume.
//
// A thinned height has no certificate, and its settled and landed events have neither signatures nor keys in the index.
// The hashed bytes of all events stay, because every node needs them. certificates.go says which heights are spared.
//
// Certificates and events each have a watermark, which is written with the deletions below it, so a kill can come at
// any time. Events follow certificates. docs/decisions/0058-thinning.md has the reasons.
package thinning

import (
	"context"
	"errors"
	"log/slog"
	"math"
	"sync/atomic"
	"time"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

const (
	// step is how many heights or events one write thins, so that other writes wait for milliseconds.
	step = 1024
	// firstPause lies between two passes, and doubles up to longestPause. Just after a start, a full home waits only
	// for the index and the pruner. Later, a minute adds some 100 kB.
	firstPause   = 250 * time.Millisecond
	longestPause = time.Minute
	// leastReclaim is the fewest deleted bytes that are worth a compaction, which writes about as much itself.
	leastReclaim = 8 << 20
	// backlogShare and finalShare are the parts of the database, as divisors, that are deleted before a compaction:
	// within a long pass, and at the end of any. Each compaction rewrites the index of transactions.
	backlogShare = 4
	finalShare   = 20
)

// A Log has the finalised events of the vault.
type Log interface {
	// Events returns those with after < number <= to, as far as they are known.
	Events(after, to uint64) ([]ledger.Event, error)
}

// An Index is the index of a Log. *eventindex.Index implements it.
type Index interface {
	// Unthinned returns the range of the indexed events that Thin has not seen: after < number <= last.
	Unthinned() (after, last uint64, err error)
	// Thin deletes the keys of some events up to last, and returns those whose signatures may go.
	Thin(batch *storage.Batch, events []*ledger.Event, last uint64) ([]*ledger.Event, error)
}

// A Volume reports a store's age and its use of the disk. *storage.Store implements it.
type Volume interface {
	PredatesThinning() (bool, error)
	Usage() (storage.Usage, error)
	TreeBytes(prefixByBucket map[string]string) (uint64, error)
}

// Config has the parts that a Thinner works with.
type Config struct {
	Settings *config.History
	Store    *storage.Store
	Records  *records.Store
	Log      Log
	Index    Index
	// Volume measures Store. If it is nil, Store does.
	Volume Volume
	// CanPrune reports whether the pruner still has heights to delete when the volume is short. It may be nil.
	CanPrune func() bool
	// IsRetired reports whether the node has moved out, after which its home deletes nothing. It may be nil.
	IsRetired func() bool
	// Height returns the newest settled height.
	Height func() uint64
	// Needed returns the first height that the webhook has not delivered. It may be nil.
	Needed func() uint64
	// Clock is never ahead of the true time.
	Clock  func() time.Time
	Logger *slog.Logger
}

// A Thinner thins one home. One goroutine calls Run or Pass, and any number call Forecast.
type Thinner struct {
	cfg Config
	// unreclaimed estimates the bytes that were deleted since the last compaction.
	unreclaimed uint64
	forecast    atomic.Pointer[Forecast]
}

// New returns a Thinner, which has no forecast before its first pass.
func New(cfg Config) *Thinner {
	if cfg.Needed == nil {
		cfg.Needed = func() uint64 { return math.MaxUint64 }
	}

	if cfg.CanPrune == nil {
		cfg.CanPrune = func() bool { return false }
	}

	if cfg.Volume == nil {
		cfg.Volume = cfg.Store
	}

	return &Thinner{cfg: cfg}
}

// Forecast returns that of the last pass, or nil.
func (t *Thinner) Forecast() *Forecast { return t.forecast.Load() }

// Run makes passes until ctx ends.
func (t *Thinner) Run(ctx context.Context) error {
	for pause := firstPause; backoff.Sleep(ctx, pause) == nil; pause = min(2*pause, longestPause) {
		if err := t.cfg.Store.Jobs().Report("thinning old heights", t.Pass(ctx)); err != nil && ctx.Err() == nil {
			t.cfg.Logger.Warn("old heights could not be thinned; this is tried again", "err", err)
		}
	}

	return nil
}

// Pass thins as much as the home's mode asks for, and renews the forecast.
func (t *Thinner) Pass(ctx context.Context) error {
	mode, err := ModeOf(t.cfg.Settings, t.cfg.Volume)
	if err != nil {
		return err
	}

	excess, err := t.excess(mode)
	if err == nil {
		err = t.thin(ctx, excess)
	}

	return errors.Join(unlessEarly(err), unlessEarly(t.renewForecast(mode)))
}

// unlessEarly returns nil for the error of a log that is still getting its events.
func unlessEarly(err error) error {
	if errors.Is(err, chain.ErrEarlierEvents) {
		return nil
	}

	return err
}

// excess returns how many bytes are to be deleted.
func (t *Thinner) excess(mode Mode) (uint64, error) {
	if t.cfg.IsRetired != nil && t.cfg.IsRetired() {
		return 0, nil
	}

	if mode == Always {
		return math.MaxUint64, nil
	}

	if mode == Never || (mode == WhenFull && t.cfg.CanPrune()) {
		return 0, nil
	}

	u, err := t.cfg.Volume.Usage()
	if err != nil {
		return 0, err
	}

	size, err := t.lastingBytes()
	if err != nil || !u.IsWorthFreeing(size) {
		return 0, err
	}

	excess := size - min(size, allowance(u))
	if mode == WhenFull {
		excess = shortfall(u)
	}

	return excess - min(excess, t.unreclaimed), nil
}

// thin deletes about a number of bytes, or all that it may, the oldest first.
func (t *Thinner) thin(ctx context.Context, excess uint64) error {
	for excess > 0 && ctx.Err() == nil {
		done, err := t.thinEvents()
		if err == nil && done.seen == 0 {
			done, err = t.thinCertificates()
		}

		if err != nil {
			return err
		}

		if done.seen == 0 {
			break
		}

		excess -= min(excess, done.freed)
		t.unreclaimed += done.freed

		if err := t.reclaim(ctx, backlogShare); err != nil {
			return err
		}
	}

	return t.reclaim(ctx, finalShare)
}

// progress is the result of one write: how many heights or events it has dealt with, and about how many bytes went.
type progress struct{ seen, freed uint64 }

// reclaim compacts the database if enough is deleted. Deletions take space until then, so on a full volume little is.
func (t *Thinner) reclaim(ctx context.Context, share uint64) error {
	if t.unreclaimed < leastReclaim || ctx.Err() != nil {
		return ctx.Err()
	}

	u, err := t.cfg.Volume.Usage()
	if err != nil || t.unreclaimed < min((u.Tree+u.Values)/share, t.cfg.Store.Spare()) {
		return err
	}

	if err := t.cfg.Store.Compact(); err != nil {
		return err
	}

	t.cfg.Logger.Info("old heights are thinned", "freed_mb", t.unreclaimed>>20)
	t.unreclaimed = 0

	return nil
}
