package p2p

import (
	"sync"

	"github.com/libp2p/go-libp2p/core/peer"
)

// EventKind is the kind of an Event.
type EventKind uint8

// The kinds of events.
const (
	PeerConnected    EventKind = iota + 1 // the first connection is open
	PeerReady                             // the handshake succeeded: same network, a common version
	PeerIncompatible                      // the handshake failed; Detail is the reason, the connection is closed
	PeerDisconnected                      // the last connection is closed
)

func (k EventKind) String() string {
	return [...]string{"unknown", "connected", "ready", "incompatible", "disconnected"}[min(int(k), 4)]
}

// Event reports a change of a peer's state.
type Event struct {
	Kind   EventKind
	Peer   peer.ID
	Detail string
}

type eventBus struct {
	mu     sync.Mutex
	closed bool
	subs   map[chan Event]struct{}
}

func newEventBus() *eventBus { return &eventBus{subs: map[chan Event]struct{}{}} }

// emit drops the event for subscribers with a full buffer: Peers has the current state.
func (e *eventBus) emit(v Event) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for c := range e.subs {
		select {
		case c <- v:
		default:
		}
	}
}

func (e *eventBus) close() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.closed = true
	for c := range e.subs {
		close(c)
	}
	clear(e.subs)
}

// Events subscribes to events from now on. Cancel, or closing the host, closes the channel. Events that find the buffer full are
// dropped.
func (h *Host) Events(buffer int) (ch <-chan Event, cancel func()) {
	e := h.events
	c := make(chan Event, max(buffer, 1))
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.closed {
		close(c)
		return c, func() {}
	}

	e.subs[c] = struct{}{}
	return c, func() {
		e.mu.Lock()
		defer e.mu.Unlock()
		if _, ok := e.subs[c]; ok {
			delete(e.subs, c)
			close(c)
		}
	}
}
