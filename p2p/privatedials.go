package p2p

import (
	"net"
	"net/netip"
	"slices"
	"sync"

	lru "github.com/hashicorp/golang-lru/v2"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"
)

// maxVouched bounds the addresses that are known to come from the operator or the local network. Each is recorded
// again before it is dialled.
const maxVouched = 1024

// privateDials decides which private addresses a host on the internet dials. Anyone can put such addresses into the
// DHT, and hosting providers take the dials for a scan.
//
// The DHT does not tell who named an address. So a private range stays closed until the host has reached a peer in it
// at an address from another source.
type privateDials struct {
	member func(peer.ID) bool
	onLink func(netip.Addr) bool

	vouched *lru.Cache[vouchedAddress, struct{}]

	mu     sync.Mutex
	joined map[*net.IPNet]bool // joined has the private ranges in which a dial has succeeded.
}

// A vouchedAddress without an IP address stands for whatever the peer's DNS name resolves to.
type vouchedAddress struct {
	peer peer.ID
	ip   netip.Addr
}

func newPrivateDials(member func(peer.ID) bool, onLink func(netip.Addr) bool) *privateDials {
	vouched, _ := lru.New[vouchedAddress, struct{}](maxVouched) // It fails only for a size below 1.

	return &privateDials{member: member, onLink: onLink, vouched: vouched, joined: map[*net.IPNet]bool{}}
}

// vouchConfigured allows the addresses of a peer that the operator or the network file names.
func (d *privateDials) vouchConfigured(p peer.AddrInfo) {
	for _, a := range p.Addrs {
		d.vouched.Add(vouchedAddress{peer: p.ID, ip: ipOf(a)}, struct{}{})
	}
}

// vouchKnown allows the IP addresses of a peer of the local network or of an earlier run, but not its DNS names.
func (d *privateDials) vouchKnown(p peer.AddrInfo) {
	p.Addrs = slices.DeleteFunc(slices.Clone(p.Addrs), func(a multiaddr.Multiaddr) bool { return !ipOf(a).IsValid() })
	d.vouchConfigured(p)
}

// reached opens the range of an address that the host has dialled with success. Inbound connections do not count:
// behind a load balancer, all of them come from a private address.
func (d *privateDials) reached(a multiaddr.Multiaddr) {
	d.mu.Lock()
	defer d.mu.Unlock()

	if private := privateRange(ipOf(a)); private != nil {
		d.joined[private] = true
	}
}

// allows reports whether the host may dial a resolved address of a peer.
func (d *privateDials) allows(p peer.ID, a multiaddr.Multiaddr) bool {
	ip := ipOf(a)
	private := privateRange(ip)

	if private == nil || d.vouched.Contains(vouchedAddress{peer: p, ip: ip}) {
		return true
	}

	if d.vouched.Contains(vouchedAddress{peer: p}) && !ip.IsLinkLocalUnicast() {
		return true
	}

	d.mu.Lock()
	inRange := d.joined[private]
	inAnyRange := len(d.joined) > 0
	d.mu.Unlock()

	if inRange {
		return true
	}

	// Members must find each other across a VPN, and behind a router that does not loop connections back.
	return d.member(p) && !ip.IsLinkLocalUnicast() && (inAnyRange || d.onLink(ip))
}

// privateRange returns the private, loopback or link-local range of an address, or nil.
func privateRange(ip netip.Addr) *net.IPNet {
	for _, private := range slices.Concat(manet.Private4, manet.Private6) {
		if private.Contains(ip.AsSlice()) {
			return private
		}
	}

	return nil
}

// isOnLink reports whether an address is in the subnet of one of this machine's interfaces.
func isOnLink(ip netip.Addr) bool {
	own, _ := net.InterfaceAddrs() // Without the list, no address counts as local.

	return slices.ContainsFunc(own, func(a net.Addr) bool {
		subnet, ok := a.(*net.IPNet)

		return ok && subnet.Contains(ip.AsSlice())
	})
}

// mayDial is the gater's check of each address. A host that is not on the internet dials all of them.
func (h *Host) mayDial(p peer.ID, a multiaddr.Multiaddr) bool {
	return !h.cfg.Public || h.private.allows(p, a)
}
