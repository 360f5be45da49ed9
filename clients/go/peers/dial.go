package peers

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	"github.com/multiformats/go-multiaddr"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/peerdial"
)

const (
	// maxRedials and firstRedial bound the dials that follow one that a node has cut. Their pauses double, and add up
	// to about two seconds.
	maxRedials  = 4
	firstRedial = 100 * time.Millisecond
)

// A nameKeeper resolves hosts, but also has a WebSocket dialled by its name where that is needed. Without TLS, libp2p
// would send a reverse proxy the IP address as Host. And in an office, only the forward proxy may know the name.
type nameKeeper struct{ *peerdial.Dialer }

// ResolveDNSComponent implements network.MultiaddrDNSResolver.
func (r nameKeeper) ResolveDNSComponent(
	ctx context.Context, a multiaddr.Multiaddr, limit int,
) ([]multiaddr.Multiaddr, error) {
	has := func(code int) bool {
		return slices.ContainsFunc(a, func(c multiaddr.Component) bool { return c.Code() == code })
	}

	found, err := r.Dialer.ResolveDNSComponent(ctx, a, limit)

	carriesName := has(multiaddr.P_SNI) && err == nil
	if has(multiaddr.P_WS) && !carriesName {
		return append(found, a), nil
	}

	return found, err
}

// dial connects to the node. A node cuts the handshakes of an address that has too many at once, so it may redial.
func (n *node) dial(ctx context.Context) error {
	for redials := 0; ; redials++ {
		err := n.dialer.Connect(ctx, n.host, n.info)

		failed, ok := errors.AsType[*swarm.DialError](err)
		if !ok {
			return err
		}

		if redials == maxRedials || !slices.ContainsFunc(failed.DialErrors, wasCut) {
			return n.explain(failed)
		}

		pause := firstRedial << redials
		if backoff.Sleep(ctx, pause+rand.N(pause)) != nil { //nolint:gosec // It only spreads the wallets.
			return n.explain(failed)
		}
	}
}

// wasCut reports whether a connection was accepted, and then closed during its handshake.
func wasCut(e swarm.TransportError) bool {
	if op, ok := errors.AsType[*net.OpError](e.Cause); ok {
		return (op.Op == "read" || op.Op == "write") && !op.Timeout()
	}

	return errors.Is(e.Cause, io.EOF) || errors.Is(e.Cause, io.ErrUnexpectedEOF)
}

// explain returns the reason of each address.
func (n *node) explain(failed *swarm.DialError) error {
	if len(failed.DialErrors) == 0 {
		return fmt.Errorf("none of %v can be looked up and dialled: %w", n.info.Addrs, failed.Cause)
	}

	var reasons []error
	for _, e := range failed.DialErrors {
		reasons = append(reasons, fmt.Errorf("%s: %w", e.Address, e.Cause))
	}

	return errors.Join(reasons...)
}
