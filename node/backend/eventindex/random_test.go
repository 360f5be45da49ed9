package eventindex

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

// A shortLog has a head beyond the events that it can show.
type shortLog struct {
	memoryLog

	readable uint64
	// err is its answer about the others, which can be nil.
	err error
}

func (l *shortLog) Events(after, to uint64) ([]ledger.Event, error) {
	if after >= l.readable {
		return nil, l.err
	}

	return l.memoryLog.Events(after, min(to, l.readable))
}

func TestALaggingIndexIsRightAsFarAsItCovers(t *testing.T) {
	const owners = 5

	store, err := storage.Open(t.TempDir(), storage.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()

	random := rand.New(rand.NewPCG(testseed.One(t, 1), 0))
	log := &shortLog{}
	x := New(store, log)

	for range 100 {
		for range random.IntN(4) {
			log.memoryLog = append(log.memoryLog, byte(1+random.IntN(owners)))
		}

		log.readable += random.Uint64N(uint64(len(log.memoryLog)) - log.readable + 1)
		log.err = []error{nil, errors.New("the disk fails")}[random.IntN(2)]

		if random.IntN(4) == 0 { // A start checks the stored index against the log's head.
			log.readable = uint64(len(log.memoryLog))
			x = New(store, log)
		}

		updateFrom(t, x, log)

		owner := byte(1 + random.IntN(owners))
		last := random.Uint64N(log.readable + 3)
		want := uint64(1 + bytes.LastIndexByte(log.memoryLog[:min(last, log.readable)], owner))

		if got, err := x.View().LastOfOwner(intent.Key{owner}, last); got != want || err != nil {
			t.Fatalf("owner %d up to event %d: got %d, %v, want %d", owner, last, got, err, want)
		}
	}
}

// updateFrom checks that an index takes what a log shows, and fails instead of spinning at what it lacks.
func updateFrom(t *testing.T, x *Index, log *shortLog) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()

	writes := 0
	err := x.Update(ctx, func(uint64) {
		if writes++; writes > 1 {
			stop()
		}
	})

	isShort := log.readable < uint64(len(log.memoryLog))
	if got := x.View().Covered(); got != log.readable || (err != nil) != isShort || writes > 1 {
		t.Fatalf("got %d events in %d writes, %v, want %d in one, and an error: %t", got, writes, err, log.readable, isShort)
	}
}
