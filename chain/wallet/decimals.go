package wallet

import (
	"context"
	"fmt"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/intent"
)

// Decimals returns the decimals in the account of a mint.
func (c *Client) Decimals(ctx context.Context, mint intent.Key) (uint8, error) {
	const decimalsAt = 44 // in both token programs

	data, err := c.data(ctx, solana.PublicKey(mint))
	if err != nil {
		return 0, err
	}

	if len(data) <= decimalsAt {
		return 0, fmt.Errorf("%w at %s", ErrNoMint, mint)
	}

	return data[decimalsAt], nil
}
