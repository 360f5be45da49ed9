package mempool

import (
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// poolOf returns a pool in which intents have arrived one after the other, and are proposable.
func poolOf(t *testing.T, list ...Candidate) *Pool {
	t.Helper()
	p := open(t, newDisk(), openGate{})
	for n, c := range list {
		c.Ref = &Ref{Bundle: "one", Index: n}
		must(t, p.Add(t.Context(), []Candidate{c}, int64(n+1))[0])
	}
	return p
}

func wantFirstTurns(t *testing.T, p *Pool, share int, list ...Candidate) []ledger.Candidate {
	t.Helper()
	var want []intent.ID
	for _, c := range list {
		want = append(want, c.ID)
	}
	first := p.FirstTurns(0, share)
	if got := candidateIDs(first); !slices.Equal(got, want) {
		t.Fatalf("the first turns for %d: got %v, want %v", share, got, want)
	}
	return first
}

func TestCancelsAndLowNoncesHaveTheFirstTurns(t *testing.T) {
	high, low, cancelled := pay(t, 0, 2, 1), pay(t, 0, 1, 1), cancel(t, 0, 2)
	p := poolOf(t, high, low, cancelled)
	wantFirstTurns(t, p, 1, cancelled)
	wantFirstTurns(t, p, 2, cancelled, low)
	wantFirstTurns(t, p, 3, cancelled, high, low)
}

func TestAnAskComesWithItsCancel(t *testing.T) {
	ask, buy := askAndBuy(t)
	cancelled := cancel(t, 0, ask.Signed.Nonce)
	p := poolOf(t, ask, buy, cancelled)
	wantFirstTurns(t, p, 1, cancelled, ask, buy) // only the buyer has a turn
	wantFirstTurns(t, p, 2, cancelled, ask, buy)
}

func TestAServedWalletGoesToTheEndOfItsLine(t *testing.T) {
	first, other := pay(t, 0, 1, 1), pay(t, 1, 1, 1)
	p := poolOf(t, first, pay(t, 0, 2, 1), other)
	wantFirstTurns(t, p, 1, first)
	p.Reserve([]intent.ID{first.ID}, 1, 10)
	wantFirstTurns(t, p, 1, other)
	p.Release(1)
	wantFirstTurns(t, p, 1, first)
}

func TestBlockedWalletsTakeTurnsInALineOfTheirOwn(t *testing.T) {
	a, b, c := pay(t, 0, 1, 1), pay(t, 1, 1, 1), pay(t, 2, 1, 1)
	p := poolOf(t, a, b, c)
	rejectsFirst := []ledger.Skipped{{Place: 0, Code: intent.Uncovered}, {Place: 1, Code: intent.Deferred}}

	p.Requeue(wantFirstTurns(t, p, 2, a, b), []ledger.Skipped{{Place: 0, Code: intent.Uncovered}, {Place: 1, Code: intent.Uncovered}})
	p.Requeue(wantFirstTurns(t, p, 1, a, c), rejectsFirst)
	p.Requeue(wantFirstTurns(t, p, 1, b, c), rejectsFirst)
	p.Requeue(wantFirstTurns(t, p, 1, a, c), nil)

	p.Forget([]intent.ID{c.ID})
	wantFirstTurns(t, p, 1, a, b) // a is ready again
}
