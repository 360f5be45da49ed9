package storage

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/dgraph-io/badger/v4"

	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/storage/internal/mapped"
)

// A volatileDisk takes no notice of Badger's own flushes, as on Windows (msync in ristretto's z/mmap_windows.go). A
// mapped file has the bytes of its last Flush, or zeros. Deletions and changes of the manifest reach it at once, which
// is the worst order.
type volatileDisk struct {
	// before is called before each flush, with mu held.
	before func(path string) error

	mu        sync.Mutex
	flushed   map[string][]byte
	undrained bool // undrained is set while a flushed log is only in the drive's cache, as on macOS.
}

type volatileFile struct {
	disk *volatileDisk
	path string
}

func (f volatileFile) Close() error { return nil }

func (f volatileFile) Flush() error {
	d := f.disk

	d.mu.Lock()
	defer d.mu.Unlock()

	if err := d.before(f.path); err != nil {
		return err
	}

	data, err := readShared(f.path)
	d.flushed[filepath.Base(f.path)] = data
	d.undrained = d.undrained || filepath.Ext(f.path) != ".sst"

	return err
}

func readShared(path string) (data []byte, err error) {
	_, err = checkFile(path, func(f *checkedFile) (err error) {
		data, err = f.read(nil, 0, f.size)
		return err
	})

	return data, err
}

// open opens a store with small files on the disk.
func (d *volatileDisk) open(t *testing.T) *Store {
	t.Helper()

	d.flushed = map[string][]byte{}
	s, err := Open(t.TempDir(), Options{volume: smallVolume - 1, system: &mapped.System{
		Open: func(path string) (mapped.File, error) { return volatileFile{disk: d, path: path}, nil },
		Drain: func(string) error {
			d.mu.Lock()
			defer d.mu.Unlock()

			d.undrained = false

			return nil
		},
	}})
	check(t, err)

	return s
}

// remains returns the files that a loss of power leaves of a database. The caller holds mu.
func (d *volatileDisk) remains(dir string) map[string][]byte {
	files := map[string][]byte{}

	entries, _ := os.ReadDir(dir) // Without files, the test fails.
	for _, entry := range entries {
		info, err := entry.Info()
		if data, ok := d.flushed[entry.Name()]; ok {
			files[entry.Name()] = data
		} else if err == nil {
			files[entry.Name()] = make([]byte, info.Size())
		}
	}

	for _, name := range []string{lastManifestName, badger.ManifestFilename, badger.KeyRegistryFileName} {
		if data, err := readShared(filepath.Join(dir, name)); err == nil {
			files[name] = data
		}
	}

	return files
}

// restore writes the files of a database into the directory of a new store.
func restore(t *testing.T, files map[string][]byte) string {
	t.Helper()

	dir := t.TempDir()
	check(t, os.Mkdir(filepath.Join(dir, dbName), 0o700))

	for name, data := range files {
		check(t, writeSparse(filepath.Join(dir, dbName, name), data))
	}

	return dir
}

// ballastKeys is the number of small values in a round. Ten rounds fill a memtable.
const ballastKeys = 16

// writeRound commits new small values, and overwrites a large one.
func writeRound(b *Bucket, round byte) error {
	batch := b.store.Batch()
	batch.Set(b, []byte("large"), bytes.Repeat([]byte{round}, 400<<10))

	for i := range byte(ballastKeys) {
		batch.Set(b, []byte{round, i}, bytes.Repeat([]byte{round}, 14<<10))
	}

	return batch.Commit(Durable)
}

// expectRounds checks that the files have whole rounds, and at least the acknowledged ones.
func expectRounds(t *testing.T, files map[string][]byte, acknowledged byte) {
	t.Helper()

	b := bucket(t, open(t, restore(t, files)), "a")
	large, err := b.Get([]byte("large"))
	check(t, err)

	if len(large) == 0 || large[0] < acknowledged {
		t.Fatalf("got the large value of round %v, want %d or later", large[:min(1, len(large))], acknowledged)
	}

	keys := 0

	check(t, b.Scan(Range{}, func(_, _ []byte) bool { keys++; return true }))

	if want := 1 + int(large[0])*ballastKeys; keys != want {
		t.Errorf("got %d keys, want %d", keys, want)
	}
}

// The power fails before each flush of a table or of a new log, and before some flushes of other logs.
func TestAPowerCutLosesNothingAcknowledged(t *testing.T) {
	needs.Time(t)

	const rounds = 24

	type cut struct {
		name         string
		files        map[string][]byte
		acknowledged byte
	}

	var (
		disk         volatileDisk
		cuts         []cut
		acknowledged byte
	)

	disk.before = func(path string) (err error) {
		name := filepath.Base(path)
		if acknowledged == 0 || (disk.flushed[name] != nil && acknowledged%11 != 0) {
			return nil
		}

		files := disk.remains(filepath.Dir(path))
		if filepath.Ext(name) == ".mem" { // The system may write a pointer before it is asked to.
			files[name], err = readShared(path)
		}

		cuts = append(cuts, cut{name: name, files: files, acknowledged: acknowledged})

		return err
	}

	s := disk.open(t)
	b := bucket(t, s, "a")

	for round := byte(1); round <= rounds; round++ {
		check(t, writeRound(b, round))

		disk.mu.Lock()

		acknowledged = round
		if disk.undrained {
			t.Errorf("round %d is acknowledged from the drive's cache, want it on disk", round)
		}

		disk.mu.Unlock()
	}

	check(t, s.Compact())
	check(t, s.Close())

	cuts = append(cuts, cut{name: "nothing", files: disk.remains(filepath.Join(s.dir, dbName)), acknowledged: rounds})
	for _, c := range cuts {
		t.Run(fmt.Sprintf("round %d, flushing %s", c.acknowledged, c.name), func(t *testing.T) {
			expectRounds(t, c.files, c.acknowledged)
		})
	}

	for _, name := range []string{"00003.mem", "000002.vlog", "000004.sst"} {
		if disk.flushed[name] == nil {
			t.Errorf("got flushes of %v, want one of %s too", slices.Sorted(maps.Keys(disk.flushed)), name)
		}
	}
}

func TestAFailedBarrierAcknowledgesNothing(t *testing.T) {
	errDisk := errors.New("the disk is broken")

	for _, kind := range []string{".vlog", ".mem"} {
		var broken atomic.Bool

		disk := volatileDisk{before: func(path string) error {
			if filepath.Ext(path) == kind && broken.Swap(false) {
				return errDisk
			}

			return nil
		}}
		s := disk.open(t)
		b := bucket(t, s, "a")

		broken.Store(true)

		for _, err := range []error{writeRound(b, 1), writeRound(b, 2), s.Close()} {
			if !errors.Is(err, ErrFailed) || !errors.Is(err, errDisk) {
				t.Errorf("%s: got %v, want %v because %v", kind, err, ErrFailed, errDisk)
			}
		}

		s.ds.barriers.failure.Store(nil) // for the test's own process
		check(t, s.ds.Close())
	}
}

func TestTheLastManifestHidesNoDamage(t *testing.T) {
	disk := volatileDisk{before: func(string) error { return nil }}
	s := disk.open(t)
	dir := filepath.Join(s.dir, dbName)

	check(t, writeRound(bucket(t, s, "a"), 1))
	check(t, s.flushTree())

	disk.mu.Lock()
	files := disk.remains(dir)
	disk.mu.Unlock()
	check(t, s.Close())

	if _, kept := disk.remains(dir)[lastManifestName]; kept {
		t.Errorf("got %s after Close, want none that an earlier release could outdate", lastManifestName)
	}

	clear(files["000001.sst"])

	if _, err := Check(t.Context(), restore(t, files)); !errors.Is(err, ErrCorrupted) {
		t.Errorf("a damaged table whose log is gone: got %v, want %v", err, ErrCorrupted)
	}
}

func TestADirectorysNameIsNoPattern(t *testing.T) {
	s := open(t, filepath.Join(t.TempDir(), "node [1"))
	check(t, bucket(t, s, "a").Set([]byte("key"), []byte("value"), Durable))
}

// An earlier release takes over from a killed process, and a table that it has written goes bad.
func TestAnOutdatedLastManifestForgetsNothing(t *testing.T) {
	disk := volatileDisk{before: func(string) error { return nil }}
	s := disk.open(t)

	check(t, writeRound(bucket(t, s, "a"), 1))

	disk.mu.Lock()
	files := disk.remains(filepath.Join(s.dir, dbName))
	disk.mu.Unlock()
	check(t, s.Close())

	home := restore(t, files)
	dir := filepath.Join(home, dbName)

	// This is removeStaleMarks of 0.2.0 to 0.5.0, which their verifyFiles calls.
	for name := range files {
		if log, isMark := strings.CutSuffix(name, ".flushed"); isMark && files[log] == nil {
			check(t, os.Remove(filepath.Join(dir, name)))
		}
	}

	db, err := badger.Open(s.db.Opts().WithDir(dir).WithValueDir(dir).WithLogger(nil))
	check(t, err)
	check(t, db.Close())
	check(t, os.Truncate(filepath.Join(dir, "000001.sst"), 100))

	if damage, err := Check(t.Context(), home); !errors.Is(err, ErrCorrupted) {
		t.Errorf("got %v and the notes %q, want %v", err, damage, ErrCorrupted)
	}
}
