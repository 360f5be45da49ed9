package wallet

import (
	"context"
	"math"
	"testing"
	"testing/synctest"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/txform/future"
)

// withoutProcessed is an endpoint whose confirmed slot grows by step with each request.
type withoutProcessed struct {
	chain.Client

	slot, step, validFrom uint64
}

func (e *withoutProcessed) IsBlockhashValid(
	_ context.Context, _ solana.Hash, level rpc.CommitmentType,
) (*rpc.IsValidBlockhashResult, error) {
	if level == rpc.CommitmentProcessed {
		return nil, future.ProcessedRefusals()[1]
	}

	e.slot += e.step
	r := &rpc.IsValidBlockhashResult{Value: e.slot >= e.validFrom}
	r.Context.Slot = e.slot

	return r, nil
}

func TestABlockhashThatIsNotConfirmedYetIsNotOutdated(t *testing.T) {
	for name, c := range map[string]struct {
		at   withoutProcessed
		want bool
	}{
		"an old one":                 {withoutProcessed{step: 1, validFrom: math.MaxUint64}, true},
		"a new one":                  {withoutProcessed{step: 1, validFrom: 4}, false},
		"at an endpoint that stands": {withoutProcessed{validFrom: 4}, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), surveyWait)
			defer cancel()

			if got := isOutdated(ctx, &c.at, solana.Hash{1}); got != c.want {
				t.Errorf("%s: got %t, want %t", name, got, c.want)
			}
		})
	}
}
