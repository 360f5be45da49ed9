package p2p

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/multiformats/go-multiaddr"
)

// hostBehindHTTP starts a host that only listens on the port of an HTTPS server with a self-signed certificate. The
// server attributes every connection to client. It returns the host and its address.
func hostBehindHTTP(t *testing.T, client func() netip.Addr, limits Limits) (*Host, string) {
	t.Helper()

	server := httptest.NewUnstartedServer(nil)
	t.Cleanup(server.Close)

	at := netip.MustParseAddrPort(server.Listener.Addr().String())
	port := fmt.Sprintf("/ip4/127.0.0.1/tcp/%d", at.Port())
	h := newHost(t, "server", func(c *Config) {
		c.HTTP = at
		c.Listen = []string{port + "/ws"}
		c.Limits = limits
	})

	server.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h.WebSocketHandler()(w, r, client())
	})
	server.StartTLS()

	return h, port + "/tls/ws/p2p/" + h.ID().String()
}

func oneClient() netip.Addr { return netip.MustParseAddr("192.0.2.7") }

func TestTheHTTPPortTakesPeersUnderTheirOwnAddresses(t *testing.T) {
	ctx := testContext(t)
	server, address := hostBehindHTTP(t, oneClient, Limits{ConnsPerAddress: 1})

	want := []string{strings.Replace(address, "/tls", "", 1)}
	if got := server.Addrs(); !slices.Equal(got, want) {
		t.Errorf("the host announces %q, want %q", got, want)
	}

	first := newHost(t, "first", nil)
	check(t, first.Dial(ctx, address))
	awaitNode(t, ctx, server, first.ID())

	if got := server.peers.ip(first.ID()); got != oneClient() {
		t.Errorf("the peer is at %s, want %s", got, oneClient())
	}

	probed, err := Probe(ctx, testPrefix, "second", []string{address})
	check(t, err)

	if got := server.Refused()[RefusedAddress]; probed[0].Err == nil || got != 1 {
		t.Errorf("a second peer of that address: got %v and %d refusals, want it refused", probed[0].Err, got)
	}
}

func TestAProxyCannotAnswerForAnotherPeer(t *testing.T) {
	server, address := hostBehindHTTP(t, oneClient, Limits{})
	other := strings.Replace(address, server.ID().String(), newHost(t, "other", nil).ID().String(), 1)

	err := newHost(t, "dialler", nil).Dial(testContext(t), other)
	if err == nil || !strings.Contains(err.Error(), "peer id mismatch") {
		t.Errorf("got %v, want a mismatch of peer IDs", err)
	}
}

func TestSecureWebSocketsStillShareTheTCPPort(t *testing.T) {
	service := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(service.Close)

	free := httptest.NewServer(nil)
	free.Close()

	api := netip.MustParseAddrPort(service.Listener.Addr().String())
	h := newHost(t, "host", func(c *Config) {
		c.AutoTLS = &AutoTLS{Dir: t.TempDir(), Domain: "forge.invalid", Registration: service.URL, CA: service.URL}
		c.HTTP = api
		c.Listen = []string{
			fmt.Sprintf("/ip4/127.0.0.1/tcp/%d", netip.MustParseAddrPort(free.Listener.Addr().String()).Port()),
			fmt.Sprintf("/ip4/127.0.0.1/tcp/%d/ws", api.Port()),
		}
	})

	if got := h.host.Network().ListenAddresses(); len(got) != 3 {
		t.Errorf("the host listens on %s, want TCP, a secure WebSocket on its port, and the HTTP port", got)
	}
}

func TestOnlyAWebSocketOnTheServersSocketIsShared(t *testing.T) {
	for _, c := range []struct {
		server, listen string
		want           bool
	}{
		{"127.0.0.1:8080", "/ip4/127.0.0.1/tcp/8080/ws", true},
		{"[::]:8080", "/ip4/0.0.0.0/tcp/8080/ws", true},
		{"[::]:8080", "/ip6/::/tcp/8080/ws", true},
		{"127.0.0.1:8080", "/ip4/192.0.2.1/tcp/8080/ws", false},
		{"127.0.0.1:8080", "/ip4/127.0.0.1/tcp/8081/ws", false},
		{"127.0.0.1:8080", "/ip4/127.0.0.1/tcp/8080/tls/ws", false},
		{"127.0.0.1:8080", "/ip4/127.0.0.1/tcp/8080", false},
	} {
		config := Config{HTTP: netip.MustParseAddrPort(c.server)}
		if got := config.isOnHTTPPort(multiaddr.StringCast(c.listen)); got != c.want {
			t.Errorf("%s beside a server at %s: got %t, want %t", c.listen, c.server, got, c.want)
		}
	}
}
