package gossip

import (
	"context"
	"time"

	libp2p "github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/gossip/relay"
	"github.com/phantom-paradox/paradox/p2p"
)

// directProtocol carries nothing. A node lists it among its protocols while it hears all members directly, and libp2p's
// identify protocol tells its peers.
const directProtocol = "direct/1"

// runRelay keeps this node's announcement up to date, and its knowledge of its neighbours' announcements.
func (g *Gossip) runRelay(ctx context.Context) error {
	host := g.Host.LibP2P()
	name := protocol.ID(g.Peers.File.Prefix() + "/" + directProtocol)
	announced := false

	ticker := time.NewTicker(relay.ReviewEvery)
	defer ticker.Stop()

	for {
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}

		linked, allAnnounce := g.neighbours(name)
		g.neighboursHearAll.Store(allAnnounce)

		hearsAll := g.relay.HearsAll(g.Self, g.Peers.members(), func(member intent.Key) bool { return linked[member] })
		if hearsAll == announced {
			continue
		}

		announced = hearsAll
		g.Logger.Debug("the need for relayed votes has changed", "needed", !hearsAll)

		if hearsAll {
			host.SetStreamHandler(name, func(s libp2p.Stream) { _ = s.Reset() })
		} else {
			host.RemoveStreamHandler(name)
		}
	}
}

// Unrelayed reports whether neighbours may spare this node the copies of routine votes.
func (g *Gossip) Unrelayed() bool { return g.relay.Unrelayed() }

// neighbours returns the keys of the peers on the round's topic, and whether all of them list a protocol.
func (g *Gossip) neighbours(name protocol.ID) (keys map[intent.Key]bool, allAnnounce bool) {
	keys = map[intent.Key]bool{}
	allAnnounce = true

	for _, id := range g.round.Peers() {
		keys[keyOfPeer(id)] = true

		if found, err := g.Host.LibP2P().Peerstore().FirstSupportedProtocol(id, name); err != nil || found == "" {
			allAnnounce = false
		}
	}

	return keys, allAnnounce
}

// keyOfPeer returns the key of a peer, or the zero key if it is not an Ed25519 key.
func keyOfPeer(id peer.ID) intent.Key {
	if key, err := p2p.PublicKey(id); err == nil && len(key) == len(intent.Key{}) {
		return intent.Key(key)
	}

	return intent.Key{}
}

// hasWindow reports whether the network has slices.
func (g *Gossip) hasWindow() bool {
	return g.Peers != nil && g.Peers.File != nil && g.Peers.File.Params.Slice != 0
}

// observe notes a valid message that a peer or this node has sent, and reports whether it is a routine vote.
func (g *Gossip) observe(m *agreement.Message, sender intent.Key) bool {
	return g.hasWindow() && g.relay.Observe(m, sender == m.From, g.Peers.Status.Status().Leader)
}

// takeWithoutRelay gives the engine a valid vote that no neighbour needs, and reports whether it has done so.
func (g *Gossip) takeWithoutRelay(in *p2p.Message) bool {
	m, ok := in.Value.(*agreement.Message)
	if !ok {
		return false
	}

	isRoutine := g.observe(m, keyOfPeer(in.From))
	if !isRoutine || !g.neighboursHearAll.Load() {
		return false
	}

	select {
	case g.Inbox <- consensus.Arrival{Message: m, At: g.Clock().UnixMilli()}:
		g.Metrics.RoundBytes.Add(float64(len(in.Data)))
		return true
	default:
		return false // A validator must not wait, so the vote goes through the topic's queue.
	}
}
