package watching

import (
	"errors"

	"github.com/phantom-paradox/paradox/chain/routine"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
)

// A replay that is interrupted can hold hours of reading. A source whose history begins after it would continue it with
// a hole, and so have it discarded. Such a source gets a replay of its own in the spare area, since the interrupted one
// may also be made up.

// noteInterruption keeps the present replay for the sources that can continue it.
func (r *replayer) noteInterruption(cause error) {
	t := r.replaying
	if t != nil && t.area == replayArea && t.advanced && len(r.cfg.Sources) > 1 {
		r.interrupted = t
		r.endedEarly = errors.Is(cause, ErrGap)
	}
}

// giveUp discards the present replay, and an interrupted one that ended in a gap.
func (r *replayer) giveUp() {
	r.replaying = nil
	if r.endedEarly {
		r.interrupted = nil
	}
}

// handOver makes the interrupted replay the present one if a source can continue it, and otherwise puts it aside.
func (r *replayer) handOver(sc *routine.Scope, source int) error {
	t := r.interrupted
	if t == nil {
		return nil
	}

	switch can, err := canContinue(sc, source, t); {
	case err != nil:
		return &listError{error: err}
	case can:
		r.replaying = t
		r.interrupted = nil
	case r.replaying == t:
		r.replaying = nil
	}

	return nil
}

// canContinue reports whether a source's history reaches back to where a replay stands.
func canContinue(sc *routine.Scope, source int, t *replay) (bool, error) {
	if t.source == source {
		return true, nil
	}

	page, err := listPage(sc, ListTransactions{Source: source, Before: t.lastID(), Limit: 1})
	if endpoints.IsUnknownBound(err) || endpoints.IsRejection(err) {
		return false, nil
	}

	return len(page.List) > 0, err
}
