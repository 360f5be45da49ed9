package cli

import (
	"net/url"
	"strconv"
	"time"
)

// A dateRange is the time that --since and --until select. An open end is nil, and until is exclusive.
type dateRange struct{ since, until *time.Time }

// datesOf returns the range of a history's query parameters.
func datesOf(filter url.Values) dateRange {
	bound := func(name string) *time.Time {
		seconds, err := strconv.ParseInt(filter.Get(name), 10, 64)
		if err != nil {
			return nil
		}

		return new(time.Unix(seconds, 0).UTC())
	}

	return dateRange{since: bound("since"), until: bound("until")}
}

// addTo puts the range into a JSON answer.
func (r dateRange) addTo(answer map[string]any) {
	for name, t := range map[string]*time.Time{"since": r.since, "until": r.until} {
		answer[name] = nil
		if t != nil {
			answer[name] = t.Format(time.RFC3339)
		}
	}

	answer["range"] = r.String()
}

// String returns the range in words that leave no doubt about its last day.
func (r dateRange) String() string {
	from, to := "the beginning", "up to now"
	if r.since != nil {
		from = dayOrTime(*r.since)
	}

	if r.until != nil {
		to = "up to, but not including, " + dayOrTime(*r.until)
	}

	return "from " + from + " " + to + ", in UTC"
}

// dayOrTime leaves out the time of day at midnight.
func dayOrTime(t time.Time) string {
	if t.Equal(t.Truncate(24 * time.Hour)) {
		return t.Format(time.DateOnly)
	}

	return t.Format(time.DateTime)
}
