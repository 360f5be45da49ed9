package akash

import (
	"errors"
	"net"
	"net/netip"
	"path"
	"slices"
	"strconv"
	"strings"
)

// leastMemory is the least memory of a node, in MiB. It uses up to about 300 under load
// (docs/history.md), and the process that keeps its container up needs some too.
const leastMemory = 512

// CheckProcess returns what keeps a node with this home and this address of its API from working
// in a service: the caller reads both from the service's arguments and variables.
func (s *SDL) CheckProcess(service, home, apiListen string) error {
	p, at, svc := &problems{}, "services."+service, s.Services[service]
	if !s.persists(service, home) {
		p.add(at+".env", "the home %s is not on a writable persistent volume, so a restart would lose the keys", home)
	}

	host, port, err := net.SplitHostPort(apiListen)
	if ip, _ := netip.ParseAddr(host); err != nil || host != "" && !ip.IsUnspecified() {
		p.add(at+".env", "api.listen is %s, which the provider cannot reach; set PARADOX_API_LISTEN=0.0.0.0:%s",
			apiListen, port)
	}
	if !slices.ContainsFunc(svc.Expose, func(e Expose) bool {
		return strconv.Itoa(e.Port) == port && !e.udp() && slices.ContainsFunc(e.To, func(to To) bool { return to.Global })
	}) {
		p.add(at+".expose", "does not open port %s of the API (PARADOX_API_LISTEN) to all, over TCP", port)
	}

	// The provider keeps one entry for each external port, whatever its protocol
	// (akash-network/provider, cluster/kube/builder/service.go). A leased IP has a service of its own.
	taken := map[int]bool{}
	for _, e := range svc.Expose {
		if !slices.ContainsFunc(e.To, func(to To) bool { return to.Global && to.IP == "" }) {
			continue
		}

		outside := e.As
		if outside == 0 {
			outside = e.Port
		}
		if taken[outside] {
			p.add(at+".expose", "opens port %d twice, and without a leased IP the provider drops the second; "+
				"give it another `as`", outside)
		}
		taken[outside] = true
	}

	for _, d := range s.Deployment[service] {
		if memory := s.Profiles.Compute[d.Profile].Resources.Memory.Size; tooLittleMemory(memory) {
			p.add("profiles.compute."+d.Profile, "has %s of memory; a node needs %dMi or more", memory, leastMemory)
		}
	}
	return errors.Join(p.list...)
}

func (e Expose) udp() bool { return strings.EqualFold(e.Proto, "udp") }

func tooLittleMemory(size string) bool {
	gibibytes, err := parseGiB(size)
	return err == nil && gibibytes*1024 < leastMemory
}

// persists reports whether a directory of a service is on a writable persistent volume.
func (s *SDL) persists(service, dir string) bool {
	for _, d := range s.Deployment[service] {
		for _, v := range s.Profiles.Compute[d.Profile].Resources.Storage {
			m, mounted := s.Services[service].Params.Storage[v.Name]
			below := strings.HasPrefix(path.Clean(dir)+"/", path.Clean(m.Mount)+"/")
			if mounted && below && v.Attributes.Persistent && !m.ReadOnly {
				return true
			}
		}
	}
	return false
}
