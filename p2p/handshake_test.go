package p2p

import (
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/multiformats/go-multiaddr"
)

// The latency that a handshake measures is never below that of the line.
func TestTheFirstLatencyIsARoundTrip(t *testing.T) {
	line := newForwarder(t)
	line.delay = 20 * time.Millisecond
	far := newHost(t, "far", func(c *Config) {
		c.Announce = []string{fmt.Sprintf("/ip4/127.0.0.1/tcp/%d", line.Addr().(*net.TCPAddr).Port)}
	})
	port, err := far.host.Network().ListenAddresses()[0].ValueForProtocol(multiaddr.P_TCP)
	check(t, err)
	line.serve("127.0.0.1:" + port)

	near := newHost(t, "near", nil)
	connect(t, testContext(t), near, far)
	eventually(t, "the latency is measured", func() bool { return peerOf(near, far.ID()).Latency > 0 })
	if got, want := peerOf(near, far.ID()).Latency, 2*line.delay; got < want {
		t.Errorf("got a latency of %s, want at least the line's %s", got, want)
	}
}
