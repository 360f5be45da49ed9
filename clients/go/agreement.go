package client

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// ErrDisagree means that nodes go on telling different things of the same height: one of them is wrong.
var ErrDisagree = errors.New("the nodes disagree")

// AgreedWallet returns a wallet as so many of the client's nodes tell it, of the same height. No proof comes with a balance: one node could lie, so
// name several that belong to different operators. It waits until enough of them tell the same, or ctx ends: one may have
// seen a deposit a moment before the others. A node that is named twice counts once.
func (c *Client) AgreedWallet(ctx context.Context, wallet intent.Key, nodes int) (*Wallet, error) {
	witnesses, err := c.witnesses(ctx, nodes)
	if err != nil {
		return nil, err
	}
	if nodes < 1 || nodes > len(witnesses) {
		return nil, fmt.Errorf("%d nodes cannot agree: the client has %d that count", nodes, len(witnesses))
	}
	again := time.NewTicker(awaitEvery)
	defer again.Stop()

	var disagree error // in the last round in which several answered
	for {
		told, errs := []*Wallet{}, []error{}
		for _, n := range witnesses {
			w, err := c.only(n).Wallet(ctx, wallet)
			if err != nil {
				errs = append(errs, err)
				continue
			}
			told = append(told, w)
			if same := sameAs(told, w); len(same) >= nodes {
				w.ConfirmedItems = confirmedByAll(same)
				return w, nil
			}
		}

		if len(told) > 1 {
			disagree = nil
			if slices.ContainsFunc(told, func(w *Wallet) bool {
				return w.Height == told[0].Height && len(sameAs(told[:1], w)) == 0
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

// sameAs returns the answers that tell the same balances and items of the same height.
func sameAs(told []*Wallet, w *Wallet) (same []*Wallet) {
	for _, other := range told {
		if other.Height == w.Height && reflect.DeepEqual(other.Entries, w.Entries) && slices.Equal(other.Items, w.Items) {
			same = append(same, other)
		}
	}
	return same
}

// confirmedByAll returns the confirmed items that every answer has, or nil if one reports none.
func confirmedByAll(told []*Wallet) []string {
	items := slices.Clone(told[0].ConfirmedItems)
	for _, w := range told {
		if w.ConfirmedItems == nil {
			return nil
		}
		items = slices.DeleteFunc(items, func(item string) bool { return !slices.Contains(w.ConfirmedItems, item) })
	}

	slices.Sort(items)
	return slices.Compact(items)
}
