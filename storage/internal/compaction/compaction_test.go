package compaction

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/options"
	"github.com/dgraph-io/badger/v4/table"
)

const (
	// oldKeys have 24 MB, which is three times what tightVolume leaves free.
	oldKeys     = 6000
	valueBytes  = 4000
	tightVolume = 8 << 20
)

// A fixture is a database, and the content that it must have.
type fixture struct {
	t    testing.TB
	dir  string
	db   *badger.DB
	want map[string]string
}

func (f *fixture) must(err error) {
	f.t.Helper()

	if err != nil {
		f.t.Fatal(err)
	}
}

// newFixture returns a database whose last level has the old keys.
func newFixture(t *testing.T) *fixture {
	t.Helper()

	f := &fixture{t: t, dir: t.TempDir(), want: map[string]string{}}
	f.reopen()
	t.Cleanup(func() { f.must(f.db.Close()) })

	for n := range oldKeys {
		f.set(n, strings.Repeat("x", valueBytes))
	}

	f.must(f.flatten(1 << 30))

	return f
}

// reopen also moves the newest writes to level 0.
func (f *fixture) reopen() {
	if f.db != nil {
		f.must(f.db.Close())
	}

	o := badger.DefaultOptions(f.dir).WithLogger(nil).WithCompression(options.None).WithBlockCacheSize(0).
		WithMemTableSize(1 << 20).WithBaseTableSize(1 << 19).WithBaseLevelSize(1 << 20).WithValueThreshold(16 << 10).
		WithValueLogFileSize(1 << 20).WithNumCompactors(0).WithNumLevelZeroTablesStall(1000)
	o.TableSizeMultiplier = 1

	db, err := badger.Open(o)
	f.must(err)

	f.db = db
}

// set writes a key. An empty value deletes it.
func (f *fixture) set(n int, value string) {
	key := fmt.Sprintf("%06d", n)

	f.must(f.db.Update(func(txn *badger.Txn) error {
		if value == "" {
			delete(f.want, key)

			return txn.Delete([]byte(key))
		}

		f.want[key] = value

		return txn.Set([]byte(key), []byte(value))
	}))
}

func (f *fixture) flatten(free uint64) error {
	f.reopen()

	c := Start(Config{DB: f.db, Free: func() (uint64, error) { return free, nil }, Logger: slog.New(slog.DiscardHandler)})
	defer c.Stop()

	return c.Flatten(nil)
}

func (f *fixture) checkContent() {
	f.t.Helper()

	txn := f.db.NewTransaction(false)
	defer txn.Discard()

	it := txn.NewIterator(badger.IteratorOptions{})
	defer it.Close()

	got := map[string]string{}

	for it.Rewind(); it.Valid(); it.Next() {
		value, err := it.Item().ValueCopy(nil)
		f.must(err)

		got[string(it.Item().Key())] = string(value)
	}

	if !maps.Equal(got, f.want) {
		f.t.Fatalf("got %d keys, want %d with the values that were written last", len(got), len(f.want))
	}
}

func TestTheModuleHasTheKnownBadger(t *testing.T) {
	module, err := os.ReadFile("../../../go.mod")
	if want := badgerModule + " " + badgerVersion; !strings.Contains(string(module), want) || CheckVersion() != nil {
		t.Errorf("got another Badger (%v), want %s; compare badger.go with its source", err, want)
	}
}

func TestOldKeysBetweenTwoNewOnesAreNotCopied(t *testing.T) {
	f := newFixture(t)
	before := f.db.Tables()

	f.set(0, "first")
	f.set(oldKeys-1, "last")

	if err := f.flatten(1 << 20); !errors.Is(err, ErrNoSpace) {
		t.Errorf("on a full volume: got %v, want %v", err, ErrNoSpace)
	}

	f.must(f.flatten(tightVolume))
	f.checkContent()

	copied := slices.DeleteFunc(before, func(old badger.TableInfo) bool {
		_, err := os.Stat(table.NewFilename(old.ID, f.dir))

		return err == nil
	})
	if len(copied) > 2 {
		t.Errorf("got %d tables copied, want at most the first and the last", len(copied))
	}
}

func TestSplitTablesKeepValuesAndDeletions(t *testing.T) {
	f := newFixture(t)
	random := rand.New(rand.NewPCG(1, 2))

	for round := range 3 {
		for range 400 {
			sizes := []int{0, 0, 10, valueBytes, 20 << 10} // The last goes to the value log.
			f.set(random.IntN(oldKeys+100), strings.Repeat(string(rune('a'+round)), sizes[random.IntN(len(sizes))]))
		}

		f.must(f.flatten(tightVolume))
		f.checkContent()
	}

	f.reopen()
	f.checkContent()
}

func TestAnotherBadgerIsRefusedUnlessItIsReplaced(t *testing.T) {
	later := &debug.Module{Path: badgerModule, Version: "v4.10.0"}
	if err := checkModules([]*debug.Module{later}); err == nil || !strings.Contains(err.Error(), "go mod edit") {
		t.Errorf("got %v, want an error with the remedy", err)
	}

	later.Replace = &debug.Module{Path: badgerModule, Version: badgerVersion}
	if err := checkModules([]*debug.Module{later}); err != nil {
		t.Errorf("after the remedy: got %v, want no error", err)
	}
}
