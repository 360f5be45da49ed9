package storage

import (
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/phantom-paradox/paradox/internal/needs"
)

// TestDeletedDataReturnsToTheDisk: of 100 heights with 1 MiB of blocks and some small records each, five remain. One log of 64 MiB is the
// newest and stays whatever is deleted.
func TestDeletedDataReturnsToTheDisk(t *testing.T) {
	needs.Time(t)

	const heights, kept, block, blocks, small = 100, 5, 64 << 10, 16, 1000
	s := open(t, t.TempDir())
	b := bucket(t, s, "history")
	for h := range heights {
		batch := s.Batch()
		for i := range blocks + small {
			size := 200
			if i < blocks {
				size = block
			}
			batch.Set(b, binary.BigEndian.AppendUint32([]byte{byte(h)}, uint32(i)), make([]byte, size))
		}
		check(t, batch.Commit(Buffered))
	}

	used := func() uint64 {
		u, err := s.Usage()
		check(t, err)
		return u.Tree + u.Values
	}
	if n := used(); n < heights<<20 {
		t.Fatalf("%d bytes are used, want at least %d", n, heights<<20)
	}

	for h := range heights - kept {
		batch := s.Batch()
		for i := range blocks + small {
			batch.Delete(b, binary.BigEndian.AppendUint32([]byte{byte(h)}, uint32(i)))
		}
		check(t, batch.Commit(Buffered))
	}

	check(t, s.Compact())
	limit := uint64(valueLogSize)
	if runtime.GOOS == "windows" { // The newest logs are not sparse there.
		limit += 2 * (valueLogSize + memTableSize)
	}
	if n := used(); n > limit {
		t.Errorf("%d bytes are used after the deletion, want at most %d", n, limit)
	}
	for i := range blocks {
		if v, err := b.Get(binary.BigEndian.AppendUint32([]byte{heights - 1}, uint32(i))); err != nil || len(v) != block {
			t.Errorf("a block that was kept has %d bytes, %v; want %d", len(v), err, block)
		}
	}
}

// storeWithGarbage returns a store whose first value log is worth a rewrite, and that log's name.
func storeWithGarbage(t *testing.T) (*Store, string) {
	t.Helper()
	needs.Time(t)

	dir, err := os.MkdirTemp("", "paradox-")
	check(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) }) // After a failed flush a log stays open, and Windows keeps it.
	s, err := Open(dir, Options{volume: smallVolume / 2})
	check(t, err)
	t.Cleanup(func() { _ = s.Close() }) // one test makes its flush fail
	b := bucket(t, s, "a")
	check(t, b.Set([]byte("live"), make([]byte, 1<<20), Buffered))
	for range smallValueLogSize >> 20 {
		check(t, b.Set([]byte("dead"), make([]byte, 1<<20), Buffered))
	}

	for range smallLevelZeroTables + 1 { // only a compaction finds dead values, and so many tables cause one
		check(t, b.Delete([]byte("dead"), Buffered))
		check(t, s.flushTree())
	}
	check(t, s.flatten())
	return s, filepath.Join(s.dir, dbName, "000001.vlog")
}

func TestAValueLogStaysUntilItsMovedValuesAreFlushed(t *testing.T) {
	for name, failure := range map[string]error{"the flush succeeds": nil, "the flush fails": errors.New("input/output error")} {
		t.Run(name, func(t *testing.T) {
			s, log := storeWithGarbage(t)
			exists := func() bool { _, err := os.Stat(log); return err == nil }
			flushedFirst := false
			onFlush(s, func() error {
				flushedFirst = flushedFirst || exists()
				return failure
			})

			if _, err := s.CollectValueLog(); !errors.Is(err, failure) {
				t.Errorf("got %v, want %v", err, failure)
			}
			if want := failure != nil; !flushedFirst || exists() != want {
				t.Errorf("got a flush before the deletion: %t, and the log left: %t; want true and %t", flushedFirst, exists(), want)
			}
		})
	}
}
