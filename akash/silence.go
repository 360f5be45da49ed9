package akash

import (
	"cmp"
	"net"
	"net/url"
	"slices"
	"strings"
)

// If a provider's API does not answer, the Console gives its lease the status null (console at d84c9e9:
// deployment-reader.service.ts:88). That says nothing about the node, so the home keeps what it needs to ask the node.

// silentProvider describes a lease without a status.
const silentProvider = "the provider is silent: the Console has no report from it on the container and its addresses"

// isSilent reports whether the provider says nothing about a lease.
func (l *LeaseStatus) isSilent() bool { return l == nil || len(l.Services) == 0 }

// hosts returns the hosts of a lease's ingress.
func (l *LeaseStatus) hosts() (hosts []string) {
	if l.isSilent() {
		return nil
	}

	for _, name := range sortedKeys(l.Services) {
		hosts = append(hosts, l.Services[name].URIs...)
	}

	return hosts
}

// remember stores what the provider reports about a lease, which may be nil.
func (s *State) remember(home string, lease *Lease) error {
	if lease == nil || lease.Status.isSilent() {
		return nil
	}

	at := lease.Status
	unconfirmed := s.Unconfirmed && at.waiting(s.Generation) != ""

	if slices.Equal(s.Hosts, at.hosts()) && s.Reported == at.generation() && s.Unconfirmed == unconfirmed {
		return nil
	}

	s.Hosts = at.hosts()
	s.Reported = at.generation()
	s.Unconfirmed = unconfirmed

	return s.save(home)
}

// ingress returns the hosts that the provider reports, or else those that it reported last. The record of a release
// before 0.8.0 has them only among the addresses that the node was given.
func (s *State) ingress(at *LeaseStatus) (hosts []string) {
	if !at.isSilent() {
		return at.hosts()
	}

	if len(s.Hosts) > 0 {
		return slices.Clone(s.Hosts)
	}

	_, sent, _ := (&State{SDL: cmp.Or(s.Sent, s.SDL)}).service() // A file that does not parse names no host.
	if public, err := url.Parse(sent.argument(publicFlag)); err == nil && public.Host != "" {
		return []string{public.Host}
	}

	for _, address := range s.Announce {
		if parts := strings.Split(address, "/"); len(parts) > 5 && parts[len(parts)-1] == "ws" {
			hosts = append(hosts, strings.TrimSuffix(net.JoinHostPort(parts[2], parts[4]), ":443"))
		}
	}

	return hosts
}
