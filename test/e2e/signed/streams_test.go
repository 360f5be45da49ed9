package signed

import (
	"context"
	"crypto/ed25519"
	"encoding/binary"
	"errors"
	"io"
	"log/slog"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/gossip"
	"github.com/phantom-paradox/paradox/p2p"
)

// streamForms returns the statements that only a connected host can read.
func streamForms(t *testing.T) []form {
	c := newCommittee(t)
	return []form{c.standingForm(t), c.twinForm(t)}
}

// host starts a member's host on loopback.
func (c *committee) host(t *testing.T, member int) *p2p.Host {
	h := must(p2p.New(t.Context(), p2p.Config{
		Key: c.keys[member].Key, Prefix: c.file.Prefix(), Agent: "test", Listen: []string{"/ip4/127.0.0.1/tcp/0"},
		Logger: slog.New(slog.DiscardHandler),
	}))
	t.Cleanup(func() { _ = h.Close() })
	return h
}

func (c *committee) standingForm(t *testing.T) form {
	var answer atomic.Pointer[[]byte]

	member := c.host(t, 0)
	member.Handle(p2p.Protocol{Name: "standing/1", MaxRequest: 16, MaxResponse: 1024, Timeout: time.Minute},
		func(context.Context, peer.ID, []byte) ([]byte, error) { return *answer.Load(), nil })

	asker := c.host(t, 1)
	if err := asker.Connect(t.Context(), member.Info()); err != nil {
		t.Fatal(err)
	}

	peers := gossip.NewPeers(gossip.PeersConfig{Host: asker, Logger: slog.New(slog.DiscardHandler)})
	inst := ledger.Instance{Epoch: 1, Height: 2, Generation: 3}
	return form{
		name: "a standing", codec: asCBOR, packages: []string{"node/gossip"},
		samples: [][]byte{asCBOR.encode(map[string]any{
			"epoch": 1, "height": 2, "generation": 3, "view": 4, "prepared": 4, "locked": 3,
			"voting": true, "witness": true, "decided": false,
		})},
		// The stream proves every byte, so a variant is another statement of the member, unless it is of another round.
		hashed: true,
		read: func(_, data []byte) (any, error) {
			answer.Store(&data)

			standing, counted := peers.Standings(t.Context(), inst, c.file.Members[:1])[c.file.Members[0].Key]
			if !counted {
				return nil, errors.New("it is not counted")
			}
			return map[string]any{"Hash": asCBOR.encode(standing), "Answer": data}, nil
		},
	}
}

// twinForm is a peer's report that another process runs with a node's key.
func (c *committee) twinForm(t *testing.T) form {
	const at = 1 << 42 // unix milliseconds, after the start of every host
	nonce := make([]byte, 16)
	message := binary.LittleEndian.AppendUint64(slices.Concat([]byte("paradox/process/1"), nonce), at)
	statement := map[string]any{"nonce": nonce, "time": at, "sig": ed25519.Sign(c.keys[2].Key, message)}

	node := c.host(t, 2)
	return form{
		name: "a twin", codec: asCBOR, packages: []string{"p2p"}, samples: [][]byte{asCBOR.encode(statement)},
		read: func(_, data []byte) (any, error) {
			c.greet(t, node, data)
			if _, believed := node.DuplicateProcess(); !believed {
				return nil, errors.New("it is not believed")
			}

			node = c.host(t, 2)
			return data, nil
		},
	}
}

// greet sends a node a stranger's handshake with a twin, and returns when the node has dealt with it.
func (c *committee) greet(t *testing.T, node *p2p.Host, twin []byte) {
	t.Helper()

	stranger := must(libp2p.New(libp2p.NoListenAddrs))
	defer stranger.Close()

	to := node.Info()
	if err := stranger.Connect(t.Context(), to); err != nil {
		t.Fatal(err)
	}

	hello := asCBOR.encode(object{
		{"agent", "test"}, {"network", c.file.Prefix()}, {"versions", object{{"min", 1}, {"max", 1}}}, {"twin", raw(twin)},
	})
	stream := must(stranger.NewStream(t.Context(), to.ID, p2p.HandshakeProtocol))
	_, _ = stream.Write(append(binary.AppendUvarint(nil, uint64(len(hello))), hello...))
	_ = stream.CloseWrite()
	_, _ = io.ReadAll(stream) // A refusal resets the stream.
}

// raw is CBOR that is written as it is.
type raw []byte

// MarshalCBOR returns the bytes.
func (r raw) MarshalCBOR() ([]byte, error) { return r, nil }
