package storage

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/internal/needs"
)

// TestAFlushOfSmallWritesIsOneOfTheDatabase counts what is flushed beside Badger's own logs: new files and logs that were replaced, each once.
func TestAFlushOfSmallWritesIsOneOfTheDatabase(t *testing.T) {
	s := open(t, t.TempDir())
	a := bucket(t, s, "a")
	l := newLogFlusher(s.ds, filepath.Join(s.dir, dbName))
	var flushed []string
	l.sync = func(name string) error {
		flushed = append(flushed, filepath.Base(name))
		return syncFile(name)
	}
	check(t, l.flush())
	if !slices.Contains(flushed, dbName) || len(flushed) < 3 {
		t.Errorf("the first flush was of %q, want the directory and each log", flushed)
	}

	flushed = nil
	listings := 0
	l.readDir = func(name string) ([]os.DirEntry, error) { listings++; return os.ReadDir(name) }
	for n := range 50 {
		check(t, a.Set([]byte{byte(n)}, make([]byte, 300), Buffered))
		check(t, l.flush())
	}
	if listings > 1 {
		t.Errorf("got %d listings of the directory, want at most the one after the marks were made", listings)
	}
	if len(flushed) != 0 {
		t.Errorf("flushes of small writes were also of %q, want none but the database's own", flushed)
	}
}

// TestAReplacedLogIsFlushed fills logs between flushes: each that was replaced must be flushed, unless its table has taken its place.
func TestAReplacedLogIsFlushed(t *testing.T) {
	needs.Time(t)

	s := open(t, t.TempDir())
	a := bucket(t, s, "a")
	l := newLogFlusher(s.ds, filepath.Join(s.dir, dbName))
	check(t, l.flush())
	var before string
	for name, closed := range l.closed {
		if !closed && filepath.Ext(name) == ".vlog" {
			before = name
		}
	}

	flushed := map[string]int{}
	l.sync = func(name string) error {
		flushed[name]++
		return syncFile(name)
	}
	for n := range 2 * valueLogSize / (1 << 20) { // values that go to the value log
		check(t, a.Set([]byte{byte(n)}, make([]byte, 1<<20), Buffered))
	}
	check(t, os.Chtimes(l.dir, l.listed, l.listed)) // as on a file system with coarse times
	for range 2 {
		check(t, l.flush())
	}
	if flushed[before] != 1 {
		t.Errorf("the value log %s was flushed %d times after it was replaced, want once", filepath.Base(before), flushed[before])
	}
}

func TestLogsAreOrderedByNumber(t *testing.T) {
	names := []string{"100000.mem", "99999.mem", "00002.mem"}
	slices.SortFunc(names, byNumber)
	if want := []string{"00002.mem", "99999.mem", "100000.mem"}; !slices.Equal(names, want) {
		t.Errorf("got %q, want %q", names, want)
	}
}
