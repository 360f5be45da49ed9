package client

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"sync/atomic"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// ErrDisagree means that nodes go on telling different things of the same height: one of them is wrong.
var ErrDisagree = errors.New("the nodes disagree")

// AgreedWallet returns a wallet as so many of the client's nodes tell it, of the same height. No proof comes with a balance: one node could lie, so
// name several that belong to different operators. It waits until enough of them tell the same, or ctx ends: one may have
// seen a deposit a moment before the others.
func (c *Client) AgreedWallet(ctx context.Context, wallet intent.Key, nodes int) (*Wallet, error) {
	if nodes < 1 || nodes > len(c.nodes) {
		return nil, fmt.Errorf("%d nodes cannot agree: the client has %d", nodes, len(c.nodes))
	}
	again := time.NewTicker(awaitEvery)
	defer again.Stop()

	var disagree error // in the last round in which several answered
	for {
		told, errs := []*Wallet{}, []error{}
		for n := range c.nodes {
			w, err := c.only(n).Wallet(ctx, wallet)
			if err != nil {
				errs = append(errs, err)
				continue
			}
			told = append(told, w)
			if countSame(told, w) >= nodes {
				return w, nil
			}
		}

		if len(told) > 1 {
			disagree = nil
			if slices.ContainsFunc(told, func(w *Wallet) bool {
				return w.Height == told[0].Height && countSame(told[:1], w) == 0
			}) {
				disagree = ErrDisagree
			}
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("wallet %s: fewer than %d nodes tell the same: %w",
				wallet, nodes, errors.Join(append(errs, disagree, ctx.Err())...))
		case <-again.C:
		}
	}
}

// countSame returns how many of the answers tell the same balances and items of the same height.
func countSame(told []*Wallet, w *Wallet) (n int) {
	for _, other := range told {
		if other.Height == w.Height && reflect.DeepEqual(other.Entries, w.Entries) && slices.Equal(other.Items, w.Items) {
			n++
		}
	}
	return n
}

// only returns a client of one of the nodes.
func (c *Client) only(n int) *Client {
	return &Client{nodes: c.nodes[n : n+1], current: new(atomic.Int32), http: c.http, wait: c.wait}
}
