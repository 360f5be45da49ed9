package compaction

import (
	"reflect"
	"strings"
	"testing"

	"github.com/dgraph-io/badger/v4/y"
)

// withHiddenValue returns a database whose first value log is worth collecting. That log has the value of a key whose
// deletion is still in level 0, so Badger will write the value again.
func withHiddenValue(t *testing.T) (*fixture, *Compactor) {
	t.Helper()

	f := &fixture{t: t, dir: t.TempDir(), want: map[string]string{}}
	f.reopen()
	t.Cleanup(func() { f.must(f.db.Close()) })

	var c *Compactor

	reopen := func() {
		f.reopen()
		c = &Compactor{cfg: Config{DB: f.db, Free: func() (uint64, error) { return 1 << 30, nil }}, tree: newTree(f.db)}
		f.must((*field[*y.WaterMark](c.tree.part("orc"), "readMark")).WaitForMark(t.Context(), f.db.MaxVersion()))
	}

	for n := range 40 {
		f.set(n, strings.Repeat("x", 32<<10))
	}

	for n := 1; n < 30; n++ {
		f.set(n, "")
	}

	reopen()
	f.must(c.Flatten(nil))
	f.set(0, "")
	reopen()

	return f, c
}

func TestACollectionBringsBackNoDeletedKey(t *testing.T) {
	for name, collectAndMerge := range map[string]func(*fixture, *Compactor){
		"the value is in a memtable": func(f *fixture, c *Compactor) {
			f.must(c.CollectValueLog(0.5))
			f.must(c.Flatten(nil))
		},
		"the value is in level 0": func(f *fixture, c *Compactor) {
			f.must(c.CollectValueLog(0.5))
			f.reopen()

			merged := newTree(f.db)
			f.must((*field[*y.WaterMark](merged.part("orc"), "readMark")).WaitForMark(t.Context(), f.db.MaxVersion()))

			oldest := planOf(merged, 0)
			oldest.upper = oldest.upper[:1]
			f.must(merged.merge(oldest))
		},
		"the value is read and not yet written": func(f *fixture, c *Compactor) {
			*field[func()](reflect.ValueOf(f.db), "vlogGCPauseHook") = func() { f.must(c.Flatten(nil)) }
			f.must(c.CollectValueLog(0.5))
		},
	} {
		t.Run(name, func(t *testing.T) {
			f, c := withHiddenValue(t)
			collectAndMerge(f, c)
			f.checkContent()

			f.must(f.flatten(1 << 30))
			f.checkContent()
		})
	}
}
