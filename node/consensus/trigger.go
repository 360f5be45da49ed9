package consensus

import (
	"context"
	"time"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/membership"
	"github.com/phantom-paradox/paradox/node/mempool"
)

// When a round starts: a quiet market still settles, a busy one makes bigger batches (docs/spec/round.md). It is local, and no validity
// rule depends on it.

// A dryRun is a selection on the current pool that shows whether there is anything to propose.
type dryRun struct {
	at         time.Time // when it began; zero: none yet
	restUntil  time.Time // no other begins before
	running    bool
	failed     bool // its result tells nothing
	empty      bool
	selectable int
}

// maybeStart starts the round when its conditions hold, after a dry run where one is due.
func (e *Engine) maybeStart(now time.Time) {
	r := e.round
	if r == nil || !r.started.IsZero() || r.decision != nil || r.dryRun.running || e.Vault.Err() != nil {
		return
	}
	stats := e.Pool.Stats()
	if e.nothingWaits() {
		return // the usual case, and the cheap one
	}

	op := e.proposable()
	if op == nil {
		return
	}
	if e.due(r, op, now) {
		e.start()
		return
	}

	if !couldBeDue(&e.File.Params, stats, now.Sub(r.since), now) {
		return
	}
	if !r.dryRun.failed && r.dryRun.at.After(e.tick.changed) {
		return // nothing has changed since
	}

	if now.Sub(r.dryRun.at) < ms(e.File.Params.Tick)/4 || now.Before(r.dryRun.restUntil) {
		return
	}
	began := e.Clock() // not now: a change that this pulse has noted is later, and would make the dry run stale
	r.dryRun.running = true
	e.startDryRun(r, op, e.Executor.DryRun, func(run batch.DryRun, err error) { e.dryRunDone(r, began, run, err) })
}

// startDryRun makes a dry run beside the loop, and hands the result back to the loop.
func (e *Engine) startDryRun(r *round, op *ledger.Opening, try func(*ledger.Opening) (batch.DryRun, error), done func(run batch.DryRun, err error)) {
	version := e.Pool.Version()
	e.work(r.ctx, &r.workers, func(context.Context) func() {
		run, err := try(op)
		return func() {
			done(run, err)
			e.Pool.Park(run.Pending, version)
		}
	})
}

// knownEmpty reports whether the round's last selection took nothing, and nothing has changed since it began.
func (e *Engine) knownEmpty() bool {
	return e.round != nil && e.round.dryRun.empty && e.round.dryRun.at.After(e.tick.changed)
}

// couldBeDue reports whether the round would start if all free intents were selectable. Before that, a dry run could start nothing.
func couldBeDue(p *network.Params, s mempool.Stats, since time.Duration, now time.Time) bool {
	switch {
	case s.Free >= p.MaxIntents:
		return true
	case s.Free >= p.MinIntents && since >= ms(p.Tick):
		return true
	}
	return s.Oldest > 0 && now.UnixMilli()-s.Oldest >= p.MaxWait
}

// nothingWaits reports whether there is nothing that a height could hold: no intents, no withdrawal requests, no change of the members.
func (e *Engine) nothingWaits() bool {
	return e.Pool.Stats().Free == 0 && !opensRequests(e.gate) && !e.changeWaits()
}

func ms(n int64) time.Duration { return time.Duration(n) * time.Millisecond }

func (e *Engine) dryRunDone(r *round, began time.Time, run batch.DryRun, err error) {
	r.dryRun = dryRun{at: began, failed: err != nil, restUntil: e.Executor.RestUntil(began)}
	e.note(&e.failures.netting, "the pool could not be netted; it is tried again", err)
	if err != nil {
		return
	}
	r.dryRun.selectable, r.dryRun.empty = run.Selectable, run.Selectable == 0
	e.explain(run.Pending, run.Taken)
}

// due reports whether the round's conditions hold.
func (e *Engine) due(r *round, op *ledger.Opening, now time.Time) bool {
	p := e.File.Params
	n := r.dryRun.selectable
	switch {
	case n >= p.MaxIntents:
		return true
	case n > 0 && n >= p.MinIntents && now.Sub(r.since) >= ms(p.Tick):
		return true
	case n > 0 && now.UnixMilli()-e.Pool.Stats().Oldest >= p.MaxWait:
		return true
	}
	return e.changeWaits() || e.requestWaits(op)
}

// changeWaits reports whether a quorum's operators want a change of the members: an empty height may carry it.
func (e *Engine) changeWaits() bool {
	_, waits := e.nextMembers()
	return waits
}

// proposesChange reports whether this node would propose a change of the members: its own operator wants it, too. A leader whose operator
// does not has nothing to propose in an empty market, however long the change waits.
func (e *Engine) proposesChange() bool {
	next, _ := e.nextMembers()
	return next != nil
}

func (e *Engine) nextMembers() (next []network.Member, waits bool) {
	return e.Executor.Approvals.Next(membership.Committee{Epoch: e.round.inst.Epoch, Members: e.round.members}, e.Clock().Unix())
}

// requestWaits reports whether a request for money or an item has waited a quarter of the withdraw delay: an empty height then lets
// the owner take it without a change of generation.
func (e *Engine) requestWaits(op *ledger.Opening) bool {
	if open, err := op.HasOpenRequests(); err != nil || !open {
		return false
	}
	events, _, err := e.events()
	if err != nil {
		return false
	}
	due := e.Vault.Time() - int64(e.File.WithdrawDelay/4)
	for _, ev := range events {
		asked := ev.Tag == ledger.EventRequest || ev.Tag == ledger.EventItemRequested
		if asked && ev.Number > op.Floor() && e.Vault.TimeAt(ev.Slot) <= due {
			return true
		}
	}
	return false
}
