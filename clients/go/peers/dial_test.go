package peers

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"

	madns "github.com/multiformats/go-multiaddr-dns"

	"github.com/phantom-paradox/paradox/p2p"
)

// nodeAtName starts a node behind a server that knows it only as localhost, and that cuts its first connections. It
// returns the node's address, which ends in a protocol.
func nodeAtName(t *testing.T, protocol string, cuts int32) string {
	server := httptest.NewUnstartedServer(nil)
	t.Cleanup(server.Close)

	at := netip.MustParseAddrPort(server.Listener.Addr().String())
	listen := []string{fmt.Sprintf("/ip4/127.0.0.1/tcp/%d/ws", at.Port())}
	h, err := p2p.New(t.Context(), p2p.Config{Key: key(1), Prefix: fileWith(t).Prefix(), HTTP: at, Listen: listen})
	check(t, err)
	t.Cleanup(func() { h.Close() })

	streams, err := h.Listen("api/1")
	check(t, err)
	t.Cleanup(func() { streams.Close() })

	go http.Serve(streams, http.NotFoundHandler())

	var dials atomic.Int32

	server.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case !strings.HasPrefix(r.Host, "localhost:"):
			http.NotFound(w, r)
		case dials.Add(1) <= cuts:
			panic(http.ErrAbortHandler)
		default:
			h.WebSocketHandler()(w, r, at.Addr())
		}
	})

	if protocol == "ws" {
		server.Start()
	} else {
		server.StartTLS()
	}

	return fmt.Sprintf("/dns4/localhost/tcp/%d/%s/p2p/%s", at.Port(), protocol, h.ID())
}

func TestAProxyIsDialledByItsName(t *testing.T) {
	for _, protocol := range []string{"ws", "tls/ws", "wss"} {
		t.Run(protocol, func(t *testing.T) {
			address := nodeAtName(t, protocol, 0)
			connectTo(t, address)

			// This resolver knows the domain's record, but not the host in it.
			records := map[string][]string{"_dnsaddr.seeds.invalid": {"dnsaddr=" + address}}
			resolver, err := madns.NewResolver(madns.WithDefaultResolver(&madns.MockResolver{TXT: records}))
			check(t, err)

			file := fileWith(t, "/dnsaddr/seeds.invalid")
			p, err := Connect(testContext(t), file, func(b *addressBook) { b.resolver = resolver })
			check(t, err)
			check(t, p.Close())
		})
	}
}

func TestACutHandshakeIsRepeated(t *testing.T) { connectTo(t, nodeAtName(t, "tls/ws", 2)) }
