package batch

import (
	"context"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/membership"
)

// nextChange returns the other members or the amendment that this node would propose now. At most one is not nil.
func (x *Executor) nextChange(op *ledger.Opening) ([]network.Member, *network.Amendment) {
	now := membership.Committee{Epoch: op.Instance().Epoch, Members: op.Members()}

	switch next, _ := x.Approvals.Next(now, x.Clock().Unix()); {
	case next == nil:
		return nil, nil
	case next.Change.Amend != nil:
		return nil, next.Change.Amend
	default:
		return next.Members, nil
	}
}

// buildAdoption makes the proposal that adopts an amendment: it has no intents, and repeats the members.
func (x *Executor) buildAdoption(
	ctx context.Context, b BuildRequest, a *network.Amendment, output intent.Hash, proof []byte,
) (*Proposal, error) {
	op := b.Opening
	root := &ledger.BatchRoot{Network: x.hash, Height: op.Instance().Height, Previous: b.Previous, Amendment: a}
	block := root.Encode()

	cid, err := x.Blocks.Put(ctx, PinOwner(root.Height), block)
	if err != nil {
		return nil, fmt.Errorf("storing the batch: %w", err)
	}

	if b.Pinned != nil {
		b.Pinned(cid)
	}

	in := &ledger.Input{Time: x.HeaderTime(op, 0), VRFOutput: output, Members: op.Members(), Amendment: a}

	res, err := op.Execute(in)
	if err != nil {
		return nil, fmt.Errorf("executing the amendment: %w", err)
	}

	h := res.Header(in, ledger.HeaderFields{
		View: b.View, Leader: b.Self, VRFProof: proof, Batch: cid, Bytes: uint64(len(block)),
	})

	return &Proposal{Header: h, Body: h.Body(), Digest: h.Digest(), Result: res, Root: root}, nil
}

// checkAmendment refuses a fresh header that repeats the members, unless its root has an amendment that this node's
// operator has approved. The ledger refuses an amendment under any other header.
func (x *Executor) checkAmendment(q *VerificationRequest, root *ledger.BatchRoot) error {
	if !q.Fresh || !slices.Equal(q.Header.Members, q.Members) {
		return nil
	}

	now := membership.Committee{Epoch: q.Header.Epoch, Members: q.Members}
	if !x.Approvals.ApprovesAmendment(now, root.Amendment, x.Clock().Unix()) {
		return fmt.Errorf("%w: it has no amendment that the operator of this node has approved", ErrInvalid)
	}

	return nil
}
