package programs

import (
	"context"

	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/test/sim/scenarios"
)

// Library is [WithoutShares] for the checkout, which also pays a call's share.
func Library(ctx context.Context, c scenarios.Call) scenarios.Outcome {
	if c.Sharer == nil {
		return WithoutShares(ctx, c)
	}

	divide := func(n *intent.Network, pay *intent.Intent) (*intent.Intent, error) {
		return draft.WithShares(n, pay, draft.Part{To: *c.Sharer, Size: scenarios.Share})
	}

	return (&run{Call: c, divide: divide}).start(ctx)
}
