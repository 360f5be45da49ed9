package consensus

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/network"
)

// nextAlarm returns when the engine would wake by itself, were it not for its chores.
func (m *member) nextAlarm(now time.Time) time.Time {
	m.alarm = time.Time{}
	m.ripen(now)
	m.maybeStart(now)
	return m.alarm
}

func (m *member) waitUntilNoAlarm() {
	m.t.Helper()
	m.wait("the engine has no alarm", func() (none bool) {
		m.do(func() { m.advance(); none = m.alarm.IsZero() })
		return none
	})
}

func TestAnIdleEngineSetsNoAlarm(t *testing.T) {
	t.Parallel()
	m := newMember(t, 1)
	rich, poor := m.wallets()
	m.settled(m.take(m.pay(rich, poor, 1)))
	m.waitUntilNoAlarm()
}

func TestAnIdleRoundSetsNoAlarm(t *testing.T) {
	t.Parallel()
	m := newMember(t, 4)
	m.wallets()
	m.do(m.start)
	m.waitUntilNoAlarm()
}

func TestAViewLastsItsTimeFromTheEndOfIdleness(t *testing.T) {
	t.Parallel()
	m := newMember(t, 4)
	rich, poor := m.wallets()
	m.do(func() {
		m.start()
		m.fire(time.Now())
		m.take(m.pay(rich, poor, 1))

		wake := time.Now().Add(time.Hour)
		m.fire(wake)
		if timers := m.round.timers; len(timers) != 1 || !timers[0].at.Equal(wake.Add(timers[0].after)) {
			t.Errorf("got the timers %+v, want that of the view, running from %s", timers, wake)
		}
	})
}

func TestTheEngineWakesWhenTheFirstBundleIsOldEnough(t *testing.T) {
	t.Parallel()
	m := newMember(t, 4)
	m.wallets()
	m.do(func() {
		clock, first := m.Clock, time.Now().Add(time.Hour)
		defer func() { m.Clock, m.tick.ripening = clock, nil }()
		for i := range 10 * maxRipening {
			m.Clock = func() time.Time { return first.Add(time.Duration(i) * time.Microsecond) }
			m.poolChanged()
		}

		want := first.Add(ms(m.File.Params.BundleAge))
		if got := m.nextAlarm(first); !got.Equal(want) || len(m.tick.ripening) > maxRipening {
			t.Errorf("got the alarm %s and %d moments, want %s and at most %d", got, len(m.tick.ripening), want, maxRipening)
		}
	})
}

func TestTheTickCountsFromTheLastHeader(t *testing.T) {
	t.Parallel()
	m := newMemberOf(t, 1, func(f *network.File) {
		f.Time -= 3600 // the first height is due at once
		f.Params.Tick, f.Params.MaxWait = 1_800_000, 3_600_000
	})
	rich, poor := m.wallets()
	m.settled(m.take(m.pay(rich, poor, 1)))
	rec, err := m.Records.Round(1)
	m.must(err)
	m.take(m.pay(rich, poor, 1))

	var alarm time.Time
	m.wait("the engine waits for the tick", func() bool {
		m.do(func() { alarm = m.nextAlarm(time.Now()) })
		return time.Until(alarm) > time.Minute
	})
	if got, want := alarm.UnixMilli(), rec.Decided+m.File.Params.Tick; got != want {
		t.Errorf("got the next round at %d, want %d", got, want)
	}
}
