package akash

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
)

// AnnounceEnv is the environment variable with the addresses that a node announces.
const AnnounceEnv = "PARADOX_P2P_ANNOUNCE"

// Announce returns the multiaddrs at which others reach the peer port of a lease: a container only sees its pod's address, and the
// provider maps the port to another one. If a provider does not name a port's protocol, the file's are returned.
// A node that takes WebSockets at its API's port is also reached through the ingress.
func Announce(s *SDL, at *LeaseStatus) []string {
	if at == nil {
		return nil
	}

	var out []string
	for _, name := range sortedKeys(s.Services) {
		peers := map[uint16]string{} // The protocol of each port for peers; "" if it has both.
		for _, e := range s.Services[name].Expose {
			if e.As != 80 && e.As != 443 && e.Port > 0 && e.Port <= 65535 {
				proto := cmp.Or(e.Proto, "tcp")
				if other, twice := peers[uint16(e.Port)]; twice && other != proto {
					proto = ""
				}

				peers[uint16(e.Port)] = proto
			}
		}

		if s.Services[name].sharesIngress() {
			out = append(out, webSockets(at.Services[name].URIs)...)
		}

		for _, p := range at.IPs[name] {
			if proto, ok := peers[p.Port]; ok {
				out = append(out, multiaddrs(p.IP, p.External, cmp.Or(p.Proto, proto))...)
			}
		}

		for _, p := range at.Ports[name] {
			if proto, ok := peers[p.Port]; ok {
				out = append(out, multiaddrs(p.Host, p.External, cmp.Or(p.Proto, proto))...)
			}
		}
	}

	slices.Sort(out)
	return slices.Compact(out)
}

// multiaddrs returns the multiaddrs of a host's port; nil if the host is invalid.
func multiaddrs(host string, port uint16, proto string) []string {
	at := "/dns/" + host
	if ip, err := netip.ParseAddr(host); err == nil {
		at = "/ip4/" + ip.String()
		if ip.Is6() {
			at = "/ip6/" + ip.WithZone("").String()
		}
	} else if !isDNSName(host) {
		return nil
	}

	if port == 0 {
		return nil
	}

	tcp, quic := fmt.Sprintf("%s/tcp/%d", at, port), fmt.Sprintf("%s/udp/%d/quic-v1", at, port)
	switch strings.ToUpper(proto) {
	case "TCP":
		return []string{tcp}
	case "UDP":
		return []string{quic}
	case "":
		return []string{tcp, quic}
	}

	return nil
}

// isDNSName reports whether s is a DNS name with a dot.
func isDNSName(s string) bool {
	if s == "" || len(s) > 253 || !strings.Contains(s, ".") {
		return false
	}
	for label := range strings.SplitSeq(s, ".") {
		if label == "" || len(label) > 63 || strings.Trim(label, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-") != "" {
			return false
		}
	}
	return true
}

// announced returns the addresses that the SDL itself tells the node to announce.
func (s *SDL) announced() string {
	for _, name := range sortedKeys(s.Services) {
		for _, e := range s.Services[name].Env {
			if v, ok := strings.CutPrefix(e, AnnounceEnv+"="); ok {
				return v
			}
		}
	}
	return ""
}

// withAnnounce returns the SDL with the addresses in the environment of each service.
func withAnnounce(text string, addresses []string) (string, error) {
	s, err := Parse([]byte(text))
	if err != nil {
		return "", err
	}
	if len(addresses) == 0 {
		return text, nil
	}
	for name, svc := range s.Services {
		svc.Env = slices.DeleteFunc(slices.Clone(svc.Env), func(e string) bool { return strings.HasPrefix(e, AnnounceEnv+"=") })
		svc.Env = append(svc.Env, AnnounceEnv+"="+strings.Join(addresses, ","))
		s.Services[name] = svc
	}
	b, err := s.YAML()
	return string(b), err
}

// Announces reports whether the SDL itself tells the node what to announce.
func (s *SDL) Announces() bool { return s.announced() != "" }

// Unannounced returns the lease's addresses for peers if the deployment was told other ones, and otherwise nil.
func (s *State) Unannounced(at *LeaseStatus) []string {
	sdl, err := Parse([]byte(s.SDL))
	if err != nil || sdl.Announces() {
		return nil
	}

	now := Announce(sdl, at)
	told := strings.Join(s.Announce, ",")

	if name := sdl.testnet(); name != "" {
		if sdl.Services[name].argument(announceFlag) != "" {
			return nil
		}

		_, sent, _ := (&State{SDL: s.Sent}).service() // Without a sent file, it was told none.
		now = announceEach(name, sdl.Services[name], at)
		told = sent.argument(announceFlag)
	}

	if strings.Join(now, ",") == told {
		return nil
	}
	return now
}
