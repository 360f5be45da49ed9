package meeting

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/host"
	libnet "github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/transport/tcp"
	"github.com/multiformats/go-multiaddr"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/p2p"
)

const (
	protocol = "/paradox/meeting/1"
	// exchangeTime bounds a request with its answer, and a dial before it.
	exchangeTime = 10 * time.Second
)

// newPeer returns a libp2p host with a founder's voting key. It is no p2p.Host, whose handshake would make
// a founder's new node ban the same key as one of another network. It maps no ports and uses no relays.
func newPeer(key ed25519.PrivateKey) (host.Host, error) {
	identity, err := crypto.UnmarshalEd25519PrivateKey(slices.Clone(key))
	if err != nil {
		return nil, fmt.Errorf("reading the voting key: %w", err)
	}

	return libp2p.New(libp2p.Identity(identity), libp2p.NoListenAddrs, libp2p.DisableRelay(), libp2p.DisableMetrics(),
		libp2p.Transport(tcp.NewTCPTransport, tcp.DisableReuseport()))
}

// listen returns a peer that answers requests at a multiaddr. respond gets the key that the connection has proved.
func listen(key ed25519.PrivateKey, address string, respond func(intent.Key, *request) answer) (host.Host, error) {
	at, err := multiaddr.NewMultiaddr(address)
	if err != nil {
		return nil, fmt.Errorf("listening at %s: %w", address, err)
	}

	h, err := newPeer(key)
	if err != nil {
		return nil, err
	}

	h.SetStreamHandler(protocol, func(s libnet.Stream) {
		if err := serve(s, respond); err != nil {
			_ = s.Reset() // A guest asks again, and a stranger needs no reason.
		}
	})
	if err := h.Network().Listen(at); err != nil {
		return nil, errors.Join(fmt.Errorf("listening at %s: %w", address, err), h.Close())
	}
	return h, nil
}

func serve(s libnet.Stream, respond func(intent.Key, *request) answer) error {
	from, err := p2p.PublicKey(s.Conn().RemotePeer())
	if err != nil {
		return err
	}
	if err := s.SetDeadline(time.Now().Add(exchangeTime)); err != nil {
		return err
	}

	var r request
	if err := receive(s, maxRequest, &r); err != nil {
		return err
	}
	return errors.Join(json.NewEncoder(s).Encode(respond(intent.Key(from), &r)), s.Close())
}

// exchange sends a request to the first founder, and returns the answer.
func exchange(ctx context.Context, h host.Host, to peer.AddrInfo, r *request) (*answer, error) {
	ctx, cancel := context.WithTimeout(ctx, exchangeTime)
	defer cancel()

	// The caller paces the attempts, so libp2p need not wait minutes after some have failed.
	if err := h.Connect(libnet.WithForceDirectDial(ctx, "meeting"), to); err != nil {
		return nil, err
	}

	s, err := h.NewStream(ctx, to.ID, protocol)
	if err != nil {
		return nil, err
	}
	defer s.Close()
	defer context.AfterFunc(ctx, func() { _ = s.Reset() })()

	if err := errors.Join(json.NewEncoder(s).Encode(r), s.CloseWrite()); err != nil {
		return nil, err
	}

	a := new(answer)
	return a, receive(s, maxAnswer, a)
}

func receive(s libnet.Stream, limit int64, into any) error {
	text, err := bounded.ReadAll(s, limit)
	if err != nil {
		return err
	}
	return decode(text, into)
}
