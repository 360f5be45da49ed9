package consensus

import (
	"sync/atomic"

	"github.com/phantom-paradox/paradox/agreement"
)

// InboxSize bounds the round messages that wait for the engine: a full committee's messages of several views.
const InboxSize = 1024

// An Arrival is an input from gossip to the engine: a round message with its arrival time, or evidence that another node has found.
type Arrival struct {
	Message  *agreement.Message
	At       int64 // in unix milliseconds
	Evidence *agreement.Evidence
}

// A LatestStatus holds the engine's newest status. The engine publishes, everything else reads; it is made before both. It is safe for
// concurrent use.
type LatestStatus struct {
	newest      atomic.Pointer[Status]
	firstSynced atomic.Pointer[uint64]
}

// NewLatestStatus returns one that says that the node starts.
func NewLatestStatus() *LatestStatus {
	p := &LatestStatus{}
	p.Publish(&Status{Why: "starting"})
	return p
}

// Status returns the newest status, never nil.
func (p *LatestStatus) Status() *Status { return p.newest.Load() }

// Ready reports whether the node knows a state against which intents can be checked.
func (p *LatestStatus) Ready() bool {
	s := p.Status()
	return s.Opening != nil && !s.Stranded
}

// Publish replaces the status; s must not change any more.
func (p *LatestStatus) Publish(s *Status) {
	if s.Synced && p.firstSynced.Load() == nil {
		p.firstSynced.Store(new(s.Height))
	}

	p.newest.Store(s)
}

// FirstSynced returns the height at which the node first caught up after its start. ok is false until it has.
func (p *LatestStatus) FirstSynced() (height uint64, ok bool) {
	if first := p.firstSynced.Load(); first != nil {
		return *first, true
	}

	return 0, false
}
