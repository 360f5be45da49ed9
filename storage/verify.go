package storage

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/pb"
	"github.com/dgraph-io/badger/v4/table"
	"github.com/dgraph-io/badger/v4/y"
	"google.golang.org/protobuf/proto"
)

// keyRegistry is the size in bytes of Badger's key registry without keys: a test text and an initialisation vector.
const keyRegistry = 28

// logHeader is the size in bytes of the header of Badger's write-ahead and value logs. Badger writes it before anything else.
const logHeader = 20

// maxTableChecksum bounds the encoded checksum at the end of a table, in bytes. It is a CRC or a 64-bit hash with two tags.
const maxTableChecksum = 64

// verifyFiles checks the files of a database before Badger opens it: Badger panics, in goroutines of its own, on a table that is cut
// short, and does not tell an empty log from a new one. Errors wrap ErrCorrupted and name the file.
func verifyFiles(dir string) error {
	if err := errors.Join(finishDeletions(dir), removeStaleMarks(dir)); err != nil {
		return err
	}
	listed, err := listedTables(dir)
	if err != nil {
		return err
	}
	verifyListed := func(path string) error {
		if id, ok := table.ParseFileID(filepath.Base(path)); ok && !listed(id) {
			return nil // a crash interrupted its writing, or its deletion: Badger removes it
		}
		return verifyTable(path)
	}

	for _, kind := range []struct {
		pattern string
		verify  func(path string) error
	}{{"*.sst", verifyListed}, {"*.mem", verifyLog}, {"*.vlog", verifyLog}, {"KEYREGISTRY", atLeast(keyRegistry)}} {
		paths, err := filepath.Glob(filepath.Join(dir, kind.pattern))
		if err != nil {
			return fmt.Errorf("list the files of the database: %w", err)
		}
		for _, path := range paths {
			if err := kind.verify(path); err != nil {
				return fmt.Errorf("%s: %w", filepath.Base(path), err)
			}
		}
	}

	return unmarkWriteAheadLogs(dir)
}

// finishDeletions removes the logs that Badger was deleting when the process was killed. It empties a log before it removes it, and while it runs
// it deletes only logs that have a successor. A database without a write-ahead log was closed, so its empty logs are damaged.
func finishDeletions(dir string) error {
	writeAhead, err := filepath.Glob(filepath.Join(dir, "*.mem"))
	if err != nil || len(writeAhead) == 0 {
		return err
	}
	values, err := filepath.Glob(filepath.Join(dir, "*.vlog"))
	if err != nil {
		return err
	}

	for _, logs := range [][]string{writeAhead, values} {
		slices.SortFunc(logs, byNumber)
		for _, path := range logs[:max(0, len(logs)-1)] {
			info, err := os.Stat(path)
			if err == nil && info.Size() == 0 {
				err = os.Remove(path)
			}
			if err != nil {
				return fmt.Errorf("finish the deletion of a log: %w", err)
			}
		}
	}
	return nil
}

// listedTables reads which tables belong to the database. Badger makes the list before any log or table, and without it would take the
// database for a new one and delete the tables.
func listedTables(dir string) (listed func(id uint64) bool, err error) {
	f, err := os.Open(filepath.Join(dir, badger.ManifestFilename))
	if errors.Is(err, fs.ErrNotExist) {
		for _, pattern := range []string{"*.sst", "*.mem", "*.vlog"} {
			if found, err := filepath.Glob(filepath.Join(dir, pattern)); err != nil || len(found) > 0 {
				return nil, errors.Join(err, fmt.Errorf("%w: %s is missing", ErrCorrupted, badger.ManifestFilename))
			}
		}
		return func(uint64) bool { return false }, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the list of tables: %w", err)
	}
	defer f.Close()

	m, _, err := badger.ReplayManifestFile(f, 0, badger.DefaultOptions(dir))
	if err != nil {
		return nil, fmt.Errorf("read the manifest, the list of tables: %w", err)
	}
	return func(id uint64) bool { _, ok := m.Tables[id]; return ok }, nil
}

// verifyLog checks that a log has its header. One without it that was never flushed is removed:
// a crash came while Badger created it.
func verifyLog(path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	if _, err := os.Stat(path + flushedMark); info.Size() < logHeader && errors.Is(err, fs.ErrNotExist) {
		return os.Remove(path)
	}
	return atLeast(logHeader)(path)
}

// atLeast returns a check that a file has least bytes: it is never shorter once Badger has begun to use it.
func atLeast(least int64) func(path string) error {
	return func(path string) error {
		info, err := os.Stat(path)
		if err != nil {
			return err
		}
		if info.Size() < least {
			return fmt.Errorf("%w: the file has %d bytes, and %d at least when it is whole", ErrCorrupted, info.Size(), least)
		}
		return nil
	}
}

// verifyTable checks the end of a table: its index, the index's length, a checksum of the index, and the checksum's length. A table
// that is cut short at any place ends differently.
func verifyTable(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}

	end := info.Size()
	take := func(n int64) ([]byte, error) { // the n bytes before end
		if n < 0 || n > end {
			return nil, fmt.Errorf("%w: the table is cut short", ErrCorrupted)
		}
		b := make([]byte, n)
		end -= n
		_, err := f.ReadAt(b, end)
		return b, err
	}

	length := func() (int64, error) {
		b, err := take(4)
		if err != nil {
			return 0, err
		}
		return int64(binary.BigEndian.Uint32(b)), nil
	}

	n, err := length()
	if err != nil {
		return err
	}
	if n > maxTableChecksum {
		return fmt.Errorf("%w: the table is cut short", ErrCorrupted)
	}

	raw, err := take(n)
	if err != nil {
		return err
	}
	if n, err = length(); err != nil {
		return err
	}
	index, err := take(n)
	if err != nil {
		return err
	}

	var sum pb.Checksum
	if err := proto.Unmarshal(raw, &sum); err != nil {
		return fmt.Errorf("%w: the table's checksum cannot be read: %w", ErrCorrupted, err)
	}
	if err := y.VerifyChecksum(index, &sum); err != nil {
		return fmt.Errorf("%w: the table's index: %w", ErrCorrupted, err)
	}
	return nil
}
