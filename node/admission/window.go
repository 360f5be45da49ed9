package admission

import (
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// A slice takes only what is still valid when its height is due. Submit refuses the rest, which would wait in the pool
// until it expires. Gossip does not: a peer's clock or height may differ, and the pools should agree.

const (
	// sliceMargin is the time that an intent needs to reach a leader and its next slice.
	sliceMargin = 500 * time.Millisecond
	// lifetimeMargin is how many seconds beyond the window cover sliceMargin and the rounding of times to seconds.
	lifetimeMargin = 2
)

// A Window describes the heights of a network that confirms intents. The zero value is that of a network that does not.
type Window struct {
	// Length is the longest time from a height's first slice until it is due.
	Length time.Duration
	// Union returns the slices of the open height, or nil.
	Union func() *ledger.Union
}

// due returns the earliest time, in unix seconds, of a height that can take an intent that arrives now.
func (w Window) due(now time.Time) int64 {
	arrives := now.Add(sliceMargin)
	if u := w.Union(); u != nil && !u.Closed() && u.Time() > arrives.Unix() {
		return u.Time()
	}
	return arrives.Add(w.Length).Unix()
}

// checkWindow refuses an intent that no slice can take because it, its session or its ask ends too soon. What has ended
// already is left to the gate. A lifetime below the window is always refused, so that a program does not work by luck.
func (a *Admitter) checkWindow(s *intent.Signed, now time.Time) error {
	if a.Window.Length == 0 || s.Expires <= now.Unix() {
		return nil
	}

	due, window := a.Window.due(now), int64((a.Window.Length+time.Second-1)/time.Second)
	tooSoon := func(code intent.Code, field, what string) error {
		return &intent.Error{Code: code, Field: field, Detail: fmt.Sprintf(
			"%s before the network's window of %d s ends, so it cannot be confirmed; the least lifetime is %d s",
			what, window, window+lifetimeMargin)}
	}

	switch {
	case s.Expires <= due || s.Expires-s.Created <= window && s.Created <= now.Unix():
		return tooSoon(intent.Expired, "expires", "it expires")
	case s.Kind == intent.Buy && a.askEnds(*s.Ask, now.Unix(), due):
		return tooSoon(intent.UnknownAsk, "ask", "its ask expires")
	case s.Signer != nil && a.Pool.SessionEndsBy(s, due) && !a.Pool.SessionEndsBy(s, now.Unix()):
		return tooSoon(intent.SessionExpired, "signer", "its session ends")
	}
	return nil
}

// askEnds reports whether a pooled ask expires after one time and by another, in unix seconds.
func (a *Admitter) askEnds(id intent.ID, after, by int64) bool {
	ask, ok := a.Pool.FindAsk(id)
	return ok && after < ask.Expires && ask.Expires <= by
}
