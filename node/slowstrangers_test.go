package node

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/p2p"
)

// idleCrowd is more connections than a node's API holds.
const idleCrowd = 2100

// crowd opens connections to a node's API that make one request each, and then stay idle.
func (c *cluster) crowd(i int) (leave func()) {
	c.t.Helper()

	var conns []net.Conn

	for range idleCrowd {
		conn, err := new(net.Dialer).DialContext(c.t.Context(), "tcp", c.nodes[i].api.Addr().String())
		if err != nil {
			c.t.Fatal(err)
		}

		conns = append(conns, conn)
		fmt.Fprint(conn, "GET /livez HTTP/1.1\r\nHost: node\r\n\r\n")

		answer, err := http.ReadResponse(bufio.NewReader(conn), nil)
		if err != nil || answer.StatusCode != http.StatusOK {
			c.t.Fatalf("probe %d: got %v, %v, want status 200", len(conns), answer, err)
		}

		answer.Body.Close()
	}

	if _, err := conns[0].Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		c.t.Errorf("the oldest idle connection: got %v, want it closed", err)
	}

	return func() {
		for _, conn := range conns {
			conn.Close()
		}
	}
}

func TestIdleStrangersCutNoLinkOnTheAPIsPort(t *testing.T) {
	c := newCluster(t, 2)

	for i := range c.nodes {
		cfg := c.config(i, true)
		cfg.Settings.P2P.Listen = nil
		cfg.Settings.P2P.OnePort = true

		if err := c.startConfig(i, cfg); err != nil {
			t.Fatal(err)
		}
	}

	payer := c.wallet(0, 1_000_000)
	payee := c.wallet(1, 0)
	c.seen()
	c.settled(c.take(0, c.pay(payer, payee, 1000)))

	events, stop := c.nodes[0].host.Events(64)
	defer stop()

	for i := range c.nodes {
		leave := c.crowd(i)

		results, err := c.dial(i).Submit(t.Context(), []*intent.Signed{c.pay(payer, payee, 1000)})
		if err != nil || results[0].ID == nil {
			t.Fatalf("at node %d: got %+v, %v, want the payment taken", i, results, err)
		}

		c.settled([]intent.ID{*results[0].ID})
		leave()
	}

	for len(events) > 0 {
		if e := <-events; e.Kind == p2p.PeerDisconnected {
			t.Errorf("got %+v, want the link to stay", e)
		}
	}
}
