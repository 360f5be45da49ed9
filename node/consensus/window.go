package consensus

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/batch"
)

// On a network with a window, a height is a series of rounds: one for each slice, and then one for
// the header. This file keeps what they share. slicepropose.go has the leader's rules, slicecheck.go
// those of the other members, and slicefetch.go catches up (docs/spec/slices.md).

// A window is one height of one generation, from the moment at which the node entered it.
type window struct {
	base *ledger.State
	// inst is the instance of the header.
	inst  ledger.Instance
	since time.Time
	// union has the decided slices. The current round decides union.Next().
	union *ledger.Union

	// quotas are shared by all rounds of the height.
	quotas batch.Quotas
	// pinned has the blocks that those rounds have pinned.
	pinned map[ledger.CID]bool

	selecting
	fetching
	// prepared is when this member last approved a fresh slice.
	prepared time.Time
}

// isSlice reports whether the round decides a slice.
func (r *round) isSlice() bool { return r != nil && r.inst.Slice != 0 }

// sealed returns the union that the round's header must have. It is nil if the round decides a slice,
// and if the height has no confirmed intent, which leaves the header free.
func (e *Engine) sealed() *ledger.Union {
	if w := e.window; w != nil && w.union.Closed() && len(w.union.Intents()) > 0 {
		return w.union
	}
	return nil
}

// openWindow makes the opening's height the current window, unless it is.
func (e *Engine) openWindow(op *ledger.Opening) {
	if w := e.window; e.File.Params.Slice == 0 || w != nil && w.base == e.settled && w.inst == op.Instance() {
		return
	}

	e.closeWindow(nil)
	e.window = &window{
		base: e.settled, inst: op.Instance(), since: e.Clock(),
		union: op.NewUnion(e.lastBatch), pinned: map[ledger.CID]bool{},
	}
	if e.slicesFrom == 0 {
		e.window.askSoon(e.Clock()) // the others may have confirmed slices while this node was off
	}

	if e.deleteSlices() {
		e.slicesFrom = e.settled.Height() + 1
	}
}

// deleteSlices deletes the slices of settled heights that are not void, and reports whether it could.
func (e *Engine) deleteSlices() bool {
	err := e.Records.DeleteSlices(e.slicesFrom, e.settled.Height())
	if err != nil {
		e.Logger.Warn("slices of settled heights stay on disk", "err", err)
	}
	return err == nil
}

// closeWindow ends the window after its last round. settled is the batch that the node has just
// merged, or nil. It is of a later height if the node has skipped that of the window.
func (e *Engine) closeWindow(settled *batch.Proposal) {
	w := e.window
	if w == nil {
		return
	}
	e.window, e.unused = nil, append(e.unused, w.quotas.Blocks()...)

	if settled != nil && settled.Header.Height == w.inst.Height {
		for _, c := range settled.Blocks() {
			delete(w.pinned, c)
		}
	}
	if err := e.Blocks.Unpin(batch.PinOwner(w.inst.Height), slices.Collect(maps.Keys(w.pinned))...); err != nil {
		e.Logger.Warn("blocks of slices that were not settled stay pinned", "height", w.inst.Height, "err", err)
	}

	// After a settled height, announce releases the intents that it has not taken.
	if w.base == e.settled {
		e.Pool.Release(w.inst.Height)
	}
	if w.behind || len(w.union.Intents()) > 0 && (settled == nil || !w.union.Fits(settled.Header)) {
		e.Pool.UnparkAll() // the wallets have other funds than the selections on top of the union saw
	}
}

// pin keeps the blocks of a proposal until its height is over.
func (e *Engine) pin(height uint64, p *batch.Proposal) error {
	blocks := p.Blocks()
	if w := e.window; w != nil {
		blocks = slices.DeleteFunc(blocks, func(c ledger.CID) bool { return w.pinned[c] })
		for _, c := range blocks {
			w.pinned[c] = true
		}
	}
	if len(blocks) == 0 {
		return nil
	}

	if err := e.Blocks.Pin(batch.PinOwner(height), blocks...); err != nil {
		return fmt.Errorf("pinning the blocks of height %d: %w", height, err)
	}
	return nil
}

// leaders returns the order of leaders in the window's next round. The first slice and the header have
// the order of the height. A later slice begins with the leader of the one before, so a member that is
// down costs the slices one view.
func (w *window) leaders(order []int, members []network.Member) []int {
	newest := w.union.Newest()
	if newest == nil || newest.Last {
		return order
	}
	first := max(0, slices.Index(order, network.IndexOf(members, newest.Leader)))
	return slices.Concat(order[first:], order[:first])
}

// resumeSlice decides the round's slice by a certificate that this node has stored or fetched.
func (e *Engine) resumeSlice(r *round, c *ledger.Certificate) {
	s, err := ledger.ParseSlice(c.Body)
	if err != nil {
		e.fail(fmt.Errorf("slice %d of height %d: %w", r.inst.Slice, r.inst.Height, err))
		return
	}
	e.receive(Arrival{Message: agreement.NewDecided(r.inst, s.Digest(), c), At: e.Clock().UnixMilli()})
}

// adoptSlice confirms the intents of a decided slice, and begins the next round.
func (e *Engine) adoptSlice(r *round, p *batch.Proposal) {
	w, d, height := e.window, r.decision, r.inst.Height
	err := e.pin(height, p)
	if err == nil && !r.replays {
		err = e.Records.PutSlice(r.inst, d.cert)
	}
	if err != nil {
		e.fail(err)
		return
	}

	d.prop, w.union = p, p.Union.Certified(d.cert)
	e.Pool.Confirm(p.IDs(), height, d.at.UnixMilli())
	e.Pool.Unpark(e.payees(p.Intents))
	e.noteHeldBack()
	e.verdictsChanged()
	if !r.replays {
		e.Metrics.Slices.Inc()
		observeWaits(e.Metrics.ToConfirmed.Observe, e.Pool.ReceivedAt(p.Intents), d.at.UnixMilli())
	}

	e.Logger.Debug("confirmed", "height", height, "slice", r.inst.Slice, "view", d.cert.View, "intents", len(p.Intents))
	e.publish()
	if len(p.Intents) > 0 {
		e.HeightEvents.Publish(HeightEvent{Height: height, Generation: r.inst.Generation, Kind: Confirmed, Union: w.union})
	}
	e.enterRound(w.union.Opening())
}

// payees returns the wallets that a slice can have paid.
func (e *Engine) payees(added []ledger.BatchIntent) []intent.Key {
	return append(batch.Payees(added), e.File.FeeOwner)
}

// withoutConfirmed returns the skipped intents that are not in the union. It reserves the others,
// which have reached the pool after their slice.
func (e *Engine) withoutConfirmed(pending []ledger.Skipped) []ledger.Skipped {
	w := e.window
	if w == nil {
		return pending
	}

	var late []intent.ID
	rest := make([]ledger.Skipped, 0, len(pending))
	for _, s := range pending {
		if w.union.Has(s.ID) {
			late = append(late, s.ID)
		} else {
			rest = append(rest, s)
		}
	}

	e.Pool.Confirm(late, w.inst.Height, e.Clock().UnixMilli())
	w.awaited = w.awaited || batch.AwaitsHeight(rest)
	return rest
}
