package wallet

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/internal/backoff"
)

// Bounds of a race.
const (
	// raceAfter is how many heights must have held a withdrawal up before it pays for failures.
	raceAfter = 3
	// racePause lies between two copies of a transaction. It is shorter than a slot.
	racePause = 150 * time.Millisecond
	// raceCopies take 19 s. A height that is pending for longer is followed by a rest of 5 s, which a
	// wallet can see and use.
	raceCopies = 128
)

// A Race decides when a withdrawal stops waiting to see the vault free. A turned quorum can leave it
// free for single slots, which are over before a transaction arrives. The zero value is ready to use.
type Race struct {
	heights int    // that have held the withdrawal up
	last    uint64 // the newest of them
}

// Lost records that a withdrawal which saw the vault free has met a pending height.
func (r *Race) Lost() { r.heights++ }

// Next returns the step to take at a status, and the client to withdraw with. Once three heights
// have held up an acknowledged request, it is tried during each new one, with [Client.Racing].
func (r *Race) Next(c *Client, s WithdrawalStatus) (WithdrawalStep, *Client) {
	fresh := s.Step == StepPending && s.Acknowledged && s.Height != r.last
	if fresh {
		r.heights, r.last = r.heights+1, s.Height
	}
	if r.heights >= raceAfter && (fresh || s.Step == StepTake) {
		return StepTake, c.Racing()
	}
	return s.Step, c
}

// Racing returns a client for withdrawals. It sends a copy of a transaction in every slot, without
// a simulation, until one gets past the pending heights. Each copy costs its fee, and there are at
// most 128, or two of an external [Signer]. Use it only for what may be asked of the program more than once.
func (c *Client) Racing() *Client {
	racing := *c
	racing.racing = true
	return &racing
}

// race sends copies of a unit, and returns nil if one of them succeeds. An external signer signs at most two: one for a
// free slot that no endpoint would show in time, and one for a longer rest.
func (c *Client) race(ctx context.Context, u *unit) error {
	if !u.isExternal() {
		return c.sendCopies(ctx, u, raceCopies)
	}

	if err := c.sendCopies(ctx, u, 1); !isCode(err, vault.HeightPending) {
		return err
	}
	return c.sendWhenFree(ctx, u)
}

// sendWhenFree signs a unit once, and submits it in every slot until its simulation meets no pending height.
func (c *Client) sendWhenFree(ctx context.Context, u *unit) error {
	hash, err := chain.LatestBlockhash(ctx, c.cfg.RPC)
	if err != nil {
		return err
	}

	sent := underWay{unit: u, lifetime: lifetimeOf(hash)}
	if sent.raw, sent.sig, err = u.sign(hash.Blockhash, 1); err != nil {
		return err
	}
	c.cfg.Sent(sent.sig)

	for range raceCopies {
		if err = c.deliver(ctx, &sent); !isCode(err, vault.HeightPending) {
			break
		}
		if err := backoff.Sleep(ctx, racePause); err != nil {
			return err
		}
	}
	if err != nil {
		return err
	}

	expired, err := c.await(ctx, []underWay{sent})
	if len(expired) > 0 {
		return &FailedError{Code: vault.HeightPending}
	}
	return err
}

// sendCopies sends copies of a unit without a simulation, one in each slot, until one gets past the pending heights.
func (c *Client) sendCopies(ctx context.Context, u *unit, copies int) error {
	c.setBudgets(ctx, []*unit{u})
	hash, err := chain.LatestBlockhash(ctx, c.cfg.RPC)
	if err != nil {
		return err
	}

	var sending sync.WaitGroup
	defer sending.Wait()

	var sent []underWay
	for i := 0; i < copies && (i%4 != 3 || !c.gotPast(ctx, sent)); i++ {
		raw, sig, err := u.sign(hash.Blockhash, i)
		if err != nil {
			return err
		}
		c.cfg.Sent(sig)
		sent = append(sent, underWay{unit: u, sig: sig, lifetime: lifetimeOf(hash)})
		// A copy whose answer is an error may have arrived too: its status decides.
		options := rpc.TransactionOpts{SkipPreflight: true}
		if len(chain.SourcesOf(c.cfg.RPC)) < 2 {
			_, _ = c.cfg.RPC.SendRawTransactionWithOpts(ctx, raw, options)
		} else { // The next copy must not wait for a slow endpoint.
			sending.Go(func() { c.sendToEach(ctx, raw, options) })
		}
		if err := backoff.Sleep(ctx, racePause); err != nil {
			return err
		}
	}

	var failed error = &FailedError{Code: vault.HeightPending}
	for _, s := range slices.Backward(sent) { // the one that succeeds is among the last
		expired, err := c.await(ctx, []underWay{s})
		switch {
		case err == nil && len(expired) == 0, ctx.Err() != nil:
			return err
		case err != nil && !isCode(err, vault.HeightPending):
			failed = err
		}
	}
	return failed
}

// gotPast reports whether a copy has run without meeting a pending height.
func (c *Client) gotPast(ctx context.Context, sent []underWay) bool {
	sigs := make([]solana.Signature, len(sent))
	for i, s := range sent {
		sigs[i] = s.sig
	}
	statuses, err := c.cfg.RPC.GetSignatureStatuses(ctx, false, sigs...)
	return err == nil && slices.ContainsFunc(statuses.Value, func(s *rpc.SignatureStatusesResult) bool {
		if s == nil {
			return false
		}
		code, _ := vault.CodeOf(s.Err)
		return code != vault.HeightPending
	})
}
