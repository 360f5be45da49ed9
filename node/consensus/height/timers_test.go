package height

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
)

func TestAnIdleRoundStaysInItsViewWithoutAWakeUp(t *testing.T) {
	n := newNode(t, 3)
	n.start()
	n.pass(time.Hour)
	if s := n.Status(); s.Started.IsZero() || s.View != 0 || !n.wake.Equal(Never()) {
		t.Errorf("got view %d since %s and the wake-up %s, want view 0 and none", s.View, s.Started, n.wake)
	}
}

func TestAViewLastsItsTimeFromTheEndOfIdleness(t *testing.T) {
	n := newNode(t, 3)
	n.start()
	n.facts.Pool.Free = 1
	n.pass(time.Hour)
	if want := n.facts.Now.Add(n.Timing.View + n.Timing.BuildTime); !n.wake.Equal(want) {
		t.Errorf("got the wake-up %s, want %s", n.wake, want)
	}
}

func TestAViewEndsOnlyIfSomethingCanBeSelected(t *testing.T) {
	for selectable, want := range []uint32{0, 1} {
		n := newNode(t, 3)
		n.start()
		n.facts.Pool.Free = 1
		n.pass(0)
		n.pass(time.Hour)

		run := asked[DryRun](n, 1)[0]
		n.after(n.DryRan(n.facts.Now, run, Selection{Selectable: selectable}))
		if got := n.Status().View; got != want || !run.Exact {
			t.Errorf("%d selectable: got view %d, exact %t; want view %d, exact", selectable, got, run.Exact, want)
		}
	}
}

// A change of the members that needs the vote of a member that says nothing costs one view. Then it waits
// until that member is heard again.
func TestAHungApproverCostsOneView(t *testing.T) {
	n := newNode(t, 3)
	n.propose(n.File.Members[:3])
	n.hear(1, &agreement.Message{Vote: agreement.Vote{Kind: agreement.RoundChange, View: 1}})
	n.effects = nil
	n.pass(time.Hour)

	hung := consensustest.Public(n.keyOf(2))
	if got := asked[Mark](n, 1)[0]; got.Member != hung || got.Until <= n.facts.Now.Unix() {
		t.Errorf("got %+v, want %s marked as hung", got, hung)
	}

	n.hear(2, &agreement.Message{Vote: agreement.Vote{Kind: agreement.RoundChange, View: 1}})
	if got := asked[Mark](n, 2)[1]; got.Member != hung || got.Until != 0 {
		t.Errorf("got %+v, want %s marked as taking part", got, hung)
	}
}
