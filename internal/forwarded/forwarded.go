// Package forwarded finds the address of a client behind reverse proxies, so that limits per client
// hold there too.
package forwarded

import (
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"strings"
)

// Header is the header to which each proxy appends the address that it got the request from.
const Header = "X-Forwarded-For"

// Proxies are the addresses of the reverse proxies that a server trusts. The zero value trusts none.
type Proxies []netip.Prefix

// Parse reads IP addresses, and ranges such as 10.0.0.0/8.
func Parse(list []string) (Proxies, error) {
	var out Proxies
	for _, text := range list {
		p, err := netip.ParsePrefix(text)
		if addr, addrErr := netip.ParseAddr(text); addrErr == nil {
			p, err = netip.PrefixFrom(plain(addr), plain(addr).BitLen()), nil
		}

		switch {
		case err != nil || p.Addr().Is4In6():
			return nil, fmt.Errorf("%q is not a valid IP address or range, such as 127.0.0.1 or 10.0.0.0/8", text)
		case p.Bits() == 0:
			return nil, fmt.Errorf("%q covers every address, so any client could choose its own", text)
		}
		out = append(out, p)
	}
	return out, nil
}

// Has reports whether an address is that of a trusted proxy.
func (p Proxies) Has(addr netip.Addr) bool {
	return slices.ContainsFunc(p, func(trusted netip.Prefix) bool { return trusted.Contains(plain(addr)) })
}

// Client returns the address that a request comes from, and reports whether a trusted proxy passed
// the request on. The address is the zero value if the connection has no IP address.
//
// Client reads the header from its end, and stops at the first address that is not a trusted
// proxy's: anything before that one was written by the client. A request whose proxy wrote an
// unreadable entry counts as that proxy's.
func (p Proxies) Client(r *http.Request) (client netip.Addr, proxied bool) {
	client = parseHop(r.RemoteAddr)
	lines := r.Header.Values(Header)
	if len(lines) == 0 || !p.Has(client) {
		return client, false
	}

	for rest := strings.Join(lines, ","); rest != "" && p.Has(client); {
		comma := strings.LastIndexByte(rest, ',')
		hop := parseHop(strings.TrimSpace(rest[comma+1:]))
		if !hop.IsValid() {
			break
		}
		client, rest = hop, rest[:max(comma, 0)]
	}
	return client, true
}

// Household returns the addresses that count as one client: an IPv4 address, or the /64 of an IPv6
// address, since one household has a whole /64.
func Household(addr netip.Addr) netip.Prefix {
	if addr.Is6() {
		return netip.PrefixFrom(addr, 64).Masked()
	}
	return netip.PrefixFrom(addr, 32)
}

// parseHop reads an address with or without a port. It returns the zero value for anything else.
func parseHop(text string) netip.Addr {
	if withPort, err := netip.ParseAddrPort(text); err == nil {
		return plain(withPort.Addr())
	}
	addr, _ := netip.ParseAddr(text)
	return plain(addr)
}

// plain removes the forms in which one address can be written in several ways.
func plain(addr netip.Addr) netip.Addr { return addr.Unmap().WithZone("") }
