package httpclient

import (
	"testing"
	"time"
)

func TestParseRetryAfter(t *testing.T) {
	now := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

	for header, want := range map[string]time.Duration{
		"0":                             0,
		"7":                             7 * time.Second,
		"99999999999999999999999":       longestRetryAfter,
		"Sat, 01 Jan 2000 00:00:09 GMT": 9 * time.Second,
		"Fri, 31 Dec 1999 23:00:00 GMT": 0,
		"Fri, 31 Dec 9999 23:59:59 GMT": longestRetryAfter,
	} {
		if got, ok := ParseRetryAfter(header, now); got != want || !ok {
			t.Errorf("%q: got %s, %t, want %s, true", header, got, ok, want)
		}
	}

	for _, header := range []string{"", "soon", "-5", "1.5", "99999999999999999999999 bottles"} {
		if got, ok := ParseRetryAfter(header, now); got != 0 || ok {
			t.Errorf("%q: got %s, %t, want 0s, false", header, got, ok)
		}
	}
}

func FuzzParseRetryAfter(f *testing.F) {
	f.Add("4294967295")
	f.Add("Fri, 31 Dec 9999 23:59:59 GMT")
	f.Fuzz(func(t *testing.T, header string) {
		if got, ok := ParseRetryAfter(header, time.Unix(0, 0)); got < 0 || got > longestRetryAfter || !ok && got != 0 {
			t.Errorf("got %s, %t, want 0s to %s, and 0s with false", got, ok, longestRetryAfter)
		}
	})
}
