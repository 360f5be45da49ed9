package rpc

import "time"

// A breaker pauses an endpoint after failuresToOpen failures in a row. After the pause, one trial request decides
// whether there is another. It is given the time, which the breaker of failsafe-go takes from the machine.
type breaker struct {
	rest     time.Duration
	failures int
	until    time.Time // until is the end of the pause, and zero while the endpoint is in use.
	trying   bool      // trying is set while the trial request is under way.
}

// isClosed reports whether all requests may be sent.
func (b *breaker) isClosed() bool { return b.until.IsZero() }

// isOpen reports whether the endpoint is paused, and has not been tried again.
func (b *breaker) isOpen() bool { return !b.isClosed() && !b.trying }

// admit reports whether a request may be sent.
func (b *breaker) admit(now time.Time) bool {
	if b.isOpen() && !now.Before(b.until) {
		b.trying = true

		return true
	}

	return b.isClosed()
}

// succeed counts an answer. One that was under way when the pause began does not end it.
func (b *breaker) succeed() {
	if !b.isOpen() {
		*b = breaker{rest: b.rest}
	}
}

// fail counts a failure. One that was under way when the pause began does not prolong it.
func (b *breaker) fail(now time.Time) {
	b.failures++
	if !b.isOpen() && b.failures >= failuresToOpen {
		b.until = now.Add(b.rest)
		b.trying = false
	}
}
