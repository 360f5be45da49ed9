package storage

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/dgraph-io/badger/v4/table"
	"github.com/dgraph-io/badger/v4/y"

	"github.com/phantom-paradox/paradox/internal/needs"
)

func wantValue(t *testing.T, get func([]byte) ([]byte, error), key string, want []byte) {
	t.Helper()

	if got, err := get([]byte(key)); err != nil || !bytes.Equal(got, want) {
		t.Errorf("%s: got %.20q, %v; want %.20q", key, got, err, want)
	}
}

// await returns when a condition holds that Badger's own timers bring about.
func await(t *testing.T, what string, holds func() bool) {
	t.Helper()

	poll := time.Tick(flushPoll)

	for late := time.After(time.Minute); !holds(); {
		select {
		case <-poll:
		case <-late:
			t.Fatalf("got no change, want that %s", what)
		}
	}
}

// fillMemTable writes until Badger has begun a second write-ahead log, and so flushes the first.
func fillMemTable(t *testing.T, s *Store, b *Bucket) {
	t.Helper()

	for !exists(filepath.Join(s.dir, dbName, writeAheadLogName(2))) {
		if err := b.Set([]byte("filler"), make([]byte, valueThreshold/2), Buffered); err != nil {
			t.Fatal(err)
		}
	}
}

func TestAFailingFlushRefusesWritesUntilItSucceeds(t *testing.T) {
	needs.Time(t)
	t.Parallel()

	s := open(t, t.TempDir())
	b := bucket(t, s, "a")
	check(t, b.Set([]byte("key"), []byte("old"), Durable))

	var taken []string

	for number := range uint64(100) {
		taken = append(taken, table.NewFilename(number, filepath.Join(s.dir, dbName)))
		check(t, os.Mkdir(taken[number], 0o700))
	}

	fillMemTable(t, s, b)
	await(t, "writes are refused", func() bool { return s.CheckRoom() != nil })

	freeing := s.FreeingBatch()
	freeing.Delete(b, []byte("key"))

	if err := freeing.Commit(Durable); !IsFull(err) || !strings.Contains(err.Error(), ".sst") {
		t.Errorf("got %v, want a pause that names the table", err)
	}

	wantValue(t, b.Get, "key", []byte("old"))

	for _, path := range taken {
		check(t, os.Remove(path))
	}

	await(t, "writes are taken", func() bool { return s.CheckRoom() == nil })
	check(t, b.Set([]byte("key"), []byte("new"), Durable))
}

func TestAFlushThatFailsAtTheManifestStopsTheStore(t *testing.T) {
	s := open(t, t.TempDir())
	b := bucket(t, s, "a")

	// Badger would flush for ever after a real failure, so the watch gets a database that has nothing to flush.
	other := sure(Open(t.TempDir(), Options{}))
	check(t, other.Close())
	s.ds.flushes.db.Store(other.db)
	s.db.Opts().Logger.Errorf(flushFailed, errors.New("write MANIFEST: input/output error"))

	if err := b.Set([]byte("key"), nil, Durable); !errors.Is(err, ErrFailed) || IsFull(err) {
		t.Errorf("got %v, want %v", err, ErrFailed)
	}

	s.ds.flushes.latest.Store(nil)
}

// Badger only logs that it could not flush a log, and its next flush would succeed with a gap.
func TestAFailedFlushOfALogStopsTheStore(t *testing.T) {
	for _, c := range []struct {
		format      string
		cause, want error
	}{
		{format: valuesNotFlushed, cause: syscall.EIO, want: ErrFailed},
		{format: writeFailed, cause: fmt.Errorf("writeRequests: %w", syscall.EIO), want: ErrFailed},
		{format: writeFailed, cause: y.Wrap(syscall.ENOSPC, "writeRequests"), want: ErrFailed},
		{format: writeFailed, cause: y.Wrapf(syscall.EDQUOT, "Unable to sync value log: %q", "1"), want: ErrFailed},
		{format: writeFailed, cause: y.Wrap(errors.New("No room for write"), "writeRequests"), want: nil},
		{format: writeFailed, cause: y.Wrap(y.Wrap(syscall.EMFILE, "cannot create new mem table"), "writeRequests")},
		{format: writeFailed, cause: syscall.EMFILE, want: nil},
	} {
		s := open(t, t.TempDir())
		b := bucket(t, s, "a")

		s.db.Opts().Logger.Errorf(c.format, c.cause)

		for _, how := range []Durability{Durable, Buffered} {
			if err := b.Set([]byte("key"), nil, how); !errors.Is(err, c.want) {
				t.Errorf("%q with %v, durable %t: got %v, want %v", c.format, c.cause, how, err, c.want)
			}
		}

		s.ds.flushes.log.Store(nil) // for the test's own Close
	}
}

func TestBadgerCompactsNothingByItself(t *testing.T) {
	if o := open(t, t.TempDir()).db.Opts(); o.NumCompactors != 0 || o.CompactL0OnClose || o.NumVersionsToKeep != 1 {
		t.Errorf("got %+v, want no compactors, no compaction at the close, and one version", o)
	}
}
