package wallet

import (
	"context"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// signerOf returns a private key as a Signer. A nil key becomes a nil interface, which a plain conversion would not
// give, so that the methods with an optional payer can test for nil.
func signerOf(key solana.PrivateKey) Signer {
	if key == nil {
		return nil
	}

	return key
}

// OpenEntries is [Client.OpenEntriesBy] for private keys.
func (c *Client) OpenEntries(
	ctx context.Context, payer solana.PrivateKey, mint intent.Key, owners []intent.Key,
) (map[intent.Key]uint32, error) {
	return c.OpenEntriesBy(ctx, signerOf(payer), mint, owners)
}

// CreateVault is [Client.CreateVaultBy] for private keys.
func (c *Client) CreateVault(ctx context.Context, payer solana.PrivateKey, f *vault.Founding) error {
	return c.CreateVaultBy(ctx, signerOf(payer), f)
}

// AddPurse is [Client.AddPurseBy] for private keys.
func (c *Client) AddPurse(ctx context.Context, payer solana.PrivateKey, mint intent.Key) error {
	return c.AddPurseBy(ctx, signerOf(payer), mint)
}

// Cancel is [Client.CancelBy] for private keys.
func (c *Client) Cancel(
	ctx context.Context, payer solana.PrivateKey, mint intent.Key, owner solana.PrivateKey, entry uint32,
) error {
	return c.CancelBy(ctx, signerOf(payer), mint, owner, entry)
}

// Delegate is [Client.DelegateBy] for private keys.
func (c *Client) Delegate(
	ctx context.Context, payer solana.PrivateKey, mint intent.Key, owner solana.PrivateKey, entry uint32,
	d ledger.Delegation,
) error {
	return c.DelegateBy(ctx, signerOf(payer), mint, owner, entry, d)
}

// Withdraw is [Client.WithdrawBy] for private keys.
func (c *Client) Withdraw(
	ctx context.Context, payer solana.PrivateKey, mint intent.Key, owner solana.PrivateKey, entry uint32,
) error {
	return c.WithdrawBy(ctx, signerOf(payer), mint, owner, entry)
}

// Close is [Client.CloseBy] for private keys.
func (c *Client) Close(
	ctx context.Context, payer solana.PrivateKey, mint intent.Key, owner solana.PrivateKey, entry uint32,
) error {
	return c.CloseBy(ctx, signerOf(payer), mint, owner, entry)
}

// DepositItem is [Client.DepositItemBy] for private keys.
func (c *Client) DepositItem(ctx context.Context, payer, owner solana.PrivateKey, i *Item) error {
	return c.DepositItemBy(ctx, signerOf(payer), owner, i)
}

// RequestItem is [Client.RequestItemBy] for private keys.
func (c *Client) RequestItem(ctx context.Context, payer, owner solana.PrivateKey, mint intent.Key) error {
	return c.RequestItemBy(ctx, signerOf(payer), owner, mint)
}

// CancelItem is [Client.CancelItemBy] for private keys.
func (c *Client) CancelItem(ctx context.Context, payer, owner solana.PrivateKey, mint intent.Key) error {
	return c.CancelItemBy(ctx, signerOf(payer), owner, mint)
}

// WithdrawItem is [Client.WithdrawItemBy] for private keys.
func (c *Client) WithdrawItem(ctx context.Context, payer, owner solana.PrivateKey, i *Item) error {
	return c.WithdrawItemBy(ctx, signerOf(payer), owner, i)
}

// MigrateEntry is [Client.MigrateEntryBy] for private keys.
func (c *Client) MigrateEntry(
	ctx context.Context, payer, owner solana.PrivateKey, mint intent.Key, e vault.Entry, successor *Client,
	entry uint32,
) error {
	return c.MigrateEntryBy(ctx, signerOf(payer), owner, mint, e, successor, entry)
}

// MigrateItem is [Client.MigrateItemBy] for private keys.
func (c *Client) MigrateItem(ctx context.Context, payer, owner solana.PrivateKey, i *Item, successor *Client) error {
	return c.MigrateItemBy(ctx, signerOf(payer), owner, i, successor)
}

// MigrateSession is [Client.MigrateSessionBy] for private keys.
func (c *Client) MigrateSession(
	ctx context.Context, payer, owner solana.PrivateKey, mint intent.Key, from uint32, d ledger.Delegation,
	successor *Client, to uint32,
) error {
	return c.MigrateSessionBy(ctx, signerOf(payer), owner, mint, from, d, successor, to)
}

// DropPending is [Client.DropPendingBy] for private keys.
func (c *Client) DropPending(ctx context.Context, payer solana.PrivateKey) error {
	return c.DropPendingBy(ctx, signerOf(payer))
}

// CreateMint is [Client.CreateMintBy] for private keys.
func (c *Client) CreateMint(ctx context.Context, payer, mint solana.PrivateKey, decimals uint8) error {
	return c.CreateMintBy(ctx, payer, mint, decimals)
}
