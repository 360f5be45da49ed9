package storage

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/dgraph-io/badger/v4"

	"github.com/phantom-paradox/paradox/storage/internal/compaction"
)

const (
	// DefaultMinFree is the free space, in bytes, that the store leaves. Badger maps its logs, and writing to a mapped page that
	// has no disk block kills the process with SIGBUS, so the store stops before: two logs of 64 MB and some.
	DefaultMinFree = 192 << 20

	// DefaultGCInterval suits a node whose bundles live for minutes.
	DefaultGCInterval = 5 * time.Minute

	// tableCheckInterval is the time between two checks of all tables. Each reads them from the disk.
	tableCheckInterval = 24 * time.Hour

	gcDiscard          = 0.5 // share of dead data from which a log is rewritten
	gcRounds           = 8   // logs rewritten per collection, so that one does not run for an hour
	fillPrefix         = "!fill" + separator
	flushPoll          = 10 * time.Millisecond
	flushWait          = 10 * time.Second // for a table of up to 8 MB
	spaceCheckInterval = 15 * time.Second // between measurements for the log and the usage; every write measures by itself
)

// maintain collects garbage in the value log, watches free space and checks the tables until Close, which ends ctx.
func (s *Store) maintain(ctx context.Context) {
	defer s.background.Done()
	gc := time.NewTicker(s.opts.GCInterval)
	defer gc.Stop()
	disk := time.NewTicker(spaceCheckInterval)
	defer disk.Stop()
	tables := time.NewTicker(tableCheckInterval)
	defer tables.Stop()
	warned := false

	for {
		select {
		case <-s.stop:
			return
		case <-disk.C:
			err := s.space.measure()
			if err != nil && !warned {
				s.log.Error("the store refuses writes", "error", err)
			} else if err == nil && s.space.available() < 2*s.opts.MinFree && s.opts.volume >= smallVolume && !warned {
				s.log.Warn("the disk is running low", "dir", s.dir, "free_mb", s.space.available()>>20)
				err = ErrDiskFull
			}

			warned = err != nil
		case <-gc.C:
			_, err := s.CollectValueLog()
			// A full disk is logged already.
			if s.jobs.Report("collecting garbage in the value log", err) != nil && !errors.Is(err, ErrDiskFull) {
				s.log.Warn("cannot collect garbage in the value log", "error", err)
			}
		case <-tables.C:
			if err := s.jobs.Report("checking the database", s.checkTables(ctx)); err != nil {
				s.log.Error("a table of the database is damaged", "error", err)
			}
		}
	}
}

// CollectValueLog rewrites value logs of which half is dead and returns their number. The store also does so periodically. It writes before it frees
// space, so it returns ErrDiskFull on a disk that has no room for that.
func (s *Store) CollectValueLog() (int, error) {
	if err := s.acquireFreeing(); err != nil {
		return 0, err
	}
	defer s.users.Done()
	for n := range gcRounds {
		select {
		case <-s.stop:
			return n, nil
		default:
		}

		if err := s.space.measure(); err != nil && !s.space.freeable(err) { // A reader may hold the rewritten logs.
			return n, err
		}

		err := s.rewriteValueLog()
		if errors.Is(err, badger.ErrNoRewrite) || errors.Is(err, badger.ErrRejected) {
			return n, nil
		}
		if err != nil {
			return n, fmt.Errorf("rewrite a value log: %w", err)
		}
	}

	return gcRounds, nil
}

// rewriteValueLog moves the live values of one log, and deletes the log once they are durable. Badger
// postpones the deletion while an iterator is open.
func (s *Store) rewriteValueLog() error {
	if s.opts.isScratch {
		return badger.ErrNoRewrite
	}

	s.collecting.Lock()
	defer s.collecting.Unlock()
	if err := s.bridgeNextLog(); err != nil {
		return err
	}

	txn := s.db.NewTransaction(false)
	iterator := txn.NewIterator(badger.IteratorOptions{})
	err := s.ds.compactor.CollectValueLog(gcDiscard)
	if err == nil {
		if err := s.flush(); err != nil {
			return err // the iterator stays open, and the log with it: the store has stopped
		}
	}

	iterator.Close()
	txn.Discard()
	return err
}

// Compact returns the space of deleted data to the disk. Badger compacts by the amount that is written, so data that was deleted by the
// gigabyte would otherwise stay until as much is written again. Reads and writes go on meanwhile. It copies up to the whole tree once, so it
// is for the owner of the data to call after a large deletion. It needs space for only a few tables at a time.
func (s *Store) Compact() error {
	if err := s.acquireFreeing(); err != nil {
		return err
	}
	defer s.users.Done()
	if err := s.flushTree(); err != nil {
		return err
	}
	if err := s.flatten(); err != nil {
		return fmt.Errorf("compact the tree: %w", err)
	}
	_, err := s.CollectValueLog()
	return err
}

// flatten moves all tables to the last level.
func (s *Store) flatten() error {
	if s.opts.isScratch {
		return nil
	}

	err := s.ds.compactor.Flatten(s.stop)
	if errors.Is(err, compaction.ErrNoSpace) {
		return fmt.Errorf("%w: %w", ErrDiskFull, err)
	}
	return err
}

// flushTree makes Badger write its newest records to a table: compaction sees deletions only there. Badger has no call for it, and does it
// when they fill their space in memory. So a few keys are overwritten until they do.
func (s *Store) flushTree() error {
	logs, err := numbered(filepath.Join(s.dir, dbName), ".mem")
	if err != nil || len(logs) == 0 {
		return err
	}
	newest := filepath.Join(s.dir, dbName, writeAheadLogName(slices.Max(logs)))

	const atOnce = 32 // keys of one commit, which is flushed
	value, fill, drop := make([]byte, valueThreshold/5), make([]op, atOnce), make([]op, atOnce)
	for i := range atOnce {
		key := append([]byte(fillPrefix), byte(i))
		fill[i], drop[i] = op{key, value}, op{key: key}
	}
	for range int(s.db.Opts().MemTableSize)/len(value)/atOnce + 1 {
		if err := s.commitSmall(fill); err != nil {
			return fmt.Errorf("fill the newest table: %w", err)
		}
	}
	if err := s.commitSmall(drop); err != nil {
		return fmt.Errorf("fill the newest table: %w", err)
	}

	tick := time.NewTicker(flushPoll)
	defer tick.Stop()
	deadline := time.After(flushWait)
	for {
		if _, err := os.Stat(newest); errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		select {
		case <-tick.C:
		case <-s.stop:
			return ErrClosed
		case <-deadline:
			return nil // what is not in a table yet is compacted the next time
		}
	}
}

// Spare returns the bytes that can be written before the store refuses writes, as measured at the last write.
func (s *Store) Spare() uint64 { return s.space.spare() }

// Usage is the store's use of the disk.
type Usage struct {
	Tree   uint64 // bytes on disk of keys and small values
	Values uint64 // bytes on disk of the value log
	Free   uint64 // free bytes of the file system, measured some seconds ago at most
	Min    uint64 // free bytes below which writes are refused
	Volume uint64 // bytes of the file system when the store was opened; math.MaxUint64 if unknown
}

// Margin returns the fewest bytes that make a difference on the volume. The database's logs take about as much.
func (u Usage) Margin() uint64 { return u.Min / 4 }

// IsWorthFreeing reports whether deleting a number of bytes would give the store room to write. It does not if other
// files fill the volume, and the store has little.
func (u Usage) IsWorthFreeing(bytes uint64) bool {
	return bytes > u.Margin() && u.Free+bytes > u.Min+u.Margin()
}

// Usage measures the directory.
func (s *Store) Usage() (Usage, error) {
	return addFiles(Usage{Free: s.space.available(), Min: s.opts.MinFree, Volume: s.opts.volume}, s.dir)
}

// DiskBytes returns the space that the database of a directory takes. Its store may be open.
func DiskBytes(dir string) (uint64, error) {
	u, err := addFiles(Usage{}, dir)

	return u.Tree + u.Values, err
}

// addFiles adds the files of a directory's database to u.
func addFiles(u Usage, dir string) (Usage, error) {
	path := filepath.Join(dir, dbName)

	err := eachDatabaseFile(path, func(name string) error {
		info, err := os.Stat(filepath.Join(path, name))
		if errors.Is(err, fs.ErrNotExist) {
			return nil // compaction removes files meanwhile
		}
		if err != nil {
			return err
		}

		if strings.HasSuffix(name, ".vlog") {
			u.Values += allocated(info)
		} else {
			u.Tree += allocated(info)
		}

		return nil
	})
	if err := errors.Join(err, checkLinks(dir)); err != nil {
		return Usage{}, fmt.Errorf("measure %s: %w", dir, err)
	}

	return u, nil
}
