package wallet

import (
	"context"
	"errors"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/vault"
)

var errNoTransfer = errors.New("the endpoint does not show the withdrawal's transfer")

// Withdrawn returns what a transaction that has landed paid out of the vault, in base units. It returns 0 if no
// endpoint shows that within a few seconds.
func (c *Client) Withdrawn(ctx context.Context, sig solana.Signature) (amount uint64) {
	var turn uint

	TryRead(ctx, func(ctx context.Context) error {
		tx, err := chain.FetchAt(endpoints.Turn(ctx, turn), c.cfg.RPC, sig, rpc.CommitmentConfirmed)
		turn++

		if err == nil {
			amount, err = c.paidOut(tx)
		}

		return err
	})

	return amount
}

// paidOut returns the amount of a transaction's withdrawal, whose first call is the token transfer.
func (c *Client) paidOut(tx *vault.Transaction) (uint64, error) {
	for i, ix := range tx.Top {
		isWithdrawal := ix.Program == c.cfg.Addresses.Program && len(ix.Data) > 0 &&
			vault.Tag(ix.Data[0]) == vault.TagWithdraw
		if !isWithdrawal || len(tx.Inner[i]) == 0 {
			continue
		}

		if amount, ok := tx.Inner[i][0].Transferred(); ok {
			return amount, nil
		}
	}

	return 0, errNoTransfer
}
