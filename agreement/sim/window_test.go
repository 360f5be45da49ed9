package sim_test

import (
	"fmt"
	"testing"

	"github.com/phantom-paradox/paradox/agreement/sim"
	"github.com/phantom-paradox/paradox/internal/testseed"
)

// windowScenarios returns every trick by as many members as possible, in calm and in foul weather, and
// seeds with random faults.
func windowScenarios(t *testing.T, n int) (out []sim.Scenario) {
	for trick := sim.Mute; trick <= sim.Select; trick <<= 1 {
		out = append(out, sim.TrickScenario(0, n, trick), sim.TrickScenario(1, n, trick))
	}

	first, seeds := seedsOf(t, n)
	for i := first; i < first+max(1, seeds/2); i++ {
		out = append(out, sim.Generate(i, n), sim.TrickScenario(i, n, sim.AllButMute()))
	}

	for i := range out {
		out[i].Window = true
	}
	return out
}

func TestMachinesAgreeAcrossTheSlicesOfAHeight(t *testing.T) {
	for _, n := range []int{4, 7} {
		t.Run(fmt.Sprint("n=", n), func(t *testing.T) {
			t.Parallel()
			slices := 0
			for _, s := range windowScenarios(t, n) {
				r := sim.Run(s)
				if r.Err != nil {
					t.Errorf("seed %d, %v: %v\n%s", s.Seed, s.Tricks, r.Err, testseed.Replay(t, s.Seed))
				}
				slices += r.Slices
			}

			if slices == 0 {
				t.Error("got no confirmed slice, want some")
			}
		})
	}
}
