package wallet

import (
	"context"
	"fmt"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// ErrNoVault means that the network has no vault on the cluster, or no purse for the mint.
var ErrNoVault = usererr.Input.Errorf("the network has no such vault on this cluster")

// An Account has a wallet's balances of one mint, inside and outside the vault.
type Account struct {
	Mint   intent.Key
	Tokens uint64 // outside the vault, in the wallet's associated token account
	Open   bool   // whether it has an entry in the vault
	Number uint32 // of the entry
	Entry  vault.Entry
	Others []vault.Entry // entries of the same wallet with higher numbers: their funds can only be withdrawn
}

// Account returns a wallet's account of a mint. It reads all entries, unless the client is [Client.Remembering].
func (c *Client) Account(ctx context.Context, owner, mint intent.Key) (*Account, error) {
	ctx = c.After(ctx, solana.PublicKey(owner))

	purse, _ := c.cfg.Addresses.Purse(mint)
	if there, err := c.exists(ctx, purse); err != nil {
		return nil, err
	} else if !there {
		return nil, fmt.Errorf("%w: there is no purse of mint %s", ErrNoVault, mint)
	}

	count, err := c.countEntries(ctx, mint)
	if err != nil {
		return nil, err
	}
	entries, _, err := c.entriesOf(ctx, mint, count, owner)
	if err != nil {
		return nil, err
	}

	a := &Account{Mint: mint}
	if len(entries) > 0 {
		a.Open, a.Number, a.Entry = true, entries[0].Number, entries[0]
		a.Others = append(a.Others, entries[1:]...)
	}
	a.Tokens, err = c.TokenBalance(ctx, solana.PublicKey(owner), mint)

	return a, err
}

// Lamports returns a wallet's balance for fees and rent.
func (c *Client) Lamports(ctx context.Context, owner solana.PublicKey) (uint64, error) {
	a, err := c.accountAt(c.After(ctx, owner), intent.Key(owner))
	if a == nil {
		return 0, err
	}
	return a.Lamports, nil
}

// Vault returns the network's vault and the moment at which it was read.
func (c *Client) Vault(ctx context.Context) (*vault.Vault, vault.Clock, error) {
	v, now, err := chain.ReadVault(ctx, c.reader(), c.cfg.Addresses.Vault, c.cfg.Commitment)
	if err == nil && v == nil {
		err = fmt.Errorf("%w: there is nothing at %s", ErrNoVault, c.cfg.Addresses.Vault)
	}
	return v, now, err
}

const (
	tokenAccountSize = 165 // bytes

	// signatures is the most that a transaction of a wallet has: its own, and that of another payer.
	signatures = 2
	// feeWait bounds the question for the fee, whose answer is known well enough without the cluster.
	feeWait = 2 * time.Second
)

// Fees returns the most that a transaction of a wallet costs, in lamports, without rent and
// [Client.MaxPriorityFee]. It asks the cluster, and takes Solana's usual fee if that does not tell.
func (c *Client) Fees(ctx context.Context) uint64 {
	ctx, cancel := context.WithTimeout(ctx, feeWait)
	defer cancel()
	fee, err := chain.SignatureFee(ctx, c.cfg.RPC)
	if err != nil {
		fee = chain.UsualFee
	}
	return signatures * fee
}

// DepositCost returns what a deposit costs its payer, in lamports: fees, and the rent of an entry if the wallet has none yet.
func (c *Client) DepositCost(ctx context.Context, open bool) (uint64, error) {
	fees := c.Fees(ctx)
	if open {
		return fees, nil
	}
	rent, err := c.entryRent(ctx)
	return 2*fees + rent, err // one transaction opens the entry, another deposits
}

// OpenCost returns what opening an entry costs its payer at most, in lamports: fees and rent.
func (c *Client) OpenCost(ctx context.Context) (uint64, error) {
	rent, err := c.entryRent(ctx)
	if err != nil {
		return 0, err
	}
	return c.Fees(ctx) + rent, nil
}

// entryRent returns the rent of a new entry, in lamports.
func (c *Client) entryRent(ctx context.Context) (uint64, error) {
	// A page grows by one entry. The first entry of a page pays its header as well, which is what an account costs anyway.
	rent, err := c.cfg.RPC.GetMinimumBalanceForRentExemption(ctx, vault.PageHeaderSize+vault.EntrySize, rpc.CommitmentFinalized)
	if err != nil {
		return 0, fmt.Errorf("asking for the rent of an entry: %w", err)
	}
	return rent, nil
}

// WithdrawCost returns what a withdrawal costs its payer, in lamports: fees, and the rent of a token account if the wallet has none.
func (c *Client) WithdrawCost(ctx context.Context, owner solana.PublicKey, mint intent.Key) (uint64, error) {
	c, err := c.ForMint(ctx, mint)
	if err != nil {
		return 0, err
	}

	there, err := c.exists(ctx, c.Associated(owner, mint))
	if err != nil || there {
		return c.Fees(ctx), err
	}
	return c.GiveCost(ctx, 1)
}

// GiveCost returns the most that a transaction costs its payer which makes so many token accounts, in lamports: fees and rent.
func (c *Client) GiveCost(ctx context.Context, accounts int) (uint64, error) {
	rent, err := c.cfg.RPC.GetMinimumBalanceForRentExemption(ctx, tokenAccountSize, rpc.CommitmentFinalized)
	if err != nil {
		return 0, fmt.Errorf("asking for the rent of a token account: %w", err)
	}
	return c.Fees(ctx) + uint64(accounts)*rent, nil
}
