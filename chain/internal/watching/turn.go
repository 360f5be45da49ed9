package watching

import (
	"errors"
	"time"
)

// A source can list transactions that it has made up, without end, and only the end of a replay shows whether it was
// true. So each source has a turn, after which the next one continues the replay. A source's turns double until an
// event is verified, so that a true source gets enough time for a replay of any length.
const (
	// turnPauses is the length of a source's first turn, in RetryPauses: a minute by default.
	turnPauses = 2
	// maxDoublings keeps the length from overflowing. The longest turn lasts six weeks.
	maxDoublings = 16
)

// errTurnOver ends the reading from a source whose turn is over.
var errTurnOver = errors.New("its transactions have not led to the vault's account in time")

// A turn is the time in which one source is replayed. The zero turn is none.
type turn struct {
	source int
	ends   time.Time
}

// isOver reports whether the turn has ended.
func (t turn) isOver(now time.Time) bool { return !t.ends.IsZero() && now.After(t.ends) }

// newTurn returns a source's next turn, which begins now.
func (t *trust) newTurn(now time.Time, source int) turn {
	return t.doubledTurn(now, source, t.sources[source].overruns)
}

// doubledTurn returns a first turn that is doubled so many times. That of an only source never ends.
func (t *trust) doubledTurn(now time.Time, source, times int) turn {
	if t.need() < 2 {
		return turn{source: source}
	}

	length := turnPauses * t.cfg.RetryPause << min(times, maxDoublings)

	return turn{source: source, ends: now.Add(length)}
}

// noteResult notes how reading in a turn has ended.
func (t *trust) noteResult(now time.Time, source int, err error) {
	if errors.Is(err, errTurnOver) {
		t.sources[source].overruns++
		t.sources[source].overran = now
	}

	if _, ok := errors.AsType[*listError](err); ok {
		t.sources[source].unlisted = now
	}
}

// resetTurns gives all sources short turns again, after an event has been verified.
func (t *trust) resetTurns() {
	for i := range t.sources {
		t.sources[i].overruns = 0
	}
}
