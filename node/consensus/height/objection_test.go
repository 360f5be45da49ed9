package height

import (
	"testing"
)

func TestAChainClockBoundsTheTimesOfEvents(t *testing.T) {
	var c ChainClock
	for _, m := range []clockMark{{1, 0}, {3, 100}, {3, 110}, {5, 900}, {8, 130}} {
		c = c.With(m.number, m.time)
	}

	for event, want := range map[uint64]int64{2: 0, 3: 0, 4: 110, 5: 110, 6: 130, 9: 130} {
		if got := c.notBefore(event); got != want {
			t.Errorf("event %d: got %d, want %d", event, got, want)
		}
	}

	for n := range uint64(maxClockMarks) {
		c = c.With(10+n, 200)
	}
	if len(c) != maxClockMarks || c.notBefore(9) != 0 {
		t.Errorf("got %d marks and %d for a forgotten event, want %d and 0", len(c), c.notBefore(9), maxClockMarks)
	}
}
