package consensus

import (
	"context"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/consensus/height"
)

// A worker does the slow work of a round beside the loop. It has copies of what the loop may change.
type worker struct {
	workerConfig
	base    settledState
	members []network.Member
	pins    *pins
	// openings are those that the loop has. Each can be nil.
	openings []*ledger.Opening
}

func (w *worker) dryRun(q height.DryRun) (batch.DryRun, error) {
	if q.Exact {
		return w.Executor.ExactDryRun(q.Opening)
	}
	return w.Executor.DryRun(q.Opening)
}

// build makes a proposal, and returns the reasons why other intents wait.
func (w *worker) build(ctx context.Context, effect height.Effect) (*batch.Proposal, []ledger.Skipped, error) {
	if q, ok := effect.(height.BuildSlice); ok {
		return w.buildSlice(q)
	}

	q := effect.(height.BuildHeader)
	request := batch.BuildRequest{
		Opening: q.Opening, Prover: w.Prover, Self: w.Self, View: q.View, Previous: w.base.batch,
		Pinned: func(root ledger.CID) { w.pins.built = append(w.pins.built, root) },
	}
	if q.Union == nil {
		return w.Executor.Build(ctx, request)
	}

	p, err := w.Executor.Seal(ctx, request, q.Union)
	return p, nil, err
}

func (w *worker) buildSlice(q height.BuildSlice) (_ *batch.Proposal, _ []ledger.Skipped, err error) {
	request := batch.SliceRequest{
		Union: q.Union, Top: q.Top, Self: w.Self, View: q.View, Selects: q.Top != nil, Closes: q.Closes, MayClose: q.MayClose,
	}
	if q.Top == nil {
		if request.Top, err = q.Union.Top(q.Union.Opening(), 0); err != nil {
			return nil, nil, err
		}
	}
	return w.Executor.BuildSlice(request)
}

func (w *worker) checkHeader(ctx context.Context, q height.CheckHeader) (*batch.Proposal, error) {
	w.Guard.Witness(q.Header.Time)
	op, err := w.open(q.Basis)
	if err != nil {
		return nil, err
	}
	return w.Executor.Check(ctx, &batch.VerificationRequest{
		Header: q.Header, Body: q.Body, Opening: op, Members: w.members, Order: q.Order, Previous: w.base.batch,
		Fresh: q.Fresh, Arrived: q.Arrived, Quota: w.quota(q.Basis, q.Header.Leader), Union: q.Union,
	})
}

func (w *worker) checkSlice(ctx context.Context, q height.CheckSlice) (*batch.Proposal, error) {
	w.Guard.Witness(q.Slice.Time - w.File.Params.MaxWait/1000)
	op, err := w.open(q.Basis)
	if err != nil {
		return nil, err
	}
	return w.Executor.CheckSlice(ctx, q.Union, q.Slice, op, w.quota(q.Basis, q.Slice.Leader))
}

// open returns the settled state at a proposal's cut, once that is proved.
func (w *worker) open(b height.Basis) (op *ledger.Opening, err error) {
	if why := cannotJudge(w.Vault, w.Guard); why != nil && b.NeedsVault {
		return nil, fmt.Errorf("%w: %w", batch.ErrBehind, why)
	}
	if op = b.Opening; op == nil {
		if op, err = openAt(w.Vault, w.base.State, b.Cut, w.openings...); err != nil {
			return nil, err
		}
	}
	return op, checkProved(w.Vault, b.Cut)
}

// quota returns what is left to fetch for a leader's fresh proposals of the height, and nil for others.
func (w *worker) quota(b height.Basis, leader intent.Key) *batch.Quota {
	if !b.Fresh {
		return nil
	}
	return w.pins.quotas.For(leader, batch.QuotaFactor*w.File.Params.MaxBatchBytes)
}

// fetchSlices returns the valid certificates that a peer has of a slice and those that follow it, and
// whether any peer has answered.
func (w *worker) fetchSlices(ctx context.Context, from ledger.Instance) (found []*ledger.Certificate, answered bool) {
	next := from
	err := w.Slices(ctx, from, func(list []*ledger.Certificate) bool {
		answered = true
		for _, c := range list {
			if s, err := c.VerifySlice(w.Network, w.members); err != nil || s.Instance != next {
				break
			}

			found = append(found, c)
			next.Slice++
		}
		return len(found) > 0
	})

	if err != nil && ctx.Err() == nil {
		w.Logger.Debug("slices could not be fetched", "height", from.Height, "slice", from.Slice, "err", err)
	}
	return found, answered
}
