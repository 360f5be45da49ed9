package akash

import (
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
)

// This file has the ways by which peers reach a lease.

// Either of these variables can make a node take peers' WebSockets at its API's port.
const (
	listenEnv  = "PARADOX_P2P_LISTEN"
	onePortEnv = "PARADOX_P2P_ONE_PORT"
)

// sharesIngress reports whether a service's node takes peers' WebSockets at the port behind the ingress.
func (svc Service) sharesIngress() bool {
	env := variables(svc.Env)
	if onePort, _ := strconv.ParseBool(env[onePortEnv]); onePort || slices.Contains(svc.Args, "--p2p-one-port") {
		return true
	}

	listen := svc.argument("--p2p-listen=") + "," + env[listenEnv]

	return slices.ContainsFunc(svc.Expose, func(e Expose) bool {
		return e.As == 80 && strings.Contains(listen, fmt.Sprintf("/tcp/%d/ws", e.Port))
	})
}

// webSockets returns the multiaddrs of an ingress with some hosts, each with an optional port. A name gets TLS: the
// ingress routes by name, which go-libp2p sends only then. Nodes do not need its certificate to be valid.
func webSockets(hosts []string) (out []string) {
	for _, address := range hosts {
		host, port, err := net.SplitHostPort(address)
		if err != nil {
			host = address
			port = "443"
		}

		number, _ := strconv.ParseUint(port, 10, 16)
		ip, _ := netip.ParseAddr(host)

		switch {
		case number == 0:
		case ip.Is4() && host != address:
			out = append(out, fmt.Sprintf("/ip4/%s/tcp/%d/ws", ip, number))
		case !ip.IsValid() && (isDNSName(host) || host == "localhost"):
			out = append(out, fmt.Sprintf("/dns4/%s/tcp/%d/tls/ws", host, number))
		}
	}

	return out
}

// AddressWarnings describes the addresses for peers that a running lease lacks, or says that they are not known.
func (s *State) AddressWarnings(at *LeaseStatus) (warnings []string) {
	if at.isSilent() {
		return []string{silentProvider}
	}

	name, svc, err := s.service()
	if err != nil || at.waiting(0) != "" {
		return nil
	}

	if slices.ContainsFunc(svc.Expose, Expose.leasesIP) && len(at.IPs[name]) == 0 {
		warnings = append(warnings, "the provider has assigned no IP address, although the lease pays for one. "+
			"If one comes, `paradox akash deploy` announces it; a new deployment with --no-ip costs less")
	}
	if len(s.Announce) == 0 && len(s.Unannounced(at)) == 0 {
		warnings = append(warnings, "the provider reports no address for peers; `paradox akash deploy` asks again, "+
			"and docs/akash.md shows how to move the node to another provider")
	}

	return warnings
}

func (e Expose) leasesIP() bool {
	return slices.ContainsFunc(e.To, func(to To) bool { return to.IP != "" })
}
