package peers

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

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

// slowServer answers for late.invalid only to a caller that waits longer than domainHeadStart, and never for a name
// that begins with silent.
type slowServer struct{ madns.MockResolver }

func (s *slowServer) LookupTXT(ctx context.Context, name string) ([]string, error) {
	deadline, _ := ctx.Deadline()
	if strings.Contains(name, "silent") || (strings.Contains(name, "late") && time.Until(deadline) <= domainHeadStart) {
		<-ctx.Done()
		return nil, ctx.Err()
	}

	return s.MockResolver.LookupTXT(ctx, name)
}

func (s *slowServer) LookupIPAddr(ctx context.Context, name string) ([]net.IPAddr, error) {
	if strings.Contains(name, "silent") {
		<-ctx.Done()
		return nil, ctx.Err()
	}

	return s.MockResolver.LookupIPAddr(ctx, name)
}

func TestASilentNameServerHidesNoNode(t *testing.T) {
	address := nodeAtName(t, "ws", 0)
	_, id, _ := strings.Cut(address, "/p2p/")
	record := []string{"dnsaddr=" + address}
	records := map[string][]string{"_dnsaddr.seeds.invalid": record, "_dnsaddr.late.invalid": record}
	server := &slowServer{madns.MockResolver{TXT: records}}

	resolver, err := madns.NewResolver(madns.WithDefaultResolver(server))
	check(t, err)

	for name, bootstrap := range map[string][]string{
		"behind silent names":    {"/dns4/silent1.invalid/tcp/1/p2p/" + id, "/dns4/silent2.invalid/tcp/1/p2p/" + id, address},
		"behind a silent domain": {"/dnsaddr/silent.invalid", "/dnsaddr/seeds.invalid"},
		"in a slow domain":       {"/dnsaddr/late.invalid"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			p, err := Connect(testContext(t), fileWith(t, bootstrap...), func(b *addressBook) { b.resolver = resolver })
			check(t, err)
			check(t, p.Close())
		})
	}
}

func TestACutHandshakeIsRepeated(t *testing.T) { connectTo(t, nodeAtName(t, "tls/ws", 2)) }
