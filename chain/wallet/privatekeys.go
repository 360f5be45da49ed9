package wallet

import (
	"context"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/intent"
)

// signerOf returns a private key as a Signer. A nil key becomes a nil interface, which a plain conversion would not
// give, so that the methods with an optional payer can test for nil.
func signerOf(key solana.PrivateKey) Signer {
	if key == nil {
		return nil
	}

	return key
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
