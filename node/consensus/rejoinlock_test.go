package consensus_test

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/test/sim/enginesim"
)

// A member loses its disk while the others are locked. The fourth member does not vote, so the first must rejoin, and
// at times testifies to a newer lock than any that arrives. Drawn seeds rarely come to that.
func TestAMemberRejoinsOnlyWithTheNewestLock(t *testing.T) {
	t.Parallel()

	atCommit := enginesim.Cue{Vote: agreement.Commit, Within: 3 * time.Second}
	rejoins := 0

	for seed := range testseed.Range(t, 0, 24) {
		r := simulate(t.Context(), enginesim.Scenario{
			Seed: seed, MaxIntents: 100, Latency: 10 * time.Millisecond,
			Nodes: []enginesim.Role{{Weight: 1}, {Weight: 1}, {Weight: 1},
				{Weight: 1, Lies: enginesim.FalseStanding | enginesim.Mute}},
			Acts: []enginesim.Act{
				{Kind: enginesim.Pay, At: time.Second},
				{Kind: enginesim.Outage, At: time.Second, For: time.Second, Cue: atCommit},
				{Kind: enginesim.LoseDisk, At: time.Second, For: time.Second / 2, Cue: atCommit},
				{Kind: enginesim.Meddle, At: 40 * time.Second}, // The liar stays until the last act.
			},
		}, nil)
		if r.Err != nil {
			t.Errorf("seed %d: got %v, want no broken invariant", seed, r.Err)
		}

		rejoins += r.Reached[enginesim.RejoinWithLock]
	}

	if rejoins == 0 && !testseed.IsReplay() {
		t.Error("got no rejoin with a lock, want some")
	}
}
