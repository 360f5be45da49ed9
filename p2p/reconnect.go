package p2p

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	drouting "github.com/libp2p/go-libp2p/p2p/discovery/routing"
	"github.com/libp2p/go-libp2p/p2p/protocol/ping"

	"github.com/phantom-paradox/paradox/internal/backoff"
)

const (
	maintainSoon       = time.Second      // after a change; changes within it are handled together
	maintainFew        = 5 * time.Second  // while a peer to stay connected to is missing
	maintainIdle       = time.Minute      // otherwise
	lookupTimeout      = 10 * time.Second // one lookup in the DHT, with the dial that follows
	pingTimeout        = 5 * time.Second
	maxConcurrentDials = 8                // dials and pings
	maxFoundPeers      = 32               // peers taken from one DHT lookup
	advertiseInterval  = 10 * time.Minute // DHT records live for a day, but the peers that hold them come and go
)

// reconnectList holds the peers that the host stays connected to.
type reconnectList struct {
	mu  sync.Mutex
	ids []peer.ID
}

// StayConnected replaces the list of peers that the host stays connected to, such as the other members of a committee. They are
// looked up, redialled after a disconnect, and never trimmed.
func (h *Host) StayConnected(ids ...peer.ID) {
	h.reconnect.mu.Lock()
	old := h.reconnect.ids
	h.reconnect.ids = slices.Clone(ids)
	h.reconnect.mu.Unlock()

	for _, id := range old {
		h.host.ConnManager().Unprotect(id, "keep")
	}
	for _, id := range ids {
		h.host.ConnManager().Protect(id, "keep")
		for _, c := range h.host.Network().ConnsToPeer(id) {
			h.rememberMember(c)
		}
	}
	if err := h.members.retain(ids); err != nil {
		h.log.Debug("a former member's address keeps its place", "error", err)
	}
	h.wakeMaintenance()
}

func (l *reconnectList) list() []peer.ID {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.ids)
}

func (l *reconnectList) contains(id peer.ID) bool {
	l.mu.Lock()
	defer l.mu.Unlock()

	return slices.Contains(l.ids, id)
}

// wakeMaintenance makes maintainPeers run soon.
func (h *Host) wakeMaintenance() { h.maintenanceWake.Notify() }

func (h *Host) startMaintenance() error {
	h.startBootstrap()
	h.tasks.Go(h.maintainPeers)
	if h.cfg.PeerStorage != nil {
		h.tasks.Go(h.keepRemembered)
	}
	return nil
}

// maintainPeers redials the peers to stay connected to, looks for more while there are too few, measures latencies, and drops
// idle rate limits.
func (h *Host) maintainPeers() {
	finder := drouting.NewRoutingDiscovery(h.dht)
	var advertised time.Time
	var alone isolation
	// Most networks have fewer nodes than a host looks for, so it looks ever more rarely while nothing changes.
	search := backoff.Pause{First: maintainFew, Longest: maintainIdle}
	due := now().Add(maintainSoon)
	timer := time.NewTimer(maintainSoon)
	defer timer.Stop()

	again := func(d time.Duration) { due = now().Add(d); timer.Reset(d) }
	for {
		select {
		case <-h.ctx.Done():
			return
		case <-h.maintenanceWake:
			search.Reset()
			if due.Sub(now()) > maintainSoon { // only ever sooner: peers that come and go must not postpone it
				again(maintainSoon)
			}

			continue
		case <-timer.C:
		}

		h.rates.dropIdle(func(p peer.ID) bool { return h.host.Network().Connectedness(p) == network.Connected })
		missing := h.dialMissing()
		h.measureLatencies()
		h.checkDuplicates()
		if len(h.bootstrappers) > 0 && alone.lasts(h.peers.countNodes(), now()) {
			h.log.Warn("this node has had no peer for a minute; `paradox doctor` dials each address and names the problem")
		}

		wanted := h.cfg.Limits.TargetPeers
		if n := h.peers.countNodes(); n > 0 && h.dht.RoutingTable().Size() > 0 {
			if now().Sub(advertised) > advertiseInterval && h.advertise(finder) {
				advertised = now()
			}
			if n < wanted {
				h.discover(finder, wanted-n)
			}
		}

		switch {
		case missing:
			again(maintainFew)
		case h.peers.countNodes() < wanted:
			again(search.Next())
		default:
			again(maintainIdle)
		}
	}
}

func (h *Host) advertise(finder *drouting.RoutingDiscovery) bool {
	ctx, cancel := context.WithTimeout(h.ctx, lookupTimeout)
	defer cancel()
	_, err := finder.Advertise(ctx, h.cfg.Prefix)
	if err != nil {
		h.log.Debug("cannot advertise this node in the DHT", "error", err)
	}
	return err == nil
}

// discover connects to up to wanted further nodes that the DHT knows.
func (h *Host) discover(finder *drouting.RoutingDiscovery, wanted int) {
	ctx, cancel := context.WithTimeout(h.ctx, lookupTimeout)
	defer cancel()
	found, err := finder.FindPeers(ctx, h.cfg.Prefix)
	if err != nil {
		h.log.Debug("cannot look for nodes in the DHT", "error", err)
		return
	}
	var infos []peer.AddrInfo
	for p := range found {
		if p.ID != h.ID() && len(p.Addrs) > 0 && h.host.Network().Connectedness(p.ID) != network.Connected && len(infos) < min(wanted, maxFoundPeers) {
			infos = append(infos, p)
		}
	}
	h.dialAll(infos)
}

// dialMissing connects to the peers of the reconnect list that are not connected, and reports whether there were any.
func (h *Host) dialMissing() bool {
	var infos []peer.AddrInfo
	for _, id := range h.reconnect.list() {
		if id == h.ID() || h.host.Network().Connectedness(id) == network.Connected {
			continue
		}
		infos = append(infos, peer.AddrInfo{ID: id, Addrs: h.host.Peerstore().Addrs(id)})
	}
	h.dialAll(infos)
	return len(infos) > 0
}

func (h *Host) dialAll(infos []peer.AddrInfo) {
	slots := make(chan struct{}, maxConcurrentDials)
	var all sync.WaitGroup
	for _, p := range infos {
		slots <- struct{}{}
		all.Go(func() {
			defer func() { <-slots }()
			if err := h.dial(p); err != nil {
				h.log.Debug("cannot reach a peer", "peer", p.ID, "error", err)
			}
		})
	}
	all.Wait()
}

// dial connects to a peer. It asks the DHT for addresses if none are known or the known ones fail.
func (h *Host) dial(p peer.AddrInfo) error {
	ctx, cancel := context.WithTimeout(h.ctx, lookupTimeout)
	defer cancel()
	if len(p.Addrs) > 0 {
		if err := h.dialer.Connect(ctx, h.host, p); err == nil || ctx.Err() != nil {
			return err
		}
	}
	found, err := h.dht.FindPeer(ctx, p.ID)
	if err != nil {
		return fmt.Errorf("look up its addresses: %w", err)
	}
	return h.dialer.Connect(ctx, h.host, found)
}

// measureLatencies pings all connected peers.
func (h *Host) measureLatencies() {
	ctx, cancel := context.WithTimeout(h.ctx, pingTimeout)
	defer cancel()
	slots := make(chan struct{}, maxConcurrentDials)
	var all sync.WaitGroup
	for _, p := range h.host.Network().Peers() {
		slots <- struct{}{}
		all.Go(func() {
			defer func() { <-slots }()
			one, stop := context.WithCancel(ctx)
			defer stop()
			if r, ok := <-ping.Ping(network.WithNoDial(one, "ping"), h.host, p); ok && r.Error == nil {
				h.peers.setLatency(p, r.RTT)
			}
		})
	}

	all.Wait()
}

// Connect dials a peer at the given addresses, or at those already known.
func (h *Host) Connect(ctx context.Context, p peer.AddrInfo) error {
	h.private.vouchConfigured(p)
	return h.ConnectFound(ctx, p)
}

// ConnectFound is Connect for addresses that strangers have named. A public host skips foreign private ones.
func (h *Host) ConnectFound(ctx context.Context, p peer.AddrInfo) error {
	if reason := h.gater.banned(p.ID); reason != "" {
		return fmt.Errorf("connect to %s: refused: %s", p.ID, reason)
	}
	if err := h.dialer.Connect(ctx, h.host, p); err != nil {
		return fmt.Errorf("connect to %s: %w", p.ID, err)
	}
	return nil
}

// Info returns the host's ID and its advertised addresses.
func (h *Host) Info() peer.AddrInfo { return peer.AddrInfo{ID: h.ID(), Addrs: h.host.Addrs()} }
