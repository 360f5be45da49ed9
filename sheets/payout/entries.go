package payout

import (
	"context"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

// entries returns the vault's entries of the rows' payees, and that of a wallet that waits for funds.
// The node only suggests their numbers.
func (p *Payout) entries(ctx context.Context, mint intent.Key, rows []*Row) ([]vault.Entry, error) {
	var owners []intent.Key
	for _, r := range rows {
		owners = append(owners, r.To)
	}

	if p.Wait != nil {
		owners = append(owners, p.Wallet())
	}

	return p.Chain.EntriesFor(ctx, mint, owners, func(owner intent.Key) (uint32, bool) {
		w, err := p.Node.Wallet(ctx, owner)
		if err != nil {
			return 0, false
		}

		for _, e := range w.Entries {
			if e.Mint == mint {
				return e.Number, true
			}
		}

		return 0, false
	})
}
