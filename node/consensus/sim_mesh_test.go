package consensus_test

import (
	"iter"
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/test/sim/enginesim"
)

// secondRepetition is when the simulator's members would repeat a vote for the second time.
const secondRepetition = 1500 * time.Millisecond

// meshSeeds returns the seeds of drawn links. The default ones have each kind of fault.
// In 1799097991, a leader sends its proposal to nobody. In 1799098196, two slices wait for a late watcher.
func meshSeeds(t *testing.T) iter.Seq[uint64] {
	usual := []uint64{2, 5, 6, 7, 8, 9, 11, 12, 1799097991, 1799098196}
	if testseed.AreDefault() {
		return slices.Values(usual)
	}

	return testseed.Range(t, 0, uint64(len(usual)))
}

// slowestMedian returns the median time from a proposal to its confirmation, at the node where that is longest.
func slowestMedian(r enginesim.Result) (slowest time.Duration) {
	for _, waits := range r.SliceTimes {
		slowest = max(slowest, slices.Sorted(slices.Values(waits))[len(waits)/2])
	}

	return slowest
}

// longestWait returns the longest time from a proposal to its confirmation at any node.
func longestWait(r enginesim.Result) (longest time.Duration) {
	for _, waits := range r.SliceTimes {
		longest = max(longest, slices.Max(waits))
	}

	return longest
}

// slowSlices returns the most slices that one node has confirmed later than a limit after their proposals.
func slowSlices(r enginesim.Result, limit time.Duration) (most int) {
	for _, waits := range r.SliceTimes {
		most = max(most, len(slices.DeleteFunc(slices.Clone(waits), func(d time.Duration) bool { return d <= limit })))
	}

	return most
}

// Each seed runs twice: with the product's policy, and with nodes that relay everything.
func TestRelayingAsAFallbackKeepsPaceAndEvidence(t *testing.T) {
	needs.Time(t)

	var relayed, relayedBefore int

	for seed := range meshSeeds(t) {
		s := enginesim.GenerateMesh(seed)
		mesh := *s.Mesh
		got := simulate(t.Context(), s, nil)

		s.Mesh.Old = -1
		want := simulate(t.Context(), s, nil)

		t.Logf("seed %d, %d nodes, %+v: %v against %v, %d relays against %d", seed, len(s.Nodes), mesh,
			slowestMedian(got), slowestMedian(want), got.Reached[enginesim.RelayedVote], want.Reached[enginesim.RelayedVote])

		if got.Err != nil || want.Err != nil {
			t.Fatalf("seed %d: got %v, and %v if all relay; want no failure", seed, got.Err, want.Err)
		}

		if mesh.TwoFaced && got.Reached[enginesim.Evidence] == 0 {
			t.Errorf("seed %d: got no evidence of contradicting votes, want some", seed)
		}

		// A slice takes three steps of a few hops each. In either run, one may wait for a member that has just
		// caught up. A node needs a few more to notice a link that fails silently, or a member that whispers.
		limit := 10*s.Latency + 10*time.Millisecond
		most := slowSlices(want, limit) + 1
		longest := longestWait(want) + time.Second

		if len(mesh.OneWay) > 0 && mesh.OneWayFrom > 0 {
			most += 4
			longest = max(longest, secondRepetition) // A request for the certificate waits for each silent peer.
		}

		if slices.ContainsFunc(s.Nodes, func(r enginesim.Role) bool { return r.Lies == enginesim.Whisper }) {
			most += 2
		}

		if slow := slowSlices(got, limit); slow > most || len(got.SliceTimes) == 0 {
			t.Errorf("seed %d: got %d slices later than %v, want at most %d: %v", seed, slow, limit, most, got.SliceTimes)
		}

		if wait := longestWait(got); wait > longest {
			t.Errorf("seed %d: got a wait of %v, want at most %v", seed, wait, longest)
		}

		if len(mesh.Missing)+len(mesh.OneWay) == 0 && mesh.Old == 0 && !mesh.TwoFaced {
			relayed += got.Reached[enginesim.RelayedVote]
			relayedBefore += want.Reached[enginesim.RelayedVote]
		}
	}

	if 3*relayed >= relayedBefore && testseed.AreDefault() {
		t.Errorf("with sound links: got %d relayed votes, want less than a third of %d", relayed, relayedBefore)
	}
}

func TestAMeshKeepsItsPromisesThroughCrashes(t *testing.T) {
	needs.Time(t)

	for seed := range meshSeeds(t) {
		if got := simulate(t.Context(), enginesim.GenerateMeshWithCrashes(seed), nil); got.Err != nil {
			t.Errorf("seed %d: got %v, want no failure", seed, got.Err)
		}
	}
}

// Only a chain of links is left, so no member hears a quorum until the votes are repeated.
func TestLinksThatFailSilentlyCostOneRepetitionAndNoView(t *testing.T) {
	needs.Time(t)

	const members = 7

	for _, seed := range []uint64{1, 3} {
		s := enginesim.GenerateMesh(seed)
		s.Nodes = slices.Repeat([]enginesim.Role{{Weight: 1}}, members)
		s.Mesh = &enginesim.Mesh{OneWayFrom: 5*time.Second + time.Duration(seed)*130*time.Millisecond}

		for a := range members {
			for b := range a - 1 {
				s.Mesh.OneWay = append(s.Mesh.OneWay, [2]int{a, b}, [2]int{b, a})
			}
		}

		got := simulate(t.Context(), s, nil)
		if got.Err != nil || got.Reached[enginesim.LateSlice] > 0 || longestWait(got) >= secondRepetition {
			t.Errorf("seed %d: got %v, %d slices of later views and a wait of %v; want no failure, none, and less than %v",
				seed, got.Err, got.Reached[enginesim.LateSlice], longestWait(got), secondRepetition)
		}
	}
}
