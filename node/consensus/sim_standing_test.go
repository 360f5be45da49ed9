package consensus_test

import (
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/test/sim/enginesim"
)

// wantReached runs the scenarios of some seeds. With the default ones, it fails on a situation that none reaches.
func wantReached(t *testing.T, seeds uint64, generate func(seed uint64) enginesim.Scenario, situations ...string) {
	t.Helper()
	needs.Time(t)

	reached := map[string]int{}

	for seed := range testseed.Range(t, 0, seeds) {
		s := generate(seed)

		r := simulate(t.Context(), s, nil)
		if r.Err != nil {
			t.Fatal(report(t.Context(), s, r.Err))
		}

		for what := range r.Reached {
			reached[what]++
		}
	}

	for _, what := range situations {
		t.Logf("%4d seeds: %s", reached[what], what)

		if reached[what] == 0 && testseed.Includes(t, 0, seeds) {
			t.Errorf("%s: got no seed that reaches it, want some", what)
		}
	}
}

func TestDrawnStandingSessionsAmongFaults(t *testing.T) {
	wantReached(t, 60, enginesim.GenerateBudgeting,
		append(enginesim.BudgetSituations(), string(enginesim.StepClock), string(enginesim.LeapClock))...)
}

// The liar has the key, and keeps every signature of its owner.
func TestADishonestLeaderGetsNothingMoreOutOfAStandingSession(t *testing.T) {
	generate := func(seed uint64) enginesim.Scenario {
		s := enginesim.Scenario{
			Seed: seed, Nodes: slices.Repeat([]enginesim.Role{{Weight: 1}}, 4), Window: time.Second, Standing: true,
			PromptSessions: seed%2 == 0, MaxIntents: 100, Latency: 10 * time.Millisecond,
		}
		s.Nodes[seed%4].Lies = enginesim.Steal

		for n := range 40 {
			s.Acts = append(s.Acts, enginesim.Act{Kind: enginesim.UseBudget, At: time.Duration(n) * 400 * time.Millisecond})
		}

		return s
	}

	wantReached(t, 12, generate, enginesim.LiarsBudgetIntents, enginesim.RenewedPayment)
}
