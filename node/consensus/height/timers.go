package height

import (
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
)

// A view without a proposal ends only if its leader had something to propose. Otherwise an idle round would
// walk through views, each longer than the one before, and the next payment would wait that long for a
// leader that is offline.

type timer struct {
	agreement.Timer
	after time.Duration
	at    time.Time
}

// timers has the agreement's timers.
type timers struct {
	running []timer
	// resting is set if the round was idle at the last look, so that its view's timer stands still.
	resting bool
}

// awaitsProposal reports whether the agreement is in a view that has no proposal yet, and has no lock.
func (r *round) awaitsProposal(view uint32) bool {
	s := r.agreement.Status()
	return s.View == view && (s.Phase == agreement.PhaseWaiting || s.Phase == agreement.PhaseBuilding) && !s.Locked
}

// isIdle reports whether the round has nothing to decide.
func (r *round) isIdle(f *Facts) bool {
	return (f.nothingWaits() || r.subject.isRefused(f)) && r.awaitsProposal(r.agreement.Status().View) && !r.closes(f)
}

// rest lets the view last its full time from the end of idleness.
func (r *round) rest(f *Facts) {
	idle := r.isIdle(f)
	for i, t := range r.running {
		if t.Kind == agreement.ViewTimer && (idle || r.resting) {
			r.running[i].at = f.Now.Add(t.after)
		}
	}

	r.resting = idle
}

func (r *round) whenToFire(*Facts) time.Time {
	at := Never()
	for _, t := range r.running {
		at = earliest(at, onlyIf(t.Kind != agreement.ViewTimer || !r.resting, t.at))
	}
	return at
}

func (r *round) fireTimers(f *Facts) {
	all := r.running
	r.running = slices.DeleteFunc(slices.Clone(all), func(t timer) bool { return f.has(t.at) })
	for _, t := range all {
		switch {
		case !f.has(t.at):
		case t.Kind == agreement.ViewTimer:
			r.expire(f, t)
		default:
			r.fire(t.Timer)
		}
	}
}

// expire ends a view whose time is over, unless nothing could have been selected in it: asks that no wallet
// buys, or payments without funds. The view then lasts its full time anew.
func (r *round) expire(f *Facts, t timer) {
	if !r.awaitsProposal(t.View) || r.closes(f) || r.subject.mayBeEmpty(f) {
		r.fire(t.Timer)
		return
	}

	switch op := r.subject.open(f); {
	case op == nil:
		r.fire(t.Timer)
	case r.last.staysEmpty(f):
		r.restart(t)
	default:
		r.emit(DryRun{Opening: op, Exact: true, attempt: newAttempt(f), expired: &t})
	}
}

func (r *round) restart(t timer) {
	t.at = r.now.Add(t.after)
	r.running = append(r.running, t)
}

func (r *round) fire(t agreement.Timer) {
	r.feed(func() []agreement.Effect { return r.agreement.Fired(t) })
}
