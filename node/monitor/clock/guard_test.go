package clock_test

import (
	"errors"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/node/monitor/clock"
)

const jump = 8 * time.Hour

// A machine has a guard, and clocks that the test moves.
type machine struct {
	*clock.Guard
	t *testing.T
	// now is the true time. The wall clock is ahead by offset, and Solana's behind by lag.
	now         time.Time
	uptime      time.Duration
	offset, lag time.Duration
	stored      time.Duration
}

// newMachine returns a machine whose node has run for a while, and has seen Solana's clock lag.
func newMachine(t *testing.T, lag time.Duration) *machine {
	t.Helper()

	m := &machine{t: t, now: time.Unix(1_800_000_000, 0), lag: lag, stored: clock.UnknownLag}
	m.restart()
	m.Witness(m.now.Unix())
	m.pass(time.Minute)

	return m
}

func (m *machine) restart() {
	m.Guard = clock.NewGuard(clock.GuardConfig{
		Read: func() (time.Time, time.Duration) { return m.now.Add(m.offset), m.uptime },
		Lag:  m.stored, Remember: func(lag time.Duration) { m.stored = lag },
	})
}

// pass lets time pass, and shows the guard Solana's clock.
func (m *machine) pass(d time.Duration) {
	m.now = m.now.Add(d)
	m.uptime += d
	m.Observe(m.now.Add(-m.lag).Unix())
}

// askServers shows the guard the answer of time servers that are right.
func (m *machine) askServers() {
	if _, err := m.Measure(func() (time.Duration, error) { return -m.offset, nil }); err != nil {
		m.t.Fatal(err)
	}
}

func (m *machine) want(when string, ahead time.Duration, doubt error) {
	m.t.Helper()

	if got := m.Now().Sub(m.now); got != ahead || !errors.Is(m.Doubt(), doubt) {
		m.t.Errorf("%s: got a time %v ahead and the doubt %v, want %v and %v", when, got, m.Doubt(), ahead, doubt)
	}
}

func TestAJumpAheadDoesNotMoveTheTime(t *testing.T) {
	for _, lag := range []time.Duration{0, 15 * time.Second, 2 * jump} {
		for _, offset := range []time.Duration{clock.MaxLead + time.Second, jump} {
			m := newMachine(t, lag)
			m.offset = offset
			m.want("at once", 0, clock.ErrJumped)

			m.pass(24 * time.Hour)
			m.Witness(m.Wall().Unix())
			m.askServers()
			m.want("a day later, whatever a wallet signs", 0, clock.ErrJumped)

			m.offset = 0
			m.want("once the clock is back", 0, nil)
		}
	}
}

func TestAJumpBackIsNotKept(t *testing.T) {
	for _, restarts := range []bool{false, true} {
		m := newMachine(t, time.Hour)
		m.offset = -jump

		if restarts {
			m.restart()
		}

		m.pass(time.Minute)
		m.offset = 0
		m.pass(time.Second)
		m.want("once the clock is back", 0, nil)
	}
}

func TestSolanasLagStopsNothing(t *testing.T) {
	m := newMachine(t, 0)
	m.lag = jump
	m.pass(jump)
	m.want("after a halt of Solana", 0, nil)

	m.pass(time.Second)
	m.restart()
	m.pass(time.Minute)
	m.want("after a restart", 0, nil)
}

func TestASuspendedMachineTakesUpTheTime(t *testing.T) {
	m := newMachine(t, time.Hour)
	m.now = m.now.Add(jump)
	m.pass(time.Second)
	m.want("once Solana's clock is read", 0, nil)

	m.now = m.now.Add(jump)
	m.askServers()
	m.want("once time servers have answered", 0, nil)
}

func TestAClockThatIsAheadAtAStartIsNotConfirmed(t *testing.T) {
	for _, offset := range []time.Duration{time.Minute, jump} {
		m := newMachine(t, 0)
		m.offset = offset
		m.restart()
		m.pass(time.Hour)
		m.Witness(m.now.Unix())
		m.want("with wallets that are right", offset, clock.ErrUnconfirmed)

		if got := m.Earliest(); !got.Equal(m.now) || m.Unconfirmed() == nil {
			t.Errorf("got the earliest time %v and %v, want Solana's, %v, and an error", got, m.Unconfirmed(), m.now)
		}

		m.askServers()
		m.Witness(m.Wall().Unix())
		m.want("with a wallet against time servers", offset, clock.ErrUnconfirmed)

		m.offset = 0
		m.want("once the clock is back", 0, nil)
	}
}

func TestALagThatHasGrownWhileTheNodeWasOffNeedsAnotherSource(t *testing.T) {
	for name, confirm := range map[string]func(*machine){
		"time servers":         (*machine).askServers,
		"a wallet or a member": func(m *machine) { m.Witness(m.now.Unix()) },
	} {
		m := newMachine(t, 0)
		m.lag = jump
		m.restart()
		m.pass(jump + time.Second)
		m.want("before "+name, 0, clock.ErrUnconfirmed)

		confirm(m)
		m.want("after "+name, 0, nil)
	}
}

func TestAShortStepBackToSolanasClockIsNotKept(t *testing.T) {
	const lag = 10 * time.Minute

	m := newMachine(t, lag)
	m.pass(time.Hour)

	m.offset = -lag
	m.pass(time.Minute)

	m.offset = 0
	m.pass(time.Second)
	m.want("once the clock is back", 0, nil)
}

func TestAStepBackThatLastsIsACorrection(t *testing.T) {
	m := newMachine(t, 0)
	m.offset = clock.UnknownLag / 2
	m.stored = clock.UnknownLag
	m.restart()
	m.pass(time.Minute)

	m.offset = 0
	m.pass(time.Second)
	m.pass(time.Hour)

	m.offset = clock.UnknownLag / 2
	m.want("after a later jump to the old error", 0, clock.ErrJumped)
}
