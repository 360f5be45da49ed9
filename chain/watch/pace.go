package watch

import (
	"math"
	"slices"
	"sync/atomic"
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
	// expected is set by Expect. The other fields belong to Run's goroutine.
	expected atomic.Bool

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

// Expect tells the watcher whether its user waits for something on chain, such as the settlement of
// a decided height. The watcher then does not fall back to its idle pace. The call is cheap, and
// can be repeated.
func (w *Watcher) Expect(waits bool) {
	if was := w.pace.expected.Swap(waits); waits && !was {
		w.hurry.Notify()
	}
}

// A progress is what a watcher knew before a poll.
type progress struct {
	event, slot uint64
	live        bool
}

// progress returns what the watcher knows now.
func (w *Watcher) progress() progress {
	head, slot := w.Head()
	return progress{head.Number, slot, w.cfg.Subscription != nil && w.cfg.Subscription.isLive()}
}

// notePoll records the result of a poll that began at before.
func (w *Watcher) notePoll(before progress, failed bool) {
	p, now := &w.pace, w.progress()
	if now.slot >= p.markSlot+measureSlots || now.slot < p.markSlot {
		if p.markSlot > 0 && now.slot > p.markSlot {
			p.slotLength = min(time.Since(p.marked)/time.Duration(min(now.slot-p.markSlot, math.MaxInt32)), usualSlot)
		}
		p.markSlot, p.marked = now.slot, time.Now()
	}

	if now.event > before.event {
		p.hurried, p.changed = time.Time{}, time.Now()
		if p.live && before.live && before.slot > 0 {
			p.owed = before.slot + 1
		}
	}
	p.live, p.failed = before.live, failed
}

// pause returns how long after the last poll the next one is due. On a network with a window, a
// member confirms nothing once its view is half a withdraw delay old, so the pause stays far below.
func (w *Watcher) pause() time.Duration {
	pause := w.pauseOfPace()
	if f := w.cfg.File; f.Params.Slice != 0 {
		return min(pause, max(w.cfg.Poll, time.Duration(min(f.WithdrawDelay, 1<<20))*time.Second/pollsPerDelay))
	}
	return pause
}

// pauseOfPace returns the pause of the pace that the watcher's state calls for.
func (w *Watcher) pauseOfPace() time.Duration {
	s, p := w.cfg.Subscription, &w.pace
	if s == nil {
		return w.cfg.Poll
	}
	now, heard := w.progress(), s.heard.Load()
	trusted := p.live && now.live && heard >= p.owed

	unsettled := p.failed || w.Err() != nil || p.open || heard > now.slot || w.lowerPolls > 0
	expected := p.expected.Load()
	waits := unsettled || expected && (!trusted || heard == 0)

	// A height counts a deposit only when it is a cut margin old, which only a poll shows.
	ripe := w.newestSlot() + w.cfg.File.Params.CutMargin
	if !waits && (now.event == 0 || now.slot >= ripe) {
		p.hurried = time.Time{}
		if trusted && !expected && !w.limitsRun() {
			return max(idlePoll, w.cfg.Poll)
		}
		return w.calmPoll()
	}

	if p.hurried.IsZero() {
		p.hurried = time.Now()
	}
	switch {
	case time.Since(p.hurried) >= maxHurry:
		return w.calmPoll()
	case waits:
		return w.cfg.Poll
	}
	// The estimate errs on the early side, since a late poll delays payments.
	left := time.Duration(min(ripe-now.slot, network.MaxCutMargin)) * p.slotLength * 3 / 4
	return min(max(left, w.cfg.Poll), w.calmPoll())
}

// calmPoll returns the time between two polls at the calm pace.
func (w *Watcher) calmPoll() time.Duration {
	return max(min(calmPolls*w.cfg.Poll, maxCalmPoll), w.cfg.Poll)
}

// limitsRun reports whether the vault has time limits that an idle poll would miss altogether, and
// they have not passed since the last event. The cluster's clock shows whole seconds.
func (w *Watcher) limitsRun() bool {
	limits := time.Duration(min(w.cfg.File.WithdrawDelay+w.cfg.File.DropTime, 1<<20)+2) * time.Second
	return limits <= idlePoll && time.Since(w.pace.changed) < limits
}

// noteOpen records whether a poll has left a question open: a source shows an event that is not
// verified yet, or is contradicted and has not been so for long enough to be named.
func (w *Watcher) noteOpen(all, good []observation) {
	ahead := func(s observation) bool { return s.cut.Number > w.verified.number() }
	disputed := func(s observation) bool { n := w.dissentPolls[s.source]; return n > 0 && n < gapPolls }
	w.pace.open = slices.ContainsFunc(good, ahead) || slices.ContainsFunc(all, disputed)
}
