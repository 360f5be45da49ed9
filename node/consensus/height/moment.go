package height

import "time"

// A condition on time is the moment from which it holds. "Or" is then the earliest of two moments, and
// "and" the latest.

// always returns a moment that has passed. It is the zero time, which as a moment has no other meaning.
func always() time.Time { return time.Time{} }

// Never returns a moment that does not come. It is later than any time that a header or a slice can have.
func Never() time.Time { return time.Unix(1<<60, 0) }

// onlyIf returns a moment if a condition holds, and never otherwise.
func onlyIf(condition bool, moment time.Time) time.Time {
	if condition {
		return moment
	}
	return Never()
}

func earliest(first time.Time, others ...time.Time) time.Time {
	for _, t := range others {
		if t.Before(first) {
			first = t
		}
	}
	return first
}

func latest(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

func ms(n int64) time.Duration { return time.Duration(n) * time.Millisecond }
