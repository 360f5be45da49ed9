package client

import (
	"cmp"
	"context"
	"errors"
)

// A tradeCheck returns an [*ObstacleError] if the word of a trader's node rules out a step. It verifies no proof.
type tradeCheck func(context.Context, *Trader) error

// seconded returns the result of a check, unless it is an objection that another node denies and none repeats. A
// single node could otherwise pass an item to a lower bid.
func (t *Trader) seconded(ctx context.Context, check tradeCheck) error {
	objection := check(ctx, t)
	if objection == nil {
		return nil
	}

	ask := func(ctx context.Context, node *Client) error { return check(ctx, &Trader{Node: node, File: t.File}) }
	hasObstacle := isObstacle(objection)
	isDenied := false

	for _, other := range askOthers(ctx, t.Node, ask) {
		switch {
		case other == nil:
			isDenied = true
		case isObstacle(other) && hasObstacle:
			return objection
		case isObstacle(other):
			objection = other
			hasObstacle = true
		}
	}

	if isDenied {
		return nil
	}

	return objection
}

func isObstacle(err error) bool {
	_, is := errors.AsType[*ObstacleError](err)
	return is
}

func sellerCan(l *Lot) tradeCheck {
	return func(ctx context.Context, t *Trader) error { return t.checkSeller(ctx, l) }
}

func bidderCan(b *Bid) tradeCheck {
	return func(ctx context.Context, t *Trader) error { return t.checkBidder(ctx, b) }
}

// isTryFree reports whether the seller's nonce for a try is free.
func (t *Trader) isTryFree(ctx context.Context, l *Lot, try uint64) (bool, error) {
	err := t.seconded(ctx, func(ctx context.Context, t *Trader) error {
		if free, err := t.isNonceFree(ctx, l.Seller, l.Seller, l.Nonce+try); !free {
			return cmp.Or(err, obstacle(noTryLeft))
		}

		return nil
	})
	if isObstacle(err) {
		return false, nil
	}

	return err == nil, err
}
