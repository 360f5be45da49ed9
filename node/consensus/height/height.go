package height

import (
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/leader"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// A height is one height of one generation, from the moment at which the node entered it.
type height struct {
	*env
	Start
	params *network.Params
	// inst is the instance of the header.
	inst  ledger.Instance
	since time.Time

	members []network.Member
	// order has each place in members once, in the order in which they lead.
	order []int
	// place is that of this node in members, or agreement.Observer.
	place int

	// window is nil on a network without one.
	window *window
}

// newHeight returns the height that follows a settled state. first is set for the first since the node started.
func newHeight(e *env, s Start, first bool) *height {
	inst, members := s.Opening.Instance(), s.Opening.Members()
	h := &height{
		env: e, Start: s, params: &e.File.Params, inst: inst, since: e.now,
		members: members, order: leader.Draw{}.Order(inst.Height, s.State.Seed(), members), place: agreement.Observer,
	}
	if i := network.IndexOf(members, e.Self); i >= 0 && e.Sign != nil {
		h.place = i
	}

	if h.params.Slice != 0 {
		h.window = &window{union: s.Opening.NewUnion(s.Batch)}
		h.window.askAt = onlyIf(first, e.now) // the others may have confirmed slices while this node was off
	}
	return h
}

// union returns the decided slices, or nil on a network without a window.
func (h *height) union() *ledger.Union {
	if h.window == nil {
		return nil
	}
	return h.window.union
}

// dueTime returns the time, in unix seconds, that a first slice gives the height if it is sent now.
func (h *height) dueTime(now time.Time) int64 { return now.Add(ms(h.params.MaxWait)).Unix() }

// lastedAt returns when this node has been in the height for the shortest time of one.
func (h *height) lastedAt() time.Time { return h.since.Add(ms(h.params.Tick)) }

// requestAt returns when a request for money or an item is reason for an empty height, which lets the
// owner take it. Members pay for each height, so requests start at most one per max_wait_ms.
func (h *height) requestAt(f *Facts) time.Time {
	pause := ms(min(h.params.MaxWait, int64(h.File.WithdrawDelay)*1000/4))
	return onlyIf(HasRequests(f.Proposable), h.Decided.Add(pause))
}
