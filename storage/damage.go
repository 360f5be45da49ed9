package storage

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"

	"github.com/dgraph-io/badger/v4"

	"github.com/phantom-paradox/paradox/internal/filelock"
	"github.com/phantom-paradox/paradox/internal/plural"
)

// DamageRemedy is what an operator does about a database that does not open.
const DamageRemedy = "save the state with `paradox snapshot export FILE` unless other nodes have it, move the " +
	"directory away, run `paradox snapshot import FILE` if you have saved it, and start the node; never go back to " +
	"an older copy (docs/runbooks/storage-failure.md)"

// maxDamageNotes bounds the kinds of damage that a store remembers. The log has all.
const maxDamageNotes = 8

// damageNotes has the damage that a store has found and survived.
type damageNotes struct {
	mu   sync.Mutex
	list []string
}

func (d *damageNotes) add(log *slog.Logger, problem string, args ...any) {
	log.Warn("the database is damaged, and the node goes on: "+problem, args...)

	d.mu.Lock()
	defer d.mu.Unlock()

	if len(d.list) < maxDamageNotes && !slices.Contains(d.list, problem) {
		d.list = append(d.list, problem)
	}
}

func (s *Store) noteDamage(problem string) { s.damage.add(s.log, problem) }

// Damage describes the damage that the store has found and survived since it was opened.
func (s *Store) Damage() []string {
	s.damage.mu.Lock()
	defer s.damage.mu.Unlock()
	return slices.Clone(s.damage.list)
}

// Check reads all data of the store in dir, and changes nothing. It describes the damage that Open survives. If Open
// would refuse the store, the error wraps ErrCorrupted. Of a store that is open, it checks only the tables.
func Check(ctx context.Context, dir string) (damage []string, err error) {
	path := filepath.Join(dir, dbName)
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return nil, checkLinks(dir)
	}
	if isBeingReplaced(path) {
		return []string{"its replacement by another one is unfinished, which costs no data"}, nil
	}
	if isLocked(dir) {
		return checkLiveTables(ctx, path)
	}

	locked := false
	if runtime.GOOS == "windows" {
		if lock, err := lockDir(dir); err == nil {
			defer func() { _ = lock.release() }() // closing it ends the lock in any case

			locked = true
		}
	}

	e, err := examine(ctx, path)
	if err != nil {
		return nil, err
	}

	if db := e.openReadOnly(locked); db != nil {
		lost, err := findLost(ctx, db, badger.IteratorOptions{})
		if len(lost) > 0 {
			damage = []string{plural.Count(len(lost), "stored value") + " cannot be read"}
		}
		return damage, errors.Join(err, db.Close())
	}

	logs, err := numbered(path, ".vlog")
	for _, number := range logs[:max(len(logs), 1)-1] { // examine has read the newest
		if err == nil {
			err = cmp.Or(ctx.Err(), e.valueLogHoles(number))
		}
	}
	return e.problems(), err
}

func (e *examination) problems() (list []string) {
	for _, f := range e.flaws {
		list = append(list, f.String())
	}
	return list
}

// isLocked reports whether a process has the store in dir open.
func isLocked(dir string) bool {
	f, err := os.Open(filepath.Join(dir, lockName))
	if err != nil {
		return false
	}

	held := errors.Is(filelock.TryLock(f), filelock.ErrHeld)
	_ = filelock.Release(f) // closing it ends the lock in any case
	return held
}

// checkLiveTables checks the tables of a database that Badger has open. Compaction deletes tables meanwhile, so damage
// counts only if the table is still listed afterwards.
func checkLiveTables(ctx context.Context, path string) (damage []string, err error) {
	e := &examination{dir: path}

	listed, err := e.listedTables(badger.ManifestFilename)
	if err != nil {
		return nil, err
	}

	for _, number := range slices.Sorted(maps.Keys(listed)) {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if _, damage := e.table(number); damage != nil {
			if now, err := (&examination{dir: path}).listedTables(badger.ManifestFilename); err != nil || now[number] {
				return nil, damage
			}
		}
	}
	return e.problems(), nil
}

// checkTables returns an error if a table has been damaged since the store was opened.
func (s *Store) checkTables(ctx context.Context) error {
	damage, err := checkLiveTables(ctx, filepath.Join(s.dir, dbName))
	if err == nil && len(damage) > 0 {
		err = fmt.Errorf("%w: %s", ErrCorrupted, damage[0])
	}
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("%w; restart the node, which repairs the file or names the remedy", err)
	}
	return nil
}
