package httpclient

import (
	"errors"
	"math"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// longestRetryAfter is 68 years, so that a wait fits an int as seconds, and can be added to a time or another wait.
const longestRetryAfter = math.MaxInt32 * time.Second

// ParseRetryAfter returns the wait that a Retry-After header asks for, in seconds or as a date (RFC 9110, 10.2.3).
// For any other text it returns 0 and false. The wait is never negative, but it can last for decades, so the caller
// must bound it.
func ParseRetryAfter(header string, now time.Time) (wait time.Duration, ok bool) {
	// ParseUint returns the largest value of 31 bits for a greater one, without reading the rest of the text.
	seconds, err := strconv.ParseUint(header, 10, 31)
	if err == nil || errors.Is(err, strconv.ErrRange) && strings.Trim(header, "0123456789") == "" {
		return time.Duration(seconds) * time.Second, true //nolint:gosec // It has 31 bits.
	}

	date, err := http.ParseTime(header)
	if err != nil {
		return 0, false
	}

	return min(max(date.Sub(now), 0), longestRetryAfter), true
}
