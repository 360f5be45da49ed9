package wallet

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

// ownersPerRead is the most accounts that getMultipleAccounts takes.
const ownersPerRead = 100

// CheckOwners is [Client.CheckOwner] for many addresses. It returns the error of each that is not a wallet.
func (c *Client) CheckOwners(ctx context.Context, owners []intent.Key) (map[intent.Key]error, error) {
	unfit := map[intent.Key]error{}
	for some := range slices.Chunk(owners, ownersPerRead) {
		keys := make([]solana.PublicKey, len(some))
		for k, owner := range some {
			keys[k] = solana.PublicKey(owner)
		}
		accounts, err := chain.ReadAccounts(ctx, c.reader(), keys, c.cfg.Commitment)
		if err != nil {
			return nil, fmt.Errorf("reading the accounts of %d wallets: %w", len(keys), err)
		}

		for k, a := range accounts {
			if some[k] != (intent.Key{}) && (a == nil || a.Owner == solana.SystemProgramID && !a.Executable) {
				continue
			}
			if err := c.CheckOwner(ctx, some[k]); errors.Is(err, ErrNoWallet) {
				unfit[some[k]] = err
			} else if err != nil {
				return nil, err
			}
		}
	}
	return unfit, nil
}

// OpenEntriesCost returns the most that [Client.OpenEntriesBy] costs its payer for n new entries of one
// mint, in lamports. A priority fee comes on top.
func (c *Client) OpenEntriesCost(ctx context.Context, n int) (rent, fees uint64, err error) {
	if n <= 0 {
		return 0, 0, nil
	}
	first, err := c.entryRent(ctx)
	if err != nil {
		return 0, 0, err
	}
	header, err := c.cfg.RPC.GetMinimumBalanceForRentExemption(ctx, vault.PageHeaderSize, rpc.CommitmentFinalized)
	if err != nil {
		return 0, 0, fmt.Errorf("asking for the rent of a page: %w", err)
	}

	// No transaction spans two pages, so each page may cost one more.
	entries := uint64(n)
	pages := (entries + vault.PageEntries - 1) / vault.PageEntries
	transactions := (entries+entriesPerTransaction-1)/entriesPerTransaction + pages
	return entries*(first-header) + pages*header, transactions * c.Fees(ctx), nil
}
