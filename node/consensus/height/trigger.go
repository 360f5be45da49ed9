package height

import (
	"time"

	"github.com/phantom-paradox/paradox/agreement"
)

// When a round starts is local, and no rule of validity depends on it (docs/spec/round.md).

// A trigger has the state that decides when a round starts.
type trigger struct {
	// started is zero until this node starts the round or hears that another has. It does not change after that.
	started time.Time
	// byRequest is set if a withdrawal request has started the round.
	byRequest bool
	// selecting is set while a dry run that may start the round runs.
	selecting bool
	// last is the newest selection that made no proposal.
	last selection
	// paidUntil rations dry runs: each moves it on by a quarter of the tick, from no earlier than its start.
	paidUntil time.Time
}

// A Selection is the result of a dry run or a build.
type Selection struct {
	// Selectable is the number of intents that a dry run would take.
	Selectable int
	// RestUntil is the earliest time for the next selection.
	RestUntil time.Time
	Err       error
}

// An attempt is the beginning of a selection.
type attempt struct {
	began time.Time
	// version is that of the pool.
	version uint64
}

func newAttempt(f *Facts) attempt { return attempt{f.Now, f.Pool.Version} }

// A selection is an attempt with its result. The zero value stands for none.
type selection struct {
	attempt
	Selection
}

// isCurrent reports whether the selection has a result, and another would have the same.
func (s *selection) isCurrent(f *Facts) bool {
	return !s.began.IsZero() && s.Err == nil && s.version == f.Pool.Version
}

// isEmpty reports whether a selection would take nothing now.
func (s *selection) isEmpty(f *Facts) bool { return s.isCurrent(f) && s.Selectable == 0 }

// staysEmpty reports whether a selection would take nothing until something arrives.
func (s *selection) staysEmpty(f *Facts) bool { return s.isEmpty(f) && !f.Pool.Ripening }

// hasWork reports whether something waits that a round may be started for, and no dry run is looking at it.
func (r *round) hasWork(f *Facts) bool { return !r.selecting && f.VaultErr == nil && !f.nothingWaits() }

func (r *round) whenToStart(f *Facts) time.Time {
	switch {
	case r.decision != nil || !r.started.IsZero():
		return Never()
	case !r.hasWork(f):
		return r.subject.closesAt(f)
	}
	return earliest(r.subject.closesAt(f), r.subject.startsAt(f))
}

func (r *round) startNow(f *Facts) {
	r.byRequest = !r.closes(f) && f.has(r.requestAt(f))
	r.start()
}

func (r *round) start() {
	r.started = r.now
	r.feed(r.agreement.Start)
}

// whenToDryRun returns when a dry run is due. An observer has no view timer that would make it select again, so
// it goes on with dry runs until it hears a proposal. They give intents their reasons.
func (r *round) whenToDryRun(f *Facts) time.Time {
	waits := r.started.IsZero() || r.place == agreement.Observer && r.awaitsProposal(r.view)
	if r.decision != nil || !waits || !r.hasWork(f) || r.last.isCurrent(f) || r.closes(f) {
		return Never()
	}
	return latest(r.last.RestUntil, r.subject.dryRunAt(f))
}

func (r *round) dryRun(f *Facts) {
	op := r.subject.open(f)
	if op == nil {
		return
	}

	r.selecting = true
	r.paidUntil = latest(r.paidUntil, f.Now).Add(ms(r.params.Tick) / 4)
	if r.window != nil {
		r.window.dryRanAt = f.Now
	}
	r.emit(DryRun{Opening: op, attempt: newAttempt(f)})
}

func (r *round) dryRan(run DryRun, s Selection) {
	r.last = selection{run.attempt, s}
	switch t := run.expired; {
	case t == nil:
		r.selecting = false
	case s.Err != nil || s.Selectable > 0 || !r.awaitsProposal(t.View):
		r.fire(t.Timer)
	default:
		r.restart(*t)
	}
}
