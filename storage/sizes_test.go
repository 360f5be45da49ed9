package storage

import (
	"fmt"
	"os"
	"testing"
)

func TestTablesGrowOnlyWhereTheyWouldBeTooMany(t *testing.T) {
	for name, c := range map[string]struct {
		options Options
		factor  int
	}{
		"a small bound":        {Options{MaxBytes: 6 << 30, MaxFiles: 4096}, 1},
		"few file descriptors": {Options{MaxBytes: 6 << 30, MaxFiles: 256}, 2},
		"a large bound":        {Options{MaxBytes: 100 << 30, MaxFiles: 1 << 20}, 2},
		"a bound that grows":   {Options{MaxBytes: 6 << 30, MayGrow: true, MaxFiles: 1 << 20}, 2},
		"an archive":           {Options{MaxFiles: 1 << 20}, 2},
	} {
		c.options.volume = 1 << 40

		s, err := Open(t.TempDir(), c.options)
		check(t, err)
		if got := s.db.Opts().TableSizeMultiplier; got != c.factor {
			t.Errorf("%s: tables grow by a factor of %d, want %d", name, got, c.factor)
		}
		check(t, s.Close())
	}
}

// TestACrashedStoreMovesToASmallVolume copies the directory of an open store. Its log has more than the memtable of a small volume takes.
func TestACrashedStoreMovesToASmallVolume(t *testing.T) {
	const keys = 6000
	from, to := t.TempDir(), t.TempDir()
	write := func(s *Store) {
		a, batch := bucket(t, s, "a"), s.Batch()
		for n := range keys {
			batch.Set(a, fmt.Append(nil, n), make([]byte, 700))
		}
		check(t, batch.Commit(Durable))
	}
	write(open(t, from))
	check(t, copyStore(to, os.DirFS(from)))

	for _, memTable := range []int64{memTableSize, evenMemTableSize / 2} {
		s, err := Open(to, Options{volume: 200 << 20, free: func(string) (uint64, error) { return 100 << 20, nil }})
		check(t, err)
		got := 0
		check(t, bucket(t, s, "a").Iterate(nil, func(_, _ []byte) bool { got++; return true }))
		if size := s.db.Opts().MemTableSize; got != keys || size != memTable {
			t.Errorf("got %d keys and a memtable of %d bytes, want %d and %d", got, size, keys, memTable)
		}
		write(s)
		check(t, s.Close())
	}
}
