package rpc

import (
	"context"
	"errors"
	"time"
)

// A gateway with one bad node behind it refuses a share of the requests at any pace. Slowing down does not help
// there, and a budget that took each refusal for a limit would slow down without end. So a refusal among many
// answers is a stray: only its own request waits. A limit shows itself by refusing many requests in a short run.
const (
	// answersPerStray is how many answers make up for one stray. A lane can have a quarter of its requests refused.
	answersPerStray = 3
	// maxStrays is how many strays can be outstanding. If one request in ten is refused, a lane exceeds that less
	// than once in a million requests.
	maxStrays = 8
	// firstStrays is that number after a lane's first answer, so that a low limit is found as soon as it is met. It
	// grows by one with every maxStrays answers.
	firstStrays = 4
	// futileInterval is a pace that plans allow. If single requests are still refused at it, a limit is not the cause.
	futileInterval = maxInterval / 2
)

// strayPause counts a refusal. If it is a stray, it returns how long its request has to wait, and otherwise 0. It is
// none if the lane has never been answered, or if the endpoint asks for a longer pause than firstPause.
func (l *lane) strayPause(r *limitError) time.Duration {
	if l.answered.IsZero() || r.retryAfter > firstPause {
		return 0
	}

	if l.limited && l.interval >= futileInterval && l.pause == 0 && l.answers >= answersPerStray {
		l.limited = false
		l.interval = 0
	}

	outstanding := l.owed / answersPerStray
	if l.limited || outstanding >= min(firstStrays+l.answers/maxStrays, maxStrays) {
		l.limited = true
		l.owed = 0

		return 0
	}

	l.owed += answersPerStray

	return max(r.retryAfter, leastInterval<<outstanding)
}

// outwaitStray waits as long as a stray refusal asks, and reports whether its request can be repeated before a
// deadline. After any other error it returns true at once.
func (c *cluster) outwaitStray(ctx context.Context, err error, deadline time.Time) bool {
	refusal, ok := errors.AsType[*limitError](err)
	if !ok || refusal.strayPause == 0 || !isRefusal(err) {
		return true
	}

	return c.timeLeft(deadline) > refusal.strayPause && c.sleep(ctx, refusal.strayPause)
}
