package compaction

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strconv"
	"sync/atomic"
	"testing"

	"github.com/dgraph-io/badger/v4/table"

	"github.com/phantom-paradox/paradox/internal/needs"
)

// These variables make the test binary a process that compacts a directory, and is killed at one of its new tables.
const (
	killedDirEnv   = "COMPACTION_TEST_DIR"
	killedTableEnv = "COMPACTION_TEST_TABLE"
)

var errDisk = errors.New("the disk has failed")

// compactorOf returns a compactor that does nothing in the background.
func compactorOf(t tree) *Compactor {
	free := func() (uint64, error) { return 1 << 30, nil }

	return &Compactor{tree: t, cfg: Config{DB: t.db, Free: free, Logger: slog.New(slog.DiscardHandler)}}
}

// splitAndFlatten runs a split, and merges of level 0 and of deeper levels.
func splitAndFlatten(t tree) error {
	if err := mergeByUs(t, 0); err != nil {
		return err
	}

	for level := 1; level < t.db.Opts().MaxLevels-1; level++ {
		if len(t.tables(level)) > 0 {
			last := t.tables(t.db.Opts().MaxLevels - 1)
			if err := t.split(level, t.tables(level)[0], last, 1); err != nil {
				return err
			}

			break
		}
	}

	return compactorOf(t).Flatten(nil)
}

// layered returns a closed database with tables in its first and last level, and its content.
func layered(t *testing.T) (dir string, content map[string]string) {
	t.Helper()

	random := rand.New(rand.NewPCG(3, 4))
	dir = t.TempDir()
	drawTables(t, dir, random, 2)

	old := openTree(t, tinyOptions(dir))
	must(t, compactorOf(old).Flatten(nil))
	must(t, old.db.Close())
	drawTables(t, dir, random, 1)

	all := openTree(t, tinyOptions(dir))
	content = seenBy(t, all.db.NewTransaction(false))
	must(t, all.db.Close())

	return dir, content
}

func wantContent(t *testing.T, when string, tr tree, want map[string]string) {
	t.Helper()

	txn := tr.db.NewTransaction(false)
	defer txn.Discard()

	if got := seenBy(t, txn); !maps.Equal(got, want) {
		t.Fatalf("%s: got %d keys, want %d with the same values", when, len(got), len(want))
	}
}

// interruptAt returns a write that stops in the middle of the nth table, and returns the result of fault.
func interruptAt(n int64, fault func() error) func(*os.File, []byte) error {
	var count atomic.Int64

	return func(f *os.File, data []byte) error {
		if count.Add(1) != n {
			return writeDurably(f, data)
		}

		return errors.Join(writeDurably(f, data[:len(data)/2]), fault())
	}
}

func tableFiles(t *testing.T, dir string) int {
	t.Helper()

	files, err := filepath.Glob(filepath.Join(dir, "*.sst"))
	must(t, err)

	return len(files)
}

// fewestTables is a number of new tables below which the tests would not reach each kind of step.
const fewestTables = 12

func TestATableThatCannotBeWrittenLosesNothing(t *testing.T) {
	needs.Time(t)
	t.Parallel()

	dir, want := layered(t)

	faults := map[string]func(tr *tree, n int64) (end func(), cause error){
		"half of it is written": func(tr *tree, n int64) (func(), error) {
			tr.write = interruptAt(n, func() error { return errDisk })

			return func() {}, errDisk
		},
		"it cannot be created": func(tr *tree, n int64) (func(), error) {
			last, _ := table.ParseFileID(tr.newTablePath())
			taken := table.NewFilename(last+uint64(n), tr.db.Opts().Dir)
			must(t, os.WriteFile(taken, nil, 0o600))

			return func() { must(t, os.Remove(taken)) }, os.ErrExist
		},
	}

	for name, fault := range faults {
		for n := int64(1); ; n++ {
			when := fmt.Sprintf("table %d, %s", n, name)
			tr := openTree(t, tinyOptions(copyOf(t, dir)))
			end, cause := fault(&tr, n)
			err := splitAndFlatten(tr)

			if end(); err == nil && n > fewestTables {
				break
			} else if !errors.Is(err, cause) {
				t.Fatalf("%s: got %v, want %v", when, err, cause)
			}

			listed := len(tr.db.Tables())
			if got := tableFiles(t, tr.db.Opts().Dir); got != listed {
				t.Fatalf("%s: got %d files, want the %d listed tables", when, got, listed)
			}

			wantContent(t, when, tr, want)
			must(t, compactorOf(tr).Flatten(nil))
			must(t, tr.db.Close())

			again := openTree(t, tr.db.Opts())
			wantContent(t, when+", after another attempt and a restart", again, want)
			must(t, again.db.Close())
		}
	}
}

func TestAKillAtAnyTableLosesNothing(t *testing.T) {
	if dir := os.Getenv(killedDirEnv); dir != "" {
		n, err := strconv.ParseInt(os.Getenv(killedTableEnv), 10, 64)
		must(t, err)
		compactUntilKilled(t, dir, n)

		return
	}

	// It is not parallel, because a forked child holds the other tests' directory locks until it has started.
	needs.Time(t)

	dir, want := layered(t)

	for n := 1; ; n++ {
		copied := copyOf(t, dir)
		child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
		child.Env = append(os.Environ(), killedDirEnv+"="+copied, killedTableEnv+"="+strconv.Itoa(n))

		said, err := child.CombinedOutput()
		if err == nil && n > fewestTables {
			break
		} else if err == nil || len(said) > 0 {
			t.Fatalf("table %d: got %v and %q, want a kill", n, err, said)
		}

		tr := openTree(t, tinyOptions(copied))
		wantContent(t, fmt.Sprint("a kill at table ", n), tr, want)
		must(t, compactorOf(tr).Flatten(nil))
		wantContent(t, fmt.Sprint("a merge after the kill at table ", n), tr, want)
		must(t, tr.db.Close())
	}
}

// compactUntilKilled kills this process in the middle of the nth table, or just after that table has failed.
func compactUntilKilled(t *testing.T, dir string, n int64) {
	t.Helper()

	kill := func() error {
		self, err := os.FindProcess(os.Getpid())
		must(t, errors.Join(err, self.Kill()))

		select {}
	}

	tr := openTree(t, tinyOptions(dir))
	if tr.write = interruptAt(n, kill); n%2 == 0 {
		tr.write = interruptAt(n, func() error { return errDisk })
	}

	if splitAndFlatten(tr) != nil {
		must(t, kill())
	}
}

func TestADamagedTableIsNotMerged(t *testing.T) {
	dir, want := layered(t)
	tr := openTree(t, tinyOptions(dir))
	data := tr.tables(0)[0].Data

	for at := range 300 { // Those are all bytes of the first block.
		data[at] ^= 0xff

		if err := mergeByUs(tr, 0); err == nil {
			t.Fatalf("byte %d: got no error, want the damage", at)
		}

		data[at] ^= 0xff
	}

	wantContent(t, "after the repair", tr, want)
}

func TestAFailedManifestKeepsAllFilesAndTakesNoFurtherRecord(t *testing.T) {
	dir, want := layered(t)
	tr := openTree(t, tinyOptions(dir))
	manifest := field[*os.File](tr.part("manifest"), "fp")
	writable := *manifest

	readOnly, err := os.Open(writable.Name())
	must(t, err)

	*manifest = readOnly
	c := compactorOf(tr)

	if err := c.Flatten(nil); !errors.Is(err, ErrManifest) || !errors.Is(readOnly.Close(), os.ErrClosed) {
		t.Fatalf("got %v, want %v and a closed manifest", err, ErrManifest)
	}

	*manifest = writable
	before := entriesByLevel(tr)

	if !errors.Is(c.Flatten(nil), ErrManifest) || !errors.Is(c.Obstacle(), ErrManifest) ||
		!reflect.DeepEqual(entriesByLevel(tr), before) {
		t.Errorf("got %v or changed levels, want %v to stay", c.Obstacle(), ErrManifest)
	}

	must(t, tr.db.Close())
	wantContent(t, "after a restart", openTree(t, tinyOptions(dir)), want)
}

func TestFailingMergesAreAnObstacleOnceLevelZeroIsFull(t *testing.T) {
	dir, _ := layered(t)

	for stall, want := range map[int]error{1: errDisk, 2: nil} {
		tr := openTree(t, tinyOptions(copyOf(t, dir)).WithNumLevelZeroTables(0).WithNumLevelZeroTablesStall(stall))
		tr.write = interruptAt(1, func() error { return errDisk })
		c := compactorOf(tr)

		if err := c.Flatten(nil); !errors.Is(err, errDisk) || !errors.Is(c.Obstacle(), want) {
			t.Errorf("writes wait at %d tables: got %v and the obstacle %v, want %v", stall, err, c.Obstacle(), want)
		}

		if err := errors.Join(c.Flatten(nil), c.Obstacle()); err != nil {
			t.Errorf("after the failure: got %v, want no obstacle", err)
		}
	}
}
