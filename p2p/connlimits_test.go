package p2p

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/multiformats/go-multiaddr"

	"github.com/phantom-paradox/paradox/internal/needs"
)

// hostAddress returns an IPv4 address of this machine other than loopback, which no limit counts. A machine that only has loopback
// tests less.
func hostAddress(t *testing.T) string {
	t.Helper()
	addrs, err := net.InterfaceAddrs()
	check(t, err)
	for _, a := range addrs {
		if ip, ok := a.(*net.IPNet); ok && ip.IP.To4() != nil && ip.IP.IsGlobalUnicast() {
			return ip.IP.String()
		}
	}
	return "127.0.0.1"
}

// A provider's proxy or an office gives many nodes one address. All of them find the node that they bootstrap from.
func TestManyNodesBehindOneAddressGetPeers(t *testing.T) {
	needs.Time(t)

	ctx := testContext(t)
	ip := hostAddress(t)
	for _, listen := range []string{"/ip4/" + ip + "/tcp/0", "/ip4/" + ip + "/udp/0/quic-v1"} {
		boot := newHost(t, "boot"+listen, func(c *Config) { c.Listen = []string{listen} })
		const observers = 20 // above libp2p's own limits: 8 connections, and 16 new ones at once
		ready, stop := boot.Events(8 * observers)
		defer stop()
		missing := map[peer.ID]bool{}
		for i := range observers {
			h := newHost(t, fmt.Sprint("observer", i, listen), func(c *Config) { c.Listen, c.Bootstrap = nil, boot.Addrs() })
			missing[h.ID()] = true
		}

		for len(missing) > 0 {
			select {
			case e := <-ready:
				if e.Kind == PeerReady {
					delete(missing, e.Peer)
				}
			case <-ctx.Done():
				t.Fatalf("%s: %d of %d observers got no peer, want all to have one", listen, len(missing), observers)
			}
		}
	}
}

// endpoints are the addresses of a connection in a handshake.
type endpoints struct{ local, remote multiaddr.Multiaddr }

func (e endpoints) LocalMultiaddr() multiaddr.Multiaddr  { return e.local }
func (e endpoints) RemoteMultiaddr() multiaddr.Multiaddr { return e.remote }

func from(ip string, port int) endpoints {
	return endpoints{multiaddr.StringCast("/ip4/192.0.2.1/tcp/4001"), multiaddr.StringCast(fmt.Sprintf("/ip4/%s/tcp/%d", ip, port))}
}

func TestMembersHavePlacesBesideOthersOfTheirAddress(t *testing.T) {
	h := newHost(t, "a", func(c *Config) { c.Listen, c.Limits.ConnsPerAddress = nil, 2 })
	member, other := newHost(t, "member", nil).ID(), newHost(t, "other", nil).ID()
	h.StayConnected(member)
	g := h.inboundGater()

	for i, c := range []struct {
		peer peer.ID
		ip   string
		want bool
	}{
		{other, "203.0.113.7", true}, {other, "203.0.113.7", true}, {other, "203.0.113.7", false},
		{member, "203.0.113.7", true}, {other, "203.0.113.8", true}, {other, "127.0.0.1", true},
	} {
		if got := g.InterceptSecured(network.DirInbound, c.peer, from(c.ip, 1000+i)); got != c.want {
			t.Errorf("connection %d, from %s: admitted %v, want %v", i, c.ip, got, c.want)
		}
	}

	h.Ban(other, time.Minute, "a test")
	if g.InterceptSecured(network.DirInbound, other, from("203.0.113.9", 1)) {
		t.Error("a banned peer is admitted, want it refused")
	}
	want := map[RefusalReason]uint64{RefusedAddress: 1, RefusedBanned: 1}
	if got := h.Refused(); !maps.Equal(got, want) {
		t.Errorf("refused %v, want %v", got, want)
	}
}

// TestStrangersLeavePlacesForMembers connects strangers from many addresses until none gets in.
func TestStrangersLeavePlacesForMembers(t *testing.T) {
	const most = 8
	h := newHost(t, "a", func(c *Config) {
		c.Listen, c.Limits.ConnLow, c.Limits.ConnHigh, c.Limits.ConnsPerAddress = nil, 1, most, 2
	})
	member, stranger := testID(t, "member"), testID(t, "stranger")
	h.StayConnected(member)
	g := h.inboundGater()
	admitted := func(format string) (n int) {
		for i := range 2 * most {
			if g.InterceptSecured(network.DirInbound, stranger, from(fmt.Sprintf(format, i), 1000+i)) {
				n++
			}
		}
		return n
	}

	if got := admitted("203.0.113.%d"); got != most/2 {
		t.Errorf("%d strangers of one network are admitted, want %d", got, most/2)
	}
	if got := admitted("198.51.%d.1"); got != most/2 {
		t.Errorf("%d strangers of other networks are admitted beside them, want %d", got, most/2)
	}
	if !g.InterceptSecured(network.DirInbound, member, from("203.0.113.200", 1)) {
		t.Error("a member is refused, want it admitted")
	}
}

func TestRefusedConnectionsAreCountedByReasonAndLoggedOnce(t *testing.T) {
	var log bytes.Buffer
	limits := Limits{ConnsPerAddress: 1}.withDefaults()
	inner, err := newResourceManager(limits)
	check(t, err)
	t.Cleanup(func() { check(t, inner.Close()) })
	counts := &refusals{log: slog.New(slog.NewTextHandler(&log, nil)), count: map[RefusalReason]uint64{}}
	m := newCountingManager(inner, limits, counts)
	opened := 0

	open := func(ip string) {
		if scope, err := m.OpenConnection(network.DirInbound, false, from(ip, 1).remote); err == nil {
			t.Cleanup(scope.Done)
			opened++
			id, err := PeerID(testKey(fmt.Sprint(opened)).Public().(ed25519.PublicKey))
			check(t, err)
			check(t, scope.SetPeer(id)) // its handshake is over: fewer may be under way than open
		}
	}

	for range limits.ConnsPerAddress + memberConns { // each may be open
		open("203.0.113.7")
	}
	if n := len(counts.count); n != 0 {
		t.Errorf("refused %v, want none", counts.count)
	}
	for range 3 {
		open("203.0.113.7")
	}

	if got := counts.count[RefusedAddress]; got != 3 || counts.count[RefusedRate] != 0 {
		t.Errorf("refused %v, want 3 for the address", counts.count)
	}
	for range newConnBurst * (limits.ConnsPerAddress + memberConns) {
		open("203.0.113.7")
	}
	if counts.count[RefusedRate] == 0 {
		t.Errorf("refused %v, want some for the rate", counts.count)
	}
	if n := strings.Count(log.String(), "refused a connection"); n != 2 {
		t.Errorf("%d lines for two reasons, want 2:\n%s", n, log.String())
	}
}

// A stranger that comes with a new key each time, as a node of another network, does not fill the log.
func TestWarningsOfIncompatiblePeersAreBounded(t *testing.T) {
	r, at, warned := &refusals{}, time.Unix(1_800_000_000, 0), 0
	for range 1000 {
		if r.warnsOfIncompatible(at) {
			warned++
		}
		at = at.Add(incompatibleBan / 1000)
	}
	if warned != maxIncompatibleWarnings {
		t.Errorf("a thousand incompatible peers: got %d warnings, want %d", warned, maxIncompatibleWarnings)
	}
	if !r.warnsOfIncompatible(at) {
		t.Error("the next peer after that time: got no warning, want one")
	}
}
