package consensus

import (
	"errors"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/consensus/height"
)

// lag makes the cluster's clock stand half of the withdraw delay behind the member's.
func (s *slicer) lag() {
	s.vault.SetTime(s.Clock().Unix() - int64(s.File.WithdrawDelay/2))
	s.wait("the status has the objection", func() bool { return errors.Is(s.Status.Status().Objection, ErrOldView) })
}

func TestPaymentsSettleWhileTheClustersClockLags(t *testing.T) {
	s := newSlicer(t, 1)
	s.lag()
	id := s.payment(1)
	s.pass(testTick / 2)
	s.want("closed before the tick", s.union().Closed(), false)
	s.pass(testTick / 2)
	s.wait("the header is free", func() bool { return s.union().Closed() || s.Status.Status().Height == 1 })
	s.pass(testWindow)
	s.settled(id)
	s.rest()
	s.want("a slice follows while nothing waits", s.union().Newest() != nil, false)

	s.vault.SetTime(0)
	s.wait("the objection has ended", func() bool { return s.Status.Status().Objection == nil })
	s.confirmed(s.payment(2))
}

func TestAWindowClosesEarlyForIntentsThatCannotBeConfirmed(t *testing.T) {
	s := newSlicer(t, 1)
	first := s.payment(1)
	s.confirmed(first)
	s.lag()
	second := s.payment(2)
	s.pass(testTick)
	s.settled(first)
	s.want("the second payment waits for the next height", s.Pool.Known(second), true)
}

func TestAMemberThatWillNotConfirmReplacesALeaderThatDoesNotFallBack(t *testing.T) {
	s := newSlicer(t, 4)
	s.timing.View, s.timing.Max = time.Second, time.Second
	s.restart()
	s.lag()
	s.payment(1)

	s.pass(testTick / 2)
	s.pass(time.Second)
	s.want("the view ends before the tick", s.Status.Status().View > 0, false)
	s.pass(testTick / 2)
	s.pass(time.Second)
	s.wait("the view has ended", func() bool { return s.Status.Status().View == 1 })
}

func TestARequestIsAsOldAsTheClustersClockSays(t *testing.T) {
	for name, c := range map[string]struct {
		halt  time.Duration
		slots uint64
		want  error
	}{
		"after a halt":         {5 * time.Minute, 1, ErrOldRequest},
		"after a shorter halt": {4 * time.Minute, 1, nil},
		"after many slots":     {time.Second, 600 * consensustest.SlotsPerSecond, nil},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSlicer(t, 4)
			var got error
			s.do(func() {
				s.vault.SetTime(s.Clock().Unix())
				s.follow()
				s.step()

				s.vault.RequestItem(consensustest.Public(consensustest.NewKey("item", 0)), s.rich.Public)
				s.vault.Pass(c.slots)
				s.micros.Add(c.halt.Microseconds())
				s.vault.SetTime(s.Clock().Unix())
				s.follow()
				s.step()
				got = s.follower.objection
			})
			if !errors.Is(got, c.want) {
				t.Fatalf("got the objection %v, want %v", got, c.want)
			}
		})
	}
}

// An unlistableStore fails every iteration.
type unlistableStore struct{ ledger.MemStore }

func (*unlistableStore) Iterate([]byte, func(key, value []byte) bool) error {
	return errors.New("input/output error")
}

// unlistableGate returns the genesis at the vault's newest event, on a store that cannot list the requests.
func (s *slicer) unlistableGate() *ledger.Opening {
	s.t.Helper()

	state, err := ledger.Load(s.File, &unlistableStore{})
	s.must(err)
	list, err := s.vault.Events(0, s.vault.Cut().Number)
	s.must(err)
	op, err := state.Open(list)
	s.must(err)

	return op
}

func TestAFailedReadOfTheStateHidesNoRequest(t *testing.T) {
	for name, c := range map[string]struct {
		requested bool
		age       time.Duration
		want      error
	}{
		"an old request":  {true, 5 * time.Minute, ErrOldRequest},
		"a young request": {true, 4 * time.Minute, nil},
		"no request":      {false, 5 * time.Minute, nil},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSlicer(t, 4)
			s.do(func() {
				s.vault.SetTime(s.Clock().Unix())
				s.follow()
				s.step()

				if c.requested {
					s.vault.RequestItem(consensustest.Public(consensustest.NewKey("item", 0)), s.rich.Public)
				}
				s.micros.Add(c.age.Microseconds())
				s.vault.SetTime(s.Clock().Unix())
				s.follow()
			})

			gate := s.unlistableGate()
			s.do(func() {
				s.follower.gate, gate = gate, s.follower.gate
				defer func() { s.follower.gate = gate }()

				s.follower.look(false)
				if got := s.follower.objection; !errors.Is(got, c.want) {
					t.Errorf("got the objection %v, want %v", got, c.want)
				}

				idle := &height.Status{InRound: true}
				if s.choresAt(idle).Equal(height.Never()) {
					t.Error("got no alarm, want one to repeat the read")
				}
				if !s.waitsForChain(idle) {
					t.Error("the vault is polled rarely, want frequent polls while a request may be open")
				}
			})
		})
	}
}
