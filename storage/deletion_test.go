package storage

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

// Badger empties a log before it removes it. A kill between the two steps is no damage, but other empty logs that were flushed are.
func TestAKillWhileALogIsDeleted(t *testing.T) {
	for _, c := range []struct {
		name, emptied string
		closed        bool
		want          error
		reported      bool // it opens, and reports damage
	}{
		{"a replaced write-ahead log", "00000.mem", false, nil, false},
		{"a collected value log", "000000.vlog", false, nil, false},
		{"the write-ahead log in use", "00001.mem", false, ErrCorrupted, false},
		{"the value log in use", "000001.vlog", false, nil, true},
		{"an old value log of a closed database", "000000.vlog", true, nil, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := copyOfAStore(t, c.closed)
			path := filepath.Join(dir, dbName, c.emptied)
			check(t, errors.Join(os.WriteFile(path, nil, 0o600), os.WriteFile(path+flushedMark, nil, 0o600)))

			s, err := Open(dir, Options{})
			if err == nil {
				defer func() { check(t, s.Close()) }()
				if got := s.Damage(); (got != nil) != c.reported {
					t.Errorf("got the damage %q, want some: %v", got, c.reported)
				}
				b, err := s.Bucket("b")
				check(t, err)
				if got, err := b.Get([]byte("key")); string(got) != "value" {
					t.Errorf("got %q, %v, want the value", got, err)
				}
			}
			if !errors.Is(err, c.want) {
				t.Errorf("got %v, want %v", err, c.want)
			}
		})
	}
}

// Badger deletes the newest write-ahead log too: when it closes, and when it opens and finds nothing in it.
func TestAKillWhileTheNewestLogIsDeleted(t *testing.T) {
	opening := copyOfAStore(t, false)
	check(t, verifyFiles(filepath.Join(opening, dbName), func(string) {}))

	for when, dir := range map[string]string{"opening": opening, "closing": copyOfAStore(t, true)} {
		check(t, os.WriteFile(filepath.Join(dir, dbName, "00001.mem"), nil, 0o600))
		if err := verifyFiles(filepath.Join(dir, dbName), func(string) {}); err != nil {
			t.Errorf("killed while %s: got %v, want no error", when, err)
		}
	}
}

// copyOfAStore returns a directory with one durable key, as a kill or as Close leaves it.
func copyOfAStore(t *testing.T, closed bool) string {
	t.Helper()
	s, err := Open(t.TempDir(), Options{volume: smallVolume / 2}) // small files are copied faster
	check(t, err)
	defer func() { check(t, s.Close()) }()
	b, err := s.Bucket("b")
	check(t, err)

	batch := s.Batch()
	batch.Set(b, []byte("key"), []byte("value"))
	check(t, batch.Commit(Durable))
	if closed {
		check(t, s.Close())
	}

	dir := t.TempDir()
	check(t, copyStore(filepath.Join(dir, dbName), os.DirFS(filepath.Join(s.Dir(), dbName))))
	return dir
}
