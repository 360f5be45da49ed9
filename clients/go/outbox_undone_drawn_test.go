package client

import (
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/phantom-paradox/paradox/internal/testseed"
)

func TestAnUndoingNeedsADenialAndNoConfirmation(t *testing.T) {
	for seed := range testseed.Range(t, 0, 20) {
		random := rand.New(rand.NewPCG(seed, 0))
		nodes := []string{"well", "confirming", "frozen", "failing", "lagging", "starting", "pruned", "limiting"}
		random.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
		nodes = nodes[:1+random.IntN(4)]

		want := Settled
		if slices.Contains(nodes, "well") && !slices.Contains(nodes, "confirming") {
			want = Pending
		}

		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			first := p.pay("rent")
			p.settleAndUndo(first, "rent")
			p.recheckAt("rent", nodes...)

			if got := p.pay("rent"); got.State != want || got.Signed.Sig != first.Signed.Sig {
				t.Errorf("at %s: got %q, %v, want the first intent as %s", nodes, got.State, got.Err, want)
			}
		})
	}
}
