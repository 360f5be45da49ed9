package consensus_test

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/node/consensus/internal/sim"
)

// play runs acts on a sound network of four members, under several seeds.
func play(t *testing.T, seeds uint64, acts ...sim.Act) {
	t.Helper()

	for seed := range testseed.Range(t, 0, seeds) {
		s := sim.Scenario{
			Seed: seed, Nodes: []sim.Role{{Weight: 1}, {Weight: 1}, {Weight: 1}, {Weight: 1}},
			MaxIntents: 100, Latency: 10 * time.Millisecond, Acts: acts,
		}
		if r := simulate(t.Context(), s, nil); r.Err != nil {
			t.Errorf("seed %d: got %v, want no broken invariant", seed, r.Err)
		}
	}
}

func TestAFailedReadOfTheStateEndsNoVoting(t *testing.T) {
	t.Parallel()
	play(t, 4,
		sim.Act{Kind: sim.FailReads, For: 2 * time.Second},
		sim.Act{Kind: sim.FailReads, For: 2 * time.Second, Who: 1},
		sim.Act{Kind: sim.Deposit},
		sim.Act{Kind: sim.Pay, At: 2 * time.Second})
}

func TestAHeightFromAPeerIsPinnedDurablyWhenItIsMerged(t *testing.T) {
	t.Parallel()
	play(t, 1,
		sim.Act{Kind: sim.Crash, For: 8 * time.Second},
		sim.Act{Kind: sim.Pay, At: time.Second})
}
