package settling

import (
	"testing"
	"time"
)

// A transaction that cannot land would otherwise use up the whole turn of the only sound endpoint.
func TestATurnOutlastsAnEarlierTransaction(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)

	for landed, want := range map[bool]time.Duration{true: turnPolls * time.Second, false: 2 * turnPolls * time.Second} {
		j := &Job{turnEnds: now.Add(-time.Second), sent: []sent{{landed: landed}}}
		new(rotation).advance(now, j, time.Second, 3)

		if got := j.turnEnds.Sub(now); got != want {
			t.Errorf("landed %t: got a turn of %v, want %v", landed, got, want)
		}
	}
}
