package paymenthistory

import (
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/internal/testseed"
)

// Another home pays once per height, and three nodes lag and prune, each on its own. A fourth claims any height, and
// lists nothing. No honest node's reading may pass for whole while it lacks a payment.
func TestDifferentPruningsHideNoPayment(t *testing.T) {
	testseed.Each(t, 0, 40, func(t *testing.T, seed uint64) {
		synctest.Test(t, func(t *testing.T) { readAmongPrunings(t, rand.New(rand.NewPCG(seed, 0))) })
	})
}

func readAmongPrunings(t *testing.T, random *rand.Rand) {
	names := []string{"liar", "a", "b", "c"}
	nodes := distantNodes{"liar": {}, "a": {}, "b": {}, "c": {}}
	s := nodes.sources(t, names[0], names[1:]...)

	for range 8 {
		nodes["liar"].claims = random.Uint64N(20)

		for _, name := range names[1:] {
			n := nodes[name]
			n.claims += random.Uint64N(3)
			n.set(n.claims, max(n.pruned, random.Uint64N(n.claims+1)))
		}

		var readings []*Facts

		for _, k := range random.Perm(len(names))[:2] {
			(&Facts{Sources: s}).prefer("http://" + names[k])

			readings = append(readings, readAt(t, s, nodes[names[k]]))
		}

		if err := readings[0].StoreShared(readings[1]); err != nil {
			t.Fatal(err)
		}
	}
}

// readAt accounts at the preferred node, and checks that the reading has all of its payments unless it is blind.
func readAt(t *testing.T, s Sources, n *listingNode) *Facts {
	f, err := s.Account(t.Context(), nil, time.Minute)
	if err != nil {
		t.Fatal(err)
	}

	if f.Blind && n.pruned == 0 {
		t.Fatal("got a blind reading of a whole history, want none")
	}

	if got := uint64(len(f.listed)); got < n.height && !f.Blind {
		t.Fatalf("pruned up to %d: got %d of %d payments, want all or a blind reading", n.pruned, got, n.height)
	}

	return f
}
