package consensus_test

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/test/sim/enginesim"
)

// playFullDisk runs acts on members of equal weight, with and without a window, and wants a situation to come about.
func playFullDisk(t *testing.T, members int, seeds uint64, want string, acts ...enginesim.Act) {
	t.Helper()

	reached := 0

	for seed := range testseed.Range(t, 0, seeds) {
		s := enginesim.Scenario{
			Seed: seed, Window: time.Duration(seed%2) * time.Second, MaxIntents: 100, Latency: 10 * time.Millisecond,
			SubmitsOnce: true, Acts: acts,
		}
		for range members {
			s.Nodes = append(s.Nodes, enginesim.Role{Weight: 1})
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

	for _, kind := range []enginesim.ActKind{enginesim.FillDisk, enginesim.CrowdDisk} {
		playFullDisk(t, 2, 16, enginesim.RoomAgain,
			enginesim.Act{Kind: enginesim.Pay, At: time.Second},
			enginesim.Act{Kind: kind, At: time.Second, For: 3 * time.Second})
	}
}

func TestAHaltThatAFullDiskRefusesStillHolds(t *testing.T) {
	t.Parallel()

	for name, fault := range map[string][]enginesim.Act{
		"once there is room": {{Kind: enginesim.FillDisk, At: time.Second, For: 2 * time.Second}},
		"after a later power cut": {
			{Kind: enginesim.FillDisk, At: time.Second, For: 2 * time.Second},
			{Kind: enginesim.PowerCut, At: 4500 * time.Millisecond, For: time.Second / 2},
		},
		"after a power cut while the disk is full": {
			{Kind: enginesim.CrowdDisk, At: time.Second, For: 3 * time.Second},
			{Kind: enginesim.PowerCut, At: 2500 * time.Millisecond, For: time.Second / 2},
		},
	} {
		t.Run(name, func(t *testing.T) {
			playFullDisk(t, 4, 2, enginesim.Resumed, append(fault,
				enginesim.Act{Kind: enginesim.CopyKey, At: 2 * time.Second},
				enginesim.Act{Kind: enginesim.Pay, At: 6 * time.Second},
				enginesim.Act{Kind: enginesim.Resume, At: 10 * time.Second, For: time.Second})...)
		})
	}
}

// The vault drops a height whose slices the paused member has confirmed. Its pool must let go of them.
func TestAPausedMemberFreesTheIntentsOfADroppedHeight(t *testing.T) {
	t.Parallel()
	playFullDisk(t, 4, 12, enginesim.RoomAgain,
		enginesim.Act{Kind: enginesim.Crowd, For: 20 * time.Second},
		enginesim.Act{Kind: enginesim.Pay, At: time.Second},
		enginesim.Act{
			Kind: enginesim.CrowdDisk, At: time.Second, For: 15 * time.Second,
			Cue: enginesim.Cue{Vote: agreement.Commit, Within: time.Second},
		})
}

func TestAFailedWriteStillEndsTheProcess(t *testing.T) {
	t.Parallel()
	playFullDisk(t, 4, 4, enginesim.StoppedByDisk,
		enginesim.Act{Kind: enginesim.Pay, At: time.Second},
		enginesim.Act{Kind: enginesim.FailWrites, At: time.Second, For: 2 * time.Second})
}
