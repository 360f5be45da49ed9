package consensus_test

import (
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/node/consensus/internal/sim"
)

func TestASessionAndItsKeysPaymentSettleAfterTheirVoid(t *testing.T) {
	for cause, faults := range map[string][]sim.Act{
		sim.DroppedHeight:    {{Kind: sim.Crowd, For: 16 * time.Second}},
		sim.ForcedWithdrawal: {{Kind: sim.Unpaid, For: 26 * time.Second}, {Kind: sim.Request, At: time.Second, Who: 2}},
	} {
		s := sim.Scenario{
			Nodes: slices.Repeat([]sim.Role{{Weight: 1}}, 4), Window: 2 * time.Second, PromptSessions: true,
			MaxIntents: 100, Latency: 10 * time.Millisecond, SubmitsOnce: true,
			Acts: append(faults, sim.Act{Kind: sim.Play, At: time.Second}),
		}

		r := simulate(t.Context(), s, nil)
		if r.Err != nil {
			t.Errorf("a %s: %v", cause, r.Err)
		}

		for _, what := range []string{cause, sim.Void, sim.PromptAfterVoid} {
			if r.Reached[what] == 0 {
				t.Errorf("a %s: got no %s, want one", cause, what)
			}
		}
	}
}
