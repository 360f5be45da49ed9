package consensus

import (
	"context"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/ledger"
)

// A member that has decided a slice moves on and answers for it no more. So a node that has missed a
// decision asks its peers for the certificate. Without that, the members that are left could wait for
// each other for ever.

// fetching is the state of a window's requests for slices. At most one runs, in the current round.
type fetching struct {
	// askAt is when the node asks next; zero if it has no reason to.
	askAt time.Time
	// ahead has verified certificates of the current slice and later ones, by number.
	ahead map[uint32]*ledger.Certificate
	// heard is the latest instance of the height of which a member has sent a message.
	heard ledger.Instance
	// replaying is set while the slices come from this node's disk, which does not replace asking.
	replaying bool
}

// askSoon makes the node ask at a moment, or earlier.
func (f *fetching) askSoon(at time.Time) {
	if f.askAt.IsZero() || at.Before(f.askAt) {
		f.askAt = at
	}
}

// hearLater notes a message of a later round of the height. The votes that end the current one are
// usually under way, so the node gives them the time of a slice.
func (e *Engine) hearLater(inst ledger.Instance) {
	w := e.window
	if !e.round.isSlice() || inst.OfHeader() != w.inst || agreement.CompareInstances(inst, e.round.inst) <= 0 {
		return
	}

	if w.heard.Height == 0 || agreement.CompareInstances(inst, w.heard) > 0 {
		w.heard = inst
	}
	w.askSoon(e.Clock().Add(ms(e.File.Params.Slice)))
}

// nextAsk sets when the node asks in a round that begins: after the time of a slice if it has heard of
// a later one, and at once if it has just used up a peer's answer, which may have been cut short.
func (e *Engine) nextAsk(r *round) {
	w, now := e.window, e.Clock()
	_, fetched := w.ahead[r.inst.Slice-1]
	delete(w.ahead, r.inst.Slice-1)

	switch {
	case r.inst.Slice == 1 || r.replays:
	case fetched:
		w.askAt = now
	case w.heard.Height != 0 && agreement.CompareInstances(w.heard, r.inst) > 0:
		w.askAt = now.Add(ms(e.File.Params.Slice))
	case !w.replaying:
		w.askAt = time.Time{}
	}
	w.replaying = r.replays
}

// fetchSlices asks peers for the round's slice if that is due. A round that has reason to end, and has
// not, asks as often as members repeat their votes.
func (e *Engine) fetchSlices(now time.Time) {
	r, w := e.round, e.window
	if !r.isSlice() || r.decision != nil || r.fetches || e.Slices == nil {
		return
	}
	if r.follows || len(r.heard) > 0 || r.machine.Voted() || r.dryRun.selectable > 0 || e.closes(now) {
		w.askSoon(now.Add(e.timing.Rebroadcast))
	}
	if w.askAt.IsZero() || !e.reached(now, w.askAt) {
		return
	}

	r.fetches, w.askAt = true, time.Time{}
	connected := r.place == agreement.Observer || e.ConnectedToQuorum(r.members)
	alone := r.place != agreement.Observer && len(r.members) == 1
	e.work(r.ctx, &r.workers, func(ctx context.Context) func() {
		found, answered := e.askForSlices(ctx, r)
		return func() {
			if r.fetches, w.ahead = false, found; found[r.inst.Slice] != nil {
				e.resumeSlice(r, found[r.inst.Slice])
			} else if !connected || !answered && !alone {
				w.askSoon(e.Clock().Add(e.timing.Rebroadcast))
			}
		}
	})
}

// askForSlices returns the valid certificates that a peer has of the round's slice and those that
// follow it, and whether any peer has answered. It is called by workers.
func (e *Engine) askForSlices(ctx context.Context, r *round) (found map[uint32]*ledger.Certificate, answered bool) {
	found = map[uint32]*ledger.Certificate{}
	next := r.inst
	err := e.Slices(ctx, r.inst, func(list []*ledger.Certificate) bool {
		answered = true
		for _, c := range list {
			if s, err := c.VerifySlice(e.Network, r.members); err != nil || s.Instance != next {
				break
			}
			found[next.Slice] = c
			next.Slice++
		}
		return len(found) > 0
	})

	if err != nil && ctx.Err() == nil {
		e.Logger.Debug("slices could not be fetched", "height", r.inst.Height, "slice", r.inst.Slice, "err", err)
	}
	return found, answered
}
