package storage

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"sync/atomic"
	"testing"

	"github.com/dgraph-io/badger/v4"

	"github.com/phantom-paradox/paradox/internal/needs"
)

func sure[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}

	return value
}

// dumpOf returns the records of a store's dump.
func dumpOf(s *Store, only, except Keys) (records [][]byte) {
	moment := sure(s.Snapshot())
	defer moment.Close()

	sure(0, moment.Dump(only, except, func(record []byte) error {
		records = append(records, bytes.Clone(record))

		return nil
	}))

	return records
}

// entriesOf returns all keys and values of a database.
func entriesOf(db *badger.DB) map[string]string {
	all := map[string]string{}

	sure(0, db.View(func(txn *badger.Txn) error {
		items := txn.NewIterator(badger.IteratorOptions{})
		defer items.Close()

		for items.Rewind(); items.Valid(); items.Next() {
			all[string(items.Item().Key())] = string(sure(valueOf(items.Item())))
		}

		return nil
	}))

	return all
}

// storeToDump returns a store with a bucket of about that many bytes, whose values are empty, small and large.
func storeToDump(t *testing.T, size int) *Store {
	s := sure(Open(t.TempDir(), Options{}))
	t.Cleanup(func() { s.Close() })

	bucket := sure(s.Bucket("book"))
	random := rand.NewChaCha8([32]byte{})
	batch := s.Batch()

	for i := 0; size > 0; i++ {
		value := make([]byte, []int{0, 100, 3000, 2 * valueThreshold}[i%4])
		random.Read(value)
		batch.Set(bucket, fmt.Append(nil, i), value)
		size -= len(value)
	}

	sure(0, errors.Join(batch.Commit(Buffered), bucket.Delete([]byte("7"), Buffered)))

	return s
}

func TestADumpInTwoPartsRestoresEveryKey(t *testing.T) {
	s := storeToDump(t, 2<<20)
	sure(0, s.commitSmall([]op{{key: schemaKey(thinnableName)}})) // An early release has made it.

	first := Keys{[]byte("book\x001"), []byte("book\x0012"), []byte("book\x0030")}
	records := append(dumpOf(s, first, nil), dumpOf(s, AllKeys(), first)...)
	want := entriesOf(s.db)

	dir := t.TempDir()
	in := sure(Receive(dir, Options{}))
	count := 0

	for _, record := range records {
		count += len(sure(parseDumpRecord(record)))
		sure(0, in.Load(record))
	}

	sure(0, errors.Join(in.Install(nil), in.Discard()))

	loaded := sure(Open(dir, Options{}))
	defer loaded.Close()

	if got := entriesOf(loaded.db); !reflect.DeepEqual(got, want) || count != len(want) {
		t.Errorf("got %d keys from %d entries, want the same %d", len(got), count, len(want))
	}

	plain := sure(badger.Open(badger.DefaultOptions("").WithInMemory(true).WithLogger(nil)))
	defer plain.Close()

	sure(0, plain.Load(bytes.NewReader(bytes.Join(records, nil)), 1))

	if got := entriesOf(plain); !reflect.DeepEqual(got, want) {
		t.Errorf("Badger's own Load: got %d keys, want the same %d", len(got), len(want))
	}
}

func TestALoadNeedsRoomForOneCopy(t *testing.T) {
	const volume = 320 << 20

	old := storeToDump(t, 1<<20)
	record := dumpOf(old, BucketKeys("book"), nil)[0]
	dir := t.TempDir()

	var isOver atomic.Bool // A store that is closed on a full volume leaves Badger running.

	used := func() (bytes uint64) {
		if isOver.Load() {
			return 0
		}

		for _, work := range sure(filepath.Glob(filepath.Join(dir, workPrefix+"*", "new"))) {
			bytes += sure(DiskBytes(work))
		}

		return bytes
	}

	in := sure(Receive(dir, Options{volume: volume, free: func(string) (uint64, error) { return volume - used(), nil }}))
	defer in.Discard()
	defer isOver.Store(true)

	loaded := 0

	var err error
	for n := 0; err == nil; n++ {
		loaded += len(record)
		err = in.Load(bytes.ReplaceAll(record, []byte("book\x00"), fmt.Appendf(nil, "%04d\x00", n)))
	}

	least := volume * 4 / 5
	if runtime.GOOS == "windows" { // The newest logs are not sparse there.
		least = volume * 3 / 4
	}

	if !errors.Is(err, ErrDiskFull) || loaded < least {
		t.Errorf("got %v after %d MB, want %v after at least %d MB", err, loaded>>20, ErrDiskFull, least>>20)
	}
}

func TestOnlyAnAbandonedIncomingIsDeleted(t *testing.T) {
	dir := t.TempDir()
	killed := sure(Receive(dir, Options{}))
	live := sure(Receive(dir, Options{}))

	defer live.Discard()

	if !live.HasRivals() {
		t.Error("got no rival, want the first one")
	}

	sure(0, errors.Join(killed.Close(), killed.claim.release()))
	sure(0, sure(Open(dir, Options{})).Close())

	_, gone := os.Stat(killed.work)
	if _, kept := os.Stat(live.work); gone == nil || kept != nil || live.HasRivals() {
		t.Errorf("got %v for the abandoned one and %v for the other, want only the first deleted", gone, kept)
	}
}

func TestAnIncomingKeepsALinkToAnotherVolume(t *testing.T) {
	needs.Unix(t)

	link := filepath.Join(t.TempDir(), "data")
	sure(0, os.Symlink(t.TempDir(), link))
	sure(0, sure(Receive(link, Options{})).Discard())

	if _, err := os.Readlink(link); err != nil {
		t.Errorf("got %v, want the link", err)
	}
}

func FuzzDumpRecord(f *testing.F) {
	f.Add([]byte("\x08\x00\x00\x00\x00\x00\x00\x00\x0a\x06\x0a\x01k\x12\x01v"))
	f.Add([]byte("\x02\x00\x00\x00\x00\x00\x00\x00\x0a\x00"))
	f.Add([]byte("\x0d\x00\x00\x00\x00\x00\x00\x00\x0a\x0b\x0a\x09!journal\x00"))

	f.Fuzz(func(t *testing.T, record []byte) {
		ops, err := parseDumpRecord(record)
		if err != nil && !errors.Is(err, ErrBadDump) {
			t.Fatalf("got %v, want %v", err, ErrBadDump)
		}

		for _, o := range ops {
			if o.value == nil || len(o.key) == 0 || bytes.HasPrefix(o.key, []byte(journalPrefix)) {
				t.Fatalf("got the write %q, want no deletion, and no key of the journal", o)
			}
		}
	})
}
