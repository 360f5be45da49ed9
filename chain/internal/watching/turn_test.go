package watching

import (
	"slices"
	"testing"
	"time"
)

// Otherwise an endpoint with an endless list would delay every event by its turn.
func TestASourceThatHasUsedUpItsTurnIsReplayedLastForTenMinutes(t *testing.T) {
	sources := newTrust(&Config{Sources: []string{"a", "b"}, RetryPause: unreadPause})
	good := []observation{{source: 0}, {source: 1}}

	sources.noteResult(start, 0, errTurnOver)

	if got := sources.newTurn(start, 0).ends.Sub(start); got != 2*time.Minute {
		t.Errorf("got a second turn of %v, want 2m", got)
	}

	sources.resetTurns()

	for after, want := range map[time.Duration][]int{9 * time.Minute: {1, 0}, 10 * time.Minute: {0, 1}} {
		if got := sources.replayOrder(start.Add(after), good, noSource); !slices.Equal(got, want) {
			t.Errorf("after %v: got the order %v, want %v", after, got, want)
		}
	}
}
