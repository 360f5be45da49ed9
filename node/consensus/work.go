package consensus

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/consensus/height"
	"github.com/phantom-paradox/paradox/node/mempool"
)

// A task performs one of the machine's slow effects beside the loop. The loop then calls its answer, which
// gives the machine the result and returns the effects of that.
type (
	task   func(ctx context.Context) answer
	answer func() ([]height.Effect, error)
)

// executed returns a proposal of the machine as package batch knows it.
func executed(p *height.Proposal) *batch.Proposal { return (*batch.Proposal)(p) }

// taskFor returns the task of a slow effect, or nil if it needs none.
func (e *Engine) taskFor(effect height.Effect) task {
	status := e.machine.Status()
	w := &worker{workerConfig: e.forWorker(), base: *e.settled, members: status.Members, pins: e.pins}
	w.openings = []*ledger.Opening{e.follower.gate, e.follower.aged}
	if status.Union != nil {
		w.openings = append(w.openings, status.Union.Opening())
	}

	version, began := e.Pool.Version(), e.Clock()

	switch x := effect.(type) {
	case height.DryRun:
		return func(context.Context) answer {
			run, err := w.dryRun(x)
			e.upkeep.unheard.Store(&dryRunVerdicts{pending: run.Pending, version: version})
			return func() ([]height.Effect, error) {
				e.upkeep.unheard.Store(nil)
				e.timedLog().logRepeated(e.ctx, &e.netting, "the pool could not be netted; it is tried again", err)
				failed := e.explain(run.Pending, run.Taken, version)
				s := height.Selection{Selectable: run.Selectable, RestUntil: e.Executor.RestUntil(began), Err: err}
				return e.machine.DryRan(e.Clock(), x, s), failed
			}
		}
	case height.BuildHeader, height.BuildSlice:
		return func(ctx context.Context) answer {
			p, pending, err := w.build(ctx, x)
			return func() ([]height.Effect, error) {
				if !errors.Is(err, batch.ErrNothing) {
					e.timedLog().logRepeated(e.ctx, &e.building, "no proposal could be built", err)
				}

				failed := e.explain(pending, cmp.Or(p, &batch.Proposal{}).Intents, version)
				s := height.Selection{RestUntil: e.Executor.RestUntil(began), Err: err}
				return e.machine.Built(e.Clock(), (*height.Proposal)(p), s), failed
			}
		}
	case height.CheckHeader:
		return e.checking(x.Digest, func(ctx context.Context) (*batch.Proposal, error) { return w.checkHeader(ctx, x) })
	case height.CheckSlice:
		return e.checking(x.Digest, func(ctx context.Context) (*batch.Proposal, error) { return w.checkSlice(ctx, x) })
	case height.FetchSlices:
		if e.Slices == nil {
			return nil
		}

		connected := !status.IsMember() || e.ConnectedToQuorum(w.members)
		alone := status.IsMember() && len(w.members) == 1
		return func(ctx context.Context) answer {
			found, answered := w.fetchSlices(ctx, x.From)
			again := !connected || !answered && !alone
			return func() ([]height.Effect, error) { return e.machine.Fetched(e.Clock(), found, again), nil }
		}
	}
	panic(fmt.Sprintf("the engine does not know the effect %T", effect))
}

// checking returns the task that gives the machine the result of a check.
func (e *Engine) checking(digest intent.Hash, check func(context.Context) (*batch.Proposal, error)) task {
	return func(ctx context.Context) answer {
		p, err := check(ctx)
		return func() ([]height.Effect, error) {
			return e.machine.Checked(e.Clock(), digest, (*height.Proposal)(p), err), nil
		}
	}
}

// explain tells the pool and the machine what a selection has found. version is that of the pool before it.
func (e *Engine) explain(pending []ledger.Skipped, taken []ledger.BatchIntent, version mempool.Version) error {
	status := e.machine.Status()
	e.Pool.MarkSelected(taken)

	waiting := e.upkeep.reserveConfirmed(pending, &status)
	if batch.AwaitsHeight(waiting) {
		e.machine.AwaitHeight()
	}

	err := e.upkeep.explain(waiting, status.Proposals)
	e.Pool.Park(pending, version)
	return err
}
