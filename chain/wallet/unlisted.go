package wallet

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

// An owner must be able to leave the vault with the founders' network file, which lacks the mints that amendments have
// added. This file reads from the chain what such a withdrawal needs.

// maxDecimals is the most that a mint of a network has, and that amounts can be formatted with.
const maxDecimals = 18

// ForMint returns a client that knows the token program of a mint. If the client's network file lacks the mint, it
// reads the mint's account. Withdrawals do that by themselves, so only [Client.Associated] needs the result.
func (c *Client) ForMint(ctx context.Context, mint intent.Key) (*Client, error) {
	if !c.cfg.Addresses.Lacks(mint) {
		return c, nil
	}

	account, err := c.accountAt(ctx, mint)
	if err != nil {
		return nil, err
	}

	knowing := *c
	knowing.cfg.Addresses.Token2022 = maps.Clone(c.cfg.Addresses.Token2022)
	knowing.cfg.Addresses.Token2022[mint] = account != nil && account.Owner == solana.Token2022ProgramID

	return &knowing, nil
}

// forMove is ForMint for a withdrawal of money, and returns c for any other move.
func (c *Client) forMove(ctx context.Context, m *Move) (*Client, error) {
	if m.Tag != vault.TagWithdraw {
		return c, nil
	}

	return c.ForMint(ctx, m.Mint)
}

// UnlistedMint describes a mint that the network file lacks. Anyone can add a purse and give a token any name, so the
// mint's address takes the place of its symbol. A mint with more than 18 decimals is counted in base units. The error
// is [ErrNoVault] if the vault has no purse of the mint.
func (c *Client) UnlistedMint(ctx context.Context, mint intent.Key) (intent.Mint, error) {
	if _, err := c.purse(ctx, mint); err != nil {
		return intent.Mint{}, err
	}

	decimals, err := c.Decimals(ctx, mint)
	if decimals > maxDecimals {
		decimals = 0
	}

	return intent.Mint{Mint: mint, Symbol: mint.String(), Decimals: decimals}, err
}

// UnlistedMints returns the mints that the network file lacks and whose purses have entries. Those with the most
// entries come first.
func (c *Client) UnlistedMints(ctx context.Context) ([]intent.Key, error) {
	kind, at := vault.Discriminator("Purse"), c.cfg.Addresses

	accounts, err := c.reader().GetProgramAccountsWithOpts(ctx, at.Program, &rpc.GetProgramAccountsOpts{
		Encoding: solana.EncodingBase64, Commitment: c.cfg.Commitment,
		Filters: []rpc.RPCFilter{
			{DataSize: vault.PurseSize},
			{Memcmp: &rpc.RPCFilterMemcmp{Bytes: slices.Concat(kind[:], at.Vault[:])}},
		},
	})
	if err != nil {
		return nil, fmt.Errorf("listing the vault's purses: %w", err)
	}

	entries := map[intent.Key]uint32{}

	for _, a := range accounts {
		purse, err := vault.DecodePurse(a.Account.Data.GetBinary())
		if err != nil {
			return nil, fmt.Errorf("purse %s: %w", a.Pubkey, err)
		}

		if at.Lacks(purse.Mint) && purse.Entries > 0 {
			entries[purse.Mint] = purse.Entries
		}
	}

	return slices.SortedFunc(maps.Keys(entries), func(a, b intent.Key) int {
		return cmp.Or(cmp.Compare(entries[b], entries[a]), slices.Compare(a[:], b[:]))
	}), nil
}
