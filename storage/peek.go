package storage

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/options"
)

// A Reader reads the buckets of a store as they are on disk, whatever their schema versions.
type Reader struct{ snap *Snapshot }

// Scan is Bucket.Scan on the bucket of that name. A bucket that was never opened is empty.
func (r Reader) Scan(bucket string, keys Range, fn func(key, value []byte) bool) error {
	return r.snap.Scan(&Bucket{store: r.snap.store, name: bucket, prefix: []byte(bucket + separator)}, keys, fn)
}

// Peek calls read with the store in dir, if there is one, and migrates nothing, so that the release that wrote the
// store can still open it. The files of a store that was closed stay as they are. After a crash, Badger moves the
// content of its logs into tables, as it does at any start. The errors are those of Open.
func Peek(dir string, read func(Reader) error) (err error) {
	path := filepath.Join(dir, dbName)
	_, err = os.Stat(filepath.Join(path, badger.ManifestFilename))
	if errors.Is(err, fs.ErrNotExist) && !isBeingReplaced(path) {
		return checkLinks(dir)
	}

	db, err := peekReadOnly(dir)
	if err != nil {
		return explainOpenError(dir, err)
	}
	if db != nil {
		defer func() { err = errors.Join(err, db.Close()) }()
		return (&Store{dir: dir, db: db}).Peek(read)
	}

	recovered, lock, err := openRecovering(dir)
	if errors.Is(err, ErrDiskFull) {
		s, err := OpenToExport(dir)
		if err != nil {
			return err
		}
		return errors.Join(s.Peek(read), s.Close())
	}
	if err != nil {
		return explainOpenError(dir, err)
	}
	defer func() { err = errors.Join(err, recovered.Close(), lock.release()) }()

	return (&Store{dir: dir, db: recovered.DB}).Peek(read)
}

// Peek calls read with a consistent view of an open store.
func (s *Store) Peek(read func(Reader) error) error {
	snap, err := s.Snapshot()
	if err != nil {
		return err
	}
	defer snap.Close()
	return read(Reader{snap})
}

// peekReadOnly returns nil if only openRecovering can open the database, or report why it cannot.
func peekReadOnly(dir string) (db *badger.DB, err error) {
	if isLocked(dir) || isBeingReplaced(filepath.Join(dir, dbName)) {
		return nil, nil //nolint:nilnil // its files are changing
	}
	e, err := examine(context.Background(), filepath.Join(dir, dbName))
	if err != nil {
		return nil, err
	}
	return e.openReadOnly(false), nil
}

// openReadOnly opens a database that was closed and is intact. It returns nil for any other, and on Windows, where
// Badger has no lock for readers, unless the caller holds the store's lock. Even a read-only Badger deletes the tables
// that are not listed.
func (e *examination) openReadOnly(locked bool) (db *badger.DB) {
	defer func() {
		if recover() != nil {
			db = nil
		}
	}()

	path := e.dir
	logs, err := numbered(path, ".mem")
	if err != nil || len(logs) > 0 || len(e.flaws) > 0 || e.unlisted {
		return nil
	}

	db, err = badger.Open(badger.DefaultOptions(path).WithReadOnly(true).WithLogger(nil).WithMetricsEnabled(false).
		WithCompression(options.None).WithBlockCacheSize(0).WithVerifyValueChecksum(true).WithBypassLockGuard(locked))
	if err != nil {
		return nil
	}
	return db
}

// openRecovering locks dir and opens its database as Open does, but does not start a store on it.
func openRecovering(dir string) (*database, *dirLock, error) {
	o := Options{}.withDefaults(dir)
	lock, err := lockWithSpace(dir, newFreeSpace(dir, o))
	if err != nil {
		return nil, nil, err
	}
	ds, err := openBadger(filepath.Join(dir, dbName), o, nil, func(string) {})
	if err != nil {
		return nil, nil, errors.Join(err, lock.release())
	}
	return ds, lock, nil
}
