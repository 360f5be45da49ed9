package enginesim

import (
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
)

// A Cue makes an act wait for a moment of the protocol, which a time drawn at random would rarely hit.
type Cue struct {
	// The act begins just before node Node sends a vote of kind Vote in view View or a later one.
	Node int
	Vote agreement.Kind
	View uint32
	// Slice, if it is not 0, asks for a vote on that slice or a later one.
	Slice uint32
	// Header asks for a vote on a header.
	Header bool
	// Within is how long the act waits at most. It is 0 for an act without a cue.
	Within time.Duration
}

func (c Cue) matches(from *node, m *agreement.Message) bool {
	if c.Header && m.Instance.Slice != 0 {
		return false
	}

	return c.Node == from.index && c.Vote == m.Kind && c.View <= m.View && c.Slice <= m.Instance.Slice
}

// schedule lets an act begin at its time or on its cue.
func (w *world) schedule(a Act) {
	if a.Cue.Within == 0 {
		w.after(a.At, func() { w.perform(a) })
		return
	}

	w.after(a.At, func() { w.cued = append(w.cued, &a) })
	w.after(a.At+a.Cue.Within, func() { w.begin(&a) })
}

// giveCues begins the acts that have waited for a message.
func (w *world) giveCues(from *node, m *agreement.Message) {
	for _, a := range slices.Clone(w.cued) {
		if a.Cue.matches(from, m) {
			w.reach(OnCue)
			w.begin(a)
		}
	}
}

// begin performs an act that waits for its cue, unless it has begun.
func (w *world) begin(a *Act) {
	if i := slices.Index(w.cued, a); i >= 0 {
		w.cued = slices.Delete(w.cued, i, i+1)
		a.At = w.now
		w.perform(*a)
	}
}
