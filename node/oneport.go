package node

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/node/config"
)

// peerListen returns p2p.listen, with a WebSocket at the API's address if p2p.one_port asks for one. It never
// adds a second one, because a host cannot listen at one port twice.
func peerListen(s *config.P2P, api netip.AddrPort) []string {
	webSocket := fmt.Sprintf("/tcp/%d/ws", api.Port())
	listed := slices.ContainsFunc(s.Listen, func(address string) bool { return strings.HasSuffix(address, webSocket) })

	if !s.OnePort || !api.IsValid() || listed {
		return s.Listen
	}

	host := "/ip4/" + api.Addr().String()
	if api.Addr().IsUnspecified() {
		host = "/ip4/0.0.0.0"
	} else if api.Addr().Is6() {
		host = "/ip6/" + api.Addr().String()
	}

	return append(slices.Clone(s.Listen), host+webSocket)
}
