// Package backoff has the pauses of loops that run until their context ends, such as those that
// restart a process or reconnect. To retry a single call, use a policy of failsafe-go.
package backoff

import (
	"context"
	"time"
)

// Sleep waits for d. It returns ctx.Err() if ctx ends first.
func Sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}

// A Pause begins at First and doubles with each use, up to Longest.
type Pause struct {
	First, Longest time.Duration
	last           time.Duration // 0 before the first use
}

// Peek returns the length of the next pause.
func (p *Pause) Peek() time.Duration { return max(p.First, min(2*p.last, p.Longest)) }

// Next returns the length of the next pause, and doubles the one after it.
func (p *Pause) Next() time.Duration {
	p.last = p.Peek()
	return p.last
}

// Wait sleeps for the next pause. It returns ctx.Err() if ctx ends first.
func (p *Pause) Wait(ctx context.Context) error { return Sleep(ctx, p.Next()) }

// Reset makes the next pause the first again.
func (p *Pause) Reset() { p.last = 0 }
