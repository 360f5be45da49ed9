package storage

import (
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
)

// A startingStore is a store before Options.Started, on a volume whose free space the test sets.
type startingStore struct {
	*Bucket

	free    atomic.Uint64
	started chan struct{}
	// measured gets a value, if it has capacity, whenever a measurement finds no free byte.
	measured chan struct{}
}

func openStarting(t *testing.T) *startingStore {
	t.Helper()

	s := &startingStore{started: make(chan struct{}), measured: make(chan struct{}, 1)}
	s.free.Store(1 << 40)

	store, err := Open(t.TempDir(), Options{Started: s.started, free: func(string) (uint64, error) {
		free := s.free.Load()
		if free == 0 && len(s.measured) == 0 {
			s.measured <- struct{}{}
		}

		return free, nil
	}})
	check(t, err)
	t.Cleanup(func() {
		s.free.Store(1 << 40)
		check(t, store.Close())
	})

	s.Bucket = bucket(t, store, "a")

	return s
}

func (s *startingStore) write() error { return s.Set([]byte("k"), []byte("v"), Buffered) }

func TestOnlyAStartWritesIntoTheReserve(t *testing.T) {
	s := openStarting(t)
	s.free.Store(DefaultMinFree / 2)

	if err := s.write(); err != nil {
		t.Errorf("during the start: got %v, want no error", err)
	}

	close(s.started)

	if err := s.write(); !IsFull(err) {
		t.Errorf("after the start: got %v, want %v", err, ErrDiskFull)
	}
}

func TestAWriteOfAStartWaitsForRoomOrForItsEnd(t *testing.T) {
	for _, getsRoom := range []bool{true, false} {
		s := openStarting(t)
		s.free.Store(0)

		result := make(chan error)
		go func() { result <- s.write() }()

		if <-s.measured; getsRoom {
			s.free.Store(DefaultMinFree)
		} else {
			close(s.started)
		}

		if err := <-result; (err == nil) != getsRoom || IsFull(err) == getsRoom {
			t.Errorf("with room %t: got %v, want %v exactly without room", getsRoom, err, ErrDiskFull)
		}
	}
}

func TestAStartThatWaitsSaysWhy(t *testing.T) {
	var log strings.Builder

	started := make(chan struct{})
	measurements := 0
	s := OpenOn(nil)
	s.log = slog.New(slog.NewTextHandler(&log, nil))
	s.opts.Started = started
	s.space.free = func(string) (uint64, error) {
		if measurements++; measurements == 3 {
			close(started)
		}

		return 0, nil
	}

	if err := s.admitWrite(); !IsFull(err) || strings.Count(log.String(), ErrDiskFull.Error()) != 1 {
		t.Errorf("got %v and the log %q, want %v in both, once", err, &log, ErrDiskFull)
	}
}
