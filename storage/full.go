package storage

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/table"
)

// scratchMinFree is the free space that a scratch copy needs, in bytes: for a full write-ahead log, the table that it
// becomes, and a few writes.
const scratchMinFree = 4 * memTableSize

// lockWithSpace locks a directory whose volume takes at least the writes that free space. If it does not, the tables
// that an interrupted compaction has left are deleted first.
func lockWithSpace(dir string, room *freeSpace) (*dirLock, error) {
	lock, err := lockStore(dir)
	if err != nil {
		return nil, err
	}

	if err = room.measure(); errors.Is(err, ErrDiskFull) {
		if err = removeUnlistedTables(filepath.Join(dir, dbName)); err == nil {
			err = room.measure()
		}
	}

	if err != nil && !room.freeable(err) {
		return nil, errors.Join(err, lock.release())
	}

	return lock, nil
}

// removeUnlistedTables deletes what Badger would delete when it opens a database, but for that it needs space first.
func removeUnlistedTables(path string) error {
	all, _ := numbered(path, ".sst") // A new store has no such directory.
	if len(all) == 0 {
		return nil
	}

	e, err := examine(context.Background(), path)
	if err != nil || slices.ContainsFunc(e.flaws, func(f flaw) bool { return f.file == badger.ManifestFilename }) {
		return err
	}

	listed, err := e.listedTables(badger.ManifestFilename)

	for _, number := range all {
		if err == nil && !listed[number] {
			err = os.Remove(table.NewFilename(number, path))
		}
	}

	return err
}

// OpenToExport is Open for a caller that takes data out of a store, and it needs no free byte on the store's volume.
// If that is full, it opens a scratch copy in the system's temporary directory, which links to the large files. Writes
// are then lost at Close, except for those of SetVital.
func OpenToExport(dir string) (*Store, error) { return openToExport(dir, Options{}) }

func openToExport(dir string, o Options) (*Store, error) {
	o = o.withDefaults(dir)

	free, err := o.free(VolumeDir(dir))
	files := o.files(VolumeDir(dir))

	// Open takes some space, and Close needs what must stay free.
	if err == nil && (free < o.MinFree+scratchMinFree || files < 2*minFreeFiles) {
		if s, err := openCopy(dir); err == nil || free < o.MinFree || files < minFreeFiles {
			return s, err
		}
	}

	return Open(dir, Options{})
}

// openCopy locks a store, and opens a scratch copy of it.
func openCopy(dir string) (*Store, error) {
	lock, err := lockStore(dir)
	if err != nil {
		return nil, explainOpenError(dir, err)
	}

	s, err := openScratch(filepath.Join(dir, dbName))
	if err != nil {
		return nil, errors.Join(explainOpenError(dir, err), lock.release())
	}

	s.original = &original{dir: dir, lock: lock}

	return s, nil
}

// An original is the store of which another is a scratch copy.
type original struct {
	dir  string
	lock *dirLock
}

// openScratch opens a copy of a database whose store is locked.
func openScratch(path string) (s *Store, err error) {
	if err := os.MkdirAll(path, 0o700); err != nil {
		return nil, err
	}

	e, err := examine(context.Background(), path)
	if err == nil {
		err = e.repair(func(string) {})
	}

	if err != nil {
		return nil, err
	}

	return openLinkedCopy(path, Options{})
}

// openLinkedCopy is openScratch for a database that needs no repair.
func openLinkedCopy(path string, o Options) (s *Store, err error) {
	o.MinFree = memTableSize
	o.isScratch = true

	scratch, err := makeScratchDir()
	if err != nil {
		return nil, err
	}

	if err = linkDatabase(path, filepath.Join(scratch, dbName)); err == nil {
		s, err = Open(scratch, o)
	}

	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(scratch))
	}

	return s, nil
}

// closeScratch closes and deletes a scratch copy.
func (s *Store) closeScratch() error {
	s.cancel()

	return errors.Join(s.ds.Close(), s.lock.release(), os.RemoveAll(s.dir))
}

// makeScratchDir makes a private directory. The temporary one is often on the full volume, and Linux has one in memory.
func makeScratchDir() (string, error) {
	for _, parent := range []string{os.TempDir(), "/dev/shm"} {
		if free, err := FreeBytes(parent); err != nil || free < scratchMinFree || freeFiles(parent) < 2*minFreeFiles {
			continue
		}

		if dir, err := os.MkdirTemp(parent, "paradox-export-"); err == nil {
			return dir, nil
		}
	}

	return "", fmt.Errorf("%w, and so is %s; set TMPDIR (TMP on Windows) to a directory with %d MB of free space",
		ErrDiskFull, os.TempDir(), scratchMinFree>>20)
}

// linkDatabase makes a database that has the content of another. Badger changes none of the linked files as long as it
// neither compacts nor collects value logs.
func linkDatabase(from, to string) error {
	from, err := filepath.Abs(from)
	if err != nil {
		return err
	}

	files, err := databaseFiles(from)
	err = errors.Join(err, os.Mkdir(to, 0o700))

	for _, name := range files {
		if err == nil {
			err = linkFile(filepath.Join(from, name), filepath.Join(to, name))
		}
	}

	logs, unlisted := numbered(from, ".vlog")
	if err := errors.Join(err, unlisted); err != nil || len(logs) == 0 {
		return err
	}

	// Badger cuts the newest value log, so that must be one of the copy's own.
	return os.WriteFile(filepath.Join(to, valueLogName(slices.Max(logs)+1)), make([]byte, logHeader), 0o600)
}

// linkFile links or copies one file of a database, if a scratch copy needs it.
func linkFile(from, to string) error {
	info, err := os.Stat(from)
	if err != nil {
		return err
	}

	switch kind := filepath.Ext(from); {
	case kind == ".sst", kind == ".vlog" && info.Size() > logHeader: // Badger truncates a log without values.
		if runtime.GOOS == "windows" && os.Link(from, to) == nil { // There, a symbolic link needs a privilege.
			return nil
		}

		return os.Symlink(from, to)
	case kind == ".mem", info.Name() == badger.ManifestFilename:
		data, err := os.ReadFile(from)
		if err != nil {
			return err
		}

		return errors.Join(os.WriteFile(to, bytes.TrimRight(data, "\x00"), 0o600), os.Truncate(to, info.Size()))
	}

	return nil
}
