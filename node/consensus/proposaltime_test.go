package consensus

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/node/batch"
)

// A pool whose netting takes longer than members forgive: every look at the clock finds it two seconds later. The proposal
// must carry the time at which it leaves.
func TestAProposalThatTakesLongIsTimely(t *testing.T) {
	x := newTraitor(t)
	s := x.Status.Status()
	var looks atomic.Int64
	cfg := x.Executor.Config
	cfg.Clock = func() time.Time { return time.Now().Add(time.Duration(looks.Add(1)) * 2 * time.Second) }
	slow := batch.New(cfg)
	who := x.order[0]
	p, _, err := slow.Build(t.Context(), batch.BuildRequest{Opening: s.Opening, Prover: x.keys[who].VRF, Self: x.File.Members[who].Key})
	if err != nil {
		t.Fatal(err)
	}

	if n := looks.Load(); n < 3 {
		t.Fatalf("only %d looks at the clock: the test shows nothing", n)
	}
	q := &batch.VerificationRequest{Header: p.Header, Body: p.Body, Opening: s.Opening,
		Members: x.File.Members, Order: x.order, Fresh: true,
		Arrived: time.Now().Add(time.Duration(looks.Load()) * 2 * time.Second).UnixMilli()}
	if _, err := slow.Check(t.Context(), q); err != nil {
		t.Fatal(err)
	}
}
