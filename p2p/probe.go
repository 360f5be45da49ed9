package p2p

import (
	"bufio"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/sec"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	quic "github.com/libp2p/go-libp2p/p2p/transport/quic"
	"github.com/libp2p/go-libp2p/p2p/transport/tcp"
	libp2pwebrtc "github.com/libp2p/go-libp2p/p2p/transport/webrtc"
	ws "github.com/libp2p/go-libp2p/p2p/transport/websocket"
	libp2pwebtransport "github.com/libp2p/go-libp2p/p2p/transport/webtransport"
	"golang.org/x/sync/errgroup"

	"github.com/phantom-paradox/paradox/internal/platform"
)

const (
	probeTimeout        = 10 * time.Second // per address
	maxConcurrentProbes = 8                // addresses probed at once
)

// ProbeResult is the result of probing one address.
type ProbeResult struct {
	Address string
	Agent   string        // as the peer names itself
	Version uint32        // node protocol version that both support
	Speaks  Versions      // all versions that the peer speaks
	Took    time.Duration // to connect and complete the handshake
	Err     error
}

// errUnresolvable means that the DNS name in an address does not resolve; libp2p only says "no good addresses".
var errUnresolvable = errors.New("its DNS name cannot be resolved")

// Remedy returns what to do about an address that failed, or "".
func (r ProbeResult) Remedy() string {
	var other sec.ErrPeerIDMismatch
	switch {
	case r.Err == nil:
		return ""
	case errors.Is(r.Err, ErrIncompatible):
		return "Compare the network's hash and the release (paradox version) with that peer's operator; the one that is behind upgrades."
	case errors.As(r.Err, &other):
		return "Another key answers there: ask its operator for the current address (paradox peers prints it)."
	case errors.Is(r.Err, errUnresolvable):
		return "Check the name and this machine's DNS, or give an address with an IP."
	case errors.Is(r.Err, platform.ErrConnectionRefused):
		return "Nothing listens at that port: ask its operator whether the node is running, and which port is forwarded to it."
	case errors.Is(r.Err, context.DeadlineExceeded),
		errors.Is(r.Err, platform.ErrNetworkUnreachable), errors.Is(r.Err, platform.ErrHostUnreachable):
		return "There is no reply: a firewall on either side, or an outdated address."
	}

	return "Ask its operator for an address that works (paradox peers prints them)."
}

// Probe dials each address separately, under a fresh key, and performs the handshake. It finds out whether each address leads to
// the peer that it names, and whether that peer is a node of this network. It does not listen.
func Probe(ctx context.Context, prefix, agent string, addresses []string) ([]ProbeResult, error) {
	if _, err := ParseBootstrap(addresses); err != nil {
		return nil, err
	}
	out := make([]ProbeResult, len(addresses))
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(maxConcurrentProbes)
	for i, text := range addresses {
		g.Go(func() error {
			out[i] = ProbeResult{Address: text}
			out[i].Err = out[i].probe(ctx, handshake{Network: prefix, Agent: agent[:min(len(agent), maxAgent)], Versions: BuildVersions()})
			return nil
		})
	}
	return out, g.Wait()
}

// probe uses a host of its own for each address, so that a connection over another address of the same peer cannot stand in.
func (r *ProbeResult) probe(ctx context.Context, ours handshake) (err error) {
	info, err := peer.AddrInfoFromString(r.Address)
	if err != nil {
		return err
	}

	_, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return fmt.Errorf("make a key: %w", err)
	}

	id, err := crypto.UnmarshalEd25519PrivateKey(slices.Clone(key))
	if err != nil {
		return fmt.Errorf("make a key: %w", err)
	}

	h, err := libp2p.New(libp2p.Identity(id), libp2p.NoListenAddrs, libp2p.DisableRelay(), libp2p.DisableMetrics(), libp2p.UserAgent(ours.Agent),
		libp2p.Transport(tcp.NewTCPTransport), libp2p.Transport(quic.NewTransport),
		libp2p.Transport(ws.New, anyCertificate()),
		libp2p.Transport(libp2pwebtransport.New),
		libp2p.Transport(libp2pwebrtc.New))
	if err != nil {
		return fmt.Errorf("start a host: %w", err)
	}
	defer func() { err = errors.Join(err, h.Close()) }()
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	began := now()
	if err := h.Connect(ctx, *info); err != nil {
		return dialCause(err, info)
	}

	s, err := h.NewStream(network.WithNoDial(ctx, "handshake"), info.ID, HandshakeProtocol)
	if err != nil {
		return fmt.Errorf("it answers, but is not a Paradox node: %w", err)
	}
	defer context.AfterFunc(ctx, func() { _ = s.Reset() })()
	defer s.Close()
	if err := writeFrame(s, ours.encode(), maxHandshake); err != nil {
		return fmt.Errorf("send the handshake: %w", err)
	}

	raw, err := readFrame(bufio.NewReader(s), maxHandshake)
	if err != nil {
		return fmt.Errorf("read its handshake: %w", err)
	}

	other, err := parseHandshake(raw)
	if err != nil {
		return err
	}

	r.Took, r.Agent, r.Speaks = now().Sub(began), other.Agent, other.Versions
	r.Version, err = ours.negotiate(other)
	return err
}

// dialCause extracts the reason from libp2p's error about all addresses it tried.
func dialCause(err error, to *peer.AddrInfo) error {
	var dial *swarm.DialError
	if !errors.As(err, &dial) {
		return err
	}
	if errors.Is(dial.Cause, swarm.ErrNoGoodAddresses) && len(to.Addrs) == 1 && strings.HasPrefix(to.Addrs[0].String(), "/dns") {
		return errUnresolvable
	}
	for _, t := range dial.DialErrors {
		if t.Cause != nil {
			return t.Cause
		}
	}
	return err
}
