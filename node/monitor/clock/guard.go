package clock

import (
	"errors"
	"fmt"
	"sync"
	"time"
)

// A header's time never goes back, so one that is far ahead expires every payment until then. A node therefore
// believes its wall clock only as far as another source bears it out (docs/spec/round.md).

const (
	// MaxLead is how far the wall clock may be ahead of the source that bears it out. Solana's finalised clock
	// is about 15 s old.
	MaxLead = 30 * time.Second
	// UnknownLag is how far Solana's clock may lag for a node that has never measured that. It is below the
	// hour by which a wrong time zone shifts a clock.
	UnknownLag = 30 * time.Minute
	// longestSlip is how long a step back to Solana's clock can be undone. Solana's clock may be the one that is
	// wrong, so only a step that lasts counts as a correction.
	longestSlip = 30 * time.Minute
)

// The reasons why a Guard doubts the wall clock.
var (
	// ErrJumped means that the wall clock has jumped ahead. The guard's time follows the monotonic clock meanwhile.
	ErrJumped = errors.New("this machine's clock has jumped ahead")
	// ErrUnconfirmed means that no source has borne out the wall clock since the start.
	ErrUnconfirmed = errors.New("nothing has confirmed this machine's clock since the start")
)

// GuardConfig has what a Guard needs. All fields are required.
type GuardConfig struct {
	// Read returns the wall clock, and the monotonic time since any fixed moment. See [System].
	Read func() (wall time.Time, uptime time.Duration)
	// Lag is what Remember was last given, or UnknownLag.
	Lag time.Duration
	// Remember stores how far Solana's clock lags, for the next start.
	Remember func(lag time.Duration)
}

// System returns the function that reads this machine's clocks.
func System() func() (wall time.Time, uptime time.Duration) {
	began := time.Now()

	return func() (time.Time, time.Duration) {
		now := time.Now()
		return now, now.Sub(began)
	}
}

// A Guard is the clock of a node. It is safe for concurrent use. A nil Guard doubts nothing and ignores what it is
// told, but has no time.
type Guard struct {
	cfg GuardConfig

	mu sync.Mutex
	// anchor is the last reading that a source has borne out. It is zero until the first.
	anchor reading
	// former is the time by the anchor before the last step back, at the moment of that step, or zero.
	former reading
	// cluster is the newest time that Solana has shown, or zero. lag is how far behind it was then, and
	// remembered the same as it is stored.
	cluster         time.Time
	lag, remembered time.Duration
	// denied is set while time servers say that the wall clock is far ahead.
	denied bool
}

type reading struct {
	wall   time.Time
	uptime time.Duration
}

// at returns the time at another reading if the wall clock has not been set in between.
func (r reading) at(other reading) time.Time { return r.wall.Add(other.uptime - r.uptime) }

// lead returns how far one time is ahead of another, without their monotonic parts.
func lead(t, of time.Time) time.Duration { return t.Round(0).Sub(of.Round(0)) }

// NewGuard returns a guard that has not confirmed the wall clock yet.
func NewGuard(cfg GuardConfig) *Guard { return &Guard{cfg: cfg, lag: cfg.Lag, remembered: cfg.Lag} }

func (g *Guard) read() reading {
	wall, uptime := g.cfg.Read()
	return reading{wall, uptime}
}

// judge returns the node's time at a reading, and the doubt about that reading. It anchors a reading that only
// Solana's clock or the former anchor bears out. The caller holds g.mu.
func (g *Guard) judge(r reading) (time.Time, error) {
	anchored := !g.anchor.wall.IsZero()

	switch {
	case anchored && lead(r.wall, g.anchor.at(r)) <= MaxLead:
		return r.wall, nil
	case g.undoesStep(r), !g.cluster.IsZero() && lead(r.wall, g.cluster.Add(g.lag)) <= MaxLead:
		g.anchor = r
		return r.wall, nil
	case anchored:
		return g.anchor.at(r), ErrJumped
	}

	return r.wall, ErrUnconfirmed
}

// undoesStep reports whether the wall clock has returned to where it was before a recent step back.
func (g *Guard) undoesStep(r reading) bool {
	isRecent := !g.former.wall.IsZero() && r.uptime-g.former.uptime <= longestSlip

	return isRecent && lead(r.wall, g.former.at(r)).Abs() <= MaxLead
}

// Now returns the wall clock, or the time by the monotonic clock while the wall clock has jumped ahead.
func (g *Guard) Now() time.Time {
	g.mu.Lock()
	defer g.mu.Unlock()

	now, _ := g.judge(g.read())

	return now
}

// Wall returns the wall clock, whether it is believed or not.
func (g *Guard) Wall() time.Time { return g.read().wall }

// Earliest is Now for what cannot be undone: while the wall clock is unconfirmed, it returns Solana's time, or 1970.
func (g *Guard) Earliest() time.Time {
	g.mu.Lock()
	defer g.mu.Unlock()

	now, doubt := g.judge(g.read())
	if errors.Is(doubt, ErrUnconfirmed) {
		return time.Unix(max(0, g.cluster.Unix()), 0)
	}

	return now
}

// Doubt returns why the wall clock is not believed, or nil. The error wraps ErrJumped or ErrUnconfirmed.
func (g *Guard) Doubt() error {
	if g == nil {
		return nil
	}

	g.mu.Lock()
	defer g.mu.Unlock()

	r := g.read()

	switch now, doubt := g.judge(r); {
	case errors.Is(doubt, ErrJumped):
		return fmt.Errorf("%w by %s", doubt, lead(r.wall, now).Round(time.Second))
	case doubt != nil && !g.cluster.IsZero():
		return fmt.Errorf("%w, and it is %s ahead of Solana's", doubt, lead(r.wall, g.cluster).Round(time.Second))
	default:
		return doubt
	}
}

// Unconfirmed returns the Doubt if that leaves the node without a time that it may sign, and otherwise nil.
func (g *Guard) Unconfirmed() error {
	if doubt := g.Doubt(); errors.Is(doubt, ErrUnconfirmed) {
		return doubt
	}

	return nil
}

// Observe takes the time that Solana shows, in unix seconds; 0 stands for none. Its calls must not overlap.
func (g *Guard) Observe(shown int64) {
	if g == nil || shown == 0 {
		return
	}

	if lag, changed := g.observe(time.Unix(shown, 0)); changed {
		g.cfg.Remember(lag)
	}
}

// observe returns Solana's lag, and whether that has to be stored.
func (g *Guard) observe(shown time.Time) (lag time.Duration, changed bool) {
	g.mu.Lock()
	defer g.mu.Unlock()

	if shown.Equal(g.cluster) {
		return 0, false // its age would count as lag
	}

	g.cluster = shown
	r := g.read()

	if _, doubt := g.judge(r); doubt != nil || lead(shown, r.wall) > MaxLead {
		return 0, false // a wall clock that is ahead or behind measures nothing
	}

	if lead(r.wall, shown) <= MaxLead {
		if before := g.anchor.at(r); lead(before, r.wall) > MaxLead {
			g.former = reading{before, r.uptime}
		}

		g.anchor = r
	}

	g.lag = max(0, lead(r.wall, shown))
	if (g.lag - g.remembered).Abs() < MaxLead/3 {
		return 0, false
	}

	g.remembered = g.lag

	return g.lag, true
}

// Witness takes a time that a wallet or a member has signed, in unix seconds. It can only confirm the wall clock
// after a start, and not against time servers. Without it, a node that has none would stall when Solana's clock has
// fallen behind while the node was off.
func (g *Guard) Witness(signed int64) {
	if g == nil {
		return
	}

	g.mu.Lock()
	defer g.mu.Unlock()

	if !g.anchor.wall.IsZero() || g.denied {
		return
	}

	if r := g.read(); lead(r.wall, time.Unix(signed, 0)).Abs() <= MaxLead {
		g.anchor = r
	}
}

// Measure calls ask, which returns the answer of time servers as [Offset] does, and confirms or denies the wall
// clock by it.
func (g *Guard) Measure(ask func() (time.Duration, error)) (offset time.Duration, err error) {
	if g == nil {
		return ask()
	}

	asked := g.read()
	offset, err = ask()

	g.mu.Lock()
	defer g.mu.Unlock()

	r := g.read()
	ahead := lead(r.wall, asked.at(r).Add(offset))

	g.denied = err == nil && ahead > MaxLead
	if err == nil && ahead.Abs() <= MaxLead {
		g.anchor = r
	}

	return offset, err
}
