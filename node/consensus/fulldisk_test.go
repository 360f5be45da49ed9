package consensus_test

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/node/consensus/internal/sim"
)

// playFullDisk runs acts on members of equal weight, with and without a window, and wants a situation to come about.
func playFullDisk(t *testing.T, members int, seeds uint64, want string, acts ...sim.Act) {
	t.Helper()

	reached := 0

	for seed := range testseed.Range(t, 0, seeds) {
		s := sim.Scenario{
			Seed: seed, Window: time.Duration(seed%2) * time.Second, MaxIntents: 100, Latency: 10 * time.Millisecond,
			SubmitsOnce: true, Acts: acts,
		}
		for range members {
			s.Nodes = append(s.Nodes, sim.Role{Weight: 1})
		}

		r := simulate(t.Context(), s, nil)
		if r.Err != nil {
			t.Errorf("seed %d: got %v, want no broken invariant", seed, r.Err)
		}

		reached += r.Reached[want]
	}

	if reached == 0 && !testseed.IsReplay() {
		t.Errorf("%s: got no seed that reaches it, want some", want)
	}
}

// Two members need each other's votes, so the payment settles only if the paused one votes again by itself. The
// oracle holds each vote, and each standing, against the flushed disk.
func TestAVoteThatAFullDiskRefusesNeverLeaves(t *testing.T) {
	t.Parallel()

	for _, kind := range []sim.ActKind{sim.FillDisk, sim.CrowdDisk} {
		playFullDisk(t, 2, 16, sim.RoomAgain,
			sim.Act{Kind: sim.Pay, At: time.Second},
			sim.Act{Kind: kind, At: time.Second, For: 3 * time.Second})
	}
}

func TestAHaltThatAFullDiskRefusesStillHolds(t *testing.T) {
	t.Parallel()

	for name, fault := range map[string][]sim.Act{
		"once there is room": {{Kind: sim.FillDisk, At: time.Second, For: 2 * time.Second}},
		"after a later power cut": {
			{Kind: sim.FillDisk, At: time.Second, For: 2 * time.Second},
			{Kind: sim.PowerCut, At: 4500 * time.Millisecond, For: time.Second / 2},
		},
		"after a power cut while the disk is full": {
			{Kind: sim.CrowdDisk, At: time.Second, For: 3 * time.Second},
			{Kind: sim.PowerCut, At: 2500 * time.Millisecond, For: time.Second / 2},
		},
	} {
		t.Run(name, func(t *testing.T) {
			playFullDisk(t, 4, 2, sim.Resumed, append(fault,
				sim.Act{Kind: sim.CopyKey, At: 2 * time.Second},
				sim.Act{Kind: sim.Pay, At: 6 * time.Second},
				sim.Act{Kind: sim.Resume, At: 10 * time.Second, For: time.Second})...)
		})
	}
}

// The vault drops a height whose slices the paused member has confirmed. Its pool must let go of them.
func TestAPausedMemberFreesTheIntentsOfADroppedHeight(t *testing.T) {
	t.Parallel()
	playFullDisk(t, 4, 12, sim.RoomAgain,
		sim.Act{Kind: sim.Crowd, For: 20 * time.Second},
		sim.Act{Kind: sim.Pay, At: time.Second},
		sim.Act{
			Kind: sim.CrowdDisk, At: time.Second, For: 15 * time.Second,
			Cue: sim.Cue{Vote: agreement.Commit, Within: time.Second},
		})
}

func TestAFailedWriteStillEndsTheProcess(t *testing.T) {
	t.Parallel()
	playFullDisk(t, 4, 4, sim.StoppedByDisk,
		sim.Act{Kind: sim.Pay, At: time.Second},
		sim.Act{Kind: sim.FailWrites, At: time.Second, For: 2 * time.Second})
}
