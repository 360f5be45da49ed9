package storage

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"runtime"
)

// ErrNoDatabase means that a directory has no database.
var ErrNoDatabase = errors.New("there is no database")

var errInspected = errors.New("the store is open only for reading")

// Inspect calls read with the store in dir, which refuses writes and migrates nothing. It changes no file of the
// database, and reads what a crash has left in a scratch copy. It returns ErrLocked if the store is open, and
// ErrCorrupted if Open would have to repair it, or if it has lost its first record.
func Inspect(ctx context.Context, dir string, read func(*Store) error) (err error) {
	path := filepath.Join(dir, dbName)

	switch files, err := databaseFiles(path); {
	case err != nil:
		return err
	case isLocked(dir):
		return ErrLocked
	case len(files) == 0:
		return errors.Join(checkLinks(dir), ErrNoDatabase)
	}

	isWindows := runtime.GOOS == "windows" // Badger has no lock for readers there.
	if isWindows {
		lock, err := lockDir(dir)
		if err != nil {
			return err
		}
		defer lock.release() //nolint:errcheck // closing it ends the lock in any case
	}

	e, err := examine(ctx, path)
	if err != nil {
		return err
	}

	if len(e.flaws) > 0 {
		return fmt.Errorf("%w: %s", ErrCorrupted, e.flaws[0])
	}

	if db := e.openReadOnly(isWindows); db != nil {
		s := &Store{dir: dir, db: db, isInspected: true, failed: errInspected}

		return errors.Join(s.inspect(read), db.Close())
	}

	return inspectCopy(dir, isWindows, read)
}

// inspectCopy is Inspect for a database that was not closed.
func inspectCopy(dir string, isLocked bool, read func(*Store) error) error {
	if !isLocked {
		lock, err := lockDir(dir)
		if err != nil {
			return err
		}
		defer lock.release() //nolint:errcheck // closing it ends the lock in any case
	}

	s, err := openLinkedCopy(filepath.Join(dir, dbName), Options{isInspected: true})
	if err != nil {
		return err
	}

	return errors.Join(s.inspect(read), s.closeScratch())
}

// inspect calls read unless the store lacks the version of its layout, which is the first thing that it writes.
func (s *Store) inspect(read func(*Store) error) error {
	layout, err := s.version(layoutName)
	if err != nil {
		return err
	}

	if layout == 0 && s.db.MaxVersion() > 1 {
		return fmt.Errorf("%w: its older records are gone", ErrCorrupted)
	}

	return read(s)
}
