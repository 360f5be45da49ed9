package sim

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

	if got, want := after.Sub(before), 2*time.Second; got != want {
		t.Errorf("between two readings: got %v, want %v", got, want)
	}

	if got, want := after.Sub(wall), -8*time.Hour; got != want {
		t.Errorf("since a time without uptime: got %v, want %v", got, want)
	}
}
