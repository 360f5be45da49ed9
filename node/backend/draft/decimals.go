package draft

import (
	"context"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// checkDecimals compares the decimals of an added mint with its account. A client has no connection to the chain, and
// compares those of its file with this node's before a deposit.
func (dr *Drafter) checkDecimals(ctx context.Context, mint intent.Key) error {
	added := dr.File.Mints[len(dr.File.Founding().Mints):]

	k := slices.IndexFunc(added, func(m intent.Mint) bool { return m.Mint == mint })
	if k < 0 {
		return nil
	}

	decimals, err := dr.wallets.Decimals(ctx, mint)
	if err != nil {
		return dr.chainError(err)
	}

	if decimals != added[k].Decimals {
		return fmt.Errorf("%w: the mint %s has %d decimals, and the network has adopted it with %d; use another mint",
			wire.ErrRefused, mint, decimals, added[k].Decimals)
	}

	return nil
}
