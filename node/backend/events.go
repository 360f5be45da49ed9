package backend

import (
	"context"
	"time"

	"github.com/phantom-paradox/paradox/node/api"
	"github.com/phantom-paradox/paradox/node/consensus"
)

// pumpEvery is the interval at which the pool and the health are checked for changes.
const pumpEvery = time.Second

// peerBuffer bounds the peer events that wait to be published.
const peerBuffer = 64

// PublishEvents turns changes in the node into the API's events.
func (be *Backend) PublishEvents(ctx context.Context) error {
	heights, end := be.HeightEvents.Subscribe()
	defer end()
	peers, stop := be.Host.Events(peerBuffer)
	defer stop()
	ticker := time.NewTicker(pumpEvery)
	defer ticker.Stop()
	var pool api.PoolStats
	health := ""

	for {
		select {
		case <-ctx.Done():
			return nil
		case n := <-heights:
			kind := api.EventRound
			if n.Kind == consensus.Settled {
				kind = api.EventSettled
			}

			be.Events.Publish(api.Event{Kind: kind, Data: be.roundEvent(n)})
			be.signedOrNot(n)
		case e, ok := <-peers:
			if !ok {
				peers = nil
				continue
			}

			be.Events.Publish(api.Event{Kind: api.EventPeer, Data: api.PeerEvent{ID: e.Peer.String(), State: e.Kind.String(), Detail: e.Detail, Peers: len(be.Host.Peers())}})
		case <-ticker.C:
			if now := poolView(be.Engine.Status().Pool); now != pool {
				pool = now
				be.Events.Publish(api.Event{Kind: api.EventPool, Data: now})
			}
			if h, err := be.Health(ctx); err == nil && summary(h) != health {
				health = summary(h)
				be.Events.Publish(api.Event{Kind: api.EventHealth, Data: h})
			}
		}
	}
}

// summary is the part of the health whose change is an event. Numbers in details are left out, since they change all the time.
func summary(h *api.Health) string {
	out := ""
	for _, c := range h.Checks {
		out += c.Name + "=" + string(c.Status) + ";"
	}
	return out
}

func (be *Backend) roundEvent(r consensus.HeightEvent) api.RoundEvent {
	e := api.RoundEvent{State: api.RoundStep(r.Kind.String()), Height: r.Height, Generation: r.Generation}
	if r.Round != nil {
		e.Round = be.roundView(r.Header, r.Round)
	}
	return e
}
