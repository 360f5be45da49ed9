package consensus_test

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/test/sim/enginesim"
)

// play runs acts on a sound network of four members, under several seeds.
func play(t *testing.T, seeds uint64, acts ...enginesim.Act) {
	t.Helper()

	for seed := range testseed.Range(t, 0, seeds) {
		s := enginesim.Scenario{
			Seed: seed, Nodes: []enginesim.Role{{Weight: 1}, {Weight: 1}, {Weight: 1}, {Weight: 1}},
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
		enginesim.Act{Kind: enginesim.FailReads, For: 2 * time.Second},
		enginesim.Act{Kind: enginesim.FailReads, For: 2 * time.Second, Who: 1},
		enginesim.Act{Kind: enginesim.Deposit},
		enginesim.Act{Kind: enginesim.Pay, At: 2 * time.Second})
}

func TestAHeightFromAPeerIsPinnedDurablyWhenItIsMerged(t *testing.T) {
	t.Parallel()
	play(t, 1,
		enginesim.Act{Kind: enginesim.Crash, For: 8 * time.Second},
		enginesim.Act{Kind: enginesim.Pay, At: time.Second})
}
