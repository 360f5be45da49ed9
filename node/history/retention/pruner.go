package retention

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/internal/jobs"
	"github.com/phantom-paradox/paradox/internal/notify"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

const (
	// passEvery is how often the bounds are checked. At 1,000 intents a second a database grows by some 10 MB in between.
	passEvery = 10 * time.Second
	// fastestGrowth is the bytes a second that a node writes at its limit, some 10,000 intents. A small bound is checked before that can use up the slack.
	fastestGrowth = 10 << 20
	// leastHeights are kept whatever the bounds: peers that are a moment behind need them.
	leastHeights = 8
	// slack is the share of a bound in bytes, in percent, that a deletion frees beyond it, so that the database is not compacted for every height.
	slack = 10
	// worthwhile is by how many bytes the data directory has grown before it is compacted again: a compaction writes some 8 MB itself.
	worthwhile = 32 << 20
	// volumeShare is the share of the volume, in percent, that the database may fill: compaction needs room for copies, and a full disk
	// silences a member.
	volumeShare = 80
)

// Blocks are the batches of settled heights.
type Blocks interface {
	Get(ctx context.Context, c ledger.CID) ([]byte, error)
	// Unpin ends the pins of an owner.
	Unpin(owner string, list ...ledger.CID) error
	// DeleteUnpinned deletes those of the blocks that are not pinned.
	DeleteUnpinned(ctx context.Context, list ...ledger.CID) error
}

// Disk is the database under records and blocks.
type Disk interface {
	Usage() (storage.Usage, error)
	// Compact returns the space of deleted data to the disk.
	Compact() error
}

// ClusterClock tells when the slots of the vault's cluster were, in unix seconds by the cluster's clock.
type ClusterClock interface {
	// Time is when the newest finalised slot was, 0 before the first look.
	Time() int64
	// TimeAt estimates when an older slot was.
	TimeAt(slot uint64) int64
}

// Config has the parts that a pruner works with.
type Config struct {
	File    *network.File
	Records *records.Store
	Blocks  Blocks
	Disk    Disk
	Status  func() *consensus.Status
	Vault   ClusterClock
	Limits  Limits
	Clock   func() time.Time
	Logger  *slog.Logger
	Jobs    *jobs.Board // Jobs gets the results of Run's work. It may be nil.

	// Needed returns the first height that a reader such as the webhook still needs. Only the bound
	// in bytes deletes it and later ones. It may be nil.
	Needed func() uint64
}

// A Report has the bounds in force and the history kept under them.
type Report struct {
	Limits Limits
	Bytes  uint64 // the bound in bytes that applies on this volume; 0: none
	Used   uint64 // bytes of the data directory, measured at the last check
	First  uint64 // the first height from which on all are kept
	Tight  bool   // the bound is too small for the heights that must be kept
}

// A Pruner deletes the oldest heights while a bound is exceeded. It is safe for concurrent use.
type Pruner struct {
	Config
	changed notify.Notifier

	compacted uint64 // bytes of the data directory after the last compaction; of Run alone

	mu     sync.Mutex
	report Report
}

// New returns a pruner; Run makes it work.
func New(cfg Config) (*Pruner, error) {
	first, err := cfg.Records.FirstComplete()
	if err != nil {
		return nil, fmt.Errorf("reading the first height that is kept: %w", err)
	}
	return &Pruner{Config: cfg, changed: notify.New(), report: Report{Limits: cfg.Limits, Bytes: cfg.Limits.Bytes, First: first}}, nil
}

// Report returns the bounds and what is kept under them.
func (k *Pruner) Report() Report {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.report
}

// SetLimits changes the bounds of a running pruner. Heights that exceed them are deleted soon; deleted ones do not come back.
func (k *Pruner) SetLimits(l Limits) {
	k.mu.Lock()
	k.report.Limits = l
	k.mu.Unlock()
	k.changed.Notify()
}

// Run applies the bounds, and merges the index of the history, until ctx ends.
func (k *Pruner) Run(ctx context.Context) error {
	for {
		if err := k.Jobs.Report("deleting old heights", k.Apply(ctx)); err != nil && ctx.Err() == nil {
			k.Logger.Warn("old heights could not be deleted; this is tried again", "err", err)
		}
		err := k.Jobs.Report("merging the index of the history", k.Records.MergeIndex(ctx))
		if err != nil && ctx.Err() == nil {
			k.Logger.Warn("the index of the history could not be merged; this is tried again", "err", err)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-k.changed:
		case <-time.After(passInterval(k.Report().Bytes)):
		}
	}
}

// passInterval returns the time between two checks under a bound in bytes, 0 if there is none.
func passInterval(bound uint64) time.Duration {
	if bound == 0 {
		return passEvery
	}
	return max(time.Second, time.Duration(min(bound/100*slack/fastestGrowth, uint64(passEvery/time.Second)))*time.Second)
}

// Apply deletes the heights that exceed the bounds now. A home that has moved out deletes none.
func (k *Pruner) Apply(ctx context.Context) error {
	if k.Status().Moved { // The move's file may fill the volume, and a failed move is repeated from this home.
		return nil
	}

	limits := k.Report().Limits
	gaps, err := k.Records.Deleted() // damaged heights go in their turn
	if err != nil {
		return err
	}
	first := gaps.Next(1)
	if err := k.finish(ctx, first); err != nil {
		return err
	}

	wanted, err := k.byHeight(limits, first)
	if err != nil {
		return err
	}
	if k.Needed != nil {
		wanted = max(first, min(wanted, k.Needed()))
	}

	bound, more, err := k.bySize(limits, first, gaps.Within(first, k.Status().Height)...)
	if err != nil {
		return err
	}
	if wanted = max(wanted, more); wanted == first {
		return k.note(bound, false)
	}

	to, err := k.spared(first, wanted)
	if err != nil {
		return err
	}
	if err := k.note(bound, more > to); err != nil {
		return err
	}
	return k.pruneUntil(ctx, gaps, first, to)
}

// pruneUntil deletes the held heights from first to the one before to.
func (k *Pruner) pruneUntil(ctx context.Context, gaps records.Gaps, first, to uint64) error {
	if first == to {
		return nil
	}
	kept := k.Status().Height - first
	for height := first; height < to; height = gaps.Next(height + 1) {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err := k.prune(ctx, height); err != nil {
			return fmt.Errorf("height %d: %w", height, err)
		}
		k.mu.Lock()
		k.report.First = max(k.report.First, gaps.Next(height+1))
		k.mu.Unlock()
	}

	k.Logger.Info("old heights are deleted", "from", first, "to", to-1)
	if (to-first)*100 < kept*slack/2 {
		return nil // what is written next makes the database compact these
	}
	_, err := k.reclaim()
	return err
}

func (k *Pruner) note(bound uint64, tight bool) error {
	first, err := k.Records.FirstComplete()
	if err != nil {
		return err
	}

	k.mu.Lock()
	defer k.mu.Unlock()
	k.report.Bytes, k.report.First, k.report.Tight = bound, first, tight
	return nil
}
