package node

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/p2p"
)

// A member falsifies each field of its cutoffs for one that has begun at a snapshot. The two go on settling.
func TestMisleadingCutoffsStopNoPayment(t *testing.T) {
	r := newRevokedKey(newCluster(t, 2))
	liar := r.nodes[1].host
	protocol := p2p.Protocol{Name: "cutoffs/1"}
	payer := r.wallet(1, openingFunds)
	payee := r.wallet(2, 0)

	r.seen()

	truth, err := r.nodes[0].host.Request(t.Context(), liar.ID(), protocol, nil)
	r.must(err)

	lies := falsified(rand.New(rand.NewPCG(6, 0)), truth)
	if len(lies) == 0 {
		t.Fatal("got no lies, want some")
	}

	for _, field := range slices.Sorted(maps.Keys(lies)) {
		var isTold atomic.Bool

		liar.Handle(protocol, func(context.Context, peer.ID, []byte) ([]byte, error) {
			isTold.Store(true)

			return lies[field], nil
		})

		r.restore(0)
		r.start(0)
		r.wait("the lie about "+field+" is told", isTold.Load)
	}

	r.settled(r.take(0, r.pay(payer, payee, 1000)))
	r.agreed(2)
}
