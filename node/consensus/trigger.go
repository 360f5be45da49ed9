package consensus

import (
	"context"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/membership"
)

// When a round starts: a quiet market still settles, a busy one makes bigger batches (docs/spec/round.md). It is local, and no validity
// rule depends on it.

// dryRunBurst is how many dry runs may follow each other beyond four per tick. A lone payment waits
// for none, and a stream of intents that no batch can take causes few.
const dryRunBurst = 8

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
	switch {
	case r == nil || r.decision != nil || !r.started.IsZero() && !e.observesNoProposal(r):
		return
	case e.closes(now):
		e.start()
		return
	case r.dryRun.running || e.Vault.Err() != nil || e.nothingWaits():
		return // the last is the usual case, and the cheap one
	case r.isSlice():
		e.maybeStartSlice(r, now)
		return
	}

	op := e.proposable()
	if op == nil {
		return
	}
	if r.started.IsZero() {
		r.byRequest = e.requestWaits(op, now)
		if r.byRequest || e.isDue(r.dryRun.selectable, now) || e.changeWaits() {
			e.start()
			return
		}
	}

	if !e.isDue(e.Pool.Stats().Free, now) || !r.dryRun.failed && r.dryRun.at.After(e.tick.ripe) {
		return // a dry run could start nothing, or nothing has changed since the last
	}

	price := ms(e.File.Params.Tick) / 4
	if !e.reached(now, later(r.dryRun.restUntil, r.paidUntil.Add(-dryRunBurst*price))) {
		return
	}
	began := e.Clock() // not now: proposable may have noted a later change, which would make the dry run stale
	r.dryRun.running, r.paidUntil = true, later(r.paidUntil, now).Add(price)
	e.startDryRun(r, op, e.Executor.DryRun, func(run batch.DryRun, err error) { e.dryRunDone(r, began, run, err) })
}

// observesNoProposal reports whether this node is an observer that has heard no proposal. It has no
// view timer that would make it select again, so it goes on with dry runs, which give intents their reasons.
func (e *Engine) observesNoProposal(r *round) bool {
	return r.place == agreement.Observer && e.awaitsProposal(r.view)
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

// isDue reports whether a number of selectable intents starts the round.
func (e *Engine) isDue(selectable int, now time.Time) bool {
	p := &e.File.Params
	switch {
	case selectable == 0:
		return false
	case selectable >= p.MaxIntents:
		return true
	case selectable >= p.MinIntents && e.reached(now, e.tick.header.Add(ms(p.Tick))):
		return true
	}

	oldest := e.Pool.Stats().Oldest
	return oldest > 0 && e.reached(now, time.UnixMilli(oldest+p.MaxWait))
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

// requestWaits reports whether a request for money or an item starts an empty height, which lets
// the owner take it. Members pay for each height, so requests start at most one per max_wait_ms.
func (e *Engine) requestWaits(op *ledger.Opening, now time.Time) bool {
	pause := ms(min(e.File.Params.MaxWait, int64(e.File.WithdrawDelay)*1000/4))
	return opensRequests(op) && e.reached(now, e.tick.header.Add(pause))
}

// isEager reports whether a request has started the round, and members of earlier releases have no
// reason to start it yet. They wait for a quarter of the withdraw delay.
func (e *Engine) isEager(r *round, now time.Time) bool {
	if !r.byRequest || e.Pool.Stats().Free > 0 {
		return false
	}
	return now.Unix()-r.started.Unix() < int64(e.File.WithdrawDelay/4) || !opensRequests(e.gate)
}
