package consensus_test

import (
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/test/sim/enginesim"
)

// The member has not voted on a later slice, so only its votes on the lost one can keep it from proposing another.
func TestALeaderThatLosesItsNewestSliceProposesNoOther(t *testing.T) {
	for who := range 4 {
		s := enginesim.Scenario{
			Nodes: slices.Repeat([]enginesim.Role{{Weight: 1}}, 4), Window: 2 * time.Second,
			MaxIntents: 100, Latency: 2 * time.Millisecond,
			Acts: []enginesim.Act{
				{Kind: enginesim.Pay, At: time.Second},
				{Kind: enginesim.LoseSlices, At: 1500 * time.Millisecond, For: time.Second, Who: who},
				{Kind: enginesim.Partition, At: 1500 * time.Millisecond, For: 3 * time.Second, Who: 1 << who},
			},
		}
		if r := simulate(t.Context(), s, nil); r.Err != nil {
			t.Errorf("member %d loses its slices: %v", who, r.Err)
		}
	}
}
