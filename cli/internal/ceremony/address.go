package ceremony

import (
	"net"
	"net/netip"
	"strings"

	"github.com/multiformats/go-multiaddr"

	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/node/config"
)

// peerPort is the port at which a node listens by default.
const peerPort = "4001"

// An Address is where a founder's node is, as TCP multiaddrs.
type Address struct {
	// Public is where others reach the node, and Listen where it listens for them: at the same port of all
	// interfaces, or only at a loopback address.
	Public, Listen string
}

// ParseAddress reads HOST, HOST:PORT or a TCP multiaddr.
func ParseAddress(text string) (Address, error) {
	host, port, err := net.SplitHostPort(text)
	if parts := strings.Split(text, "/"); len(parts) >= 5 && parts[0] == "" && parts[3] == "tcp" {
		host = parts[2]
		port = parts[4]
	} else if err != nil {
		host = strings.Trim(text, "[]")
		port = peerPort
	}

	ip, err := netip.ParseAddr(host)
	public := "/dns/" + host
	listen := "/ip4/0.0.0.0"

	switch {
	case ip.Is4():
		public = "/ip4/" + host
	case err == nil:
		public = "/ip6/" + host
		listen = "/ip6/::"
	case config.IsLoopback(host):
		listen = "/ip4/127.0.0.1"
	}
	if ip.IsLoopback() {
		listen = public
	}

	// The invitation is pasted into a shell, so a name has no other characters than those of DNS.
	const letters = "abcdefghijklmnopqrstuvwxyz0123456789.-"

	named := ip.IsValid() || strings.Trim(strings.ToLower(host), letters) == ""
	a := Address{Public: public + "/tcp/" + port, Listen: listen + "/tcp/" + port}
	if _, err := multiaddr.NewMultiaddr(a.Public); err != nil || !named || ip.IsUnspecified() || port == "0" {
		return a, usererr.Input.Errorf("--address %q: give the name or IP address at which others reach your node, "+
			"such as node.example.org or 203.0.113.7:4001", text)
	}
	return a, nil
}

// NodeListens returns the setting p2p.listen for the address, or nil if the default covers it.
func (a Address) NodeListens() []string {
	if a.Listen == "/ip4/0.0.0.0/tcp/"+peerPort {
		return nil
	}
	return []string{a.Listen, strings.Replace(a.Listen, "/tcp/", "/udp/", 1) + "/quic-v1"}
}
