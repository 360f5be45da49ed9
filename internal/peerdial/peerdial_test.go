package peerdial

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	"github.com/libp2p/go-libp2p/p2p/transport/tcp"
	"github.com/multiformats/go-multiaddr"
	madns "github.com/multiformats/go-multiaddr-dns"
)

// nameServer knows the name here.test, denies gone.test, and never answers for any other.
type nameServer struct{ madns.BasicResolver }

func (nameServer) LookupIPAddr(ctx context.Context, name string) ([]net.IPAddr, error) {
	switch name {
	case "here.test":
		return []net.IPAddr{{IP: net.IPv4(127, 0, 0, 1)}}, nil
	case "gone.test":
		return nil, &net.DNSError{Err: "no such host", Name: name, IsNotFound: true}
	}

	<-ctx.Done()

	return nil, ctx.Err()
}

func newHost(t *testing.T, options ...libp2p.Option) host.Host {
	t.Helper()

	h, err := libp2p.New(append(options, libp2p.Transport(tcp.NewTCPTransport), libp2p.DisableMetrics())...)
	if err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { h.Close() })

	return h
}

// connect dials a peer on the loopback by some hosts. A lookup may take longer than the whole dial.
func connect(t *testing.T, isListening bool, hosts ...string) error {
	t.Helper()

	target := newHost(t, libp2p.ListenAddrStrings("/ip4/127.0.0.1/tcp/0"))
	info := peer.AddrInfo{ID: target.ID()}

	for _, h := range hosts {
		info.Addrs = append(info.Addrs, multiaddr.StringCast(h).Encapsulate(target.Addrs()[0][1:]))
	}

	if !isListening {
		target.Close()
	}

	resolver, err := madns.NewResolver(madns.WithDefaultResolver(nameServer{}))
	if err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	d := New(swarm.ResolverFromMaDNS{Resolver: resolver}, time.Hour)
	err = d.Connect(ctx, newHost(t, libp2p.NoListenAddrs, libp2p.MultiaddrResolver(d)), info)

	if len(d.lookups) > 0 {
		t.Errorf("got %d lookups after the dial, want none", len(d.lookups))
	}

	return err
}

func TestASilentNameHidesNoOtherAddress(t *testing.T) {
	var many []string
	for i := range 2 * maxNames {
		many = append(many, fmt.Sprintf("/dns4/silent%d.test", i))
	}

	for name, hosts := range map[string][]string{
		"an IP address":                   {"/dns4/silent.test", "/ip4/127.0.0.1"},
		"another name":                    {"/dns4/silent.test", "/dns/gone.test", "/dns4/here.test"},
		"an IP address behind many names": append(many, "/ip4/127.0.0.1"),
	} {
		if err := connect(t, true, hosts...); err != nil {
			t.Errorf("%s: got %v, want a connection", name, err)
		}
	}
}

func TestTheErrorHasTheAddressOfAName(t *testing.T) {
	err := connect(t, false, "/dns4/here.test")

	if _, ok := errors.AsType[*swarm.DialError](err); !ok || !strings.Contains(err.Error(), "connection refused") {
		t.Errorf("got %v, want a dial that 127.0.0.1 has refused", err)
	}
}
