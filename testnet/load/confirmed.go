package load

import (
	"cmp"
	"context"
	"fmt"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

const (
	// confirmWait bounds the wait for one confirmation.
	confirmWait = time.Minute
	// maxChain bounds a chain of payments, each of which loses a fee from the whole amount.
	maxChain = 1_000
)

// watchConfirmed records how long a list's last intent takes until its confirmation is verified. A
// wait that runs out counts with its length.
func (r *run) watchConfirmed(ctx context.Context, c *client.Client, l *list) {
	ctx, cancel := context.WithTimeout(ctx, confirmWait)
	defer cancel()
	s, err := c.AwaitConfirmed(ctx, r.Network, l.last, nil)
	took := time.Since(r.began) - l.due
	if ctx.Err() == nil && (err != nil || s.State == client.Dropped) {
		return
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	record(r.confirmed, took)
	if err == nil && s.Progress != nil {
		r.confirmedIn[l.last] = s.Progress.Height
	}
}

// A ChainReport has the measurements of payments that each spend the one before.
type ChainReport struct {
	Payments int `json:"payments"`
	// Took is the time from the first submission to the last confirmation, in milliseconds.
	Took float64 `json:"took_ms"`
	// Heights is the number of heights that the payments are in.
	Heights int `json:"heights"`
}

// Chain lets two wallets pass all their funds back and forth, so that each payment needs the one
// before. The payee waits for the confirmation at the next node, and pays there. It uses Network,
// Wallets and Nodes of the configuration.
func Chain(ctx context.Context, cfg Config, payments int) (*ChainReport, error) {
	if cfg.Network.Params.Slice == 0 || len(cfg.Wallets) < 2 || len(cfg.Nodes) == 0 || payments < 1 ||
		payments > maxChain {
		return nil, usererr.Input.Errorf("a chain needs a network with a window, two wallets, and 1 to %d payments", maxChain)
	}
	r := &run{Config: cfg}
	for _, address := range cfg.Nodes {
		c, err := client.New(address)
		if err != nil {
			return nil, err
		}
		defer c.Close()
		r.clients = append(r.clients, c)
	}

	chain, err := r.signChain(ctx, payments)
	if err != nil {
		return nil, err
	}

	heights, began := map[uint64]bool{}, time.Now()
	for k, signed := range chain {
		height, err := r.pass(ctx, k, signed)
		if err != nil {
			return nil, fmt.Errorf("payment %d of the chain: %w", k+1, err)
		}
		heights[height] = true
	}
	return &ChainReport{Payments: payments, Took: 1000 * time.Since(began).Seconds(), Heights: len(heights)}, nil
}

// signChain signs the payments of a chain.
func (r *run) signChain(ctx context.Context, payments int) ([]*intent.Signed, error) {
	var funds, nonces [2]uint64
	for k := range funds {
		key := publicOf(r.Wallets[k])
		w, err := r.clients[0].Wallet(ctx, key)
		if err != nil {
			return nil, fmt.Errorf("asking for the funds of %s: %w", key, err)
		}
		n, err := r.clients[0].Nonce(ctx, key, key)
		if err != nil {
			return nil, fmt.Errorf("asking for the next nonce of %s: %w", key, err)
		}

		nonces[k] = n.Next
		for _, e := range w.Entries {
			if e.Mint == r.Network.Mints[0].Mint {
				funds[k] = *cmp.Or(e.Confirmed, &e.Spendable)
			}
		}
	}

	plan, chain := make([]planned, payments), make([]*intent.Signed, payments)
	for k := range plan {
		from, to := k%2, 1-k%2
		amount := funds[from] - intent.Fee(funds[from], r.Network.FeeBps)
		plan[k] = planned{kind: intent.Pay, wallet: from, payee: to, amount: amount, nonce: nonces[from]}
		funds[from] -= amount + intent.Fee(amount, r.Network.FeeBps)
		funds[to] += amount
		nonces[from]++

		var err error
		if chain[k], err = r.signed(r.Network.Intents(), plan, k, time.Now().Unix()); err != nil {
			return nil, err
		}
	}
	return chain, nil
}

// pass submits the k-th payment of a chain, and returns its height once the payee's node confirms it.
func (r *run) pass(ctx context.Context, k int, signed *intent.Signed) (uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, confirmWait)
	defer cancel()
	results, err := r.clients[k%len(r.clients)].Submit(ctx, []*intent.Signed{signed})
	if err != nil {
		return 0, err
	}
	if results[0].Code != "" {
		return 0, fmt.Errorf("it is refused as %s: %s", results[0].Code, results[0].Detail)
	}

	s, err := r.clients[(k+1)%len(r.clients)].AwaitConfirmed(ctx, r.Network, *results[0].ID, nil)
	if err != nil {
		return 0, err
	}
	if s.State == client.Dropped {
		return 0, fmt.Errorf("it is dropped as %s", s.Dropped.Code)
	}
	return s.Progress.Height, nil
}
