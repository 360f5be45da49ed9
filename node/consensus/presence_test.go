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

func TestWhenAMemberIsAbsent(t *testing.T) {
	key, start := intent.Key{1}, time.Unix(1000, 0)
	look := func(p presence, connected bool, after time.Duration) presence {
		return p.look([]network.Member{{Key: key}}, func(intent.Key) bool { return connected }, start.Add(after))
	}
	missing := func(rounds int) func(presence) presence {
		return func(p presence) presence {
			p.miss(key, rounds)
			return p
		}
	}
	heardAt := func(p presence, after time.Duration) presence {
		p.hear(key, start.Add(after))
		return p
	}

	const end = time.Minute
	for name, c := range map[string]struct {
		then func(presence) presence
		want bool
	}{
		"a quiet network":   {func(p presence) presence { return look(p, true, end) }, false},
		"a few slow rounds": {missing(absentRounds - 1), false},
		"it hangs":          {missing(absentRounds), true},
		"it is back":        {func(p presence) presence { return heardAt(missing(absentRounds)(p), time.Second) }, false},
		"quick rounds":      {func(p presence) presence { return missing(absentRounds)(heardAt(p, end-time.Second)) }, false},

		"it is down": {func(p presence) presence { return look(p, false, time.Second) }, true},
		"a short break": {
			func(p presence) presence { return look(look(p, true, end-time.Second), false, end) }, false,
		},
		"it is heard through others": {
			func(p presence) presence {
				return look(heardAt(look(p, false, time.Second), 2*time.Second), false, end)
			}, false,
		},
	} {
		p := c.then(heardAt(look(nil, true, 0), 0))
		if got := p[key].absent(start.Add(end)); got != c.want {
			t.Errorf("%s: got absent %t, want %t", name, got, c.want)
		}
	}
}

// leftView0 reports whether the member has sent a round change in the current round.
func (s *slicer) leftView0() (left bool) {
	s.rest()
	s.do(func() {
		left = slices.ContainsFunc(s.said, func(m *agreement.Message) bool {
			return m.Kind == agreement.RoundChange && m.Instance == s.round.inst
		})
	})
	return left
}

// disconnectLeader ends the connection to the leader of view 0, and lets it become absent.
func (s *slicer) disconnectLeader() {
	down := consensustest.Public(s.leading(0).Key)
	s.do(func() { s.Connected = func(member intent.Key) bool { return member != down } })
	s.pass(time.Second)
	s.pass(absentAfter)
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
	s.do(func() {
		s.Connected = func(intent.Key) bool { return true }
		s.timing.View, s.timing.Max = 4*time.Second, 4*time.Second
	})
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
