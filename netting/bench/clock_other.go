//go:build !linux

package bench

import "time"

// benchClock names what threadTime measures.
const benchClock = "by the clock: what others run meanwhile is in it"

var began = time.Now()

// threadTime returns wall time where the system does not provide a thread's processor time.
func threadTime() (time.Duration, error) { return time.Since(began), nil }
