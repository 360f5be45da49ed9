package audit

import (
	"context"
	"errors"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus"
)

// A loadingVault cannot be trusted before readyAt. Until then, its backlog shrinks or stays at stuckAt.
type loadingVault struct {
	consensus.Vault

	events  []ledger.Event
	settled uint64

	readyAt time.Time
	isStuck bool
	stuckAt uint64
	// countedAt is when it learns its backlog, which is 0 before.
	countedAt time.Time
}

func newLoadingVault(random *rand.Rand, delay time.Duration) *loadingVault {
	v := &loadingVault{readyAt: time.Now().Add(delay), isStuck: random.IntN(2) == 0, stuckAt: random.Uint64N(2)}
	v.countedAt = time.Now().Add(time.Duration(random.IntN(3)) * poll)
	v.events = make([]ledger.Event, 1+random.IntN(3*eventsAtOnce))

	for i := range v.events {
		if i == 0 || random.IntN(3) == 0 {
			v.settled++
			v.events[i] = ledger.Event{Tag: ledger.EventSettled, Height: v.settled}
		}
	}

	return v
}

func (v *loadingVault) Head() (ledger.Cut, uint64) {
	return ledger.Cut{Number: uint64(len(v.events))}, 0
}

func (v *loadingVault) Events(after, to uint64) ([]ledger.Event, error) {
	if to <= after { // A reader that asks for this would loop for ever.
		return nil, errors.New("the range is empty")
	}

	return v.events[after:to], nil
}

func (v *loadingVault) Err() error {
	if time.Now().Before(v.readyAt) {
		return errors.New("it is reading its history")
	}

	return nil
}

func (v *loadingVault) Backlog() uint64 {
	if time.Now().Before(v.countedAt) {
		return 0
	}

	if v.isStuck {
		return v.stuckAt
	}

	return uint64(time.Until(v.readyAt))
}

func TestSettlementsComeInOrderUnlessTheVaultStalls(t *testing.T) {
	for seed := range testseed.Range(t, 0, 50) {
		synctest.Test(t, func(t *testing.T) { checkSettlements(t, rand.New(rand.NewPCG(seed, 0))) })
	}
}

func checkSettlements(t *testing.T, random *rand.Rand) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	delay := time.Duration(random.IntN(5)) * time.Second
	v := newLoadingVault(random, delay)
	s := settlements{vault: v, timeout: time.Duration(random.IntN(3)) * time.Second}

	if v.isStuck && s.timeout != 0 && s.timeout < delay {
		if _, err := s.await(ctx); !errors.Is(err, ErrNoProgress) {
			t.Fatalf("stuck for %s with a timeout of %s: got %v, want %v", delay, s.timeout, err, ErrNoProgress)
		}

		return
	}

	for before := range random.Uint64N(v.settled + 1) {
		if got, err := s.await(ctx); err != nil || got.Height != before+1 {
			t.Fatalf("got %+v, %v, want the event of height %d", got, err, before+1)
		}
	}

	if got, err := s.newest(ctx); got != v.settled || err != nil {
		t.Fatalf("got the newest height %d, %v, want %d", got, err, v.settled)
	}

	want := errUnsettled
	if s.timeout == 0 {
		want = context.DeadlineExceeded
	}

	if _, err := s.await(ctx); !errors.Is(err, want) {
		t.Fatalf("beyond the newest height: got %v, want %v", err, want)
	}
}
