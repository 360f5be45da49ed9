package chain

import (
	"context"
	"errors"
	"fmt"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/intent"
)

const (
	// UsualFee is the fee per signature on Solana's clusters, in lamports. It counts where an endpoint cannot tell.
	UsualFee = 5_000
	// maxFee is the highest fee per signature that an endpoint is believed: one that lies must not keep a wallet from its funds.
	maxFee = 20 * UsualFee
)

// FormatSOL returns an amount of lamports in SOL, such as "0.25 SOL".
func FormatSOL(lamports uint64) string {
	return intent.FormatUnits(lamports, intent.Mint{Symbol: "SOL", Decimals: 9})
}

// SignatureFee asks the cluster what it charges for a transaction with one signature and no priority fee, in lamports.
func SignatureFee(ctx context.Context, c Client) (uint64, error) {
	hash, err := LatestBlockhash(ctx, c)
	if err != nil {
		return 0, err
	}

	// The payer needs no account: nothing is executed.
	memo := solana.NewInstruction(solana.MemoProgramID, nil, nil)
	tx, err := solana.NewTransaction([]solana.Instruction{memo}, hash.Blockhash, solana.TransactionPayer(solana.PublicKey{1}))
	if err != nil {
		return 0, fmt.Errorf("building a message: %w", err)
	}

	r, err := c.GetFeeForMessage(ctx, tx.Message.ToBase64(), rpc.CommitmentConfirmed) // the commitment of the blockhash
	switch {
	case err != nil:
		return 0, fmt.Errorf("asking for the fee of a transaction: %w", err)
	case r == nil || r.Value == nil:
		return 0, errors.New("asking for the fee of a transaction: the endpoint does not know the newest blockhash; ask again")
	case *r.Value > maxFee:
		return 0, fmt.Errorf("asking for the fee of a transaction: the endpoint names %d lamports, at most %d are believed; take another endpoint", *r.Value, maxFee)
	}
	return *r.Value, nil
}
