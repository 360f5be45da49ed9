package consensus

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/batch"
)

// examineSlice parses a slice and checks the round's union with it. It is called by workers.
func (e *Engine) examineSlice(ctx context.Context, r *round, body []byte, fresh bool) (*batch.Proposal, error) {
	s, err := ledger.ParseSlice(body)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", batch.ErrInvalid, err)
	}
	var quota *batch.Quota
	if fresh {
		quota = e.quota(r, s.Leader)
	}

	op := r.union.Opening()
	keepsCut := s.Cut == op.Cut()
	if why := e.Vault.Err(); why != nil && fresh && (len(s.Bundles) > 0 || !keepsCut) {
		return nil, fmt.Errorf("%w: the vault cannot be followed: %w", batch.ErrBehind, why)
	}
	if !keepsCut {
		if op, err = e.openAt(r.base, s.Cut); err != nil {
			return nil, err
		}
	}
	if err := checkProved(e.Vault, op.Cut()); err != nil {
		return nil, err
	}
	return e.Executor.CheckSlice(ctx, r.union, s, op, quota)
}

// An approval is a fresh slice that is valid, and waits for the rules that depend on this member's clock.
type approval struct {
	validate agreement.Validate
	proposal *batch.Proposal
}

// approve tells the machine that a proposal is valid. A fresh slice has to pass maybeApprove first,
// unless an honest member has prepared it.
func (e *Engine) approve(r *round, v agreement.Validate, p *batch.Proposal) {
	if p.Union != nil && v.Fresh && !v.SkipClock {
		r.approval = &approval{v, p}
		return
	}
	e.answer(v.View, p.Digest, nil)
}

// maybeApprove answers the machine about a fresh slice once the time for it has come.
func (e *Engine) maybeApprove(now time.Time) {
	r := e.round
	if r == nil || r.approval == nil || !e.reached(now, e.earliestPrepare(r.approval.proposal.Union)) {
		return
	}
	v, union := r.approval.validate, r.approval.proposal.Union
	r.approval = nil

	var err error
	if len(union.Added()) > 0 {
		err = errors.Join(e.objectToIntents(now),
			e.Executor.CheckSliceTime(union.Newest(), union.Opening(), time.UnixMilli(v.Arrived)))
	}
	if err != nil {
		e.Logger.Warn("a slice does not check", "height", r.inst.Height, "slice", r.inst.Slice, "view", v.View, "err", err)
		e.Metrics.BadProposals.Inc()
	}

	e.window.prepared = now
	e.answer(v.View, v.Header.Digest, err)
}

// earliestPrepare returns when this member may prepare the fresh slice that ends a union. So no leader
// can make members exceed their rate of envelopes, or pay for heights that are short and nearly empty.
func (e *Engine) earliestPrepare(u *ledger.Union) time.Time {
	w, p := e.window, &e.File.Params
	shortest := w.since.Add(ms(p.Tick))
	switch due := time.Unix(u.Time(), 0); {
	case !u.Closed():
		return w.prepared.Add(ms(p.Slice) / 2)
	case u.HalfFull():
		return time.Time{}
	case len(u.Intents()) > 0 && due.Before(shortest):
		return due
	}
	return shortest
}
