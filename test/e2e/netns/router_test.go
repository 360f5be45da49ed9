//go:build linux

package netns

import (
	"fmt"
	"testing"
)

// A nat is the way in which a router translates addresses. It decides which packets from outside reach a host behind it.
type nat string

// The ways, by the names that RFC 3489 gave them.
const (
	// fullCone gives a port of the host's one port outside, which leads to the host from anywhere.
	fullCone nat = "full cone"
	// restricted lets only those addresses in that the host has sent something to.
	restricted nat = "restricted"
	// home is what Linux does where no port is mapped: only answers come in, from the address and port that the host has sent something to.
	home nat = "home router"
	// symmetric takes another port outside for each address that the host sends something to, and lets only answers in.
	symmetric nat = "symmetric"
)

// rules returns the rules by which a router does this, for a host at an address. The hub may connect to the host, since the test asks its node.
// What is not for the host is dropped: an answer, such as that the port is closed, would take the port from the host.
func (n nat) rules(inside string) string {
	masquerade, learn, lead := "masquerade", "", ""
	switch n {
	case fullCone:
		learn, lead = "update @open { udp sport }", "udp dport @open"
	case restricted:
		learn, lead = "update @known { ip daddr . udp sport }", "ip saddr . udp dport @known"
	case symmetric:
		masquerade = "masquerade fully-random"
	case home:
	}

	if learn != "" {
		learn, lead = `oifname "eth0" `+learn, `iifname "eth0" `+lead+" dnat to "+inside
	}
	return fmt.Sprintf(`table ip router {
	set open { type inet_service; flags dynamic,timeout; timeout 5m; }
	set known { type ipv4_addr . inet_service; flags dynamic,timeout; timeout 5m; }

	chain input {
		type filter hook input priority 0
		iifname "eth0" ct state new drop
	}

	chain forward {
		type filter hook forward priority 0
		policy drop
		ct state established,related accept
		ct status dnat accept
		iifname "lan" accept
		ip saddr %s accept
	}

	chain learn {
		type filter hook postrouting priority 0
		%s
	}

	chain lead {
		type nat hook prerouting priority -100
		%s
	}

	chain hide {
		type nat hook postrouting priority 100
		oifname "eth0" %s
	}
}
`, hubAddr, learn, lead, masquerade)
}

// newHome makes the n-th host behind a router of its own that does this. The hub alone has a route to it.
func newHome(t *testing.T, n int, how nat) *host {
	t.Helper()
	router := &host{name: fmt.Sprintf("router%d", n), addr: fmt.Sprintf("11.77.%d.1", 101+n)}
	router.plug(t, fmt.Sprintf("wan%d", n))
	h := &host{name: fmt.Sprintf("home%d", n), addr: fmt.Sprintf("192.168.%d.2", 1+n)}
	h.create(t)
	inside := fmt.Sprintf("192.168.%d.1", 1+n)
	router.run(t, "", "ip", "link", "add", "lan", "type", "veth", "peer", "name", "eth0", "netns", h.name)
	router.run(t, "", "ip", "addr", "add", inside+"/24", "dev", "lan")
	router.run(t, "", "ip", "link", "set", "lan", "up")

	h.configure(t, "eth0", "/24")
	h.run(t, "", "ip", "route", "add", "default", "via", inside)
	router.run(t, how.rules(h.addr), "nft", "-f", "-")
	router.run(t, "1", "tee", "/proc/sys/net/ipv4/ip_forward")
	router.must(t, "", "ip", "route", "add", h.addr+"/32", "via", router.addr)
	return h
}
