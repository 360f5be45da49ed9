package client

import (
	"cmp"
	"context"
	"errors"
	"time"
)

// A tradeCheck returns an [*ObstacleError] if the word of a trader's node rules out a step. It verifies no proof.
type tradeCheck func(context.Context, *Trader) error

// seconded returns the result of a check, unless it is an objection that another node denies and none repeats.
func (t *Trader) seconded(ctx context.Context, check tradeCheck) error {
	_, err := t.poll(ctx, t.Node, check)
	return err
}

// witnessed is seconded for an objection that can pass an item to a lower bid. That of a single node counts only if
// the others are down.
func (t *Trader) witnessed(ctx context.Context, check tradeCheck) error {
	witness, err := t.poll(ctx, t.Node, check)
	if witness == "" || !t.Node.HasOthers() {
		return err
	}

	_ = t.Node.CheckAlone(ctx, time.Now().Add(-silenceRest)) // The next poll skips the nodes that this finds down.
	began := time.Now()

	if witness, err = t.poll(ctx, t.Node.patient(), check); witness != "" {
		return cmp.Or(t.Node.checkBeside(ctx, began, witness), ctx.Err(), err)
	}

	return err
}

// hearingAll makes a call that is safe to repeat. If other nodes were up but late, it repeats it with longer waits.
func hearingAll[T any](t *Trader, run func(*Trader) (T, error)) (T, error) {
	first := *t
	first.Node = t.Node.inCall()

	if result, err := run(&first); !errors.Is(err, errSlow) {
		return result, err
	}

	second := *t
	second.Node = t.Node.patient()
	second.Node.began = first.Node.began
	second.Node.slowAt = new(nodeTimes)

	return run(&second)
}

// poll is seconded among the nodes of a client. If the result is the objection of a single node, it also names that.
func (t *Trader) poll(ctx context.Context, c *Client, check tradeCheck) (witness string, _ error) {
	objection := check(ctx, t)
	if objection == nil {
		return "", nil
	}

	ask := func(ctx context.Context, node *Client) error { return check(ctx, &Trader{Node: node, File: t.File}) }
	witness = c.Address()

	// After a failover, the objection can rest on the answer of a node that is about to be asked again.
	if isObstacle(objection) && c.HasOthers() {
		objection = ask(ctx, c.only(int(c.current.Load())).WithRetryWait(c.retryWait))
	}

	isDenied := objection == nil

	for node, other := range askOthers(ctx, c, ask) {
		switch {
		case other == nil:
			isDenied = true
		case isObstacle(other) && isObstacle(objection) && c.nodes[node] != witness:
			return "", objection
		case isObstacle(other):
			objection = other
			witness = c.nodes[node]
		}
	}

	switch {
	case isDenied:
		return "", nil
	case isObstacle(objection):
		return witness, objection
	default:
		return "", objection
	}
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
	err := t.witnessed(ctx, func(ctx context.Context, t *Trader) error {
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
