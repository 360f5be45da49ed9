package consensus_test

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/test/sim/enginesim"
)

// A member is killed between the write of a vote and its flush, sends that vote after its restart, and loses power.
func TestARestoredVoteSurvivesAPowerCut(t *testing.T) {
	t.Parallel()

	for seed := range testseed.Range(t, 0, 48) {
		kill := 500*time.Millisecond + time.Duration(seed%8)*50*time.Millisecond
		s := enginesim.Scenario{
			Seed: seed, Nodes: []enginesim.Role{{Weight: 1}, {Weight: 1}, {Weight: 1}},
			Window: time.Second, MaxIntents: 100, Latency: 200 * time.Millisecond,
			Acts: []enginesim.Act{
				{Kind: enginesim.Pay, At: 500 * time.Millisecond},
				{Kind: enginesim.Crash, At: kill, For: 300 * time.Millisecond, Who: 2},
				{Kind: enginesim.PowerCut, At: kill + 310*time.Millisecond, For: 20 * time.Millisecond, Who: 2},
			},
		}

		if r := simulate(t.Context(), s, nil); r.Err != nil {
			t.Errorf("seed %d: got %v, want a member that keeps its votes", seed, r.Err)
		}
	}
}
