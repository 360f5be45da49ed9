package wallet

import (
	"context"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/internal/backoff"
)

const (
	// confirmingSlots is more than a block usually needs to be confirmed, and half of what surveyWait allows.
	confirmingSlots = 5
	// confirmingPoll is the length of a slot.
	confirmingPoll = 400 * time.Millisecond
)

// A blockhashJudge is a client that can tell whether a blockhash is valid.
type blockhashJudge interface {
	IsBlockhashValid(context.Context, solana.Hash, rpc.CommitmentType) (*rpc.IsValidBlockhashResult, error)
}

// isOutdated reports whether an endpoint confirms that a blockhash is no longer valid. Its last valid height was one
// endpoint's word.
func isOutdated(ctx context.Context, at chain.Client, hash solana.Hash) bool {
	judge, ok := at.(blockhashJudge)
	if !ok {
		return false
	}

	r, err := judge.IsBlockhashValid(ctx, hash, rpc.CommitmentProcessed)
	if endpoints.IsRefusal(err) {
		return staysInvalid(ctx, judge, hash)
	}

	return err == nil && r != nil && !r.Value
}

// staysInvalid reports whether a blockhash is invalid at "confirmed" for confirmingSlots. One answer is not enough,
// because the hash of a block that is not confirmed yet is invalid there too. The caller's ctx bounds the wait.
//
// It never asks at "finalized", where a new hash can look invalid for longer than a survey waits. An endpoint that
// serves nothing else confirms no expiry, and the outcome stays uncertain.
func staysInvalid(ctx context.Context, judge blockhashJudge, hash solana.Hash) bool {
	for until := uint64(0); ; {
		r, err := judge.IsBlockhashValid(ctx, hash, rpc.CommitmentConfirmed)

		switch {
		case err != nil || r == nil || r.Value:
			return false
		case until == 0:
			until = r.Context.Slot + confirmingSlots
		case r.Context.Slot >= until:
			return true
		}

		if backoff.Sleep(ctx, confirmingPoll) != nil {
			return false
		}
	}
}
