package enginesim

import (
	"time"
	"unsafe"

	"github.com/phantom-paradox/paradox/node/monitor/clock"
)

// A clockStep sets a wall clock wrong until a time of the run.
type clockStep struct {
	by    time.Duration
	lasts period
}

// clock returns the wall clock of the node's machine.
func (n *node) clock() time.Time {
	now := n.w.time().Add(n.role.Skew)
	if n.stepped.lasts.covers(n.w.now) {
		return now.Add(n.stepped.by)
	}

	return now
}

// withUptime returns a wall time with a monotonic reading, as time.Now does, so that comparisons between two of them
// ignore steps of the clock. Package time offers no way to set the two apart, so this writes the fields of a Time.
func withUptime(t time.Time, uptime time.Duration) time.Time {
	const (
		hasMonotonic = 1 << 63
		nanosBits    = 30
	)

	epoch := time.Date(1885, time.January, 1, 0, 0, 0, 0, time.UTC)
	wall := hasMonotonic | uint64(t.Unix()-epoch.Unix())<<nanosBits | uint64(t.Nanosecond())

	fields := (*struct { //nolint:gosec // a test holds the layout
		wall uint64
		ext  int64
	})(unsafe.Pointer(&t))
	fields.wall = wall
	fields.ext = int64(uptime)

	return t
}

// stepClock sets the wall clock wrong. The guard hides a leap from the engine, and lets every other step through.
func (n *node) stepClock(a Act) {
	by := 8 * time.Hour
	if a.Kind == StepClock {
		by = pick(n.w.dice, -8*time.Hour, -20*time.Second, -4*time.Second, 4*time.Second, 20*time.Second)
	}

	n.w.note("the clock of %v steps by %v", n, by)
	n.stepped = clockStep{by: by, lasts: period(n.w.now + a.For)}
}

// newGuard returns the product's guard of the node's clock. There are no time servers.
func (n *node) newGuard() *clock.Guard {
	return clock.NewGuard(clock.GuardConfig{
		Read:     func() (time.Time, time.Duration) { return withUptime(n.clock(), n.w.now), n.w.now },
		Lag:      n.clusterLag,
		Remember: func(lag time.Duration) { n.clusterLag = lag },
	})
}

// clock returns the time that the process believes.
func (p *process) clock() time.Time { return p.Guard.Now() }

// checkTime checks that a decided time, in unix seconds, is not so far ahead that it expires payments for long.
func (c *oracle) checkTime(what string, decided int64) {
	w := c.w
	if lead := time.Unix(decided, 0).Sub(w.time()); lead > w.scenario.Window+clock.MaxLead {
		w.fail("%s has a time that is %v ahead", what, lead)
	}
}
