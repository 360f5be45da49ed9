package testnet

import (
	"bufio"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/internal/forwarded"
	"github.com/phantom-paradox/paradox/leader"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/membership"
)

func TestTheAddressesOfAPublicTestnet(t *testing.T) {
	for host, want := range map[string]string{
		"203.0.113.7":         "http://203.0.113.7:8900 0.0.0.0:8900 [/ip4/0.0.0.0/tcp/8901] [/ip4/203.0.113.7/tcp/8901]",
		"2001:db8::1":         "http://[2001:db8::1]:8900 [::]:8900 [/ip6/::/tcp/8901] [/ip6/2001:db8::1/tcp/8901]",
		"127.0.0.2":           "http://127.0.0.2:8900 127.0.0.2:8900 [/ip4/127.0.0.2/tcp/8901] [/ip4/127.0.0.2/tcp/8901]",
		"https://example.org": "https://example.org 0.0.0.0:8900 [/ip4/0.0.0.0/tcp/8901] [/dns/example.org/tcp/8901]",
	} {
		a, err := (&Public{Host: host}).addresses(1)
		if err != nil {
			t.Fatalf("%s: got %v, want no error", host, err)
		}
		if got := fmt.Sprintln(a.url, a.listen, a.peers, a.announce); got != want+"\n" {
			t.Errorf("%s: got %s, want %s", host, got, want)
		}
	}
}

func TestAPublicTestnetRefusesBadFlags(t *testing.T) {
	one := []string{"/ip4/127.0.0.1/udp/1"}
	for want, list := range map[string][]Options{
		"--public": {
			{Public: &Public{}}, {Public: &Public{Host: "0.0.0.0"}}, {Public: &Public{Host: "a:80"}},
			{Public: &Public{Host: "a;b"}}, {Public: &Public{Host: "https://a/b"}}, {Public: &Public{Host: "http://u@a"}},
			{Public: &Public{Host: "a"}, Chain: SVM},
		},
		"--port":          {{Public: &Public{Host: "a", Port: 65533}}},
		"--lan":           {{Public: &Public{Host: "a"}, LAN: true}},
		"--p2p-listen":    {{Public: &Public{Host: "a", PeerListen: one}}},
		"--proxy-trusted": {{Public: &Public{Host: "a", Proxies: []string{"0.0.0.0/0"}}}},
	} {
		for _, o := range list {
			if e, ok := errors.AsType[*OptionError](o.Validate()); !ok || e.Flag != want {
				t.Errorf("%+v: got %v, want an error of %s", o.Public, o.Validate(), want)
			}
		}
	}
}

func TestTheHostStaysAQuorumOfAFullCommittee(t *testing.T) {
	for own := 1; own <= network.MaxMembers; own++ {
		members := make([]network.Member, network.MaxMembers)
		for n := range members {
			if members[n].Weight = 1; n < own {
				members[n].Weight = HostWeight(own)
			}
		}

		if !network.IsQuorum(network.Total(members[:own]), members) {
			t.Errorf("%d members of weight %d are no quorum, want one", own, HostWeight(own))
		}
	}
}

// A disguisingListener gives its connections the client addresses that it is sent, because the only loopback address
// of macOS is 127.0.0.1.
type disguisingListener struct {
	net.Listener

	clients <-chan string
}

type disguisedConn struct {
	net.Conn

	client net.IP
}

func (c disguisedConn) RemoteAddr() net.Addr { return &net.TCPAddr{IP: c.client, Port: 1} }

func (l disguisingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil || l.clients == nil {
		return conn, err
	}

	return disguisedConn{Conn: conn, client: net.ParseIP(<-l.clients)}, nil
}

// openGateway returns the address of a gateway in front of a node that answers with its client's address.
func openGateway(t *testing.T, clients <-chan string, requests http.Handler) string {
	t.Helper()

	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Client", strings.Join(r.Header.Values(forwarded.Header), ","))
	}))
	t.Cleanup(node.Close)

	g, err := newGateway(t.Context(), &publicAddresses{listen: "127.0.0.1:0"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(g.close)

	g.listener = disguisingListener{Listener: g.listener, clients: clients}
	g.serve(node.Listener.Addr().String(), http.NotFoundHandler(), http.NotFoundHandler(), requests)
	return g.listener.Addr().String()
}

func TestTheGatewayLimitsEachAddressAndBelievesNoHeader(t *testing.T) {
	clients := make(chan string, 1)
	address := openGateway(t, clients, http.NotFoundHandler())
	var conns []net.Conn

	clientSeen := func(from string) string {
		clients <- from

		conn, err := net.Dial("tcp", address)
		if err != nil {
			return "closed"
		}
		t.Cleanup(func() { conn.Close() })

		conns = append(conns, conn)

		fmt.Fprintf(conn, "GET / HTTP/1.1\r\nHost: a\r\n%s: 192.0.2.1\r\n\r\n", forwarded.Header)
		answer, err := http.ReadResponse(bufio.NewReader(conn), nil)
		if err != nil {
			return "closed"
		}
		if answer.StatusCode == http.StatusTooManyRequests {
			return "refused"
		}
		return answer.Header.Get("Client")
	}

	for range addressConns {
		if got := clientSeen("127.0.0.2"); got != "127.0.0.2" {
			t.Fatalf("the node saw the client %q, want 127.0.0.2", got)
		}
	}

	// On a slow machine, the oldest connection has been idle for so long that one more replaces it.
	if got := clientSeen("127.0.0.2"); got != "refused" {
		_ = conns[0].SetReadDeadline(time.Now().Add(lanReadTime))
		if _, err := io.Copy(io.Discard, conns[0]); err != nil {
			t.Errorf("one more of that address: got %q and %v, want it refused or the oldest closed", got, err)
		}
	}

	if got := clientSeen("127.0.0.3"); got != "127.0.0.3" {
		t.Errorf("one of another address: got %q, want it served", got)
	}
}

func TestRequestsToJoinAreCheckedAndBounded(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	f := localFile()
	box := &requestBox{home: t.TempDir(), network: f.Hash(), now: func() time.Time { return now }, say: t.Logf}
	f.RPC = []string{"http://" + openGateway(t, nil, box) + rpcPath}

	request := func(n byte, of *network.File) *membership.Request {
		seed := [32]byte{n, 1}
		vrf, _ := leader.NewKey(seed)
		r, err := membership.NewRequest(ed25519.NewKeyFromSeed(seed[:]), vrf.Public(), of.Hash(), "bob")
		if err != nil {
			t.Fatal(err)
		}
		return r
	}

	for n := range byte(2 * addressRequests) { // Each comes twice.
		if err := Ask(t.Context(), f, request(n/2, f)); err != nil {
			t.Fatalf("request %d: got %v, want no error", n, err)
		}
	}

	foreign := request(0, &network.File{Version: network.Version})
	renamed := request(0, f)
	renamed.Name = "carol"

	for r, want := range map[*membership.Request]string{
		renamed: "status 400", foreign: "status 400", request(99, f): "status 429",
	} {
		if err := Ask(t.Context(), f, r); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: got %v, want %s", r, err, want)
		}
	}

	for at, want := range map[time.Time]int{now: addressRequests, now.Add(requestLife + 1): 0} {
		if list, err := loadRequests(box.home, at); err != nil || len(list) != want {
			t.Errorf("at %s: got %d requests, %v, want %d", at, len(list), err, want)
		}
	}
}
