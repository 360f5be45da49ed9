package intent

import (
	"slices"
	"time"
)

// A Period is how often the limit of a standing session renews. With the empty one it never does.
type Period string

// The periods. A month is a calendar month in UTC.
const (
	Minute Period = "minute"
	Hour   Period = "hour"
	Day    Period = "day"
	Week   Period = "week"
	Month  Period = "month"
)

const (
	secondsPerDay = 24 * 3600
	// lastDate is the last second of the year 9999, so that a date in a text has four digits in every language.
	lastDate = 253402300799
)

// Periods returns the periods in the order of their numbers in the state, beginning with the empty one.
func Periods() [6]Period { return [...]Period{"", Minute, Hour, Day, Week, Month} }

// Number returns the period's index in [Periods], or -1 if it is not a period.
func (p Period) Number() int {
	all := Periods()

	return slices.Index(all[:], p)
}

// seconds returns the period's length, or 0 if it has no fixed one.
func (p Period) seconds() int64 {
	switch p {
	case Minute:
		return 60
	case Hour:
		return 3600
	case Day:
		return secondsPerDay
	case Week:
		return 7 * secondsPerDay
	}

	return 0
}

// Boundary returns when period n begins if period 0 begins at start, in unix seconds. A month that lacks the day of
// start takes its last day. The empty period has only start.
func (p Period) Boundary(start, n int64) int64 {
	if p != Month {
		return start + n*p.seconds()
	}

	year, month, day := time.Unix(start, 0).UTC().Date()
	month += time.Month(n)
	lastDay := time.Date(year, month+1, 0, 0, 0, 0, 0, time.UTC).Day()

	return time.Date(year, month, min(day, lastDay), 0, 0, 0, 0, time.UTC).Unix() + start%secondsPerDay
}

// Index returns the number of the period that contains a time, if period 0 begins at start. An earlier time counts as
// period 0.
func (p Period) Index(start, at int64) int64 {
	at = min(at, lastDate)

	switch {
	case at <= start:
		return 0
	case p.seconds() != 0:
		return (at - start) / p.seconds()
	case p != Month:
		return 0
	}

	first := time.Unix(start, 0).UTC()
	now := time.Unix(at, 0).UTC()

	n := int64(now.Year()-first.Year())*12 + int64(now.Month()-first.Month())
	if p.Boundary(start, n) > at {
		n--
	}

	return n
}

// Begin returns when the period that contains a time began, if period 0 begins at start.
func (p Period) Begin(start, at int64) int64 { return p.Boundary(start, p.Index(start, at)) }

// End returns when the period that contains a time is over, if period 0 begins at start. It is 0 for the empty period.
func (p Period) End(start, at int64) int64 {
	if p == "" {
		return 0
	}

	return p.Boundary(start, p.Index(start, at)+1)
}
