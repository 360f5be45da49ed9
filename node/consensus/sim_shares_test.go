package consensus_test

import (
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/test/sim/enginesim"
)

func TestDrawnSharesAndRoyaltiesAmongFaults(t *testing.T) {
	wantReached(t, 20, enginesim.GenerateTrading, enginesim.ShareSituations()...)
}

// The liar proposes trades that no honest node has checked. Every second network lacks version 5.
func TestADishonestLeaderEvadesNoRoyalty(t *testing.T) {
	generate := func(seed uint64) enginesim.Scenario {
		s := enginesim.Scenario{
			Seed: seed, Nodes: slices.Repeat([]enginesim.Role{{Weight: 1}}, 4), Window: time.Second,
			Standing: true, Splits: seed%2 == 0, MaxIntents: 100, Latency: 10 * time.Millisecond,
		}
		s.Nodes[seed%4].Lies = enginesim.Steal

		for n := range 30 {
			at := time.Duration(n) * 400 * time.Millisecond
			s.Acts = append(s.Acts, enginesim.Act{Kind: enginesim.Trade, At: at}, enginesim.Act{Kind: enginesim.Pay, At: at})
		}

		return s
	}

	wantReached(t, 6, generate, enginesim.LiarsSplitSlice, enginesim.PaidRoyalty)
}
