package gossip

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/admission"
	"github.com/phantom-paradox/paradox/p2p"
)

// runPool returns the task that asks a random peer, now and then, which bundles carry pooled intents, and gets those
// that the gossip did not bring: after a partition, a restart, or for a newcomer. One task asks the members and one
// all others, so that silent strangers delay no exchange with a member.
func (g *Gossip) runPool(members bool) func(context.Context) error {
	isOther := func(id peer.ID) bool { return g.Peers.isMember(id) != members }

	return func(ctx context.Context) error {
		events, cancel := g.Host.Events(16)
		defer cancel()
		ticker := time.NewTicker(poolEvery)
		defer ticker.Stop()

		for {
			select {
			case <-ctx.Done():
				return nil
			case ev, ok := <-events:
				if ok && ev.Kind == p2p.PeerReady && !isOther(ev.Peer) {
					g.FetchPool(ctx, ev.Peer)
				}
			case <-ticker.C:
				if peers := slices.DeleteFunc(g.Peers.shuffled(), isOther); len(peers) > 0 {
					g.FetchPool(ctx, peers[0])
				}
			}
		}
	}
}

// FetchPool asks a peer which bundles carry pooled intents, and gets those that this node lacks.
func (g *Gossip) FetchPool(ctx context.Context, who peer.ID) {
	answer, err := g.Host.Request(ctx, who, poolProtocol(), nil)
	if err != nil {
		g.Logger.Debug("a peer does not tell its pool", "peer", who, "err", err)
		return
	}
	var out poolResponse
	if err := canonical.Decode(answer, &out, streamLimits()); err != nil || len(out.Bundles) > maxPoolBundles {
		g.Logger.Debug("a peer's pool does not parse", "peer", who, "err", err)
		return
	}

	ctx, cancel := context.WithTimeout(ctx, poolTime)
	defer cancel()
	failed := 0
	for _, b := range out.Bundles {
		if ctx.Err() != nil || failed == maxPoolFailures {
			return
		}
		if g.Pool.HasBundle(ledger.CID(b)) || !g.unused.isDue(ledger.CID(b), g.Clock(), g.Pool.Evictions()) {
			continue
		}
		if !g.getBundle(ctx, who, ledger.CID(b)) {
			failed++
		}
	}
}

// getBundle brings one bundle, as if it had been gossiped. It is false where there was none to be had, or a bad one.
func (g *Gossip) getBundle(ctx context.Context, who peer.ID, c ledger.CID) bool {
	ctx, cancel := context.WithTimeout(ctx, streamTime)
	defer cancel()
	data, err := g.Blocks.PeekFromPeers(ctx, who, c)
	if err != nil {
		g.Logger.Debug("a bundle that a peer named could not be had", "bundle", c, "err", err)
		return false
	}

	evictions := g.Pool.Evictions()
	list, err := g.Admitter.CheckBundle(ctx, data)
	if err != nil {
		g.unused.addRefused(c, lastFetch{at: g.Clock(), evictions: evictions}, err)
		return !errors.Is(err, admission.ErrRejected)
	}
	g.takeBundle(ctx, data, list)
	return true
}
