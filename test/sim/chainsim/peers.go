package chainsim

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/ledger"
)

// A PeerLie is what a peer does to the events that it serves.
type PeerLie string

// The lies of peers.
const (
	AltersEvent    PeerLie = "peer that alters an event"
	AltersAndStops PeerLie = "peer that alters an event and stops before the last"
	FalseSignature PeerLie = "peer with false signatures"
	SkipsEvent     PeerLie = "peer that leaves an event out"
	BacksForgery   PeerLie = "peer that backs an endpoint's forgery"
	Trickles       PeerLie = "peer that trickles events"
)

func peerLies() []PeerLie {
	return []PeerLie{AltersEvent, AltersAndStops, FalseSignature, SkipsEvent, BacksForgery, Trickles}
}

var errNoEvents = errors.New("no peer has these events")

// Peers are the other nodes, as a watcher's History.
type Peers struct {
	Env     *Env
	Cluster *Cluster
	Latency time.Duration
	// Lie is that of the peer that is asked first, or empty. Honest is set if a peer has the true events.
	Lie    PeerLie
	Honest bool
	// Endpoints are those of the node that asks. A liar knows their forgeries.
	Endpoints []*Endpoint
}

// Events implements watch.History.
func (p *Peers) Events(ctx context.Context, after, to uint64, addPage func([]ledger.Event) error) error {
	if p.Lie != "" && p.Env.IntN(4) > 0 { // Peers are asked in a random order.
		p.Env.Reach(string(p.Lie))

		pause := p.Latency
		if p.Lie == Trickles {
			pause = hangTime / 2
		}

		if p.serve(ctx, p.falsified(after, to), to, pause, addPage) == nil {
			return nil
		}
	}

	if !p.Honest {
		return cmp.Or(ctx.Err(), errNoEvents)
	}

	err := p.serve(ctx, between(p.Cluster.Events, after, to), to, p.Latency, addPage)
	if err == nil {
		p.Env.Reach(Backfill)
	}

	return err
}

// between returns a copy of the events with after < number <= to, as far as there are any.
func between(events []ledger.Event, after, to uint64) []ledger.Event {
	n := uint64(len(events))

	return slices.Clone(events[min(after, n):min(to, n)])
}

// serve passes events in pages, and fails unless they reach the one that was asked for.
func (p *Peers) serve(
	ctx context.Context, events []ledger.Event, to uint64, pause time.Duration, addPage func([]ledger.Event) error,
) error {
	for page := range slices.Chunk(events, 1+p.Env.IntN(6)) {
		if err := wait(ctx, pause); err != nil {
			return err
		}

		if err := addPage(page); err != nil {
			return err
		}
	}

	if len(events) == 0 || events[len(events)-1].Number != to {
		return errNoEvents
	}

	return nil
}

// falsified returns the events that the liar serves.
func (p *Peers) falsified(after, to uint64) []ledger.Event {
	events := between(p.Cluster.Events, after, to)
	if len(events) == 0 {
		return nil
	}

	chosen := pick(p.Env, 0, p.Env.IntN(len(events)))
	deposit := ledger.Event{
		Number: events[chosen].Number, Tag: ledger.EventDeposit, Slot: events[chosen].Slot,
		Mint: p.Cluster.mint, Entry: 1, Amount: plenty,
	}

	switch p.Lie {
	case AltersEvent:
		events[chosen] = deposit
	case AltersAndStops:
		events[chosen] = deposit
		events = events[:len(events)-1]
	case SkipsEvent:
		events = slices.Delete(events, chosen, chosen+1)
	case FalseSignature:
		// The newest transaction is a true one, but reading that resumes after it misses those before it.
		newest := p.Cluster.history[len(p.Cluster.history)-1].signature().String()
		for i := range events {
			events[i].Signature = newest
			events[i].Signatures = nil
		}
	case BacksForgery:
		for _, e := range p.Endpoints {
			if e.fork != nil {
				return between(e.fork.events, after, to)
			}
		}
	}

	return events
}
