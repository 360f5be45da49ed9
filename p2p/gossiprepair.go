package p2p

import (
	"context"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
)

// gossipGrace is how long a connected peer may be missing from a topic that it has just joined or left: its stream is being opened, or it is
// about to disconnect.
const gossipGrace = 3 * time.Second

// watchPeers repairs gossip with peers that the library has lost (go-libp2p-pubsub 0.17 to 0.19). When one of two connections to a peer ends, it
// forgets all subscriptions that came over the other one, and when a stream cannot be opened on a dying connection, it does not try another.
// Both happen when a process dies and its successor connects before that is noticed. Nothing would be sent to the successor ever again.
func (t *Topic) watchPeers(ctx context.Context) {
	for {
		e, err := t.peerEvents.NextPeerEvent(ctx)
		if err != nil {
			return // the topic is closed
		}
		if t.beginCheck(e.Peer) {
			t.host.tasks.Go(func() { t.checkPeer(ctx, e.Peer) })
		}
	}
}

// beginCheck reports whether no check of the peer waits already: a peer may join and leave as often as it likes.
func (t *Topic) beginCheck(p peer.ID) bool {
	t.checksMu.Lock()
	defer t.checksMu.Unlock()
	if t.checks[p] {
		return false
	}
	t.checks[p] = true
	return true
}

// checkPeer disconnects a peer that is connected and not in the topic. Those that want to be in it connect anew, and are known again.
func (t *Topic) checkPeer(ctx context.Context, p peer.ID) {
	grace := time.NewTimer(gossipGrace)
	defer grace.Stop()
	select {
	case <-grace.C:
	case <-ctx.Done():
		return
	}

	t.checksMu.Lock()
	delete(t.checks, p)
	t.checksMu.Unlock()
	if t.host.host.Network().Connectedness(p) != network.Connected || slices.Contains(t.Peers(), p) || ctx.Err() != nil {
		return
	}

	t.host.log.Debug("gossip has lost a connected peer, which has to reconnect", "peer", p, "topic", t.name)
	t.host.disconnectAsync(p)
}
