package routine

import "time"

// Bounds of the work that wake-ups cause. Their sender is not trusted, and could use up the quota of every endpoint.
const (
	// WakeInterval is the average time between two wake-ups that are followed. It is a quarter of a slot of Solana.
	WakeInterval = 100 * time.Millisecond
	// WakeBurst is how many are followed at once after a quiet time.
	WakeBurst = 16
)

// A Throttle spaces a flood of wake-ups out. Its zero value is ready.
type Throttle struct {
	// rested is when the whole burst is available again.
	rested time.Time
}

// Admit returns when to follow a wake-up that comes now, which is at most WakeInterval later, and counts it.
func (t *Throttle) Admit(now time.Time) time.Time {
	if t.rested.Before(now) {
		t.rested = now
	}

	at := t.rested.Add(-(WakeBurst - 1) * WakeInterval)
	if latest := now.Add(WakeInterval); at.After(latest) { // Timers have done the work of those before it.
		return latest
	}

	t.rested = t.rested.Add(WakeInterval)

	if at.Before(now) {
		return now
	}

	return at
}
