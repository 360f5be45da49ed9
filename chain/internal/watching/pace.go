package watching

import (
	"math"
	"time"

	"github.com/phantom-paradox/paradox/network"
)

// A watcher with a subscription polls at one of three paces. It is fast (Config.Poll) while it
// waits for something that no notification will announce, idle while its subscription is trusted
// and nothing is expected, and calm otherwise.
const (
	// idlePoll leaves a node well inside a plan of a million calls a month.
	idlePoll = 20 * time.Second
	// calmPolls is the calm interval as a multiple of the fast one. It is at most maxCalmPoll.
	calmPolls   = 16
	maxCalmPoll = 5 * time.Second
	// maxHurry is how long the fast pace lasts without a new event.
	maxHurry = time.Minute
	// pollsPerDelay is the least number of polls per withdraw delay on a network with a window.
	pollsPerDelay = 8
	// measureSlots is over how many slots their length is measured at least.
	measureSlots = 32
)

// pace is the state from which a watcher decides when to poll next.
type pace struct {
	hurried time.Time // hurried is when the fast pace began, and zero while nothing calls for it.
	changed time.Time // changed is when a poll last found a new event.
	open    bool      // open is set if the last poll left a question open (see noteOpen).
	failed  bool      // failed is set if the last poll failed.
	live    bool      // live is set if the subscription stood when the last poll began.
	// owed is the slot that a notification must reach before the subscription is trusted: an event
	// has happened since then, and a connection that stays open can still deliver nothing.
	owed uint64

	// slotLength is measured by the local clock from one mark to the next, and is 0 until then.
	slotLength time.Duration
	markSlot   uint64
	marked     time.Time
}

// A progress is what a watcher knows before or after a poll.
type progress struct {
	event, slot uint64
	live        bool
}

// A situation is what the pace depends on.
type situation struct {
	Facts
	progress

	newestSlot uint64 // newestSlot is that of the newest event.
	doubtful   bool   // doubtful is set while the watcher has an error, or the sources show a stale slot.
}

// notePoll records the result of a poll that has ended at a time.
func (p *pace) notePoll(at time.Time, before, now progress, failed bool) {
	if now.slot >= p.markSlot+measureSlots || now.slot < p.markSlot {
		if p.markSlot > 0 && now.slot > p.markSlot {
			p.slotLength = min(at.Sub(p.marked)/time.Duration(min(now.slot-p.markSlot, math.MaxInt32)), usualSlot)
		}

		p.markSlot = now.slot
		p.marked = at
	}

	if now.event > before.event {
		p.hurried = time.Time{}
		p.changed = at

		if p.live && before.live && before.slot > 0 {
			p.owed = before.slot + 1
		}
	}

	p.live = before.live
	p.failed = failed
}

// pause returns how long after the last poll the next one is due. On a network with a window, a
// member confirms nothing once its view is half a withdraw delay old, so the pause stays far below.
func (p *pace) pause(cfg *Config, at time.Time, now situation) time.Duration {
	pause := p.pauseOfPace(cfg, at, now)
	if f := cfg.File; f.Params.Slice != 0 {
		return min(pause, max(cfg.Poll, time.Duration(min(f.WithdrawDelay, 1<<20))*time.Second/pollsPerDelay))
	}
	return pause
}

// pauseOfPace returns the pause of the pace that the watcher's state calls for.
func (p *pace) pauseOfPace(cfg *Config, at time.Time, now situation) time.Duration {
	if !now.Subscribed {
		return cfg.Poll
	}

	trusted := p.live && now.live && now.Heard >= p.owed

	unsettled := p.failed || p.open || now.doubtful || now.Heard > now.slot
	waits := unsettled || (now.Expected && (!trusted || now.Heard == 0))

	// A height counts a deposit only when it is a cut margin old, which only a poll shows.
	ripe := now.newestSlot + cfg.File.Params.CutMargin
	if !waits && (now.event == 0 || now.slot >= ripe) {
		p.hurried = time.Time{}
		if trusted && !now.Expected && !p.limitsRun(cfg.File, at) {
			return max(idlePoll, cfg.Poll)
		}
		return cfg.calmPoll()
	}

	if p.hurried.IsZero() {
		p.hurried = at
	}
	switch {
	case at.Sub(p.hurried) >= maxHurry:
		return cfg.calmPoll()
	case waits:
		return cfg.Poll
	}
	// The estimate errs on the early side, since a late poll delays payments.
	left := time.Duration(min(ripe-now.slot, network.MaxCutMargin)) * p.slotLength * 3 / 4
	return min(max(left, cfg.Poll), cfg.calmPoll())
}

// calmPoll returns the time between two polls at the calm pace.
func (c *Config) calmPoll() time.Duration {
	return max(min(calmPolls*c.Poll, maxCalmPoll), c.Poll)
}

// limitsRun reports whether the vault has time limits that an idle poll would miss altogether, and
// they have not passed since the last event. The cluster's clock shows whole seconds.
func (p *pace) limitsRun(f *network.File, at time.Time) bool {
	limits := time.Duration(min(f.WithdrawDelay+f.DropTime, 1<<20)+2) * time.Second
	return limits <= idlePoll && at.Sub(p.changed) < limits
}
