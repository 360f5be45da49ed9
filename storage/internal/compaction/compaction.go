// Package compaction compacts a Badger database so that a failure loses nothing, and the volume does not fill.
//
// Badger 4.9.6 ignores the error of a table that its compaction cannot create, and deletes the inputs all the same. So
// none of its compactions may run: not its workers, Flatten, DropPrefix, DropAll or CompactL0OnClose.
//
// A merge rewrites all tables of the next level between a table's first and last key, and deletes those only when it
// has written their copies. A node appends to a few prefixes, so one small table can lie above most of the database.
// A Compactor therefore splits such tables first, runs one merge at a time, and starts none that may not fit.
//
// The format of the files and the target sizes of the levels remain Badger's. Decisions 0058 and 0074 in docs/decisions
// have the alternatives.
package compaction

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dgraph-io/badger/v4"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/jobs"
)

const (
	// maxSpan bounds the bytes of the next level that a compaction rewrites, so that level 0 never waits long. It is
	// twice what a table lies above if keys are random. minSpan applies on a volume that is almost full.
	maxSpan = 64 << 20
	minSpan = 4 << 20
	// poll is the pace of Badger's own workers.
	poll = 50 * time.Millisecond
	// longPause follows a failure. It also precedes the first compaction, which a short command thus does not wait for.
	longPause = time.Second

	job = "compacting the database"
)

var (
	// ErrNoSpace means that a compaction was not started, because it may not fit.
	ErrNoSpace = errors.New("a compaction needs more free space")
	// ErrManifest means that the list of tables could not be changed. Only the next start can go on.
	ErrManifest = errors.New("the manifest cannot be written")
)

// Config has the parts that a Compactor works with.
type Config struct {
	// DB is open with no compactors of its own, keeps one version, and neither compresses nor encrypts.
	DB *badger.DB
	// Free measures the free bytes of the volume.
	Free func() (uint64, error)
	// MinFree is the free space below which the owner refuses writes. Compactions avoid it as long as they can.
	MinFree uint64
	Logger  *slog.Logger
	// Jobs gets the failures other than a lack of space. It may be nil.
	Jobs *jobs.Board
}

// A Compactor compacts one database. It is safe for concurrent use.
type Compactor struct {
	cfg    Config
	cancel context.CancelFunc
	done   sync.WaitGroup

	// failure is the error of the latest step, or nil. An ErrManifest stays.
	failure atomic.Pointer[error]

	mu   sync.Mutex // mu guards tree.
	tree tree
}

// Start compacts in the background until Stop. The caller has called CheckVersion.
func Start(cfg Config) *Compactor {
	ctx, cancel := context.WithCancel(context.Background())
	c := &Compactor{cfg: cfg, cancel: cancel, tree: newTree(cfg.DB)}
	c.done.Go(func() { c.run(ctx) })

	return c
}

// Stop waits for the compaction that is running in the background. It can be repeated.
func (c *Compactor) Stop() {
	c.cancel()
	c.done.Wait()
}

// Obstacle returns an error while writes must be refused: the manifest has failed, or compactions fail and level 0 is
// so full that a write would wait for them.
func (c *Compactor) Obstacle() error {
	err := c.lastFailure()
	if err == nil || errors.Is(err, ErrManifest) || len(c.tree.tables(0)) >= c.cfg.DB.Opts().NumLevelZeroTablesStall {
		return err
	}

	return nil
}

func (c *Compactor) lastFailure() error {
	if err := c.failure.Load(); err != nil {
		return *err
	}

	return nil
}

func (c *Compactor) run(ctx context.Context) {
	var last error

	for pause := longPause; backoff.Sleep(ctx, pause) == nil; {
		err := c.catchUp(ctx)
		if err != nil && last == nil {
			c.cfg.Logger.Warn("the database cannot be compacted; this is tried again", "error", err)
		}

		if errors.Is(err, ErrNoSpace) {
			_ = c.cfg.Jobs.Report(job, nil)
		} else {
			_ = c.cfg.Jobs.Report(job, err)
		}

		last = err
		pause = poll

		if err != nil {
			pause = longPause
		}
	}
}

// catchUp compacts until no level exceeds its target.
func (c *Compactor) catchUp(ctx context.Context) error {
	for ctx.Err() == nil {
		due := slices.DeleteFunc(c.cfg.DB.Levels(), func(l badger.LevelInfo) bool { return l.Score < 1 })
		if len(due) == 0 {
			break
		}

		slices.SortFunc(due, func(a, b badger.LevelInfo) int { return cmp.Compare(b.Adjusted, a.Adjusted) })

		err := c.step(due[0].Level)
		for i := 1; i < len(due) && err != nil; i++ {
			err = c.step(due[i].Level)
		}

		if err != nil {
			return err
		}
	}

	return nil
}

// Flatten moves all tables to the last level, which removes what was deleted. It returns early once stop is closed.
func (c *Compactor) Flatten(stop <-chan struct{}) error {
	for level := range c.cfg.DB.Opts().MaxLevels - 1 {
		for c.cfg.DB.Levels()[level].NumTables > 0 {
			select {
			case <-stop:
				return nil
			default:
			}

			if err := c.step(level); err != nil {
				return err
			}
		}
	}

	return nil
}

// step runs one merge or split that helps to empty a level.
func (c *Compactor) step(level int) error {
	c.mu.Lock()
	defer c.mu.Unlock()

	err := c.lastFailure()
	if !errors.Is(err, ErrManifest) {
		err = c.relieve(level)
		c.failure.Store(&err)
	}

	return err
}

func (c *Compactor) relieve(level int) error {
	levels := c.cfg.DB.Levels()

	switch {
	case levels[level].NumTables == 0:
		return nil
	case level > 0:
		return c.lower(level)
	}

	base := levels[slices.IndexFunc(levels, func(l badger.LevelInfo) bool { return l.IsBaseLevel })]
	canMakeRoom := base.NumTables > 0 && base.Level < len(levels)-1
	next := c.tree.plan(0, base.Level)

	switch err := c.require(sizeOf(next.inputs()...)); {
	case err == nil:
		return c.tree.merge(next)
	case canMakeRoom: // Writes wait for level 0, which needs less space above an empty level.
		return c.lower(base.Level)
	default:
		return err
	}
}

// lower merges the oldest table of a level into the next one. It splits the table instead if that would take more than
// half of the spare space, or maxSpan.
func (c *Compactor) lower(level int) error {
	free, err := c.cfg.Free()
	if err != nil {
		return err
	}

	span := min(max((free-min(free, c.cfg.MinFree))/2, minSpan), maxSpan)
	next := c.tree.plan(level, level+1)

	if boundary(next.lower, span) != nil {
		if err := c.require(sizeOf(next.upper...)); err != nil {
			return err
		}

		return c.tree.split(level, next.upper[0], next.lower, span)
	}

	if err := c.require(sizeOf(next.inputs()...)); err != nil {
		return err
	}

	return c.tree.merge(next)
}

// require returns ErrNoSpace unless some bytes fit, beside a memtable that is flushed meanwhile and its successor.
func (c *Compactor) require(size uint64) error {
	size += 2 * uint64(c.cfg.DB.Opts().MemTableSize)

	free, err := c.cfg.Free()
	if err == nil && free < size {
		return fmt.Errorf("%w: %d MB, and %d MB are free", ErrNoSpace, size>>20, free>>20)
	}

	return err
}
