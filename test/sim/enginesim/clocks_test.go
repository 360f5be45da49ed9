package enginesim

import (
	"testing"
	"time"
)

func TestReadingsOfAClockAreComparedByTheirUptime(t *testing.T) {
	wall := time.Unix(startTime, 123_456_789)
	before := withUptime(wall, time.Second)
	after := withUptime(wall.Add(-8*time.Hour), 3*time.Second)

	if !before.Round(0).Equal(wall) {
		t.Errorf("wall time: got %v, want %v", before, wall)
	}

	if got := after.Sub(before); got != 2*time.Second {
		t.Errorf("between two readings: got %v, want 2s", got)
	}

	if got := after.Sub(wall); got != -8*time.Hour {
		t.Errorf("since a time without uptime: got %v, want -8h", got)
	}
}
