// Package failurelog decides how a failure that repeats is logged. Much fails in the first minute of a node and passes
// by itself, since its peers start too; a warning about it would only alarm its operator. What lasts is a warning.
package failurelog

import (
	"log/slog"
	"time"
)

// Time is how long a failure may last until it is a warning. Failures that are further apart than this have nothing to do with each other.
const Time = time.Minute

// Failures is the record of one thing that may fail again and again. Its zero value is ready; it is for one goroutine.
type Failures struct {
	first, last time.Time
	told        bool // the newest failure in a row was logged, as kind at level
	kind        string
	level       slog.Level
}

// Record notes a failure. It returns the level at which to log it, and news if no failure of its kind in the same row was logged at this level.
func (f *Failures) Record(at time.Time, kind string) (level slog.Level, news bool) {
	if f.last.IsZero() || at.Sub(f.last) > Time {
		f.first = at
	}
	f.last = at
	if at.Sub(f.first) >= Time {
		level = slog.LevelWarn
	}

	news = !f.told || kind != f.kind || level != f.level
	f.told, f.kind, f.level = true, kind, level
	return level, news
}

// Passed notes a success: the next failure is news again.
func (f *Failures) Passed() { f.told = false }
