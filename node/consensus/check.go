package consensus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/batch"
)

// checking is a proposal under check, and which views wait for the answer.
type checking struct {
	validate agreement.Validate
	views    []uint32
	again    []uint32 // views that re-propose what is being checked as fresh: no clock may condemn it for them
}

// validate checks a proposal beside the loop; a digest that is being checked is not checked twice.
func (e *Engine) validate(v agreement.Validate) {
	r := e.round
	digest := v.Header.Digest
	if p, ok := r.good[digest]; ok {
		e.approve(r, v, p)
		return
	}

	if c, ok := r.checks[digest]; ok {
		if c.validate.Fresh && !v.Fresh {
			c.again = append(c.again, v.View)
		} else {
			c.views = append(c.views, v.View)
		}
		return
	}
	r.checks[digest] = &checking{validate: v, views: []uint32{v.View}}
	e.runCheck(r, digest)
}

func (e *Engine) runCheck(r *round, digest intent.Hash) {
	c := r.checks[digest]
	previous, arrival := e.lastBatch, c.validate.Arrived
	if h, err := ledger.ParseHeader(c.validate.Body); err == nil && c.validate.SkipClock {
		arrival = time.Unix(h.Time, 0).UnixMilli() // others had it in time
	}
	e.work(r.ctx, &r.workers, func(ctx context.Context) func() {
		p, err := e.examine(ctx, r, c.validate.Body, previous, c.validate.Fresh, arrival)
		return func() { e.checked(r, digest, p, err) }
	})
}

// examine parses, opens and checks a header body.
func (e *Engine) examine(ctx context.Context, r *round, body []byte, previous ledger.CID, fresh bool, arrived int64) (*batch.Proposal, error) {
	if r.isSlice() {
		return e.examineSlice(ctx, r, body, fresh)
	}
	h, err := ledger.ParseHeader(body)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", batch.ErrInvalid, err)
	}
	q := &batch.VerificationRequest{
		Header: h, Body: body, Members: r.members, Order: r.order, Previous: previous, Fresh: fresh, Arrived: arrived,
	}

	if u := r.union; u != nil && len(u.Intents()) > 0 {
		if u.Fits(h) {
			if err := checkProved(e.Vault, h.Cut); err != nil {
				return nil, err
			}
			q.Union, q.Opening = u, u.Opening()
			return e.Executor.Check(ctx, q)
		}
		if fresh {
			return nil, fmt.Errorf("%w: it lacks the batch, cut or time of the confirmed slices", batch.ErrInvalid)
		}
	}
	if why := e.Vault.Err(); fresh && why != nil {
		return nil, fmt.Errorf("%w: the vault cannot be followed: %w", batch.ErrBehind, why)
	}

	if q.Opening, err = e.openAt(r.base, h.Cut); err != nil {
		return nil, err
	}
	if err := checkProved(e.Vault, h.Cut); err != nil {
		return nil, err
	}
	if fresh {
		q.Quota = e.quota(r, h.Leader)
	}
	return e.Executor.Check(ctx, q)
}

// quota returns what is left to fetch for a leader's fresh proposals of the round's height.
func (e *Engine) quota(r *round, leader intent.Key) *batch.Quota {
	return cmp.Or(r.shared, &r.quotas).For(leader, batch.QuotaFactor*e.File.Params.MaxBatchBytes)
}

func (e *Engine) checked(r *round, digest intent.Hash, p *batch.Proposal, err error) {
	c := r.checks[digest]
	if errors.Is(err, batch.ErrBehind) {
		r.held[digest] = true
		return
	}
	delete(r.checks, digest)
	if err == nil {
		// To prepare is to promise the blocks until the height is settled, however long a lock lasts.
		if err := e.pin(r.inst.Height, p); err != nil {
			e.fail(err)
			return
		}

		r.good[digest] = p
		if d := r.decision; d != nil && d.digest == digest && d.prop == nil {
			e.adopt(r, p)
		}
	} else {
		e.Logger.Warn("a proposal does not check", "height", r.inst.Height, "view", c.validate.View, "err", err)
		e.Metrics.BadProposals.Inc()
		// What the clock says of a first proposal says nothing of a decision: that is checked again without it, below.
		if r.decision != nil && r.decision.digest == digest && r.decision.prop == nil && !c.validate.Fresh {
			e.cannotAdopt(r, err)
		}
	}

	if e.round != r {
		return
	}
	if err == nil {
		c.views, c.again = append(c.views, c.again...), nil
	}

	for _, view := range c.views {
		if err == nil && view == c.validate.View {
			e.approve(r, c.validate, p)
		} else {
			e.answer(view, digest, err)
		}
	}
	if len(c.again) > 0 && e.round == r && r.checks[digest] == nil {
		next := c.validate
		next.Fresh = false
		r.checks[digest] = &checking{validate: next, views: c.again}
		e.runCheck(r, digest)
	}
}

func (e *Engine) answer(view uint32, digest intent.Hash, err error) {
	if e.round == nil {
		return
	}
	e.feed(func(m *agreement.Machine) []agreement.Effect { return m.Validated(view, digest, err) })
}

// retryHeld checks again what had to wait for vault events. A proposal that a quorum has prepared
// meanwhile is fresh no more, and so does not wait for a vault that cannot be followed.
func (e *Engine) retryHeld() {
	r := e.round
	if r == nil {
		return
	}
	for digest := range r.held {
		if c := r.checks[digest]; len(c.again) > 0 {
			c.validate.Fresh, c.views, c.again = false, append(c.views, c.again...), nil
		}
		delete(r.held, digest)
		e.runCheck(r, digest)
	}
}
