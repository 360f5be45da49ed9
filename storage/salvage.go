package storage

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/options"
	"github.com/dgraph-io/badger/v4/table"

	"github.com/phantom-paradox/paradox/internal/groupcommit"
	"github.com/phantom-paradox/paradox/internal/jobs"
)

// Salvage calls read with what is left of a store that Open refuses as damaged, and leaves its files as they are. Keys
// can be absent, old or wrong there, and large values cannot be read. So it is only for data that a digest proves.
func Salvage(dir string, read func(*Store) error) (err error) {
	lock, err := lockStore(dir)
	if err != nil {
		return explainOpenError(dir, err)
	}
	defer func() { err = errors.Join(err, lock.release()) }()

	removeAbandoned(dir)

	work, err := makeWorkDir(dir)
	if err != nil {
		return explainOpenError(dir, err)
	}
	defer func() { err = errors.Join(err, work.remove()) }()

	scratch := work.content()
	if err := linkRemains(filepath.Join(dir, dbName), scratch); err != nil {
		return fmt.Errorf("collect what is left of %s: %w", dir, err)
	}

	const anyNumber = 1 << 30 // of tables in level 0, which nothing compacts

	db, err := badger.Open(badger.DefaultOptions(scratch).WithLogger(nil).WithMetricsEnabled(false).
		WithCompression(options.None).WithBlockCacheSize(0).WithMemTableSize(memTableSize).
		WithValueThreshold(valueThreshold).WithValueLogFileSize(smallValueLogSize).WithVerifyValueChecksum(true).
		WithNumCompactors(0).WithNumLevelZeroTablesStall(anyNumber))
	if err != nil {
		return fmt.Errorf("open what is left of %s: %w", dir, err)
	}
	defer func() { err = errors.Join(err, db.Close()) }()

	defer func() {
		if r := recover(); r != nil { // Badger trusts the offsets in a block.
			err = fmt.Errorf("%w: %v", ErrCorrupted, r)
		}
	}()

	o := Options{}.withDefaults(dir)
	return read(&Store{
		dir: dir, opts: o, log: o.Logger, db: db, jobs: new(jobs.Board), space: &freeSpace{dir: scratch, free: o.free},
		flushes: groupcommit.New(func([]struct{}) error { return nil }),
	})
}

// linkRemains makes a database of the tables and write-ahead logs of another that Badger can open. It needs no
// manifest, because the newest version of a key wins in whichever table it is.
func linkRemains(from, to string) error {
	if err := os.Mkdir(to, 0o700); err != nil {
		return err
	}

	tables, err := numbered(from, ".sst")
	if err != nil {
		return err
	}

	var usable []uint64

	for _, number := range tables {
		name := table.IDToFilename(number)

		ok, err := linkTable(filepath.Join(from, name), filepath.Join(to, name))
		if err != nil {
			return err
		}
		if ok {
			usable = append(usable, number)
		}
	}

	manifest, err := encodeManifest(usable)
	if err != nil {
		return err
	}
	return errors.Join(os.WriteFile(filepath.Join(to, badger.ManifestFilename), manifest, 0o600), copyLogs(from, to))
}

// linkTable links a table unless Badger could not open it. For that it reads the index and the last block.
func linkTable(from, to string) (ok bool, err error) {
	flipped, damage := checkFile(from, func(f *checkedFile) error {
		_, err := checkLastBlocks(f, 1)
		return err
	})
	if damage != nil || len(flipped) > 0 {
		return false, nil //nolint:nilerr // the table is left out
	}
	return true, os.Link(from, to)
}

// copyLogs copies the write-ahead logs that have a header. Badger cuts and deletes those that it replays.
func copyLogs(from, to string) error {
	logs, err := numbered(from, ".mem")

	for _, number := range logs {
		data, err := os.ReadFile(filepath.Join(from, writeAheadLogName(number)))
		if err == nil && len(data) >= logHeader {
			copy(data, noKeyID)
			err = os.WriteFile(filepath.Join(to, writeAheadLogName(number)), data, 0o600)
		}
		if err != nil {
			return err
		}
	}
	return err
}
