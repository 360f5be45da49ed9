package height

import (
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/ledger"
)

// A member that has decided a slice moves on and answers for it no more. So a node that has missed a
// decision asks its peers for the certificate. Without that, the members that are left could wait for
// each other for ever.

// commitSlices is how many slice_ms the commits of a quorum can be apart when its members are on several continents.
const commitSlices = 2

// fetching is the state of a window's requests for slices. At most one runs, in the current round.
type fetching struct {
	// askAt is when the node asks next.
	askAt time.Time
	// ahead has verified certificates of the current slice and later ones, by number.
	ahead map[uint32]*ledger.Certificate
	// furthest is the latest instance of the height of which a member has sent a message.
	furthest ledger.Instance
	// replaying is set while the slices come from this node's disk, which does not replace asking.
	replaying bool
}

// askWithin makes the node ask after a duration, or earlier.
func (s *slice) askWithin(d time.Duration) { s.window.askAt = earliest(s.window.askAt, s.now.Add(d)) }

// hearOf notes a message of a later round of the height. The votes that end the current one are usually
// under way, so the node gives them the time of a slice.
func (s *slice) hearOf(inst ledger.Instance) {
	if inst.OfHeader() != s.height.inst || agreement.CompareInstances(inst, s.inst) <= 0 {
		return
	}
	if w := s.window; w.furthest.Height == 0 || agreement.CompareInstances(inst, w.furthest) > 0 {
		w.furthest = inst
	}
	s.askWithin(ms(s.params.Slice))
}

// planFirstFetch sets when the node asks in a round that begins: after the time of a slice if it has heard
// of a later one, and at once if it has just used up a peer's answer, which may have been cut short.
func (s *slice) planFirstFetch() {
	w := s.window
	_, fetched := w.ahead[s.inst.Slice-1]
	delete(w.ahead, s.inst.Slice-1)

	switch {
	case s.inst.Slice == 1 || s.replays:
	case fetched:
		w.askAt = s.now
	case w.furthest.Height != 0 && agreement.CompareInstances(w.furthest, s.inst) > 0:
		w.askAt = s.now.Add(ms(s.params.Slice))
	case !w.replaying:
		w.askAt = Never()
	}

	w.replaying = s.replays
}

// planFetchAt returns from when the round has reason to end. It then asks as often as members repeat their votes.
func (s *slice) planFetchAt(f *Facts) time.Time {
	active := s.follows || len(s.heard) > 0 || s.agreement.Voted() || s.last.Selectable > 0
	return onlyIf(s.decision == nil && !s.asking, earliest(onlyIf(active, always()), s.closesAt(f)))
}

func (s *slice) planFetch(*Facts) { s.askWithin(s.Timing.Rebroadcast) }

// fetchAt is early for a node that gets no relays and still lacks commits, since those may have reached only others.
func (s *slice) fetchAt(f *Facts) time.Time {
	overdue := onlyIf(f.Unrelayed && !s.commitAt.IsZero(), s.commitAt.Add(commitSlices*ms(s.params.Slice)))
	return onlyIf(s.decision == nil && !s.asking, earliest(s.window.askAt, overdue))
}

func (s *slice) fetch(*Facts) {
	s.asking = true
	s.commitAt = time.Time{}
	s.window.askAt = Never()
	s.emit(FetchSlices{From: s.inst})
}

func (s *slice) fetched(found []*ledger.Certificate, again bool) {
	s.asking = false
	s.window.ahead = map[uint32]*ledger.Certificate{}
	for i, c := range found {
		s.window.ahead[s.inst.Slice+uint32(i)] = c
	}

	if len(found) > 0 && s.decideBy(found[0]) == nil {
		return
	}
	if again {
		s.askWithin(s.Timing.Rebroadcast)
	}
}
