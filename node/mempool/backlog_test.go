package mempool

import (
	"slices"
	"testing"
)

func TestTheFirstTurnsHaveEveryCancel(t *testing.T) {
	p := open(t, newDisk(), openGate{})
	var last Candidate
	for n := range uint64(20) {
		last = cancel(t, 0, 20-n)
		for _, c := range []Candidate{pay(t, 0, n+1, 1), last} {
			c.Ref = &Ref{Bundle: "one"}
			must(t, p.Add(t.Context(), []Candidate{c}, 1)[0])
		}
	}

	if first, cut := p.FirstTurns(1, 4); len(cut) != 1 || !slices.Contains(candidateIDs(first), last.ID) {
		t.Errorf("got %d candidates and %d wallets cut, want one wallet cut, and the cancel of its first payment, which came last", len(first), len(cut))
	}
}
