package backend

import (
	"context"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/backend/query"
	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/wire"
)

// pumpEvery is the interval at which the pool and the health are checked for changes.
const pumpEvery = time.Second

// peerBuffer bounds the peer events that wait to be published.
const peerBuffer = 64

// peerEvent returns the API's event of a peer, without the address of one that may be a wallet.
func (be *Backend) peerEvent(e p2p.Event) wire.PeerEvent {
	nodes := be.Host.Nodes()
	isNode := slices.ContainsFunc(nodes, func(p p2p.PeerInfo) bool { return p.ID == e.Peer })
	if e.Kind == p2p.PeerConnected && !isNode {
		e.Detail = ""
	}
	return wire.PeerEvent{ID: e.Peer.String(), State: e.Kind.String(), Detail: e.Detail, Peers: len(nodes)}
}

// PublishEvents turns changes in the node into the API's events.
func (be *Backend) PublishEvents(ctx context.Context) error {
	heights, end := be.HeightEvents.Subscribe()
	defer end()
	peers, stop := be.Host.Events(peerBuffer)
	defer stop()
	ticker := time.NewTicker(pumpEvery)
	defer ticker.Stop()
	var pool wire.PoolStats
	health := ""
	voids := voidQueue{publish: be.publishVoid, logger: be.Logger}

	for {
		select {
		case <-ctx.Done():
			return nil
		case n := <-heights:
			if n.Void != nil {
				voids.add(n.Void)
				continue
			}
			if n.Kind == consensus.Confirmed || n.Kind == consensus.Voided {
				be.publishWindow(n)
				continue
			}

			kind := wire.EventRound
			if n.Kind == consensus.Settled {
				kind = wire.EventSettled
			}

			be.Events.Publish(wire.Event{Kind: kind, Data: query.RoundEvent(be.queries, n)})
			be.signedOrNot(n)
		case e, ok := <-peers:
			if !ok {
				peers = nil
				continue
			}

			be.Events.Publish(wire.Event{Kind: wire.EventPeer, Data: be.peerEvent(e)})
		case <-ticker.C:
			voids.flush()
			be.monitor.PollLinks()
			if now := view.Pool(be.Engine.Status().Pool); now != pool {
				pool = now
				be.Events.Publish(wire.Event{Kind: wire.EventPool, Data: now})
			}

			if be.Events.Listeners() == 0 {
				health = "" // it is not checked, because that reads the disk
				continue
			}
			if h, err := be.Health(ctx); err == nil && summary(h) != health {
				health = summary(h)
				be.Events.Publish(wire.Event{Kind: wire.EventHealth, Data: h})
			}
		}
	}
}

// summary is the part of the health whose change is an event. Numbers in details are left out, since they change all the time.
func summary(h *wire.Health) string {
	out := ""
	for _, c := range h.Checks {
		out += c.Name + "=" + string(c.Status) + ";"
	}
	return out
}

// signedOrNot counts whether this member's signature is in a settled height's certificate.
func (be *Backend) signedOrNot(r consensus.HeightEvent) {
	if r.Kind != consensus.Settled || r.Round == nil || !be.Engine.Status().Member {
		return
	}
	if slices.ContainsFunc(r.Round.Certificate.Signatures,
		func(s ledger.MemberSignature) bool { return s.Member == be.Self }) {
		be.Metrics.Consensus.Signed.Inc()
	} else {
		be.Metrics.Consensus.Unsigned.Inc()
	}
}

// Subscribe delivers events in the API's shapes.
func (be *Backend) Subscribe() (<-chan wire.Event, func()) { return be.Events.Subscribe() }
