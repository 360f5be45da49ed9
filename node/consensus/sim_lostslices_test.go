package consensus_test

import (
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/node/consensus/internal/sim"
)

// The member has not voted on a later slice, so only its votes on the lost one can keep it from proposing another.
func TestALeaderThatLosesItsNewestSliceProposesNoOther(t *testing.T) {
	for who := range 4 {
		s := sim.Scenario{
			Nodes: slices.Repeat([]sim.Role{{Weight: 1}}, 4), Window: 2 * time.Second,
			MaxIntents: 100, Latency: 2 * time.Millisecond,
			Acts: []sim.Act{
				{Kind: sim.Pay, At: time.Second},
				{Kind: sim.LoseSlices, At: 1500 * time.Millisecond, For: time.Second, Who: who},
				{Kind: sim.Partition, At: 1500 * time.Millisecond, For: 3 * time.Second, Who: 1 << who},
			},
		}
		if r := simulate(t.Context(), s, nil); r.Err != nil {
			t.Errorf("member %d loses its slices: %v", who, r.Err)
		}
	}
}
