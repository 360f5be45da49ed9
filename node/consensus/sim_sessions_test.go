package consensus_test

import (
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/test/sim/enginesim"
)

func TestASessionAndItsKeysPaymentSettleAfterTheirVoid(t *testing.T) {
	for cause, faults := range map[string][]enginesim.Act{
		enginesim.DroppedHeight: {{Kind: enginesim.Crowd, For: 16 * time.Second}},
		enginesim.ForcedWithdrawal: {{Kind: enginesim.Unpaid, For: 26 * time.Second},
			{Kind: enginesim.Request, At: time.Second, Who: 2}},
	} {
		s := enginesim.Scenario{
			Nodes: slices.Repeat([]enginesim.Role{{Weight: 1}}, 4), Window: 2 * time.Second, PromptSessions: true,
			MaxIntents: 100, Latency: 10 * time.Millisecond, SubmitsOnce: true,
			Acts: append(faults, enginesim.Act{Kind: enginesim.Play, At: time.Second}),
		}

		r := simulate(t.Context(), s, nil)
		if r.Err != nil {
			t.Errorf("a %s: %v", cause, r.Err)
		}

		for _, what := range []string{cause, enginesim.Void, enginesim.PromptAfterVoid} {
			if r.Reached[what] == 0 {
				t.Errorf("a %s: got no %s, want one", cause, what)
			}
		}
	}
}
