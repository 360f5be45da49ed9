package storage

import (
	"bytes"
	"errors"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// openPatient opens a small store that never commits deferred writes by itself.
func openPatient(t *testing.T, o Options) (*Store, *Bucket) {
	t.Helper()

	o.MaxDelay, o.volume = time.Hour, smallVolume-1
	s, err := Open(t.TempDir(), o)
	check(t, err)
	t.Cleanup(func() { check(t, s.Close()) })
	return s, bucket(t, s, "a")
}

func deferSet(b *Bucket, key string, value []byte) error {
	batch := b.store.Batch()
	batch.Set(b, []byte(key), value)
	return batch.Defer()
}

func wantKey(t *testing.T, b *Bucket, key string, want bool) {
	t.Helper()
	if got, err := b.Has([]byte(key)); err != nil || got != want {
		t.Errorf("key %q: got present %t, %v; want %t", key, got, err, want)
	}
}

// afterKill returns the bucket as a start would find it if the process ended now.
func afterKill(t *testing.T, b *Bucket) *Bucket {
	t.Helper()

	dir := t.TempDir()
	check(t, copyStore(dir, os.DirFS(b.store.dir)))
	return bucket(t, open(t, dir), b.name)
}

func TestDeferredWritesGoWithTheNextCommit(t *testing.T) {
	s, b := openPatient(t, Options{})
	before := s.Commits()
	check(t, errors.Join(deferSet(b, "kept", nil), deferSet(b, "deleted", nil)))
	wantKey(t, afterKill(t, b), "kept", false)

	check(t, b.Delete([]byte("deleted"), Buffered))
	check(t, deferSet(b, "late", nil))
	if got := s.Commits() - before; got != 1 {
		t.Errorf("got %d commits, want 1", got)
	}

	b = afterKill(t, b)
	wantKey(t, b, "kept", true)
	wantKey(t, b, "deleted", false)
	wantKey(t, b, "late", false)
}

func TestDeferredWritesPrecedeABatchOfAnySize(t *testing.T) {
	s, b := openPatient(t, Options{})
	// The first size fits into a transaction only without the deferred writes, and the second needs the journal.
	for _, size := range []int{int(s.db.MaxBatchSize()) - 10_000, 2 * int(s.db.MaxBatchSize())} {
		for _, key := range []string{"kept", "deleted"} {
			check(t, deferSet(b, key, make([]byte, 10_000)))
		}

		batch := s.Batch()
		batch.Delete(b, []byte("deleted"))

		for n := range size / 5000 {
			batch.Set(b, []byte{'k', byte(n), byte(n >> 8)}, make([]byte, 4980))
		}
		check(t, batch.Commit(Buffered))

		wantKey(t, b, "kept", true)
		wantKey(t, b, "deleted", false)
		wantKey(t, b, "k\x00\x00", true)
		check(t, b.Delete([]byte("kept"), Buffered))
	}
}

// A commit of another goroutine may be carrying a deferred write when its key is deleted.
func TestNoCommitOvertakesADeferredWrite(t *testing.T) {
	_, b := openPatient(t, Options{})

	var writers sync.WaitGroup
	for _, key := range []string{"a", "b", "c", "d"} {
		writers.Go(func() {
			for range 50 {
				if err := errors.Join(deferSet(b, key, nil), b.Delete([]byte(key), Buffered)); err != nil {
					t.Error(err)
				}
				wantKey(t, b, key, false)
			}
		})
	}
	writers.Wait()
}

func TestDeferredWritesAreFlushedOnceOnRequest(t *testing.T) {
	for _, carried := range []bool{false, true} {
		s, b := openPatient(t, Options{})
		commits, flushes := s.Commits(), s.Flushes()
		check(t, deferSet(b, "k", nil))
		if carried {
			check(t, b.Set([]byte("other"), nil, Buffered))
		}

		check(t, errors.Join(s.CommitDeferred(Durable), s.CommitDeferred(Durable)))
		wantKey(t, b, "k", true)
		if commits, flushes = s.Commits()-commits, s.Flushes()-flushes; commits != 1 || flushes != 1 {
			t.Errorf("carried %t: got %d commits and %d flushes, want one each", carried, commits, flushes)
		}
	}
}

func TestSyncAndCloseCommitDeferredWrites(t *testing.T) {
	s, b := openPatient(t, Options{})
	check(t, errors.Join(deferSet(b, "synced", nil), s.Sync()))
	wantKey(t, afterKill(t, b), "synced", true)

	check(t, errors.Join(deferSet(b, "closed", nil), s.Close()))
	wantKey(t, bucket(t, open(t, s.dir), "a"), "closed", true)
	if err := deferSet(b, "late", nil); !errors.Is(err, ErrClosed) {
		t.Errorf("got %v, want ErrClosed", err)
	}
}

func TestAnIdleStoreCommitsDeferredWrites(t *testing.T) {
	s, b := openPatient(t, Options{})
	s.opts.MaxDelay = time.Nanosecond

	for _, key := range []string{"first", "second"} {
		check(t, deferSet(b, key, nil))

		for len(s.deferred.waiting()) > 0 { // Without the timer, the test runs into its time limit.
			runtime.Gosched()
		}
		wantKey(t, b, key, true)
	}
}

func TestDeferredWritesAreBounded(t *testing.T) {
	s, b := openPatient(t, Options{})
	before, value := s.Commits(), bytes.Repeat([]byte{1}, maxDeferredBytes/2)
	check(t, errors.Join(deferSet(b, "first", value), deferSet(b, "second", value)))

	wantKey(t, b, "first", true)
	wantKey(t, b, "second", true)
	if got := s.Commits() - before; got != 1 {
		t.Errorf("got %d commits, want 1", got)
	}
}

func TestAFullDiskKeepsDeferredWritesAndTakesNoMore(t *testing.T) {
	var free atomic.Uint64
	free.Store(1 << 40)

	s, b := openPatient(t, Options{free: func(string) (uint64, error) { return free.Load(), nil }})
	check(t, deferSet(b, "before", nil))
	free.Store(0)

	refused, unwritten := deferSet(b, "after", nil), s.CommitDeferred(Durable)
	if !errors.Is(refused, ErrDiskFull) || !errors.Is(unwritten, ErrDiskFull) {
		t.Errorf("got %v and %v, want ErrDiskFull twice", refused, unwritten)
	}

	free.Store(1 << 40)
	check(t, s.CommitDeferred(Durable))
	wantKey(t, afterKill(t, b), "before", true)
	wantKey(t, b, "after", false)
}
