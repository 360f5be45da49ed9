package p2p

import (
	"net/netip"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
)

// A wallet is a peer that has dialled this host and lacks the nodes' handshake. Wallets are many and dial again when
// they need to, so a host closes their connections to keep room for nodes.

// maxWalletConns bounds the connections of all wallets. With the members, it stays below defaultConnHigh.
const maxWalletConns = 96

// walletShare returns how many of the connections that nodes have left free can go to wallets.
func walletShare(free int) int { return max(1, free*3/4) }

// An inboundConn is a stranger's connection.
type inboundConn struct {
	conn   network.Conn
	subnet netip.Prefix // subnet is the zero value for an address without a limit.
	wallet bool
	used   time.Time
}

// noteWallet records that a peer has not named the handshake, and closes the wallets' connections that are too many.
func (h *Host) noteWallet(p peer.ID) {
	h.peers.update(p, func(e *peerEntry) { e.noHandshake = true })
	h.trimWallets()
}

// noteUse records that a peer has sent a request or a message.
func (h *Host) noteUse(p peer.ID) { h.peers.update(p, func(e *peerEntry) { e.used = now() }) }

func (h *Host) trimWallets() {
	var strangers []inboundConn

	for _, c := range h.host.Network().Conns() {
		if c.Stat().Direction != network.DirInbound || h.reconnect.contains(c.RemotePeer()) {
			continue
		}

		one := inboundConn{conn: c}
		one.subnet, _ = subnetOf(c.RemoteMultiaddr())

		h.peers.update(c.RemotePeer(), func(e *peerEntry) {
			one.wallet = e.noHandshake && e.version == 0
			one.used = e.used
		})

		strangers = append(strangers, one)
	}

	for _, surplus := range h.cfg.Limits.surplusWallets(strangers) {
		h.tasks.Go(func() { _ = surplus.conn.Close() })
	}
}

// surplusWallets returns the longest idle connections of wallets that exceed their share of the host, of a site or of
// an address.
func (l Limits) surplusWallets(strangers []inboundConn) []inboundConn {
	slices.SortFunc(strangers, func(a, b inboundConn) int { return b.used.Compare(a.used) })

	var nodes, kept, surplus []inboundConn

	for _, c := range strangers {
		if !c.wallet {
			nodes = append(nodes, c)
		}
	}

	for _, c := range strangers {
		switch {
		case !c.wallet:
		case l.hasRoomForWallet(c.subnet, tallyOf(nodes, c.subnet), tallyOf(kept, c.subnet)):
			kept = append(kept, c)
		default:
			surplus = append(surplus, c)
		}
	}

	return surplus
}

func (l Limits) hasRoomForWallet(subnet netip.Prefix, nodes, wallets tally) bool {
	if wallets.all >= min(maxWalletConns, walletShare(l.ConnHigh-nodes.all)) {
		return false
	}

	if !subnet.IsValid() {
		return true
	}

	return wallets.subnet < walletShare(l.ConnsPerAddress-nodes.subnet) &&
		wallets.site < walletShare(siteConns(l.ConnsPerAddress, l.ConnHigh)-nodes.site)
}

func tallyOf(conns []inboundConn, subnet netip.Prefix) tally {
	var t tally
	for _, c := range conns {
		t.add(c.subnet, subnet)
	}

	return t
}

// Nodes returns Peers without the wallets, whose addresses must not be shown to others.
func (h *Host) Nodes() []PeerInfo {
	return slices.DeleteFunc(h.Peers(), func(p PeerInfo) bool {
		return p.Inbound && p.Version == 0 && !h.reconnect.contains(p.ID)
	})
}
