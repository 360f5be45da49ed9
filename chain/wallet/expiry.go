package wallet

import (
	"context"
	"errors"
	"fmt"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"
)

// A deposit has no nonce, so it is paid twice if two signatures of it land. The same bytes can be
// sent any number of times. Other bytes are signed only when the first can never land: the finalised
// block height has passed their last valid height, and an endpoint that has reached that height
// shows no status for them (docs/spec/vault.md, "Sending").

const (
	// blockhashAge is the number of blocks for which a blockhash is valid (Solana's MAX_PROCESSING_AGE).
	blockhashAge = 150
	// remembered is for how many blocks after an expiry the lack of a status counts. Endpoints prune
	// their history, and a machine can sleep for longer than they keep it. It is at least half an hour.
	remembered = 9_000
)

// ErrExpired means that a transaction has not landed and never can, so it is safe to sign anew.
var ErrExpired = errors.New("the transaction expired before it landed, and nothing was moved")

// errForgotten means that it is too late to find out whether a transaction has landed.
var errForgotten = errors.New("the endpoint may have forgotten it; check the balance before you try again")

// A horizon is a finalised block. The zero value has passed nothing.
type horizon struct{ height, slot uint64 }

// horizon returns the finalised block if it has passed a last valid height. An endpoint's block
// height counts only as far as its finalised blockhash confirms it, which also tells the slot.
func (c *Client) horizon(ctx context.Context, valid uint64) (horizon, error) {
	height, err := c.cfg.RPC.GetBlockHeight(ctx, rpc.CommitmentFinalized)
	if err != nil {
		return horizon{}, fmt.Errorf("asking for the block height: %w", err)
	}
	if height <= valid {
		return horizon{}, nil
	}

	final, err := c.cfg.RPC.GetLatestBlockhash(ctx, rpc.CommitmentFinalized)
	if err != nil {
		return horizon{}, fmt.Errorf("asking for the finalised blockhash: %w", err)
	}
	if final == nil || final.Value == nil || final.Value.LastValidBlockHeight < blockhashAge {
		return horizon{}, nil
	}
	return horizon{height: min(height, final.Value.LastValidBlockHeight-blockhashAge), slot: final.Context.Slot}, nil
}

// statuses returns the statuses of transactions, and the finalised block height up to which a
// missing one proves that its transaction is in no block. The endpoint that answers may lag behind
// the one that told the horizon; the height is 0 then.
func (c *Client) statuses(
	ctx context.Context, h horizon, history bool, sigs ...solana.Signature,
) ([]*rpc.SignatureStatusesResult, uint64, error) {
	st, err := c.cfg.RPC.GetSignatureStatuses(ctx, history || h.height > 0, sigs...)
	switch {
	case err != nil:
		return nil, 0, fmt.Errorf("asking for the status of a transaction: %w", err)
	case len(st.Value) != len(sigs):
		return nil, 0, fmt.Errorf("asking for %d statuses: the endpoint shows %d", len(sigs), len(st.Value))
	case st.Context.Slot < h.slot:
		return st.Value, 0, nil
	}
	return st.Value, h.height, nil
}

// hasFailed reports whether a transaction has failed for good. One that failed in a block that is
// only processed can still succeed on another fork.
func hasFailed(s *rpc.SignatureStatusesResult) bool {
	return s != nil && s.Err != nil && s.ConfirmationStatus != rpc.ConfirmationStatusProcessed
}

// TransactionState returns how far a transaction has come: "" while the cluster does not show it,
// else processed, confirmed or finalized. The error is a *FailedError if it failed. That error wraps
// [ErrExpired] for an expired transaction that this client has built and relayed.
func (c *Client) TransactionState(ctx context.Context, sig solana.Signature) (rpc.ConfirmationStatusType, error) {
	valid, known := c.relayed.Get(sig)
	var h horizon
	if known {
		h, _ = c.horizon(ctx, valid) // without it, only an expiry stays unknown
	}

	list, height, err := c.statuses(ctx, h, true, sig)
	if err != nil {
		return "", err
	}

	switch s := list[0]; {
	case hasFailed(s):
		return "", failure(sig, "the transaction failed", s.Err)
	case s != nil:
		return s.ConfirmationStatus, nil
	case height > valid && height-valid <= remembered:
		return "", &FailedError{Signature: sig, Detail: ErrExpired.Error() + "; sign a new draft", Expired: true}
	}
	return "", nil
}
