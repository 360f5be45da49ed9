package compaction

import (
	"encoding/binary"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"unsafe"

	"github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/options"
	"github.com/dgraph-io/badger/v4/table"
	"github.com/dgraph-io/badger/v4/y"

	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/internal/testseed"
)

// priority has the layout of Badger's compactionPriority. Badger fills in the targets if they are zero.
type priority struct {
	level int
	_, _  float64  // score, adjusted
	_     [][]byte // dropPrefixes
	_     int      // t.baseLevel
	_, _  []int64  // t.targetSz, t.fileSz
}

// doCompact is Badger's own merge, which only these tests run.
//
//go:linkname doCompact github.com/dgraph-io/badger/v4.(*levelsController).doCompact
func doCompact(controller unsafe.Pointer, worker int, p priority) error

func mergeByBadger(t tree, level int) error {
	const worker = 1 // Worker 0 may merge level 0 into itself.

	return doCompact(t.part("lc").UnsafePointer(), worker, priority{level: level})
}

func mergeByUs(t tree, level int) error { return t.merge(planOf(t, level)) }

func planOf(t tree, level int) change {
	to := level + 1
	if level == 0 {
		to = slices.IndexFunc(t.db.Levels(), func(l badger.LevelInfo) bool { return l.IsBaseLevel })
	}

	return t.plan(level, to)
}

func must(t testing.TB, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

// tinyOptions give a few kilobytes of entries several levels with several tables.
func tinyOptions(dir string) badger.Options {
	o := badger.DefaultOptions(dir).WithLogger(nil).WithCompression(options.None).WithBlockCacheSize(0).
		WithMemTableSize(1 << 20).WithBaseTableSize(2 << 10).WithBaseLevelSize(4 << 10).WithBlockSize(256).
		WithLevelSizeMultiplier(2).WithMaxLevels(5).WithValueThreshold(100).WithValueLogFileSize(1 << 20).
		WithNumCompactors(0).WithNumLevelZeroTablesStall(1000).WithDetectConflicts(false)
	o.TableSizeMultiplier = 1

	return o
}

func openTree(t testing.TB, o badger.Options) tree {
	t.Helper()

	db, err := badger.Open(o)
	must(t, err)
	t.Cleanup(func() { must(t, db.Close()) })

	return newTree(db)
}

// drawTables writes versions and deletions to some tables of level 0, and returns the newest version.
func drawTables(t testing.TB, dir string, random *rand.Rand, tables int) (newest uint64) {
	t.Helper()

	const keys = 400

	for range tables {
		db := openTree(t, tinyOptions(dir)).db
		first := random.IntN(keys)
		width := 1 + random.IntN(keys)

		for range 20 {
			must(t, db.Update(func(txn *badger.Txn) error {
				for range 10 {
					key := fmt.Appendf(nil, "%03d", (first+random.IntN(width))%keys)
					size := []int{0, 10, 60, 60, 200}[random.IntN(5)] // The last goes to the value log.

					if size == 0 {
						must(t, txn.Delete(key))
					} else {
						must(t, txn.Set(key, fmt.Appendf(nil, "%0*d", size, random.Uint32())))
					}
				}

				return nil
			}))
		}

		newest = db.MaxVersion()
		must(t, db.Close())
	}

	return newest
}

// entriesByLevel returns every version in the tables of each level, however they are cut into tables.
func entriesByLevel(t tree) (all [][]string) {
	for level := range t.db.Opts().MaxLevels {
		var entries []string

		for _, tab := range t.tables(level) {
			it := tab.NewIterator(table.NOCACHE)
			for it.Rewind(); it.Valid(); it.Next() {
				entries = append(entries, fmt.Sprintf("%s@%d %x %q", y.ParseKey(it.Key()), y.ParseTs(it.Key()),
					it.Value().Meta, it.Value().Value))
			}

			_ = it.Close() // The level still has the table.
		}

		all = append(all, entries)
	}

	return all
}

func without(entries, others []string) []string {
	return slices.DeleteFunc(slices.Clone(entries), func(e string) bool { return slices.Contains(others, e) })
}

// contentOf returns what an iterator shows.
func contentOf(t testing.TB, it *badger.Iterator) map[string]string {
	t.Helper()

	content := map[string]string{}

	for it.Rewind(); it.Valid(); it.Next() {
		value, err := it.Item().ValueCopy(nil)
		must(t, err)

		content[string(it.Item().Key())] = string(value)
	}

	return content
}

func seenBy(t testing.TB, txn *badger.Txn) map[string]string {
	t.Helper()

	it := txn.NewIterator(badger.IteratorOptions{})
	defer it.Close()

	return contentOf(t, it)
}

func copyOf(t testing.TB, dir string) string {
	t.Helper()

	copied := t.TempDir()
	must(t, os.CopyFS(copied, os.DirFS(dir)))

	return copied
}

// A twin is one of two copies of a database. Its oldest reader, or a collection, began at the version horizon.
type twin struct {
	tree

	reader *badger.Txn
}

func openTwin(t *testing.T, dir string, horizon uint64, isCollecting bool) twin {
	t.Helper()

	w := twin{tree: openTree(t, tinyOptions(dir))}
	mark := *field[*y.WaterMark](w.part("orc"), "readMark")
	must(t, mark.WaitForMark(t.Context(), w.db.MaxVersion()))

	// A reader cannot outlive a restart, so it is given an earlier version.
	w.reader = w.db.NewTransaction(false)
	*field[uint64](reflect.ValueOf(w.reader), "readTs") = horizon

	if isCollecting {
		field[atomic.Bool](reflect.ValueOf(w.db), "gcActive").Store(true)
		field[atomic.Uint64](reflect.ValueOf(w.db), "gcDiscardTs").Store(horizon)
	} else {
		*field[*y.WaterMark](w.part("orc"), "readMark") = markAt(horizon)
	}

	return w
}

func markAt(version uint64) *y.WaterMark {
	mark := new(y.WaterMark)
	mark.SetDoneUntil(version)

	return mark
}

func (w twin) deadBytes() (byLog []int64) {
	for log := range uint32(100) {
		byLog = append(byLog, w.deadCounter().Update(log, 0))
	}

	return byLog
}

// planLike plans the merge that the other twin has run. Among tables of the same age, Badger takes any.
func (w twin) planLike(other twin, level int) change {
	c := planOf(w.tree, level)

	for _, t := range w.tables(level) {
		isLeft := slices.ContainsFunc(other.tables(level), func(o *table.Table) bool { return o.ID() == t.ID() })
		if level > 0 && !isLeft && t.MaxVersion() == c.upper[0].MaxVersion() {
			c.upper = []*table.Table{t}
			c.lower = rangeOf(t).among(w.tables(c.to))
		}
	}

	return c
}

// compareMerge merges a level in two copies of a database, one of which it leaves in dir.
func compareMerge(t *testing.T, dir string, random *rand.Rand, horizon uint64) {
	t.Helper()

	isCollecting := random.IntN(3) == 0
	theirs := openTwin(t, copyOf(t, dir), horizon, isCollecting)
	ours := openTwin(t, dir, horizon, isCollecting)

	levels := ours.db.Levels()
	levels = slices.DeleteFunc(levels[:len(levels)-1], func(l badger.LevelInfo) bool { return l.NumTables == 0 })

	if len(levels) > 0 {
		level := levels[random.IntN(len(levels))].Level
		want := seenBy(t, ours.reader)
		early := ours.reader.NewIterator(badger.IteratorOptions{})

		must(t, mergeByBadger(theirs.tree, level))
		must(t, ours.merge(ours.planLike(theirs, level)))

		if !maps.Equal(contentOf(t, early), want) || !maps.Equal(seenBy(t, ours.reader), want) {
			t.Fatalf("level %d: got other values for the reader at version %d, want those from before", level, horizon)
		}

		early.Close()
	}

	for level, want := range entriesByLevel(theirs.tree) {
		if got := entriesByLevel(ours.tree)[level]; !slices.Equal(got, want) {
			t.Fatalf("level %d: got %q, want Badger's %q", level, without(got, want), without(want, got))
		}
	}

	want := theirs.deadBytes()
	if got := ours.deadBytes(); !slices.Equal(got, want) {
		t.Fatalf("got the dead bytes %v, want Badger's %v", got, want)
	}

	must(t, theirs.db.Close())
	must(t, ours.db.Close())
}

func TestAMergeKeepsWhatBadgersOwnKeeps(t *testing.T) {
	needs.Time(t)
	t.Parallel()

	testseed.Each(t, 1, 3, func(t *testing.T, seed uint64) {
		t.Helper()

		random := rand.New(rand.NewPCG(seed, 0))
		dir := t.TempDir()
		horizon := uint64(1)

		for range 8 {
			newest := drawTables(t, dir, random, 1+random.IntN(3))

			for range 1 + random.IntN(5) {
				horizon += random.Uint64N(newest - min(horizon, newest) + 1)
				compareMerge(t, dir, random, horizon)
			}
		}
	})
}

func TestAnOpenReaderKeepsItsValuesThroughAMerge(t *testing.T) {
	f := &fixture{t: t, dir: t.TempDir(), want: map[string]string{}}
	f.reopen()
	t.Cleanup(func() { f.must(f.db.Close()) })
	f.set(0, "overwritten")
	f.set(1, "deleted")

	want := maps.Clone(f.want)
	reader := f.db.NewTransaction(false)

	defer reader.Discard()

	f.set(0, "new")
	f.set(1, "")

	for n := 2; f.db.Levels()[0].NumTables == 0; n++ {
		f.set(n, strings.Repeat("x", valueBytes))
	}

	f.must(mergeByUs(newTree(f.db), 0))
	f.checkContent()

	if got := seenBy(t, reader); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestAMovedValueReplacesTheSameVersionBelow(t *testing.T) {
	dir := t.TempDir()

	for _, place := range []string{"first", "second", "third"} {
		db, err := badger.OpenManaged(tinyOptions(dir))
		must(t, err)

		txn := db.NewTransactionAt(1, true)
		must(t, txn.Set([]byte("key"), []byte(place)))
		must(t, txn.CommitAt(1, nil))
		must(t, db.Close())

		if place == "second" {
			continue // The next merge has two tables of level 0.
		}

		merged := openTree(t, tinyOptions(dir))
		must(t, mergeByUs(merged, 0))

		if got := seenBy(t, merged.db.NewTransaction(false))["key"]; got != place {
			t.Errorf("got %q, want %q", got, place)
		}

		must(t, merged.db.Close())
	}
}

// BenchmarkMerge moves 40 MB of random keys to the last level, with the sizes of a node's tables.
func BenchmarkMerge(b *testing.B) {
	sized := func(dir string) badger.Options {
		return tinyOptions(dir).WithMemTableSize(4 << 20).WithBaseTableSize(3 << 20).WithBaseLevelSize(12 << 20).
			WithBlockSize(16 << 10).WithValueThreshold(16 << 10).WithLevelSizeMultiplier(10).WithMaxLevels(7)
	}
	write := func(dir string, random *rand.Rand) {
		db := openTree(b, sized(dir)).db
		batch := db.NewWriteBatch()

		for range 100_000 {
			must(b, batch.Set(binary.BigEndian.AppendUint64(nil, random.Uint64()), make([]byte, 180)))
		}

		must(b, batch.Flush())
		must(b, db.Close())
	}

	random := rand.New(rand.NewPCG(1, 2))
	dir := b.TempDir()
	write(dir, random)

	lower := openTree(b, sized(dir))
	must(b, mergeByBadger(lower, 0))
	must(b, lower.db.Close())
	write(dir, random)

	for name, merge := range map[string]func(tree, int) error{"badger": mergeByBadger, "own": mergeByUs} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				b.StopTimer()

				copied := openTree(b, sized(copyOf(b, dir)))
				b.StartTimer()

				for level := range 6 {
					for len(copied.tables(level)) > 0 {
						must(b, merge(copied, level))
					}
				}
			}
		})
	}
}
