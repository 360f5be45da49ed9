package node

import (
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/wire"
)

const clockJump = 8 * time.Hour

// A shifted is the only member of a network, with a wall clock that the test sets.
type shifted struct {
	*cluster
	offset     atomic.Int64
	rich, poor *testWallet
}

// inBothModes runs a test without and with a window. Solana's clock is behind by a lag.
func inBothModes(t *testing.T, lag time.Duration, test func(*shifted)) {
	t.Helper()
	t.Parallel()

	for name, window := range map[string]time.Duration{"without a window": 0, "with a window": time.Second} {
		t.Run(name, func(t *testing.T) {
			s := &shifted{cluster: newClusterWith(t, 1, func(f *network.File) {
				if window > 0 {
					f.Params.SetWindow(window, 1)
				}
			})}
			s.rich = s.wallet(0, 1000)
			s.poor = s.wallet(1, 0)
			s.vault.ShowTime(time.Now().Add(-lag).Unix())

			s.restart(0)
			s.settled(s.take(0, s.pay(s.rich, s.poor, 1)))
			test(s)
		})
	}
}

// restart starts the member with a wall clock that is ahead.
func (s *shifted) restart(ahead time.Duration) {
	s.t.Helper()

	first := s.nodes[0] == nil
	s.halt(0)
	s.offset.Store(int64(ahead))

	began := time.Now()
	cfg := s.config(0, first)
	cfg.clocks = func() (time.Time, time.Duration) {
		return time.Now().Round(0).Add(time.Duration(s.offset.Load())), time.Since(began)
	}

	if err := s.startConfig(0, cfg); err != nil {
		s.t.Fatal(err)
	}

	s.seen()
}

// awaitClockCheck waits until the check `clock` has a state and names something.
func (s *shifted) awaitClockCheck(state wire.HealthState, text string) {
	s.t.Helper()
	s.wait("the check of the clock is "+string(state)+" with "+text, func() bool {
		health, err := s.nodes[0].backend.Health(s.t.Context())

		return err == nil && slices.ContainsFunc(health.Checks, func(c wire.Check) bool {
			return c.Name == "clock" && c.Status == state && strings.Contains(c.Detail, text)
		})
	})
}

// wantUnharmed fails unless the network's time is right, and a waiting payment of the poor wallet settles.
func (s *shifted) wantUnharmed(waiting []intent.ID) {
	s.t.Helper()

	if ahead := time.Until(time.Unix(s.nodes[0].status.Status().State.Time(), 0)); ahead > time.Minute {
		s.t.Fatalf("got a settled time %v ahead, want the present", ahead)
	}

	if e, ok := s.nodes[0].pool.Get(waiting[0]); !ok || e.Code == intent.Expired {
		s.t.Fatalf("the waiting payment: got pooled %t with the reason %q, want it pooled and not expired", ok, e.Code)
	}

	s.settled(append(waiting, s.take(0, s.pay(s.rich, s.poor, 100))...))
	s.awaitClockCheck(wire.Healthy, "")
}

// longLived returns an intent that is still valid after a jump.
func (s *shifted) longLived() *intent.Signed {
	s.rich.Nonce++
	now := time.Now().Unix()

	return s.signAs(s.rich.Key, intent.Intent{
		Kind: intent.Session, From: s.rich.Public, To: &intent.Key{7}, Mint: &s.file.Mints[0].Mint, Nonce: s.rich.Nonce,
		MaxVolume: 1, Actions: []intent.Action{"pay"}, Created: now, Expires: now + 24*3600,
	})
}

func TestPaymentsSettleWhileTheClockHasJumpedAhead(t *testing.T) {
	inBothModes(t, 0, func(s *shifted) {
		waiting := s.take(0, s.pay(s.poor, s.rich, 50))

		s.offset.Store(int64(clockJump))
		s.settled(s.take(0, s.longLived(), s.pay(s.rich, s.poor, 1)))
		s.awaitClockCheck(wire.Degraded, "jumped ahead by 8h")

		s.offset.Store(0)
		s.wantUnharmed(waiting)
	})
}

func TestAStartWithAClockThatIsAheadLeavesNoTrace(t *testing.T) {
	inBothModes(t, 0, func(s *shifted) {
		waiting := s.take(0, s.pay(s.poor, s.rich, 50))

		s.restart(clockJump)
		session := s.take(0, s.longLived())
		s.awaitClockCheck(wire.Degraded, "ahead of Solana's")

		due := s.nodes[0].clock.Now().Add(time.Duration(s.file.Params.MaxWait)*time.Millisecond + 2*time.Second)
		s.wait("a height would be over", func() bool { return s.nodes[0].status.Status().At.After(due) })

		s.offset.Store(0)
		s.settled(session)
		s.wantUnharmed(waiting)
	})
}

func TestPaymentsSettleWhileSolanasClockLags(t *testing.T) {
	inBothModes(t, clockJump, func(s *shifted) {
		s.vault.ShowTime(time.Now().Add(-2 * clockJump).Unix())
		s.restart(5 * time.Minute) // so that the settled header does not confirm the clock
		s.awaitClockCheck(wire.Degraded, "ahead of Solana's")

		payment := s.pay(s.rich, s.poor, 1).Intent
		payment.Created += 5 * 60
		s.settled(s.take(0, s.signAs(s.rich.Key, payment)))
	})
}

func TestHealthNamesANetworkWhoseTimeIsAhead(t *testing.T) {
	inBothModes(t, 0, func(s *shifted) {
		s.vault.ShowTime(time.Now().Add(clockJump).Unix())
		s.restart(clockJump)
		s.settled(s.take(0, s.longLived()))

		s.vault.ShowTime(time.Now().Unix())
		s.restart(0)
		s.awaitClockCheck(wire.Unhealthy, "the network's time is")
	})
}
