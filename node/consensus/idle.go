package consensus

import (
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/node/batch"
)

// idle reports whether a round that has begun has nothing to decide: what it began for has expired, and no member is known to be locked
// on anything. A slice is also idle while this node confirms nothing, until the height may close.
func (e *Engine) idle() bool {
	nothing := e.nothingWaits() || e.round.isSlice() && e.objection != nil
	return nothing && e.awaitsProposal(e.round.machine.Status().View) && !e.closes(e.Clock())
}

// awaitsProposal reports whether the machine is in this view, which has no proposal yet, and has no lock.
func (e *Engine) awaitsProposal(view uint32) bool {
	s := e.round.machine.Status()
	return s.View == view && (s.Phase == agreement.PhaseWaiting || s.Phase == agreement.PhaseBuilding) && !s.Locked
}

// fireUnlessIdle makes sure that something can be selected before a view without a proposal ends. If nothing can (asks that no wallet buys, payments
// without funds), the leader had nothing to propose, and the view lasts its full time anew. It returns false if the timer has to fire now.
func (e *Engine) fireUnlessIdle(t timer) bool {
	r, op, began := e.round, e.selectable(), e.Clock()
	if op == nil || !e.awaitsProposal(t.timer.View) || e.closes(began) ||
		!r.isSlice() && (opensRequests(op) || e.changeWaits()) {
		return false
	}

	restart := func() {
		t.at = e.Clock().Add(t.after)
		r.timers = append(r.timers, t)
	}
	if e.knownEmpty() {
		restart()
		return true
	}

	e.startDryRun(r, op, e.Executor.ExactDryRun, func(run batch.DryRun, err error) {
		e.dryRunDone(r, began, run, err)
		if err != nil || run.Selectable > 0 || !e.awaitsProposal(t.timer.View) {
			e.fired(t.timer)
			return
		}
		restart()
	})
	return true
}

// restartView lets the view last its full time from now on. Otherwise an idle round would walk through views, each longer than the one
// before, and the next payment would wait that long for a leader that is offline.
func (r *round) restartView(now time.Time) {
	for i, t := range r.timers {
		if t.timer.Kind == agreement.ViewTimer {
			r.timers[i].at = now.Add(t.after)
		}
	}
}
