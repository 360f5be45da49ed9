package consensus

import (
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
)

// leftView0 reports whether the member has sent a round change in the current round.
func (s *slicer) leftView0() (left bool) {
	s.rest()
	s.do(func() {
		left = slices.ContainsFunc(s.said, func(m *agreement.Message) bool {
			return m.Kind == agreement.RoundChange && m.Instance == s.machine.Status().Round
		})
	})
	return left
}

// disconnectLeader ends the connection to the leader of view 0, and lets it become absent.
func (s *slicer) disconnectLeader() {
	down := consensustest.Public(s.leading(0).Key)
	s.do(func() { s.Connected = func(member intent.Key) bool { return member != down } })
	s.pass(time.Second)
	s.pass(2 * time.Second)
}

func TestAMemberDoesNotWaitForALeaderThatIsDown(t *testing.T) {
	s := newSlicer(t, 4)
	s.disconnectLeader()
	s.want("it leaves the view while nothing waits", s.leftView0(), false)
	s.take(s.pay(s.poor, s.rich, 5))
	s.pass(testSlice)
	s.want("it leaves the view for a payment without funds", s.leftView0(), false)

	s.pass(testSlice)
	s.payment(1)
	s.wait("it leaves the view of the first slice", s.leftView0)

	x := s.slice(true)
	x.View, x.Leader = 1, consensustest.Public(s.leading(1).Key)
	s.certify(x)
	s.certify(s.slice(false))
	s.wait("it leaves the view of the header", s.leftView0)
}

func TestAMemberThatIsCutOffWaitsForItsLeader(t *testing.T) {
	s := newSlicer(t, 4)
	s.do(func() { s.ConnectedToQuorum = func([]network.Member) bool { return false } })
	s.disconnectLeader()
	s.payment(1)
	s.pass(time.Second)
	s.wait("the round has started", func() bool { return !s.Status.Status().Started.IsZero() })
	s.want("it leaves the view", s.leftView0(), false)
}

func TestALeaderThatHangsCostsOneTimeout(t *testing.T) {
	s := newSlicer(t, 4)
	s.do(func() { s.Connected = func(intent.Key) bool { return true } })
	s.timing.View, s.timing.Max = 4*time.Second, 4*time.Second
	s.restart()
	s.payment(1)
	s.pass(time.Second)
	s.wait("the round has started", func() bool { return !s.Status.Status().Started.IsZero() })
	s.want("it leaves the view before its timeout", s.leftView0(), false)
	s.pass(4 * time.Second)
	s.wait("it leaves the view of the first slice", s.leftView0)

	x := s.slice(true)
	x.View, x.Leader = 1, consensustest.Public(s.leading(1).Key)
	s.certify(x)
	s.certify(s.slice(false))
	s.wait("it leaves the view of the header", s.leftView0)
}
