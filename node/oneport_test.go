package node

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/node/config"
)

func TestOnePortListensAtTheAPIOnce(t *testing.T) {
	const listed = "/ip4/127.0.0.1/tcp/9/ws"

	for api, added := range map[string]string{
		"[::]:80": ",/ip4/0.0.0.0/tcp/80/ws", "127.0.0.2:80": ",/ip4/127.0.0.2/tcp/80/ws", "[::1]:80": ",/ip6/::1/tcp/80/ws",
		"[::]:9": "", "": "",
	} {
		address, _ := netip.ParseAddrPort(api)

		got := strings.Join(peerListen(&config.P2P{Listen: []string{listed}, OnePort: true}, address), ",")
		if got != listed+added {
			t.Errorf("with the API at %q: got %s, want %s", api, got, listed+added)
		}
	}
}
