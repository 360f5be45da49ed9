package consensus

import (
	"context"
	"errors"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/batch"
)

// rebuildAfter is how long a build that failed is not repeated, for instance because the disk was full.
const rebuildAfter = time.Second

// rebuild answers the machine's request for a proposal, and tries again until there is something to propose.
func (e *Engine) rebuild() {
	r := e.round
	if r == nil || r.build == nil || r.building {
		return
	}
	now, last := e.Clock(), r.dryRun
	if last.failed && !e.reached(now, last.at.Add(rebuildAfter)) || last.empty && !e.reached(now, last.restUntil) {
		return
	}
	build := e.builder(r, now)
	if build == nil {
		return
	}

	view, version := r.build.View, e.Pool.Version()
	r.building = true
	e.work(r.ctx, &r.workers, func(ctx context.Context) func() {
		began := e.Clock()
		p, pending, err := build(ctx)
		return func() {
			e.built(r, view, began, p, pending, err)
			e.Pool.Park(pending, version)
		}
	})
}

// A builder makes a proposal beside the loop, and returns the reasons why other intents wait.
type builder func(ctx context.Context) (*batch.Proposal, []ledger.Skipped, error)

// builder returns the function that builds the round's proposal, or nil if there can be none now.
func (e *Engine) builder(r *round, now time.Time) builder {
	if r.isSlice() {
		return e.sliceBuilder(r, now)
	}
	q := batch.BuildRequest{Prover: e.Prover, Self: e.Self, View: r.build.View, Previous: e.lastBatch}
	if union := e.sealed(); union != nil {
		return func(ctx context.Context) (*batch.Proposal, []ledger.Skipped, error) {
			p, err := e.Executor.Seal(ctx, q, union)
			return p, nil, err
		}
	}

	op := e.proposable()
	if op == nil || r.dryRun.empty && r.dryRun.at.After(e.tick.ripe) && !opensRequests(op) && !e.proposesChange() {
		return nil
	}
	q.Opening, q.Pinned = op, func(root ledger.CID) { r.ownRoots = append(r.ownRoots, root) }
	return func(ctx context.Context) (*batch.Proposal, []ledger.Skipped, error) { return e.Executor.Build(ctx, q) }
}

// opensRequests reports whether an empty height is allowed. If the store fails, the build meets the error again.
func opensRequests(op *ledger.Opening) bool {
	open, err := op.HasOpenRequests()
	return open && err == nil
}

func (e *Engine) built(r *round, view uint32, began time.Time, p *batch.Proposal, pending []ledger.Skipped, err error) {
	r.building = false
	var taken []ledger.BatchIntent
	if p != nil {
		taken = p.Intents
	}
	e.explain(pending, taken)

	if !errors.Is(err, batch.ErrNothing) {
		e.note(&e.failures.building, "no proposal could be built", err)
	}
	switch {
	case err != nil:
		r.dryRun = dryRun{at: began, restUntil: e.Executor.RestUntil(began), empty: errors.Is(err, batch.ErrNothing), failed: !errors.Is(err, batch.ErrNothing)}
		return
	case r.build == nil || r.build.View != view:
		return
	}

	r.build = nil
	r.good[p.Digest] = p
	if r.isSlice() {
		e.window.proposed = began
		if err := e.pin(r.inst.Height, p); err != nil { // the leader prepares it, too
			e.fail(err)
			return
		}
	} else if e.window != nil {
		e.window.pinned[p.Header.Batch] = true // by the build
	}

	e.feed(func(m *agreement.Machine) []agreement.Effect {
		effects, err := m.Built(view, p.Body)
		if err != nil {
			e.Logger.Warn("the own proposal was not taken", "height", r.inst.Height, "view", view, "err", err)
		}
		return effects
	})
}
