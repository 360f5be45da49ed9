package wallet

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"
	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/phantom-paradox/paradox/chain"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
)

// An endpoint can acknowledge a transaction and drop it. So only a first send goes to the preferred endpoint alone.

// waryFor is for how long after an expiry first sends go to every endpoint too. It covers a user's next attempts.
const waryFor = 10 * time.Minute

// drops has the signs that transactions get lost. All copies of a client share it.
type drops struct {
	expiry  atomic.Pointer[time.Time]              // expiry is when a transaction last expired.
	relayed *lru.Cache[solana.Signature, struct{}] // relayed has the transactions that Relay was given lately.
}

func newDrops() *drops {
	relayed, _ := lru.New[solana.Signature, struct{}](recentDrafts) // It fails only for a size of 0.

	return &drops{relayed: relayed}
}

func (d *drops) noteExpiry() { d.expiry.Store(new(time.Now())) }

// recent reports whether a transaction has expired within waryFor.
func (d *drops) recent() bool {
	at := d.expiry.Load()

	return at != nil && time.Since(*at) < waryFor
}

// sendToEach sends a transaction to all endpoints at once, and returns their errors. It sends nothing if there is
// only one.
func (c *Client) sendToEach(ctx context.Context, raw []byte, options rpc.TransactionOpts) []error {
	return askEach(ctx, c, surveyWait, func(ctx context.Context, at chain.Client) error {
		_, err := at.SendRawTransactionWithOpts(ctx, raw, options)

		return err
	})
}

// spread sends the unconfirmed transactions to every endpoint, within surveyWait. Each endpoint has its own queue,
// so that one that hangs keeps nothing from the others.
func (c *Client) spread(ctx context.Context, sent []underWay) {
	options := rpc.TransactionOpts{PreflightCommitment: rpc.CommitmentProcessed}
	each := askEach(ctx, c, surveyWait, func(ctx context.Context, at chain.Client) []delivery {
		came := make([]delivery, len(sent))
		g, _ := group(ctx)

		for i, u := range sent {
			if u.raw == nil || u.seen {
				continue
			}

			g.Go(func() error {
				_, err := at.SendRawTransactionWithOpts(ctx, u.raw, options)
				came[i] = deliveryOf(err)

				return nil
			})
		}

		_ = g.Wait() // No send fails the group.

		return came
	})

	for _, came := range each {
		for i := range sent {
			sent[i].delivery = max(sent[i].delivery, came[i])
		}
	}
}

// deliveryOf returns how far a send to one endpoint has come. A rejection is left to deliver, which weighs it.
func deliveryOf(err error) delivery {
	switch {
	case err == nil, chain.IsAlreadyProcessed(err):
		return accepted
	case endpoints.IsUndelivered(err), endpoints.IsRejection(err):
		return turnedAway
	}

	return unanswered
}

// relay delivers a wallet's transaction. A wallet repeats one that has not landed, which then goes to every endpoint.
func (c *Client) relay(ctx context.Context, u *underWay) error {
	if repeated, _ := c.drops.relayed.ContainsOrAdd(u.sig, struct{}{}); repeated || c.drops.recent() {
		sent := []underWay{*u}
		c.spread(ctx, sent)
		*u = sent[0]
	}

	if u.delivery == accepted {
		return nil
	}

	return c.deliver(ctx, u)
}
