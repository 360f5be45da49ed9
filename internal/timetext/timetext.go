// Package timetext writes lengths of time and moments for people.
package timetext

import (
	"strings"
	"time"
)

// Duration returns d without trailing zero units: "1h30m" rather than "1h30m0s".
func Duration(d time.Duration) string {
	text := d.String()
	if strings.HasSuffix(text, "m0s") {
		text = strings.TrimSuffix(text, "0s")
	}
	if strings.HasSuffix(text, "h0m") {
		text = strings.TrimSuffix(text, "0m")
	}
	return text
}

// Moment returns Unix seconds as a date and time of day in UTC.
func Moment(unix int64) string { return time.Unix(unix, 0).UTC().Format("2006-01-02 15:04:05 UTC") }

// Seconds is [Duration] for a number of seconds.
func Seconds(n uint64) string { return Duration(time.Duration(n) * time.Second) }
