package consensus

import (
	"context"
	"errors"
	"time"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/batch"
)

// dryRunSlices is how many slice_ms a member waits before it checks whether the leader is overlooking
// an intent, and between two such checks. A leader that works takes an intent sooner.
const dryRunSlices = 2

// selecting is what a window remembers for the selection of slices.
type selecting struct {
	// proposed is when this node last proposed a slice, and dryRunAt when it last began a dry run.
	proposed, dryRunAt time.Time
	// awaited is set once a selection has found an intent that only the next height can take.
	awaited bool

	// top is the opening on top of the union topOf, at the newest cut that was tried.
	top   *ledger.Opening
	topOf *ledger.Union
	// refused is the newest cut at which the union is not valid. While behind is set, selections use an
	// older cut, and may park wallets that have funds at the newest.
	refused ledger.Cut
	behind  bool
}

// selectable returns the opening on which the round's leader would select now, or nil if there is none.
func (e *Engine) selectable() *ledger.Opening {
	op := e.proposable()
	if op == nil || !e.round.isSlice() {
		return op
	}
	if e.objectToIntents(e.Clock()) != nil {
		return nil
	}

	top, err := e.window.topAt(op, e.Executor.DueTime())
	e.note(&e.failures.netting, "the confirmed intents could not be netted; it is tried again", err)
	if behind := top != nil && top.Cut().Number < op.Cut().Number; behind != e.window.behind {
		e.window.behind = behind
		e.Pool.UnparkAll()
	}
	return top
}

// topAt returns the opening on top of the union at a cut. It keeps the union's own cut if that is
// newer, or if the union is not valid at the other.
func (w *window) topAt(op *ledger.Opening, due int64) (*ledger.Opening, error) {
	u := w.union
	if u.Newest() == nil {
		return u.Top(op, due)
	}
	if op.Cut().Number <= u.Opening().Cut().Number || op.Cut() == w.refused {
		op = u.Opening()
	}
	if w.topOf == u && w.top.Cut() == op.Cut() {
		return w.top, nil
	}

	top, err := u.Top(op, due)
	if errors.Is(err, ledger.ErrBatch) {
		w.refused = op.Cut()
		top, err = u.Top(u.Opening(), due)
	}
	if err != nil {
		return nil, err
	}
	w.top, w.topOf = top, u
	return top, nil
}

// closes reports whether the round must lead to the end of its height, whatever the pool holds.
func (e *Engine) closes(now time.Time) bool {
	if !e.round.isSlice() {
		return e.sealed() != nil
	}

	w := e.window
	if w.union.Newest() == nil {
		op := e.proposable()
		return op != nil && (e.requestWaits(op, now) || e.changeWaits() || e.fallsBack()) && e.hasLasted(now)
	}
	awaited := w.union.AwaitsHeight() || w.awaited || e.changeWaits() || e.fallsBack()
	return w.union.Full() || e.isOverdue(now) || awaited && e.hasLasted(now)
}

// hasLasted reports whether this node has been in the height for the shortest time of one.
func (e *Engine) hasLasted(now time.Time) bool {
	return e.reached(now, e.window.since.Add(ms(e.File.Params.Tick)))
}

// isOverdue reports whether the time of the height has come.
func (e *Engine) isOverdue(now time.Time) bool {
	u := e.window.union
	return u.Newest() != nil && e.reached(now, time.Unix(u.Time(), 0))
}

// maybeStartSlice starts the round of a slice. Its leader starts as soon as an intent is free. The
// other nodes start with the proposal, or when an intent that a slice could take has waited for a while.
// They do not wait for a leader that is absent.
func (e *Engine) maybeStartSlice(r *round, now time.Time) {
	if r.dryRun.selectable > 0 && r.started.IsZero() {
		e.start()
		return
	}
	e.proposable() // A newer cut unparks the wallets that it funds.
	oldest := e.Pool.Stats().Oldest
	if oldest == 0 || e.objection != nil {
		return
	}
	if r.leader == e.Self && !r.machine.Status().Silent {
		e.start()
		return
	}

	w, pause := e.window, dryRunSlices*ms(e.File.Params.Slice)
	due := later(time.UnixMilli(oldest), w.dryRunAt).Add(pause)
	if e.leaderIsAbsent(r, now) {
		due = w.dryRunAt.Add(ms(e.File.Params.Slice))
	}
	if !r.dryRun.failed && r.dryRun.at.After(e.tick.ripe) || !e.reached(now, later(r.dryRun.restUntil, due)) {
		return
	}
	if top := e.selectable(); top != nil {
		began := e.Clock()
		r.dryRun.running, w.dryRunAt = true, began
		e.startDryRun(r, top, e.Executor.DryRun, func(run batch.DryRun, err error) { e.dryRunDone(r, began, run, err) })
	}
}

// sliceBuilder returns the function that builds this leader's slice, or nil if none is due.
func (e *Engine) sliceBuilder(r *round, now time.Time) builder {
	w := e.window
	q := batch.SliceRequest{Union: w.union, Self: e.Self, View: r.build.View, Closes: e.closes(now)}
	e.proposable() // A newer cut makes an empty selection stale.
	unchanged := r.dryRun.empty && r.dryRun.at.After(e.tick.ripe)
	if !q.Closes && (unchanged || !e.reached(now, w.proposed.Add(ms(e.File.Params.Slice)))) {
		return nil
	}

	// A height whose slices close it adds nothing more, so it keeps its cut and needs no view of the vault.
	if !q.Closes || w.union.Newest() == nil {
		q.Top = e.selectable()
	}
	q.Selects, q.MayClose = q.Top != nil, !now.Before(w.since.Add(ms(e.File.Params.Tick)))
	if !q.Selects && !q.Closes {
		return nil
	}

	return func(context.Context) (p *batch.Proposal, pending []ledger.Skipped, err error) {
		if !q.Selects {
			if q.Top, err = q.Union.Top(q.Union.Opening(), 0); err != nil {
				return nil, nil, err
			}
		}
		return e.Executor.BuildSlice(q)
	}
}
