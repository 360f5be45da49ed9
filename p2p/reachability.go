package p2p

import (
	"fmt"
	"slices"
	"sync"

	"github.com/libp2p/go-libp2p/core/event"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	basichost "github.com/libp2p/go-libp2p/p2p/host/basic"
	"github.com/libp2p/go-libp2p/p2p/host/eventbus"
	"github.com/multiformats/go-multiaddr"
)

// A Reach is the way in which others can connect to a host.
type Reach string

// The ways.
const (
	ReachLocal   Reach = "local"   // Config.Public is off, so no peer is asked
	ReachUnknown Reach = "unknown" // no peer has confirmed an address yet
	ReachDirect  Reach = "direct"  // a peer could dial an address
	ReachRelayed Reach = "relayed" // only through other nodes; such connections carry no gossip
	ReachNone    Reach = "none"    // no peer could dial an address, and no relay serves this host
)

// Reachability describes whether and where other peers can reach a host. Addresses end in /p2p/ID.
type Reachability struct {
	Reach     Reach
	Confirmed []string // peers could dial these
	Refuted   []string // peers could not dial these
	Untested  []string // public addresses that no peer has tried yet
	Relayed   []string // addresses through relays
	Mapped    []string // ports that the router forwards to this host

	RelayedPeers []peer.ID // connected through relays only; Peers leaves them out
	Punched      uint64    // relayed connections that became direct by hole punching, since the start
	Unpunched    uint64    // that did not
}

const reachabilityBuffer = 16 // events that wait to be recorded; each replaces the one before

// reachability records what libp2p's events say.
type reachability struct {
	nat       basichost.NATManager // set while the libp2p host is made; nil: no ports are mapped
	announced bool                 // Config.Announce is set

	mu        sync.Mutex
	addresses event.EvtHostReachableAddrsChanged
	relays    []multiaddr.Multiaddr
	overall   network.Reachability
	punched   uint64
	unpunched uint64
}

// newNATManager maps ports at the router.
func (r *reachability) newNATManager(n network.Network) basichost.NATManager {
	r.nat = basichost.NewNATManager(n)
	return translatedPorts{NATManager: r.nat, listening: n.ListenAddresses, confirmed: r.confirmed}
}

// confirmed returns the addresses that peers could dial.
func (r *reachability) confirmed() []multiaddr.Multiaddr {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.addresses.Reachable
}

// HolePunchFinished implements holepunch.MetricsTracer. Without a direct connection the attempt has failed.
func (r *reachability) HolePunchFinished(_ string, _ int, _, _ []multiaddr.Multiaddr, direct network.ConnMultiaddrs) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if direct != nil {
		r.punched++
	} else {
		r.unpunched++
	}
}

// DirectDialFinished implements holepunch.MetricsTracer. A peer that can simply be dialled needs no hole.
func (r *reachability) DirectDialFinished(bool) {}

// reach returns the way in which others can connect. The caller holds r.mu. Peers test addresses with an IP only, and the host's own, so a
// failure means nothing where other addresses are announced.
func (r *reachability) reach() Reach {
	switch {
	case len(r.addresses.Reachable) > 0 || r.overall == network.ReachabilityPublic:
		return ReachDirect
	case r.announced, r.overall != network.ReachabilityPrivate && (len(r.addresses.Unreachable) == 0 || len(r.addresses.Unknown) > 0):
		return ReachUnknown
	case len(r.relays) > 0:
		return ReachRelayed
	}
	return ReachNone
}

// record takes an event in, and returns the way before and after it.
func (r *reachability) record(e any) (before, after Reach) {
	r.mu.Lock()
	defer r.mu.Unlock()
	before = r.reach()
	switch e := e.(type) {
	case event.EvtHostReachableAddrsChanged:
		r.addresses = e
	case event.EvtAutoRelayAddrsUpdated:
		r.relays = e.RelayAddrs
	case event.EvtLocalReachabilityChanged:
		r.overall = e.Reachability
	}
	return before, r.reach()
}

// startReachability follows what peers find out about this host's addresses.
func (h *Host) startReachability() error {
	if !h.cfg.Public {
		return nil
	}
	h.reach.announced = len(h.cfg.announce) > 0
	sub, err := h.host.EventBus().Subscribe([]any{new(event.EvtHostReachableAddrsChanged), new(event.EvtAutoRelayAddrsUpdated), new(event.EvtLocalReachabilityChanged)},
		eventbus.BufSize(reachabilityBuffer))
	if err != nil {
		return fmt.Errorf("watch the reachability: %w", err)
	}

	h.tasks.Go(func() {
		h.consume(sub, func(e any) {
			if before, after := h.reach.record(e); before != after {
				h.log.Info("how others can connect to this node has changed", "before", string(before), "now", string(after))
			}
		})
	})
	return nil
}

// Reachability returns how others can connect to this host.
func (h *Host) Reachability() Reachability {
	if !h.cfg.Public {
		return Reachability{Reach: ReachLocal}
	}
	r := &h.reach
	r.mu.Lock()
	out := Reachability{Reach: r.reach(), Confirmed: h.complete(r.addresses.Reachable), Refuted: h.complete(r.addresses.Unreachable), Untested: h.complete(r.addresses.Unknown),
		Relayed: h.complete(r.relays), Punched: r.punched, Unpunched: r.unpunched}
	r.mu.Unlock()

	if r.announced && out.Reach == ReachUnknown && h.peers.hasInbound() {
		out.Reach = ReachDirect // the peer dialled an announced address: others are not told any
	}
	if r.nat != nil {
		for _, a := range h.host.Network().ListenAddresses() {
			if m := r.nat.GetMapping(a); m != nil {
				out.Mapped = append(out.Mapped, h.complete([]multiaddr.Multiaddr{m})...)
			}
		}
		slices.Sort(out.Mapped)
		out.Mapped = slices.Compact(out.Mapped)
	}

	for _, p := range h.host.Network().Peers() {
		if h.host.Network().Connectedness(p) == network.Limited {
			out.RelayedPeers = append(out.RelayedPeers, p)
		}
	}
	return out
}

// complete returns addresses of this host as texts that end in its ID.
func (h *Host) complete(list []multiaddr.Multiaddr) []string {
	var out []string
	for _, a := range list {
		out = append(out, a.String()+"/p2p/"+h.ID().String())
	}
	return out
}
