package consensus

import (
	"math/rand/v2"
	"testing"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
)

// countedVault counts the events that are read from it.
type countedVault struct {
	*consensustest.View
	read int
}

func (v *countedVault) Events(after, to uint64) ([]ledger.Event, error) {
	list, err := v.View.Events(after, to)
	v.read += len(list)
	return list, err
}

// newCountedVault returns a vault with a number of events.
func newCountedVault(t *testing.T, events uint64) *countedVault {
	t.Helper()
	file, _ := consensustest.NewNetwork(t, 4, func(*network.File) {})
	v := consensustest.New(file)
	for v.Cut().Number < events {
		v.Deposit(file.Mints[0].Mint, 0, 1)
	}
	return &countedVault{View: v.View()}
}

func TestRecentEventsAreReadOnce(t *testing.T) {
	v := newCountedVault(t, 1000)
	var r recentEvents
	for to := uint64(100); to <= 1000; to += 100 {
		for range 3 {
			checkEvents(t, &r, v, 50, to)
		}
	}
	if v.read != 950 {
		t.Errorf("%d events were read from the vault, want 950: each once", v.read)
	}

	r.forget(400)
	checkEvents(t, &r, v, 400, 1000)
	if v.read != 950 {
		t.Errorf("%d events were read from the vault after the state moved on, want 950: none anew", v.read)
	}
}

// Any range is right, also one that memory does not hold, or holds in part.
func TestRecentEventsAreTheVaults(t *testing.T) {
	v := newCountedVault(t, maxRecentEvents+500)
	random := rand.New(rand.NewPCG(1, 1))
	var r recentEvents
	for range 200 {
		after := random.Uint64N(maxRecentEvents + 500)
		checkEvents(t, &r, v, after, after+1+random.Uint64N(maxRecentEvents+500-after))
		if random.IntN(10) == 0 {
			r.forget(after)
		}
		if len(r.list) > maxRecentEvents {
			t.Fatalf("%d events are in memory, want %d at most", len(r.list), maxRecentEvents)
		}
	}
}

// A vault may know fewer events than it is asked for.
func TestRecentEventsThatTheVaultLacks(t *testing.T) {
	v := newCountedVault(t, 100)
	known := v.Cut().Number
	var r recentEvents
	checkEvents(t, &r, v, 10, 50)
	list, err := r.read(upTo{v, known}, 10, known+20)
	if err != nil || uint64(len(list)) != known-10 {
		t.Errorf("got %d events, %v, want the %d that are known", len(list), err, known-10)
	}
}

// upTo is a vault that knows events up to a number.
type upTo struct {
	Vault
	last uint64
}

func (v upTo) Events(after, to uint64) ([]ledger.Event, error) {
	return v.Vault.Events(after, min(to, v.last))
}

func checkEvents(t *testing.T, r *recentEvents, v Vault, after, to uint64) {
	t.Helper()
	list, err := r.read(v, after, to)
	if err != nil {
		t.Fatal(err)
	}
	if uint64(len(list)) != to-after || list[0].Number != after+1 || list[len(list)-1].Number != to {
		t.Fatalf("after %d up to %d: got %d events from %d on, want %d from %d on", after, to, len(list), list[0].Number, to-after, after+1)
	}
}

func TestManyEventsAreNotReadAtEveryWakeUp(t *testing.T) {
	t.Parallel()
	m := newMember(t, 4)
	m.do(func() {
		for range maxRecentEvents + 2*pageEvents {
			m.vault.Deposit(m.File.Mints[0].Mint, 0, 1)
		}
		m.vault.Pass(m.File.Params.CutMargin)
		m.follow()
		m.proposable()

		counted := &countedVault{View: m.vault}
		m.follower.Vault = counted
		defer func() { m.follower.Vault = m.vault }()
		if m.follow(); m.proposable() == nil || counted.read > 0 {
			t.Errorf("got %d events read again, want none, and an opening to propose on", counted.read)
		}
	})
}
