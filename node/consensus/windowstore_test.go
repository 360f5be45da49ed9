package consensus

import (
	"math"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
)

func TestTheBundlesOfAPreparedSliceArePinned(t *testing.T) {
	s := newSlicer(t, 4)
	s.payment(1)
	first := s.slice(true)
	s.want("prepared", s.offer(first), true)

	bundle := first.Bundles[0].Bundle
	s.must(s.Pins.Release(bundle))
	s.do(func() { s.upkeep.forget(executed(s.machine.Status().Proposals[0]).IDs()) })
	s.must(s.blocks.DeleteUnpinned(t.Context(), bundle))
	if _, err := s.blocks.Get(t.Context(), bundle); err != nil {
		t.Fatalf("the bundle after its intent has left the pool: got %v, want it kept", err)
	}
}

func TestTheVotesOfAStoredSliceArePruned(t *testing.T) {
	s := newSlicer(t, 1)
	s.confirmed(s.payment(1))
	first := s.union().Newest()
	s.pass(testSlice)
	s.confirmed(s.payment(2))
	s.rest()

	var held bool
	var err error
	s.do(func() { held, err = s.VoteLog.Committed(first.Instance, 0, first.Digest()) })
	s.must(err)
	s.want("the log has the commit of the first slice", held, false)
}

func TestAFreeHeaderRepeatsTimeThatIsStillAhead(t *testing.T) {
	s := newSlicer(t, 1, func(f *network.File) { f.Params.MaxIntents = 1 })
	s.settled(s.payment(1))
	s.vault.RequestItem(consensustest.Public(consensustest.NewKey("item", 0)), s.rich.Public)
	s.wait("it sees the request", func() bool { return s.Status.Status().Opening.Cut() == s.vault.Cut() })

	op := s.Status.Status().Opening
	var previous ledger.CID
	s.do(func() { previous = s.Engine.settled.batch })
	p, _, err := s.Executor.Build(t.Context(), batch.BuildRequest{
		Opening: op, Prover: s.Prover, Self: s.Self, Previous: previous,
	})
	s.must(err)
	if ahead := time.Unix(p.Header.Time, 0).Sub(s.Executor.Clock()); ahead < testWindow/2 {
		t.Fatalf("the header's time is %v ahead, want most of a window", ahead)
	}

	_, err = s.Executor.Check(t.Context(), &batch.VerificationRequest{
		Header: p.Header, Body: p.Body, Opening: op, Members: s.File.Members, Order: []int{0}, Previous: previous,
		Fresh: true, Arrived: s.Executor.Clock().UnixMilli(),
	})
	if err != nil {
		t.Fatalf("another member's check: got %v, want no error", err)
	}
}

func TestASliceUnparksItsPayees(t *testing.T) {
	s := newSlicer(t, 4)
	release := make(chan struct{})
	leader := s.leading(0)
	s.results <- func() { <-release } // a dry run that finds the payment would be the round's last
	paid := s.payment(1000)
	first := s.sliceBy(leader, true)
	s.Pool.Confirm([]intent.ID{paid}, 1, 0) // as if only the leader had it
	close(release)

	s.take(s.pay(s.poor, s.rich, 500))
	s.pass(2 * testSlice)
	s.wait("the payee is parked", func() bool { return len(s.Pool.Proposable(math.MaxInt64)) == 0 })
	s.certify(first)
	if got := len(s.Pool.Proposable(math.MaxInt64)); got != 1 {
		t.Fatalf("got %d proposable intents, want the payee's", got)
	}
}

func TestADepositCountsOnceItIsOldEnoughWithoutOtherTraffic(t *testing.T) {
	s := newSlicer(t, 1, func(f *network.File) { f.Params.CutMargin = network.MaxCutMargin })
	s.vault.Pass(network.MaxCutMargin)
	s.confirmed(s.payment(1))
	s.pass(testSlice)

	newcomer := s.vault.Wallet(2, 1000)
	s.wait("it sees the deposit", func() bool { return s.Status.Status().Opening.Cut() == s.vault.Cut() })
	id := s.take(s.pay(newcomer, s.poor, 2))
	s.wait("the payment has been tried", func() bool {
		e, _ := s.Pool.Get(id)
		return e.Code != "" || e.Confirmed
	})

	s.vault.Pass(network.MaxCutMargin)
	s.confirmed(id)
}

func TestAMemberIsNotSyncedBeforeItHasRestoredItsSlices(t *testing.T) {
	s := newSlicer(t, 4)
	id := s.confirm(1)

	var restoring *Status
	s.whileOff(func() {
		s.follow()
		s.publish()
		restoring = s.Status.Status()
	})
	s.want("it has the slice at once", restoring.Union.Has(id), false)
	s.want("it is synced without the slice", restoring.Synced, false)

	s.wait("it is synced", func() bool { return s.Status.Status().Synced })
	s.want("it has the slice then", s.union().Has(id), true)
}
