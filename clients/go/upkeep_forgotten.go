package client

import (
	"context"
	"errors"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// unprovenCancel is the reason why an offer has ended whose cancel has no receipt. A successor could sell it twice.
const unprovenCancel = "the node cannot prove that the cancel has settled; look for a sale before you list it again"

// finishForgotten concludes an offer whose cancel the node neither knows nor takes. That cancel may have settled all
// the same, in a height that the node has deleted or not yet reached.
func (k *keeper) finishForgotten(ctx context.Context, f offer, refusal intent.Code) error {
	old := f.cancelled()

	_, isCancelled, err := k.seekReceipt(ctx, f.Cancel.Signed)
	if err != nil {
		return err
	}

	if isCancelled {
		k.offerAgainOrLater(ctx, f)
		return nil
	}

	state, isSold, err := k.seekReceipt(ctx, old)

	switch {
	case err != nil:
		return err
	case isSold, state == Accepted, state == Settled:
		return k.dropCancel(old)
	case f.hasSuccessor(): // That was signed only after the cancel's receipt.
		k.offerAgainOrLater(ctx, f)
		return nil
	case refusal == intent.Expired && state != Dropped:
		if err := k.node.checkReached(ctx, f.Cancel.Signed.Expires); err != nil {
			return err
		}

		if state == Pending {
			return k.dropCancel(old)
		}
	}

	if err := k.endOffer(old, unprovenCancel); err != nil {
		return err
	}

	k.offerAgainOrLater(ctx, f) // It reports the end.

	return nil
}

// seekReceipt returns the state of an intent at the preferred node, which is empty if that does not know it, and
// whether any node proves that the intent has settled. It fails if the only other nodes are too slow to answer.
func (k *keeper) seekReceipt(ctx context.Context, i *intent.Signed) (state State, hasSettled bool, err error) {
	began := time.Now()

	first := k.node.sight(ctx, k.idOf(i), "", k.node.provenState(ctx, k.owner.File, Settled))
	if !first.isAnswer() {
		return "", false, first.err
	}

	if first.status != nil {
		state = first.status.State
	}

	agreed := k.compare(ctx, i, first)
	if agreed.isLone {
		err = k.node.checkBeside(ctx, began, agreed.witness)
	}

	return state, agreed.isGoal, errors.Join(err, ctx.Err())
}

// compare returns the sighting of an intent that counts, once slow nodes have also had time to answer.
func (k *keeper) compare(ctx context.Context, i *intent.Signed, first sighting) sighting {
	return k.node.patient().secondSight(ctx, k.idOf(i), k.node.provenState(ctx, k.owner.File, Settled), first)
}
