package node

import (
	"context"
	"errors"
	"os"
	"testing"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/p2p"
)

// mustConnect connects a host to a peer. libp2p gives a handshake on loopback five seconds, which a busy machine can
// miss, so it dials again after a timeout, as a node does. A refusal fails the test.
func mustConnect(t testing.TB, from *p2p.Host, to peer.AddrInfo) {
	t.Helper()

	const maxDials = 12

	for dials := 1; ; dials++ {
		err := from.Connect(t.Context(), to)
		if err == nil {
			return
		}

		isLate := errors.Is(err, context.DeadlineExceeded) || errors.Is(err, os.ErrDeadlineExceeded)
		if !isLate || dials == maxDials {
			t.Fatalf("dial %d: got %v, want a connection", dials, err)
		}
	}
}
