// Package exchange spreads a small set of signed records between nodes: in each exchange, both sides
// send all that they have.
package exchange

import (
	"context"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	"golang.org/x/sync/errgroup"

	"github.com/phantom-paradox/paradox/internal/notify"
	"github.com/phantom-paradox/paradox/p2p"
)

const (
	// Timeout bounds one exchange.
	Timeout = 5 * time.Second
	// atOnce bounds the peers with which the node exchanges at the same time.
	atOnce = 8
	// eventBuffer bounds the peer events that wait for the loop.
	eventBuffer = 16
)

// An Exchange spreads one set over one protocol. All fields are required.
type Exchange struct {
	Host     *p2p.Host
	Protocol p2p.Protocol
	Logger   *slog.Logger

	// Own encodes this node's set, and Receive adds a peer's. Receive fails if that does not decode,
	// and a request of that kind is answered with Malformed.
	Own       func() ([]byte, error)
	Receive   func([]byte) error
	Malformed error

	// Fresh is notified when the set has grown, and Push selects the peers that then get it at once.
	Fresh notify.Notifier
	Push  func(peer.ID) bool
	// Member reports whether a peer is a member.
	Member func(peer.ID) bool
	// Every is how often a random peer is asked for what this node has missed.
	Every time.Duration
}

// Serve answers a peer's request. It is the handler of the protocol.
func (x *Exchange) Serve(_ context.Context, _ peer.ID, request []byte) ([]byte, error) {
	if err := x.Receive(request); err != nil {
		return nil, x.Malformed
	}
	return x.Own()
}

// Run exchanges the set until ctx ends: with the peers that Push selects when it has grown, with a
// peer when it connects, and with a random peer now and then. Members and other peers have a loop each,
// so that silent strangers delay no exchange with a member.
func (x *Exchange) Run(ctx context.Context) {
	var others sync.WaitGroup
	defer others.Wait()

	forOthers := notify.New()
	others.Go(func() { x.loop(ctx, func(id peer.ID) bool { return !x.Member(id) }, forOthers, func() {}) })
	x.loop(ctx, x.Member, x.Fresh, forOthers.Notify)
}

// loop is Run for the peers that own selects. It calls pass whenever fresh was notified.
func (x *Exchange) loop(ctx context.Context, own func(peer.ID) bool, fresh notify.Notifier, pass func()) {
	events, cancel := x.Host.Events(eventBuffer)
	defer cancel()
	ticker := time.NewTicker(x.Every)
	defer ticker.Stop()

	for {
		select {
		case <-ctx.Done():
			return
		case <-fresh:
			pass()
			x.push(ctx, x.peers(own))

		case ev, ok := <-events:
			if !ok {
				return
			}
			if ev.Kind == p2p.PeerReady && own(ev.Peer) {
				x.with(ctx, ev.Peer)
			}
		case <-ticker.C:
			if p := x.peers(own); len(p) > 0 {
				x.with(ctx, p[rand.IntN(len(p))].ID)
			}
		}
	}
}

// push exchanges the set with those of the peers that Push selects.
func (x *Exchange) push(ctx context.Context, peers []p2p.PeerInfo) {
	var g errgroup.Group
	g.SetLimit(atOnce)
	for _, p := range peers {
		if x.Push(p.ID) {
			g.Go(func() error { x.with(ctx, p.ID); return nil })
		}
	}
	_ = g.Wait() // the tasks return no errors
}

// with sends this node's set to a peer, and adds the peer's.
func (x *Exchange) with(ctx context.Context, to peer.ID) {
	data, err := x.Own()
	if err == nil {
		data, err = x.Host.Request(ctx, to, x.Protocol, data)
	}
	if err == nil {
		err = x.Receive(data)
	}
	if err != nil {
		x.Logger.Debug("an exchange failed", "protocol", x.Protocol.Name, "peer", to, "err", err)
	}
}

// peers returns the connected nodes of this network that own selects.
func (x *Exchange) peers(own func(peer.ID) bool) []p2p.PeerInfo {
	return slices.DeleteFunc(x.Host.Peers(), func(p p2p.PeerInfo) bool { return p.Version == 0 || !own(p.ID) })
}
