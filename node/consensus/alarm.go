package consensus

import "time"

// The engine sleeps until something arrives or a moment comes that it waits for. After every input,
// advance does what is due. A step that has to wait finds that out with reached, which also sets the
// alarm, so no wait can lack its wake-up.

// advance does what is due, and sets the alarm for the next moment at which something is.
func (e *Engine) advance() {
	if e.failed != nil {
		return
	}

	now := e.Clock()
	e.alarm = time.Time{}
	if now.Unix() != e.tick.swept {
		e.tick.swept = now.Unix()
		e.doChores(now)
	}

	e.ripen(now)
	e.maybeApprove(now)
	e.fire(now)
	e.rebuild()
	e.maybeStart(now)
	e.skipAbsentLeader(now)
	e.pollMembers(now)
	e.fetchSlices(now)

	e.awaitTimers()
	if e.hasChores() {
		e.wakeAt(time.Unix(now.Unix()+1, 0))
	}
}

// reached reports whether a moment has come. If it has not, the engine wakes when it does.
func (e *Engine) reached(now, at time.Time) bool {
	if now.Before(at) {
		e.wakeAt(at)
		return false
	}
	return true
}

// wakeAt makes the engine call advance at a moment, or earlier. The next advance forgets it.
func (e *Engine) wakeAt(at time.Time) {
	if e.alarm.IsZero() || at.Before(e.alarm) {
		e.alarm = at
	}
}

// doChores does what depends on the times in intents, which are whole seconds, and retries what has
// failed.
func (e *Engine) doChores(now time.Time) {
	e.recheckIfDue(now)
	e.sweep(now)
	e.noteHeldBack()
	e.follow()
	e.lookForMembers(now)
	e.deleteUnused()
	e.retryHeld()
}

// hasChores reports whether the next second can bring work although nothing arrives.
func (e *Engine) hasChores() bool {
	r := e.round
	if r == nil || e.sync.behind || e.skipped() || e.sync.unread || e.VoteLog.Incomplete() {
		return true
	}
	return len(r.held) > 0 || len(e.unused) > 0 || e.Pool.Stats().Intents > 0 || opensRequests(e.gate)
}
