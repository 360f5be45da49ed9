package wallet

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
)

// A deposit has no nonce, so it is paid twice if two signatures of it land. The same bytes can be
// sent any number of times. A transaction has expired when, at every endpoint, the finalised block
// height has passed its last valid height and it has no status (docs/spec/vault.md, "Sending"). Even
// then all of them may have forgotten it, so only the user signs a deposit anew.

const (
	// blockhashAge is the number of blocks for which a blockhash is valid (Solana's MAX_PROCESSING_AGE).
	blockhashAge = 150
	// remembered is for how many blocks after an expiry the lack of a status counts. Endpoints prune
	// their history, and a machine can sleep for longer than they keep it. It is at least half an hour.
	remembered = 9_000
	// stragglers is for how many blocks after an expiry a wallet waits for endpoints that are silent
	// or lag. It is 30 seconds with slots of 200 ms.
	stragglers = 150
	// lifetimeWait bounds how long an endpoint that hangs delays a signature.
	lifetimeWait = time.Second
)

// ErrExpired means that a transaction has not landed and never can, so it is safe to sign anew.
var ErrExpired = errors.New("the transaction expired before it landed, and nothing was moved")

// errSomeExpired is the error of a call of whose transactions only a part has landed.
var errSomeExpired = errors.New("some of the transactions expired before they landed")

// ErrUncertain means that the endpoints cannot tell whether a transaction has landed.
var ErrUncertain = errors.New("it is not known whether the transaction has landed")

// A lifetime is a blockhash and the last block height at which it is valid.
type lifetime struct {
	hash  solana.Hash
	valid uint64
}

func lifetimeOf(hash *rpc.LatestBlockhashResult) lifetime {
	return lifetime{hash.Blockhash, hash.LastValidBlockHeight}
}

// checkedLifetime returns a lifetime that lasts at least as long as that of every endpoint's newest
// blockhash. An endpoint also calls a blockhash invalid that it has not seen yet, so another could
// otherwise have a transaction called expired before it lands.
func (c *Client) checkedLifetime(ctx context.Context, hash *rpc.LatestBlockhashResult) lifetime {
	heights := askEach(ctx, c, lifetimeWait, func(ctx context.Context, at chain.Client) uint64 {
		own, err := chain.LatestBlockhash(ctx, at)
		if err != nil {
			return 0
		}
		return own.LastValidBlockHeight
	})
	return lifetime{hash.Blockhash, slices.Max(append(heights, hash.LastValidBlockHeight))}
}

// A horizon is a finalised block. The zero value has passed nothing.
type horizon struct{ height, slot uint64 }

// horizonOf returns an endpoint's finalised block if it has passed a last valid height. The block
// height counts only as far as the finalised blockhash confirms it, which also tells the slot.
func horizonOf(ctx context.Context, at chain.Client, valid uint64) horizon {
	height, err := at.GetBlockHeight(ctx, rpc.CommitmentFinalized)
	if err != nil || height <= valid {
		return horizon{}
	}

	final, err := at.GetLatestBlockhash(ctx, rpc.CommitmentFinalized)
	if err != nil || final == nil || final.Value == nil || final.Value.LastValidBlockHeight < blockhashAge {
		return horizon{}
	}
	return horizon{height: min(height, final.Value.LastValidBlockHeight-blockhashAge), slot: final.Context.Slot}
}

// expiredError returns the error of a transaction that has expired.
func expiredError(sig solana.Signature, remedy string) error {
	return &FailedError{Signature: sig, Detail: ErrExpired.Error() + "; " + remedy, Expired: true}
}

// addsUp reports whether a unit would take effect twice if two signatures of it landed.
func (c *Client) addsUp(u *unit) bool {
	// These instructions of the Token program transfer, mint and burn, without and with a check.
	movesTokens := []byte{3, 7, 8, 12, 14, 15}

	withdraws := false
	return slices.ContainsFunc(u.instructions, func(ix solana.Instruction) bool {
		data, err := ix.Data()
		if err != nil || len(data) == 0 {
			return ix.ProgramID() != solana.SPLAssociatedTokenAccountProgramID
		}

		switch program, tag := ix.ProgramID(), vault.Tag(data[0]); program {
		case solana.SystemProgramID:
			return isTransfer(program, data)
		case solana.TokenProgramID, solana.Token2022ProgramID:
			return slices.Contains(movesTokens, data[0])
		case solana.SPLAssociatedTokenAccountProgramID, solana.ComputeBudget, solana.MemoProgramID,
			solana.BPFLoaderUpgradeableProgramID:
			return false
		case c.cfg.Addresses.Program:
			withdraws = withdraws || tag == vault.TagWithdraw
			return tag == vault.TagDeposit || tag == vault.TagDepositItem || tag == vault.TagOpenEntry ||
				tag == vault.TagDelegate || tag == vault.TagRequest && withdraws
		}
		return true
	})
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
	var life *lifetime
	f, known := c.relayed.Get(sig)
	if known {
		life = &f.lifetime
	}
	q := inquiry{sigs: []solana.Signature{sig}, life: life, history: true, wide: true, strict: true}
	seen, err := c.survey(ctx, q)
	if err != nil {
		return "", err
	}

	switch s := seen.statuses[0]; {
	case hasFailed(s):
		return "", failure(sig, "the transaction failed", s.Err)
	case s != nil:
		if known && reached(s.ConfirmationStatus, c.cfg.Commitment) {
			for _, wallet := range f.moved {
				c.rememberLanding(wallet, s.Slot)
			}
		}

		return s.ConfirmationStatus, nil
	case life != nil && seen.height > life.valid && seen.furthest-life.valid <= remembered:
		return c.stateAfterExpiry(ctx, sig, f)
	}
	return "", nil
}
