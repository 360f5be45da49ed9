package pages

import (
	"context"
	"time"
)

// dayLayout begins every date, as in web/time.js.
const dayLayout = "2 Jan 2006"

// when returns a time in unix seconds as a date such as "9 Jan 2027, 15:04:05 UTC".
func when(seconds int64) string {
	return time.Unix(seconds, 0).UTC().Format(dayLayout + ", 15:04:05 MST")
}

// minuteOf is [when] without the seconds.
func minuteOf(seconds int64) string {
	return time.Unix(seconds, 0).UTC().Format(dayLayout + ", 15:04 MST")
}

// dayOf returns the day of a time in unix seconds, or "" for 0.
func dayOf(seconds int64) string {
	if seconds == 0 {
		return ""
	}

	return time.Unix(seconds, 0).UTC().Format(dayLayout)
}

// keptSettlements is how many heights' times of settlement a site remembers: those of twenty pages of a history.
const keptSettlements = 20 * pageIntents

// timeOf returns the time that pages show for a height, in unix seconds. With a window, a header has the time at which
// the height was due. One that closes early settles before that, and then has the time of its settlement.
func (s *Site) timeOf(ctx context.Context, height uint64, due int64) int64 {
	if !s.Window || height == 0 {
		return due
	}

	settled, ok := s.settlements.Get(height)
	if !ok {
		round, err := s.Source.Round(ctx, height)
		if err != nil || round.Settlement.Time == 0 {
			return min(due, s.Clock().Unix())
		}

		settled = round.Settlement.Time
		s.settlements.Add(height, settled)
	}

	return min(due, settled)
}
