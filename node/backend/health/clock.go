package health

import (
	"context"
	"time"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/platform"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/monitor/clock"
	"github.com/phantom-paradox/paradox/wire"
)

// clockEvery is how often time servers are asked: clocks drift by seconds a week.
const clockEvery = 15 * time.Minute

// wrongClockEvery is the same while the clock is wrong or in doubt. It is NTP's usual least interval.
const wrongClockEvery = 64 * time.Second

// WatchClock measures the clock's offset against time servers, every clockEvery, until ctx ends.
func (hm *Monitor) WatchClock(ctx context.Context) error {
	servers := hm.Settings.Clock.NTP
	if len(servers) == 0 {
		return nil
	}
	for {
		offset, err := hm.Guard.Measure(func() (time.Duration, error) { return clock.Offset(ctx, servers) })
		if err != nil && ctx.Err() == nil {
			hm.Logger.Debug("no time server answers", "err", err)
		}

		hm.mu.Lock()
		hm.offset, hm.clockKnown = offset, err == nil
		hm.mu.Unlock()
		if hm.awaitMeasurement(ctx, offset) != nil {
			return nil //nolint:nilerr // The node stops, which is no failure.
		}
	}
}

// awaitMeasurement returns when time servers are to be asked again, after they have shown an offset.
func (hm *Monitor) awaitMeasurement(ctx context.Context, offset time.Duration) error {
	for range clockEvery / wrongClockEvery {
		err := backoff.Sleep(ctx, wrongClockEvery)
		if err != nil || offset.Abs() >= clock.BrokenOffset || hm.Guard.Doubt() != nil {
			return err
		}
	}
	return nil
}

// timesCheck is the check `clock`: the worse of timeCheck and clockCheck. The caller holds hm.mu.
func (hm *Monitor) timesCheck(s *consensus.Status, now time.Time) wire.Check {
	own := hm.clockCheck()
	c, ok := timeCheck(networkTime(s, &hm.File.Params), hm.Vault.Time(), now, hm.Guard.Doubt())
	if ok && (c.Status == wire.Unhealthy || own.Status != wire.Unhealthy) {
		return c
	}
	return own
}

// clockCheck rates the clock's offset. The caller holds hm.mu.
func (hm *Monitor) clockCheck() wire.Check {
	const name = "clock"
	remedy := "Let the machine set its clock by itself: " + platform.Here.SyncClock() +
		"; see docs/runbooks/clock-drift.md."
	off := hm.offset.Abs().Round(time.Millisecond)
	switch {
	case !hm.clockKnown:
		return check(name, wire.Healthy, "not compared with a time server", "")
	case off >= clock.BrokenOffset:
		return check(name, wire.Unhealthy, "off by "+off.String()+": this node disagrees with others on what has expired",
			remedy)
	case off >= clock.MaxOffset:
		return check(name, wire.Degraded, "off by "+off.String(), remedy)
	}
	return check(name, wire.Healthy, "off by "+off.String(), "")
}

// ClockOffset returns how far the true time is ahead of this machine's, if a time server has answered.
func (hm *Monitor) ClockOffset() (offset time.Duration, known bool) {
	hm.mu.Lock()
	defer hm.mu.Unlock()
	return hm.offset, hm.clockKnown
}
