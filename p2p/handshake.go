package p2p

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/event"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/p2p/host/eventbus"
	msmux "github.com/multiformats/go-multistream"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/canonical"
)

const (
	// HandshakeProtocol does not contain the network's name: nodes of different networks must be able to tell each other.
	HandshakeProtocol = "/paradox/hello/1"

	maxHandshake     = 1 << 10 // bytes
	maxAgent         = 128     // bytes; people read it
	handshakeTimeout = 5 * time.Second
	incompatibleBan  = 10 * time.Minute // for which a node of another network is refused; see versionBan
	identifyBuffer   = 64               // identification events that wait to be handled

	handshakeRetryFirst = 250 * time.Millisecond // pause after the first failed handshake; it doubles after each further one
	handshakeRetryMax   = time.Minute            // upper bound of the pause
)

// ErrIncompatible means that a peer belongs to another network, or shares no protocol version with this node.
var ErrIncompatible = errors.New("incompatible peer")

// handshake is the message that each side sends.
type handshake struct {
	Network      string            `cbor:"network"` // Config.Prefix
	Agent        string            `cbor:"agent"`
	Versions     Versions          `cbor:"versions"`
	Process      *processStatement `cbor:"process,omitempty"` // identifies the sender's process
	OtherProcess *processStatement `cbor:"twin,omitempty"`    // newest statement of another process with the receiver's key
}

func (m handshake) encode() []byte {
	out, err := canonical.Encode(m)
	if err != nil {
		panic(fmt.Sprintf("p2p: encoding a handshake cannot fail: %v", err))
	}
	return out
}

// parseHandshake decodes a handshake and accepts its canonical encoding only.
func parseHandshake(b []byte) (handshake, error) {
	const nested = 4 // levels; a handshake has 2

	var m handshake
	if err := canonical.Decode(b, &m, canonical.Limits{Nested: nested}); err != nil {
		return handshake{}, fmt.Errorf("%w: handshake: %w", ErrBadFrame, err)
	}

	if len(m.Agent) > maxAgent || len(m.Network) > maxPrefix || m.Versions.Min == 0 || m.Versions.Min > m.Versions.Max {
		return handshake{}, fmt.Errorf("%w: handshake: a field is out of bounds", ErrBadFrame)
	}
	return m, nil
}

// negotiate returns the highest version that both sides support.
func (m handshake) negotiate(other handshake) (uint32, error) {
	if m.Network != other.Network {
		return 0, fmt.Errorf("%w: it is of network %q, this node of %q; check the network file", ErrIncompatible, other.Network, m.Network)
	}
	low, high := max(m.Versions.Min, other.Versions.Min), min(m.Versions.Max, other.Versions.Max)
	if low > high {
		return 0, &versionError{agent: other.Agent, theirs: other.Versions, ours: m.Versions}
	}
	return high, nil
}

// localHandshake returns this node's message for a connection.
func (h *Host) localHandshake(c network.Conn) handshake {
	return handshake{Network: h.cfg.Prefix, Agent: h.cfg.Agent[:min(len(h.cfg.Agent), maxAgent)], Versions: h.cfg.Versions,
		Process: h.signStatement(), OtherProcess: h.peers.newestOtherProcess(c)}
}

// startHandshakes starts a handshake with every peer that turns out to be a node, or that could not be identified. The side
// that dialled speaks first.
func (h *Host) startHandshakes() error {
	h.host.SetStreamHandler(HandshakeProtocol, h.respondHandshake)
	sub, err := h.host.EventBus().Subscribe([]any{new(event.EvtPeerIdentificationCompleted), new(event.EvtPeerIdentificationFailed)}, eventbus.BufSize(identifyBuffer))
	if err != nil {
		return fmt.Errorf("watch for peers: %w", err)
	}

	h.tasks.Go(func() { h.consume(sub, h.onIdentified) })
	return nil
}

// consume passes the events of a subscription to handle until the host closes, and then ends it.
func (h *Host) consume(sub event.Subscription, handle func(e any)) {
	defer sub.Close()
	for {
		select {
		case <-h.ctx.Done():
			return
		case e, ok := <-sub.Out():
			if !ok {
				return
			}
			handle(e)
		}
	}
}

// onIdentified starts the handshake on the connections that an identification event is about.
func (h *Host) onIdentified(e any) {
	var conns []network.Conn
	switch e := e.(type) {
	case event.EvtPeerIdentificationCompleted:
		if e.Conn == nil {
			return
		}

		h.connected(e.Conn)
		if !slices.Contains(e.Protocols, HandshakeProtocol) {
			h.noteWallet(e.Peer)
			return
		}

		h.noteAnnounced(e.Conn, e.ListenAddrs)
		h.trimWallets()
		conns = append(conns, e.Conn)
	case event.EvtPeerIdentificationFailed:
		h.noteWallet(e.Peer)
		conns = h.host.Network().ConnsToPeer(e.Peer)
	}
	for _, c := range conns {
		if st := c.Stat(); st.Direction == network.DirOutbound && !st.Limited { // a relayed connection only serves to arrange a direct one
			h.tasks.Go(func() { h.handshakeWithRetry(c) })
		}
	}
}

// handshakeWithRetry repeats the handshake until it succeeds or the connection closes. Without it a node would stay connected
// but not count as a peer, and would not be dialled again. A peer is identified anew with each of its changes; the handshake
// happens once per connection.
func (h *Host) handshakeWithRetry(c network.Conn) {
	if !h.peers.beginHandshake(c) {
		return
	}

	for pause := (backoff.Pause{First: handshakeRetryFirst, Longest: handshakeRetryMax}); h.ctx.Err() == nil; {
		err := h.initiateHandshake(c)
		if err == nil || h.ctx.Err() != nil || c.IsClosed() {
			return
		}

		h.log.Debug("the handshake failed", "peer", c.RemotePeer(), "error", err)
		_, notNode := errors.AsType[msmux.ErrNotSupported[protocol.ID]](err)
		if notNode || errors.Is(err, ErrIncompatible) {
			h.peers.endHandshake(c) // it may become a node later
			return
		}

		_ = pause.Wait(h.ctx) // the loop checks the context
	}
}

// initiateHandshake performs the handshake as the side that speaks first.
func (h *Host) initiateHandshake(c network.Conn) error {
	ctx, cancel := context.WithTimeout(h.ctx, handshakeTimeout)
	defer cancel()
	s, err := c.NewStream(network.WithNoDial(ctx, "handshake"))
	if err != nil {
		return fmt.Errorf("open the stream: %w", err)
	}
	defer context.AfterFunc(ctx, func() { _ = s.Reset() })()
	defer s.Close()

	// Only the choice of the protocol takes a round trip: the other side sends its handshake without waiting for ours.
	began := now()
	if err := selectHandshakeProtocol(c, s); err != nil {
		return err
	}
	latency := now().Sub(began)

	if err := writeFrame(s, h.localHandshake(s.Conn()).encode(), maxHandshake); err != nil {
		return fmt.Errorf("send the handshake: %w", err)
	}

	if err := h.readHandshake(s); err != nil {
		if errors.Is(err, ErrIncompatible) {
			h.refuseIncompatible(s, err)
		}

		return err
	}

	h.peers.setLatency(c.RemotePeer(), latency)
	return awaitRemoteClose(s)
}

// awaitRemoteClose waits until the other side has ended the handshake. It resets the stream instead if it could not read ours.
func awaitRemoteClose(s network.Stream) error {
	if err := s.CloseWrite(); err != nil {
		return fmt.Errorf("end the handshake: %w", err)
	}
	switch _, err := s.Read(make([]byte, 1)); {
	case errors.Is(err, io.EOF):
		return nil
	case err != nil:
		return fmt.Errorf("the peer did not take the handshake: %w", err)
	default:
		return fmt.Errorf("%w: bytes follow the handshake", ErrBadFrame)
	}
}

// respondHandshake performs the handshake as the side that was dialled.
func (h *Host) respondHandshake(s network.Stream) {
	leave, err := h.requests.acquire(s.Conn().RemotePeer(), Protocol{Name: HandshakeProtocol, PerPeer: 2}) // two processes may share one key
	if err != nil {
		_ = s.Reset()
		return
	}
	defer leave()
	defer context.AfterFunc(h.ctx, func() { _ = s.Reset() })()
	if err := s.SetDeadline(now().Add(handshakeTimeout)); err != nil {
		_ = s.Reset()
		return
	}

	if err := writeFrame(s, h.localHandshake(s.Conn()).encode(), maxHandshake); err != nil {
		_ = s.Reset()
		return
	}

	err = h.readHandshake(s)
	if errors.Is(err, ErrIncompatible) {
		h.refuseIncompatible(s, err)
	}

	if err != nil {
		h.log.Debug("the handshake failed", "peer", s.Conn().RemotePeer(), "error", err)
		_ = s.Reset()
		return
	}

	_ = s.Close()
}

// readHandshake reads the other side's message and, if both are compatible, records the peer as a node.
func (h *Host) readHandshake(s network.Stream) error {
	p := s.Conn().RemotePeer()
	raw, err := readFrame(bufio.NewReader(s), maxHandshake)
	if err != nil {
		return err
	}

	other, err := parseHandshake(raw)
	if err != nil {
		return err
	}

	version, err := h.localHandshake(s.Conn()).negotiate(other)
	if err != nil {
		return err
	}

	h.connected(s.Conn())
	h.observeStatement(other.OtherProcess, p)
	if other.Process != nil && other.Process.verify(p) == nil && h.peers.setProcess(s.Conn(), other.Process) {
		h.checkDuplicate(p)
	}

	h.incompatible.forget(p)
	if h.peers.setNode(p, other.Agent, other.Versions, version) {
		h.events.emit(Event{Kind: PeerReady, Peer: p, Detail: other.Agent})
		h.wakeMaintenance()
	}

	return nil
}

// refuseIncompatible bans and disconnects an incompatible node with a warning: one of the two operators has the wrong network
// file or release. The deadline of the handshake's stream bounds how long the connection stays.
func (h *Host) refuseIncompatible(s network.Stream, why error) {
	p := s.Conn().RemotePeer()
	wanted, news, ban := h.reconnect.contains(p), true, incompatibleBan
	if e, ok := errors.AsType[*versionError](why); ok {
		news, ban = h.incompatible.note(p, e, wanted), versionBan
	}

	level := slog.LevelDebug
	if news && (wanted || h.refusals.warnsOfIncompatible(now())) {
		level = slog.LevelWarn
	}
	h.log.Log(h.ctx, level, "refused an incompatible peer", "peer", p, "member", wanted, "error", why)
	h.gater.ban(p, ban, why.Error())
	h.events.emit(Event{Kind: PeerIncompatible, Peer: p, Detail: why.Error()})

	_ = awaitRemoteClose(s) // closing the connection earlier could discard our handshake, which gives the peer the reason
	h.disconnectAsync(p)
}

// disconnectAsync closes a peer's connections in the background: the caller may run in a callback of one of them.
func (h *Host) disconnectAsync(p peer.ID) {
	h.tasks.Go(func() {
		if err := h.host.Network().ClosePeer(p); err != nil {
			h.log.Debug("cannot close a connection", "peer", p, "error", err)
		}
	})
}
