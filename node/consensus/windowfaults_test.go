package consensus

import (
	"context"
	"crypto/ed25519"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
)

func TestASliceThatIsDecidedDuringItsCheckNeedsNoHealthyWatcher(t *testing.T) {
	s := newSlicer(t, 4)
	id := s.payment(1)
	x, key := s.slice(true), s.leading(0).Key
	proposal := &agreement.Message{Body: x.Body(), Vote: agreement.Vote{
		Kind: agreement.Propose, Instance: x.Instance, Digest: x.Digest(), From: x.Leader,
	}}
	proposal.Sig = intent.Signature(ed25519.Sign(key, proposal.SigningBytes(s.Network)))

	s.vault.SetErr(context.DeadlineExceeded)
	s.do(func() {
		s.receive(Arrival{Message: proposal, At: s.Clock().UnixMilli()})
		s.receive(Arrival{Message: agreement.NewDecided(x.Instance, x.Digest(), s.certificate(x))})
	})
	s.rest()
	s.pass(time.Second)
	s.want("adopted", s.union().Has(id), true)
}

func TestARequestCountsBeforeTheEngineHasFollowedIt(t *testing.T) {
	s := newSlicer(t, 4)
	var objection error
	s.do(func() {
		s.vault.RequestItem(consensustest.Public(consensustest.NewKey("item", 0)), s.rich.Public)
		s.vault.Pass(300 * consensustest.SlotsPerSecond)
		s.advance()
		objection = s.follower.objection
	})
	s.want("it objects to intents", objection != nil, true)
}

func TestAWindowThatTheNodeHasSkippedIsNotReportedAsVoid(t *testing.T) {
	s := newSlicer(t, 4)
	s.confirm(1)
	heights, stop := s.HeightEvents.Subscribe()
	defer stop()

	s.do(func() {
		s.perform(s.machine.Close(&ledger.Header{Instance: ledger.Instance{Height: 9}}))
		s.announce()
		s.HeightEvents.Publish(HeightEvent{Height: 9, Kind: Settled})
	})
	if got := <-heights; got.Kind != Settled {
		t.Fatalf("got event %v of height %d, want none before the settled one", got.Kind, got.Height)
	}
}

func TestTheTimeOfAnEmptySliceExpiresNothing(t *testing.T) {
	s := newSlicer(t, 4)
	empty := s.slice(false)
	empty.Time = network.MaxTime
	s.certify(empty)

	id := s.payment(1)
	var code intent.Code
	s.do(func() {
		s.sweep(s.Clock())
		e, _ := s.Pool.Get(id)
		code = e.Code
	})
	if code != "" {
		t.Fatalf("the payment waits as %s, want no reason", code)
	}
}

func TestALeaderPinsTheBundlesOfItsSliceBeforeItIsDecided(t *testing.T) {
	s := newSlicer(t, 4)
	s.payment(1)
	x := s.slice(true)
	for x.Leader != s.Self { // the leader of a slice leads the next
		x.View++
		x.Leader = consensustest.Public(s.leading(x.View).Key)
	}
	s.certify(x)

	id := s.payment(2)
	var bundle ledger.CID
	s.wait("it proposes", func() bool {
		s.do(func() {
			for _, p := range s.machine.Status().Proposals {
				bundle = executed(p).Blocks()[0]
				s.upkeep.forget([]intent.ID{id}) // as an eviction does
			}
		})
		return bundle != ""
	})

	s.must(s.blocks.DeleteUnpinned(t.Context(), bundle))
	if _, err := s.blocks.Get(t.Context(), bundle); err != nil {
		t.Fatalf("the bundle after its intent has left the pool: got %v, want it kept", err)
	}
}
