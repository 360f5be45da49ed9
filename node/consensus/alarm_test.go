package consensus

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/consensus/height"
)

func (m *member) waitUntilNoAlarm() {
	m.t.Helper()
	m.wait("the engine has no alarm", func() (none bool) {
		m.do(func() { m.step(); none = m.alarm.Equal(height.Never()) })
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

func TestTheEngineWakesWhenTheFirstBundleIsOldEnough(t *testing.T) {
	file, _ := consensustest.NewNetwork(t, 4, func(*network.File) {})
	first := time.Now()
	now := first
	cfg := Config{File: file, Clock: func() time.Time { return now }}
	u := &upkeep{upkeepConfig: cfg.forUpkeep()}
	for range 10 * maxRipening {
		u.poolChanged()
		now = now.Add(time.Microsecond)
	}

	want := first.Add(ms(file.Params.BundleAge))
	if got := u.ripensAt(); !got.Equal(want) || len(u.ripening) > maxRipening {
		t.Errorf("got the alarm %s and %d moments, want %s and at most %d", got, len(u.ripening), want, maxRipening)
	}
}

func TestTheAlarmIsSetForABundleThatAges(t *testing.T) {
	t.Parallel()
	m := newMember(t, 4)
	m.wallets()
	m.waitUntilNoAlarm()
	m.do(func() {
		want := time.Now().Add(time.Hour)
		m.upkeep.ripening = []time.Time{want}
		if m.step(); !m.alarm.Equal(want) {
			t.Errorf("got the alarm %s, want %s", m.alarm, want)
		}
	})
}

func ms(n int64) time.Duration { return time.Duration(n) * time.Millisecond }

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
		m.do(func() { alarm = m.advance() })
		return time.Until(alarm) > time.Minute && !alarm.Equal(height.Never())
	})
	if got, want := alarm.UnixMilli(), rec.Decided+m.File.Params.Tick; got != want {
		t.Errorf("got the next round at %d, want %d", got, want)
	}
}
