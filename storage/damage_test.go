package storage

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/dgraph-io/badger/v4"
	"github.com/ipfs/boxo/blockstore"
	blocks "github.com/ipfs/go-block-format"

	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/internal/platform"
)

// filledStore makes a closed store with tables and value logs, and returns its directory.
func filledStore(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	s, err := Open(dir, Options{})
	check(t, err)
	b := bucket(t, s, "a")
	for i := range 200 {
		check(t, b.Set(fmt.Appendf(nil, "small%d", i), []byte(strings.Repeat("v", 200)), Buffered))
	}
	for i := range 4 {
		check(t, b.Set(fmt.Appendf(nil, "large%d", i), make([]byte, 100<<10), Durable))
	}
	check(t, s.Close())
	return dir
}

// expectDamage opens a damaged store. It may open if nothing was lost; otherwise one sentence has the consequences and the remedy.
func expectDamage(t *testing.T, what, dir string, must bool) {
	t.Helper()
	s, err := Open(dir, Options{})
	if err == nil {
		if err := s.Close(); err != nil {
			t.Errorf("%s: closing: %v", what, err)
		}
		if must {
			t.Errorf("%s: it opens, want ErrCorrupted", what)
		}
		return
	}

	for _, want := range []string{dir, "lost", "snapshot"} {
		if !errors.Is(err, ErrCorrupted) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want ErrCorrupted with %q", what, err, want)
		}
	}
}

func TestAFileCutShortIsNamedAndNeverPanics(t *testing.T) {
	needs.Time(t)
	t.Parallel()

	files, err := os.ReadDir(filepath.Join(filledStore(t), dbName))
	check(t, err)
	for _, f := range files {
		for _, keep := range []int64{-1000, -1, 0, 1, 30} { // bytes; negative: from the end
			dir := filledStore(t)
			path := filepath.Join(dir, dbName, f.Name())
			info, err := os.Stat(path)
			if err != nil {
				continue // numbers of files differ from run to run
			}

			size := keep
			if size < 0 {
				size = max(0, info.Size()+keep)
			}
			check(t, os.Truncate(path, min(size, info.Size())))
			expectDamage(t, fmt.Sprintf("%s of %d bytes cut to %d", f.Name(), info.Size(), size), dir, strings.HasSuffix(f.Name(), ".sst"))
		}
	}
}

// crashedStore returns the directory of a store with one acknowledged write, as a crash leaves it.
func crashedStore(t *testing.T) string {
	t.Helper()
	s, dir := open(t, t.TempDir()), t.TempDir()
	check(t, bucket(t, s, "a").Set([]byte("k"), []byte("v"), Durable))
	check(t, copyStore(dir, os.DirFS(s.Dir())))
	return dir
}

func TestALogThatLostAcknowledgedWritesIsNamed(t *testing.T) {
	dir := crashedStore(t)
	check(t, os.Truncate(filepath.Join(dir, dbName, "00001.mem"), 0))
	expectDamage(t, "an empty write-ahead log", dir, true)
}

// Badger creates a log as an empty file and sizes it then. A crash between the two loses nothing.
func TestALogThatACrashLeftUnbegunIsNoDamage(t *testing.T) {
	for _, name := range []string{"00002.mem", "000002.vlog"} {
		dir := crashedStore(t)
		check(t, os.WriteFile(filepath.Join(dir, dbName, name), nil, 0o600))
		if v, err := bucket(t, open(t, dir), "a").Get([]byte("k")); err != nil || string(v) != "v" {
			t.Errorf("with an empty %s: got %q, %v, want \"v\"", name, v, err)
		}
	}
}

// Without its list of tables Badger takes a database for a new one, and deletes them.
func TestALostManifestIsNamed(t *testing.T) {
	dir := filledStore(t)
	check(t, os.Remove(filepath.Join(dir, dbName, badger.ManifestFilename)))
	expectDamage(t, "without its manifest", dir, true)
}

// A crash in the midst of a compaction leaves a table that is half written. It is in no list of the database, so nothing is lost.
func TestATableThatACrashCutShortIsNoDamage(t *testing.T) {
	dir := filledStore(t)
	stray := filepath.Join(dir, dbName, "000999.sst")
	check(t, os.WriteFile(stray, []byte(strings.Repeat("half a table", 100)), 0o600))
	s := open(t, dir)
	if v, err := bucket(t, s, "a").Get([]byte("small7")); err != nil || len(v) != 200 {
		t.Errorf("got %d bytes, %v, want 200", len(v), err)
	}
	if _, err := os.Stat(stray); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the table that was cut short: got %v, want it to be removed", err)
	}
}

func TestAReadOnlyVolumeIsNotAQuestionOfOwners(t *testing.T) {
	err := explainOpenError("/data", fmt.Errorf("open: %w", platform.ErrReadOnlyVolume))
	if !errors.Is(err, ErrPermission) || strings.Contains(err.Error(), "chown") || !strings.Contains(err.Error(), "read-only") {
		t.Errorf("got %v, want that the volume is read-only", err)
	}
}

// Another process may fill the disk at any time. A page of a mapped log without a disk block would end this process, so every write
// looks first.
func TestEveryWriteSeesADiskThatAnotherProcessFilled(t *testing.T) {
	var free atomic.Uint64
	free.Store(1 << 40)
	s, err := Open(t.TempDir(), Options{free: func(string) (uint64, error) { return free.Load(), nil }})
	check(t, err)
	t.Cleanup(func() { check(t, s.Close()) })
	b := bucket(t, s, "a")
	check(t, b.Set([]byte("k"), []byte("v"), Durable))
	free.Store(1 << 20)
	err = b.Set([]byte("k"), []byte("w"), Buffered)
	if !errors.Is(err, ErrDiskFull) || !strings.Contains(err.Error(), "nothing") {
		t.Errorf("got %v, want ErrDiskFull, and that nothing is lost", err)
	}
	free.Store(1 << 40)
	check(t, b.Set([]byte("k"), []byte("w"), Durable))
}

func TestSpareIsWhatIsFreeAboveTheReserve(t *testing.T) {
	var free atomic.Uint64
	free.Store(1 << 40)
	s, err := Open(t.TempDir(), Options{MinFree: 100, free: func(string) (uint64, error) { return free.Load(), nil }})
	check(t, err)
	t.Cleanup(func() { check(t, s.Close()) })
	b := bucket(t, s, "a")

	for _, c := range []struct{ free, want uint64 }{{99, 0}, {100, 0}, {150, 50}} {
		free.Store(c.free)
		_ = b.Set([]byte("k"), []byte("v"), Buffered) // A refused write measures too.
		if got := s.Spare(); got != c.want {
			t.Errorf("%d bytes free: got %d to spare, want %d", c.free, got, c.want)
		}
	}
}

// Garbage collection and deletion write before they free anything, through mappings as every write.
func TestNothingIsCollectedOnADiskWithoutRoom(t *testing.T) {
	var free atomic.Uint64
	free.Store(1 << 40)
	s, err := Open(t.TempDir(), Options{free: func(string) (uint64, error) { return free.Load(), nil }})
	check(t, err)
	t.Cleanup(func() { free.Store(1 << 40); check(t, s.Close()) })
	kept := newTrackedBlocks(blockstore.NewBlockstore(s.Datastore(blocksNamespace)), s)
	block := blocks.NewBlock([]byte("a bundle"))
	check(t, kept.Put(t.Context(), block))

	free.Store(1 << 20)
	if _, err := s.CollectValueLog(); !errors.Is(err, ErrDiskFull) {
		t.Errorf("collecting: got %v, want ErrDiskFull", err)
	}
	if err := kept.DeleteBlock(t.Context(), block.Cid()); !errors.Is(err, ErrDiskFull) {
		t.Errorf("deleting a block: got %v, want ErrDiskFull", err)
	}

	free.Store(DefaultMinFree / 2)
	if _, err := s.CollectValueLog(); err != nil {
		t.Errorf("collecting with half of the reserve left: %v", err)
	}
	check(t, kept.DeleteBlock(t.Context(), block.Cid()))
}

// Closing Badger writes a table through a mapping, which ends the process on a full disk. The logs have what was acknowledged.
func TestAStoreClosesOnAFullDiskWithoutWriting(t *testing.T) {
	var free atomic.Uint64
	free.Store(1 << 40)
	dir := t.TempDir()
	s, err := Open(dir, Options{free: func(string) (uint64, error) { return free.Load(), nil }})
	check(t, err)
	check(t, bucket(t, s, "a").Set([]byte("k"), []byte("v"), Durable))
	free.Store(0)
	if err := s.Close(); !errors.Is(err, ErrDiskFull) || !strings.Contains(err.Error(), "nothing that was acknowledged is lost") {
		t.Errorf("got %v, want ErrDiskFull, and that nothing is lost", err)
	}
	tables, err := filepath.Glob(filepath.Join(dir, dbName, "*.sst"))
	check(t, err)
	if len(tables) > 0 {
		t.Errorf("closing wrote %v, want no table", tables)
	}

	copied := t.TempDir() // what the next process finds
	check(t, copyStore(copied, os.DirFS(dir)))
	next := open(t, copied)
	if v, err := bucket(t, next, "a").Get([]byte("k")); err != nil || string(v) != "v" {
		t.Errorf("the next start reads %q, %v, want \"v\"", v, err)
	}
	check(t, errors.Join(s.ds.Close(), s.lock.release())) // for the test's own process
}
