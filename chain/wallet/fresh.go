package wallet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/internal/backoff"
)

// A status and an account can come from different servers, also behind one address. So an answer counts only if its
// slot has reached the one that the operation requires. The request does not name that slot, because servers refuse
// minContextSlot with different codes.

const (
	// DefaultMaxLag is how long a read waits for an endpoint that is behind. An endpoint can invent a slot.
	DefaultMaxLag = 15 * time.Second
	// ownAttempts is how often a read asks the preferred endpoint before it turns to the others: for about a second.
	ownAttempts = 4
)

// ErrStale means that the endpoints keep showing accounts as they were before a slot that matters.
var ErrStale = errors.New("the RPC endpoint is behind")

// A freshClient reads accounts that are as new as the context's operation requires.
type freshClient struct {
	chain.Client

	maxLag time.Duration
}

// reader returns the client for reads of accounts at the configured commitment.
func (c *Client) reader() chain.Client {
	if c.acceptsStale {
		return c.cfg.RPC
	}

	return freshClient{Client: c.cfg.RPC, maxLag: c.cfg.MaxLag}
}

// GetAccountInfoWithOpts implements [chain.Client].
func (f freshClient) GetAccountInfoWithOpts(
	ctx context.Context, key solana.PublicKey, opts *rpc.GetAccountInfoOpts,
) (*rpc.GetAccountInfoResult, error) {
	if least, _ := operationOf(ctx).slots(); least == 0 {
		return f.Client.GetAccountInfoWithOpts(ctx, key, opts)
	}

	// For a missing account, solana-go drops the slot of getAccountInfo's answer.
	r, err := f.GetMultipleAccountsWithOpts(ctx, []solana.PublicKey{key}, (*rpc.GetMultipleAccountsOpts)(opts))

	switch {
	case err != nil:
		return nil, err
	case len(r.Value) != 1:
		return nil, fmt.Errorf("%d accounts instead of 1", len(r.Value))
	case r.Value[0] == nil:
		return nil, rpc.ErrNotFound
	}

	return &rpc.GetAccountInfoResult{RPCContext: r.RPCContext, Value: r.Value[0]}, nil
}

// GetMultipleAccountsWithOpts implements [chain.Client].
func (f freshClient) GetMultipleAccountsWithOpts(
	ctx context.Context, keys []solana.PublicKey, opts *rpc.GetMultipleAccountsOpts,
) (r *rpc.GetMultipleAccountsResult, err error) {
	err = f.reach(ctx, func(ctx context.Context) (uint64, error) {
		if r, err = f.Client.GetMultipleAccountsWithOpts(ctx, keys, opts); err != nil {
			return 0, err
		}

		return r.Context.Slot, nil
	})
	if err != nil {
		return nil, err
	}

	return r, nil
}

// GetProgramAccountsWithOpts implements [chain.Client].
func (f freshClient) GetProgramAccountsWithOpts(
	ctx context.Context, program solana.PublicKey, opts *rpc.GetProgramAccountsOpts,
) (rpc.GetProgramAccountsResult, error) {
	var list rpc.GetProgramAccountsResult

	err := f.reach(ctx, func(ctx context.Context) (uint64, error) {
		r, err := f.GetProgramAccountsWithContext(ctx, program, opts)
		if err != nil || r == nil {
			return 0, cmp.Or(err, rpc.ErrNotFound)
		}

		list = r.Value

		return r.Context.Slot, nil
	})
	if err != nil {
		return nil, err
	}

	return list, nil
}

// reach repeats a read, which returns the slot of its answer, until that is as new as the operation requires.
func (f freshClient) reach(ctx context.Context, read func(context.Context) (uint64, error)) error {
	op := operationOf(ctx)
	pause := backoff.Pause{First: shortestPause, Longest: longPause / 2}

	for attempt, turn := 1, op.lastTurn(); ; attempt++ {
		slot, err := read(endpoints.Turn(ctx, turn))
		if err != nil {
			return err
		}

		waited, stale := op.noteAnswer(slot, turn)
		if stale == nil || waited >= f.maxLag {
			return stale
		}

		if err := pause.Wait(ctx); err != nil {
			return fmt.Errorf("%w: %w", stale, err)
		}

		if attempt >= ownAttempts {
			turn++
		}
	}
}

func (op *operation) lastTurn() uint {
	op.mu.Lock()
	defer op.mu.Unlock()

	return op.turn
}

// noteAnswer records the slot of an answer. If that is too old, it returns for how long answers have been, and why.
func (op *operation) noteAnswer(slot uint64, turn uint) (time.Duration, error) {
	op.mu.Lock()
	defer op.mu.Unlock()

	if slot >= op.least {
		op.turn = turn
		op.staleSince = time.Time{}

		return 0, nil
	}

	if op.staleSince.IsZero() {
		op.staleSince = time.Now()
	}

	return time.Since(op.staleSince), fmt.Errorf("%w: it shows the accounts of slot %d, and slot %d is needed",
		ErrStale, slot, op.least)
}
