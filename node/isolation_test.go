package node

import (
	"errors"
	"testing"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/sec"

	"github.com/phantom-paradox/paradox/p2p"
)

// Members keep dialling a stopped node, whose port the system may give to another test's node. If that node answered,
// it would ban the caller's key as that of another network, and with it any member of its own that has the same key.
func TestAClusterCannotReachAnotherAtAReusedPort(t *testing.T) {
	other := newCluster(t, 1)
	other.start(0)
	other.observer()

	t.Run("caller", func(t *testing.T) {
		c := newCluster(t, 1)
		c.newcomer()
		c.observer()

		for i, n := range other.nodes {
			stopped, err := p2p.PeerID(c.keys[i].Member[32:])
			if err != nil {
				t.Fatal(err)
			}

			reused := peer.AddrInfo{ID: stopped, Addrs: n.host.Info().Addrs}

			// A handshake can time out on a busy machine, which shows nothing about the keys.
			c.wait("the other cluster has shown its key", func() bool {
				err = c.nodes[2].host.LibP2P().Connect(t.Context(), reused)
				return err == nil || errors.As(err, new(sec.ErrPeerIDMismatch))
			})

			if err == nil {
				t.Errorf("node %d: got a connection to the other cluster, want a mismatch of peer IDs", i)
			}
		}
	})
}
