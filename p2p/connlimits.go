package p2p

import (
	"errors"
	"log/slog"
	"maps"
	"net/netip"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/control"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	rcmgr "github.com/libp2p/go-libp2p/p2p/host/resource-manager"
	"github.com/libp2p/go-libp2p/x/rate"
	"github.com/multiformats/go-multiaddr"
)

// libp2p's own limits per address, 8 connections and 16 new ones at once, suit a public network of strangers. A network of a few
// dozen nodes has offices, providers and proxies that give many nodes one address, so the limits below replace them.
const (
	defaultConnsPerAddress = 64 // 40 % of defaultConnHigh: one address cannot fill a host, and a proxy in front of all peers can work

	memberConns   = 64 // connections per address beside those: 21 members, each over several transports and from both sides
	newConnBurst  = 2  // times the connections per address may begin at once: all peers behind a proxy return after a restart
	newConnPeriod = 30 * time.Second

	ip6Address     = 64                   // bits: what one machine is usually given
	ip4Site        = 24                   // bits: the smallest network that is routed, and rented, as a whole
	ip6Site        = 48                   // bits: what one site is usually given, with
	ip6SiteFactor  = 2                    // times the connections of an address
	pendingTimeout = 2 * handshakeTimeout // after which a connection that did not come up frees its place
	rateGrace      = 2 * time.Minute      // for which the rate of an address without connections is remembered
)

// A RefusalReason tells why an inbound connection was refused. It is a metric label, so its values never change.
type RefusalReason string

// The reasons.
const (
	RefusedAddress RefusalReason = "address" // too many connections from its address
	RefusedRate    RefusalReason = "rate"    // too many new connections from its address at once
	RefusedFull    RefusalReason = "full"    // too many connections in all, or sockets or memory of them
	RefusedBanned  RefusalReason = "banned"  // the peer is banned
)

// RefusalReasons returns all reasons.
func RefusalReasons() []RefusalReason {
	return []RefusalReason{RefusedAddress, RefusedRate, RefusedFull, RefusedBanned}
}

// remedy tells an operator what a refusal means.
func (r RefusalReason) remedy() string {
	switch r {
	case RefusedAddress, RefusedRate:
		return "if several nodes share this address, behind NAT or a provider's proxy, raise p2p.conns_per_address"
	case RefusedFull:
		return "the host has as many connections as it takes; peers that are not members are trimmed"
	}
	return "the peer misbehaved, or belongs to another network or version (paradox health); the ban ends by itself"
}

// refusals counts refused inbound connections, and logs the first of each reason.
type refusals struct {
	log *slog.Logger

	mu       sync.Mutex
	count    map[RefusalReason]uint64
	since    time.Time // of the warnings about incompatible peers that are counted
	warnings int
}

// maxIncompatibleWarnings bounds the warnings about incompatible peers within incompatibleBan: a stranger can come with another key each time.
const maxIncompatibleWarnings = 16

// warnsOfIncompatible reports whether another incompatible peer is worth a warning, and counts it.
func (r *refusals) warnsOfIncompatible(at time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if at.Sub(r.since) >= incompatibleBan {
		r.since, r.warnings = at, 0
	}
	r.warnings++
	return r.warnings <= maxIncompatibleWarnings
}

func (r *refusals) add(reason RefusalReason, from multiaddr.Multiaddr) {
	r.mu.Lock()
	r.count[reason]++
	first := r.count[reason] == 1
	r.mu.Unlock()

	if first {
		r.log.Warn("refused a connection; further ones for this reason are only counted", "reason", string(reason), "from", from, "remedy", reason.remedy())
	}
}

// Refused returns the number of inbound connections that were refused since the start, by reason.
func (h *Host) Refused() map[RefusalReason]uint64 {
	h.refusals.mu.Lock()
	defer h.refusals.mu.Unlock()

	return maps.Clone(h.refusals.count)
}

// Limits returns the limits in force, with defaults filled in.
func (h *Host) Limits() Limits { return h.cfg.Limits }

// subnetLimits returns the connections that the resource manager admits per address. It does not know peers before their handshake,
// so members' places are part of the limit; addressLimiter keeps them for members.
func (l Limits) subnetLimits() rcmgr.Option {
	most := l.ConnsPerAddress + memberConns
	return rcmgr.WithLimitPerSubnet(
		[]rcmgr.ConnLimitPerSubnet{{PrefixLength: 32, ConnCount: most}},
		[]rcmgr.ConnLimitPerSubnet{{PrefixLength: ip6Address, ConnCount: most}, {PrefixLength: ip6Site, ConnCount: ip6SiteFactor * most}},
	)
}

// newConnRate returns a limiter of new connections per address. Loopback is not limited.
func (l Limits) newConnRate() *rate.Limiter {
	most := newConnBurst * (l.ConnsPerAddress + memberConns)
	limit := rate.Limit{RPS: float64(most) / newConnPeriod.Seconds(), Burst: most}
	site := rate.Limit{RPS: ip6SiteFactor * limit.RPS, Burst: ip6SiteFactor * most}

	return &rate.Limiter{
		NetworkPrefixLimits: []rate.PrefixLimit{{Prefix: netip.MustParsePrefix("127.0.0.0/8")}, {Prefix: netip.MustParsePrefix("::1/128")}},
		SubnetRateLimiter: rate.SubnetLimiter{
			IPv4SubnetLimits: []rate.SubnetLimit{{PrefixLength: 32, Limit: limit}},
			IPv6SubnetLimits: []rate.SubnetLimit{{PrefixLength: ip6Address, Limit: limit}, {PrefixLength: ip6Site, Limit: site}},
			GracePeriod:      rateGrace,
		},
	}
}

// countingManager is a resource manager that limits the new inbound connections of an address and counts those that it refuses.
type countingManager struct {
	network.ResourceManager

	rate       *rate.Limiter
	handshakes *handshakeLimiter
	refusals   *refusals
}

func newCountingManager(inner network.ResourceManager, l Limits, r *refusals) *countingManager {
	return &countingManager{ResourceManager: inner, rate: l.newConnRate(), handshakes: newHandshakeLimiter(l), refusals: r}
}

var errConnRate = errors.New("too many new connections from this address")

// OpenConnection is called by transports before the handshake of a connection.
func (m *countingManager) OpenConnection(dir network.Direction, usefd bool, endpoint multiaddr.Multiaddr) (network.ConnManagementScope, error) {
	if dir != network.DirInbound {
		return m.ResourceManager.OpenConnection(dir, usefd, endpoint)
	}
	if ip := ipOf(endpoint); ip.IsValid() && !m.rate.Allow(ip) {
		m.refusals.add(RefusedRate, endpoint)
		return nil, errConnRate
	}
	end, ok := m.handshakes.begin(endpoint)
	if !ok {
		m.refusals.add(RefusedRate, endpoint)
		return nil, errHandshakes
	}

	scope, err := m.ResourceManager.OpenConnection(dir, usefd, endpoint)
	if err == nil {
		return &handshakeScope{scope, end}, nil
	}
	end()
	switch {
	case errors.Is(err, network.ErrResourceLimitExceeded):
		m.refusals.add(RefusedFull, endpoint)
	default:
		m.refusals.add(RefusedAddress, endpoint)
	}
	return nil, err
}

// addressLimiter limits the inbound connections of peers that are not members: to ConnsPerAddress, to half of ConnHigh from a site, and to
// ConnHigh in all, which leaves places for members. It counts a connection from its security handshake on, so that handshakes at the same time cannot exceed the limit.
type addressLimiter struct {
	most      int
	mostInAll int
	member    func(peer.ID) bool
	conns     func() []network.Conn // that are open

	mu      sync.Mutex
	pending map[string]pendingConn // by remote address; those that are not yet open
}

type pendingConn struct {
	subnet netip.Prefix
	until  time.Time
}

// subnetOf returns the subnet that counts as one address; ok is false for addresses without a limit.
func subnetOf(a multiaddr.Multiaddr) (subnet netip.Prefix, ok bool) {
	ip := ipOf(a)
	if !ip.IsValid() || ip.IsLoopback() {
		return netip.Prefix{}, false
	}

	bits := 32
	if ip.Is6() {
		bits = ip6Address
	}

	subnet, err := ip.WithZone("").Prefix(bits)
	return subnet, err == nil
}

// siteOf returns the network that a subnet belongs to. Its owner can use all of its addresses at no cost.
func siteOf(subnet netip.Prefix) netip.Prefix {
	bits := ip4Site
	if subnet.Addr().Is6() {
		bits = ip6Site
	}
	return netip.PrefixFrom(subnet.Addr(), bits).Masked()
}

// PublicNetwork returns the network that a public address belongs to, as a multiaddr names it. ok is false for a name, for an address of a local
// network, and for one through a relay: these do not show where a host is.
func PublicNetwork(address string) (site netip.Prefix, ok bool) {
	a, err := multiaddr.NewMultiaddr(address)
	if err != nil {
		return netip.Prefix{}, false
	}
	if _, err := a.ValueForProtocol(multiaddr.P_CIRCUIT); err == nil {
		return netip.Prefix{}, false
	}
	subnet, ok := subnetOf(a)
	if !ok || !subnet.Addr().IsGlobalUnicast() || subnet.Addr().IsPrivate() {
		return netip.Prefix{}, false
	}
	return siteOf(subnet), true
}

// admit counts an inbound connection of a peer, or returns the reason why there is no place for it.
func (l *addressLimiter) admit(p peer.ID, from multiaddr.Multiaddr) (refused RefusalReason) {
	subnet, limited := subnetOf(from)
	if !limited || l.member(p) {
		return ""
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	var found tally
	for _, c := range l.conns() {
		delete(l.pending, socketOf(c.RemoteMultiaddr()))
		of, ok := subnetOf(c.RemoteMultiaddr())
		if !ok || c.Stat().Direction != network.DirInbound || l.member(c.RemotePeer()) {
			continue
		}
		found.add(of, subnet)
	}

	for addr, c := range l.pending {
		switch {
		case now().After(c.until):
			delete(l.pending, addr)
		default:
			found.add(c.subnet, subnet)
		}
	}

	switch {
	case found.subnet >= l.most, found.site >= siteConns(l.most, l.mostInAll):
		return RefusedAddress
	case found.all >= l.mostInAll:
		return RefusedFull
	}
	l.pending[socketOf(from)] = pendingConn{subnet, now().Add(pendingTimeout)}
	return ""
}

// release frees the slot of a connection that has ended before admit saw it open.
func (l *addressLimiter) release(from multiaddr.Multiaddr) {
	l.mu.Lock()
	defer l.mu.Unlock()

	delete(l.pending, socketOf(from))
}

// siteConns returns the limit of a site, from those of an address and of the host.
func siteConns(ofAddress, ofHost int) int { return max(ofAddress, ofHost/2) }

// A tally counts connections: those of a subnet, of its site, and all.
type tally struct{ subnet, site, all int }

// add counts a connection from one subnet, as seen from another.
func (t *tally) add(from, subnet netip.Prefix) {
	t.all++
	if from == subnet {
		t.subnet++
	}
	if siteOf(from) == siteOf(subnet) {
		t.site++
	}
}

// inboundGater is a connGater that also enforces the limit per address, counts refusals, and checks dials.
type inboundGater struct {
	*connGater

	limiter  *addressLimiter
	refusals *refusals
	mayDial  func(peer.ID, multiaddr.Multiaddr) bool
}

// InterceptAddrDial is called for each resolved address before it is dialled.
func (g *inboundGater) InterceptAddrDial(p peer.ID, a multiaddr.Multiaddr) bool {
	return g.mayDial(p, a)
}

// InterceptSecured is called after the security handshake, when the peer is known.
func (g *inboundGater) InterceptSecured(dir network.Direction, p peer.ID, c network.ConnMultiaddrs) bool {
	banned := g.banned(p) != ""
	if dir != network.DirInbound {
		return !banned
	}

	refused := RefusedBanned
	if !banned {
		refused = g.limiter.admit(p, c.RemoteMultiaddr())
	}
	if refused != "" {
		g.refusals.add(refused, c.RemoteMultiaddr())
	}
	return refused == ""
}

// InterceptUpgraded admits every connection that passed the other checks.
func (g *inboundGater) InterceptUpgraded(network.Conn) (bool, control.DisconnectReason) {
	return true, 0
}
