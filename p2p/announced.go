package p2p

import (
	"strings"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"
)

// noteAnnounced records the lasting addresses that a node has named on a connection. Unlike libp2p's address book,
// this list has nothing that third parties say about it.
func (h *Host) noteAnnounced(c network.Conn, addresses []multiaddr.Multiaddr) {
	var announced []string

	for _, a := range addresses {
		text := a.String()
		expires := strings.Contains(text, "/certhash/") || strings.Contains(text, "/p2p-circuit")
		isOfUse := !h.cfg.Public || !manet.IsPrivateAddr(a) || (ipOf(a) == ipOf(c.RemoteMultiaddr()))

		if isOfUse && !expires && len(text) <= maxRememberedAddr && len(announced) < maxRememberedAddrs {
			announced = append(announced, text+"/p2p/"+c.RemotePeer().String())
		}
	}

	h.peers.update(c.RemotePeer(), func(e *peerEntry) { e.announced = announced })
}

// MemberAddrs returns the addresses that the connected peers of StayConnected announce, each with /p2p/ID.
func (h *Host) MemberAddrs() []string {
	var all []string

	for _, id := range h.reconnect.list() {
		h.peers.update(id, func(e *peerEntry) { all = append(all, e.announced...) })
	}

	return all
}
