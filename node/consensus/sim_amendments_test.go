package consensus_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/test/sim/enginesim"
)

func TestDrawnAmendmentsAmongFaults(t *testing.T) {
	needs.Time(t)

	const seeds = 100

	reached := map[string]int{}

	for seed := range testseed.Range(t, 0, seeds) {
		s := enginesim.GenerateAmending(seed)

		r := simulate(t.Context(), s, nil)
		if r.Err != nil {
			t.Fatal(report(t.Context(), s, r.Err))
		}

		for what := range r.Reached {
			reached[what]++
		}
	}

	for _, what := range enginesim.AmendmentSituations() {
		t.Logf("%4d seeds: %s", reached[what], what)

		if reached[what] == 0 && testseed.Includes(t, 0, seeds) {
			t.Errorf("%s: got no seed that reaches it, want some", what)
		}
	}
}

// The honest operators have approved an amendment, so a header that repeats the members gets as far as its root.
func TestADishonestLeaderGetsNoFalseAdoptionDecided(t *testing.T) {
	needs.Time(t)

	reached := map[string]int{}

	for seed := range uint64(12) {
		s := enginesim.Scenario{
			Seed: seed, Nodes: slices.Repeat([]enginesim.Role{{Weight: 1}}, 4), Window: time.Duration(seed%2) * time.Second,
			MaxIntents: 100, Latency: 10 * time.Millisecond,
			Acts: []enginesim.Act{{Kind: enginesim.Outage, For: time.Second}},
		}
		s.Nodes[seed%4].Lies = enginesim.FalseStanding // Every liar proposes false adoptions.

		for i := range 4 {
			s.Acts = append(s.Acts, enginesim.Act{Kind: enginesim.Amend, At: time.Duration(4*i) * time.Second, Who: i % 2})
		}

		r := simulate(t.Context(), s, nil)
		if r.Err != nil {
			t.Fatal(report(t.Context(), s, r.Err))
		}

		for what := range r.Reached {
			reached[what]++
		}
	}

	for _, what := range []string{enginesim.OtherAmendment, enginesim.AmendmentWithLoad, enginesim.NoAmendment} {
		if reached[what] == 0 {
			t.Errorf("%s: got no seed that reaches it, want some", what)
		}
	}
}

// Payments never stop, so only the members themselves can keep a height free for the amendment.
func TestAnAmendmentIsAdoptedUnderSteadyTraffic(t *testing.T) {
	needs.Time(t)

	for _, window := range []time.Duration{0, time.Second} {
		t.Run(fmt.Sprint("window of ", window), func(t *testing.T) {
			s := enginesim.Scenario{
				Nodes: slices.Repeat([]enginesim.Role{{Weight: 1}}, 4), Window: window,
				MaxIntents: 100, Latency: 2 * time.Millisecond,
			}

			for at := time.Duration(0); at < 8*time.Second; at += 200 * time.Millisecond {
				s.Acts = append(s.Acts, enginesim.Act{Kind: enginesim.Pay, At: at})
			}

			// The second approval is of the next epoch only if the first has been adopted by then.
			s.Acts = append(s.Acts, enginesim.Act{Kind: enginesim.Amend, At: time.Second},
				enginesim.Act{Kind: enginesim.Amend, At: 7 * time.Second})

			if r := simulate(t.Context(), s, nil); r.Err != nil || r.Reached[enginesim.Adoption] != 2 {
				t.Errorf("got %d adoptions and %v, want 2 and no failure", r.Reached[enginesim.Adoption], r.Err)
			}
		})
	}
}
