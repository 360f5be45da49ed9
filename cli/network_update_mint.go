package cli

import (
	"context"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/chain/inspect"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// isAdded reports whether an amendment has added a mint, which the network's hash then does not cover.
func (t *vaultClient) isAdded(m intent.Mint) bool {
	return slices.ContainsFunc(t.file.Amendments, func(a network.Adoption) bool {
		return a.Mint != nil && a.Mint.Mint == m.Mint
	})
}

// checkAdded compares an added mint with its account. A transaction has only base units, so false decimals in the file
// would move another amount than the user has typed.
func (t *vaultClient) checkAdded(ctx context.Context, m intent.Mint) error {
	if !t.isAdded(m) {
		return nil
	}

	if err := inspect.CheckMints(ctx, t.pool, []intent.Mint{m}); err != nil {
		return fmt.Errorf("%w: nothing was signed, because the chain does not confirm a mint that an amendment in the "+
			"network file has added: %w", errMismatch, err)
	}

	return nil
}
