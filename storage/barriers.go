package storage

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"

	"github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/table"

	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/storage/internal/mapped"
)

// lastManifestName is the name of a copy of the manifest whose tables are all on disk. Badger lists a table before
// barriers can flush it, so a loss of power can leave a manifest with a damaged table. Badger has then deleted none of
// the files that the table replaces, and the copy leads to those.
//
// An outdated copy would hide the loss of a newer table. Releases that do not renew it take its name for a stale mark,
// and remove it before they open the database.
const lastManifestName = "MANIFEST.last" + flushedMark

// barriers flushes Badger's mapped files where Badger's own flush does nothing (Windows), or stops at the drive's
// cache (macOS). It keeps the order that SyncWrites gives on Linux:
//
//   - a value is on disk before its pointer is written,
//   - a write-ahead log is on disk before the next one is written, and
//   - a table is on disk before the files that it replaces are deleted.
type barriers struct {
	system *mapped.System
	dir    string

	// values and writeAhead belong to Badger's one writing goroutine, which alone maps them anew.
	values, writeAhead activeLog
	// tables has those of the last manifest. Badger's lock on the manifest guards it.
	tables map[uint64]bool
	// failure is the first error. It stays, because the system may have dropped what it could not write.
	failure atomic.Pointer[error]
}

// An activeLog is the log of one kind that Badger writes to.
type activeLog struct {
	name   func(number uint64) string
	number uint64
	file   mapped.File // file is nil until the log's first flush.
}

// advance closes the log, and turns to its successor.
func (l *activeLog) advance() (err error) {
	if l.file != nil {
		err = l.file.Close()
	}

	l.file = nil
	l.number++

	return err
}

// newBarriers prepares a database that Badger is about to open. It flushes what a killed process has left unflushed.
func newBarriers(system *mapped.System, dir string) (*barriers, error) {
	b := &barriers{
		system: system, dir: dir, values: activeLog{name: valueLogName}, writeAhead: activeLog{name: writeAheadLogName},
	}

	logs, err := numbered(dir, ".mem")
	for _, number := range logs {
		err = errors.Join(err, syncFile(filepath.Join(dir, writeAheadLogName(number))))
	}

	if err != nil {
		return nil, err
	}

	if _, err := os.Stat(filepath.Join(dir, badger.ManifestFilename)); errors.Is(err, fs.ErrNotExist) {
		return b, atomicfile.Write(filepath.Join(dir, lastManifestName), []byte(manifestHeader), 0o600)
	}

	flush := syncFile

	b.tables, err = tablesOf(filepath.Join(dir, lastManifestName)) // If it is damaged, all tables are flushed.
	if errors.Is(err, fs.ErrNotExist) {
		flush = func(string) error { return nil } // The database was closed.
	}

	return b, b.secureTables(flush)
}

// start flushes the logs that Badger has created while it opened.
func (b *barriers) start() error {
	for suffix, log := range map[string]*activeLog{".vlog": &b.values, ".mem": &b.writeAhead} {
		numbers, err := numbered(b.dir, suffix)
		if err != nil {
			return err
		}

		log.number = slices.Max(append(numbers, 0))
		if err := b.flushLog(log); err != nil {
			return err
		}
	}

	return nil
}

// flushLog flushes a log, and the first time also its name.
func (b *barriers) flushLog(l *activeLog) (err error) {
	if l.file != nil {
		return l.file.Flush()
	}

	l.file, err = b.system.Open(filepath.Join(b.dir, l.name(l.number)))
	if err != nil {
		return err
	}

	return errors.Join(l.file.Flush(), atomicfile.SyncDir(b.dir))
}

// flushValues flushes the value log, and those that Badger has begun since the last call.
func (b *barriers) flushValues() error {
	for {
		if err := b.flushLog(&b.values); err != nil {
			return err
		}

		_, err := os.Stat(filepath.Join(b.dir, valueLogName(b.values.number+1)))
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}

		if err := errors.Join(err, b.values.advance()); err != nil {
			return err
		}
	}
}

func (b *barriers) flushTable(path string) error {
	f, err := b.system.Open(path)
	if err != nil {
		return err
	}

	return errors.Join(f.Flush(), f.Close())
}

// secureTables flushes the tables that the manifest has gained, and then renews its copy.
func (b *barriers) secureTables(flush func(path string) error) error {
	path := filepath.Join(b.dir, badger.ManifestFilename)

	listed, err := tablesOf(path)
	if err != nil {
		return err
	}

	for number := range listed {
		if !b.tables[number] {
			err = errors.Join(err, flush(table.NewFilename(number, b.dir)))
		}
	}

	if err := errors.Join(err, atomicfile.SyncDir(b.dir), syncFile(path)); err != nil {
		return err
	}

	b.tables = listed

	return copyManifest(path, filepath.Join(b.dir, lastManifestName))
}

// note keeps the first error.
func (b *barriers) note(err error) {
	if err != nil {
		b.failure.CompareAndSwap(nil, &err)
	}
}

// err returns the first error of a flush. A nil receiver has none.
func (b *barriers) err() error {
	if b == nil || b.failure.Load() == nil {
		return nil
	}

	return *b.failure.Load()
}

// drain makes all commits so far survive a loss of power.
func (b *barriers) drain() error {
	b.note(b.system.Drain(b.dir))
	return b.err()
}

// tablesOf returns the numbers of the tables that a manifest lists.
func tablesOf(path string) (listed map[uint64]bool, err error) {
	_, err = checkFile(path, func(f *checkedFile) (err error) {
		listed, err = readManifest(f)
		return err
	})

	return listed, err
}

func copyManifest(from, to string) error {
	data, err := os.ReadFile(from)
	if err != nil {
		return err
	}

	return atomicfile.Write(to, data, 0o600)
}

// removeLastManifest removes the copy when nothing will renew it. An old copy would hide the loss of a newer table.
func removeLastManifest(dir string) error {
	err := os.Remove(filepath.Join(dir, lastManifestName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}

	return errors.Join(err, atomicfile.SyncDir(dir))
}
