package node

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	swarm "github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/storage"
)

// The nodes of a misleading network. The victim cannot reach the member, and has blocks and gossip from the relay.
const (
	trueMember, relayNode, victimNode = 0, 1, 2
	// misleaders is how many peers answer the victim, the relay included. One search asks all of them.
	misleaders = 14
)

// A misleading network gives its victim the member's answers, each falsified in a way that it has not seen yet.
type misleading struct {
	*cluster

	mu   sync.Mutex
	rng  *rand.Rand
	told map[string]bool // told has the lies so far, by protocol and field.
	// left is how many more lies each kind of request gets before the truth, in this life of the victim.
	left map[string]int
}

func mislead(c *cluster, seed uint64) *misleading {
	c.t.Helper()
	m := &misleading{cluster: c, rng: rand.New(rand.NewPCG(seed, 0)), told: map[string]bool{}, left: map[string]int{}}
	c.start(trueMember)
	c.observer()
	c.newcomer()

	victim, err := p2p.PeerID(c.keys[victimNode].Member[32:])
	m.must(err)
	c.nodes[trueMember].host.LibP2P().Network().Notify(&swarm.NotifyBundle{
		ConnectedF: func(_ swarm.Network, conn swarm.Conn) {
			if conn.RemotePeer() == victim {
				go func() { _ = conn.Close() }() // A notification must not block.
			}
		},
	})

	m.answerOn(c.nodes[relayNode].host)
	for i := 1; i < misleaders; i++ {
		host, err := p2p.New(c.t.Context(), p2p.Config{
			Key: seedKey("misleader", i), Prefix: c.file.Prefix(), Listen: []string{"/ip4/127.0.0.1/tcp/0"},
		})
		m.must(err)
		c.t.Cleanup(func() { _ = host.Close() })

		// A handshake on loopback has five seconds, which a busy machine can miss.
		c.wait("a misleader is connected", func() bool {
			return host.Connect(c.t.Context(), c.nodes[trueMember].host.Info()) == nil
		})
		m.answerOn(host)
		c.peers = append(c.peers, host.Addrs()...)
	}
	return m
}

func (m *misleading) must(err error) {
	m.t.Helper()
	if err != nil {
		m.t.Fatal(err)
	}
}

// relayedProtocols are those that any peer answers.
func relayedProtocols() []string {
	return []string{"sync/1", "slices/1", "pool/1", "history/1", "members/1", "successor/1"}
}

// answerOn lets a host pass requests on to the member, and falsify the answers to the victim.
func (m *misleading) answerOn(host *p2p.Host) {
	member := m.nodes[trueMember].host.ID()
	victim, _ := p2p.PeerID(m.keys[victimNode].Member[32:])
	for _, name := range relayedProtocols() {
		p := p2p.Protocol{Name: name, MaxRequest: 64 << 10, MaxResponse: 1 << 20}
		host.Handle(p, func(ctx context.Context, from peer.ID, request []byte) ([]byte, error) {
			answer, err := host.Request(ctx, member, p, request)
			if err != nil || from != victim {
				return answer, err
			}

			if bytes.Contains(request, []byte("events")) {
				return m.falsify("events", answer), nil
			}
			return m.falsify(name, answer), nil
		})
	}
}

func (m *misleading) falsify(kind string, answer []byte) []byte {
	m.mu.Lock()
	defer m.mu.Unlock()
	if _, asked := m.left[kind]; !asked {
		m.left[kind] = misleaders - 1
	}
	if m.left[kind] == 0 {
		return answer
	}

	lies := falsified(m.rng, answer)
	for _, name := range slices.Sorted(maps.Keys(lies)) {
		if !m.told[kind+name] {
			m.told[kind+name] = true
			m.left[kind]--
			return lies[name]
		}
	}
	return answer
}

// lives starts and stops the victim until the wanted lies are among those told, and a life brings no new one.
// Lies are told in the order of their names.
func (m *misleading) lives(live func(), want ...string) {
	m.t.Helper()
	const maxLives = 100

	known := 0
	for range maxLives {
		live()
		m.halt(victimNode)

		m.mu.Lock()
		told := len(m.told)
		want = slices.DeleteFunc(want, func(lie string) bool { return m.told[lie] })
		clear(m.left)
		m.mu.Unlock()

		if len(want) == 0 && told == known {
			m.t.Logf("the victim was told %d different lies", told)
			return
		}
		known = told
	}
	m.t.Errorf("got no %q among %d lies, want them", want, known)
}

// wantSame compares what the victim and the member have stored.
func (m *misleading) wantSame(what string, read func(n *running) ([]byte, error)) {
	m.t.Helper()
	got, err := read(m.nodes[victimNode])
	want, failed := read(m.nodes[trueMember])
	m.must(errors.Join(err, failed))
	if len(want) == 0 || !bytes.Equal(got, want) {
		m.t.Fatalf("%s: got %x, want %x", what, got, want)
	}
}

// Peers change, omit, repeat and cut off each field of each answer, while their victim is started again and
// again with heights and events to catch up. Its state, certificates and events stay those of the chain,
// and it follows the next height from its own endpoint.
func TestMisleadingPeersChangeNoStateAndStopNoHeight(t *testing.T) {
	w := onLocalnet(t, 1, true)
	m := mislead(w.cluster, 1)
	endpoint := w.behindProxy(rpctest.Faults{})
	w.seenChain()
	pay := func() { w.settled(w.take(trueMember, w.pay(w.people[0], w.people[1], 1000))) }
	w.take(trueMember, w.pay(w.people[2], w.people[1], 10*openingFunds)) // It stays in the pool.

	m.lives(func() {
		pay()
		endpoint.Set(rpctest.Faults{Pruned: w.server.Slot() + 1})
		w.start(victimNode)
		w.seenChain()
		missed := w.agreed(1)
		pay()
		last := w.agreed(missed.Height + 1)

		m.wantSame("events", func(n *running) (all []byte, err error) {
			events, err := n.vault.Events(0, last.Cut.Number)
			for i := range events {
				all = append(all, events[i].Encode()...)
			}
			return all, err
		})
		m.wantSame("certificate", func(n *running) ([]byte, error) { return n.records.EncodedCertificate(missed.Height) })

		for height, want := range map[uint64]bool{missed.Height: true, last.Height: false} {
			round, err := w.nodes[victimNode].backend.Round(t.Context(), height)
			w.must(err)
			if got := round.Settlement.Unverified; got != want {
				t.Errorf("height %d: got unverified transactions %v, want %v", height, got, want)
			}
		}
	},
		"events.events[].transactions[] repeated", "sync/1.certificates[].view repeated", "pool/1.bundles[] repeated",
		"history/1.url repeated", "members/1.approvals repeated", "successor/1.statements repeated",
	)
}

func TestMisleadingPeersChangeNoSlice(t *testing.T) {
	c := newClusterWith(t, 1, func(f *network.File) {
		f.WithdrawDelay, f.DropTime, f.MaxAge.Default = 36_000, 36_000, 36_000
		f.Params.SetWindow(30*time.Minute, 1) // longer than the test takes under the race detector
	})
	m := mislead(c, 2)
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()

	slice := uint32(0)
	m.lives(func() {
		id := c.take(trueMember, a.Pay(t, c.net, b.Public, 1000, 3000))[0]
		c.confirmedAt(trueMember, id)
		c.start(victimNode)
		c.confirmedAt(victimNode, id)

		slice++
		m.wantSame("slice", func(n *running) ([]byte, error) {
			return n.records.EncodedSlice(ledger.Instance{Height: 1, Slice: slice})
		})
	}, "slices/1.certificates[].view repeated")
}

// A peer can name any block as a bundle of its pool. The node neither keeps nor serves one that it refuses.
func TestARefusedBundleIsNotStored(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)
	c.observer()
	c.seen()
	junk, err := c.nodes[1].ipfs.PutPinned(t.Context(), "test", intent.EncodeList(c.expired(c.wallet(0, 0), 3)))
	if err != nil {
		t.Fatal(err)
	}

	liar := c.nodes[1].host
	liar.Handle(p2p.Protocol{Name: "pool/1"}, func(context.Context, peer.ID, []byte) ([]byte, error) {
		return encodeCanonical(map[string]any{"bundles": [][]byte{junk[0].Bytes()}}), nil
	})
	c.wait("the peer has sent the block", func() bool {
		c.nodes[0].gossip.FetchPool(t.Context(), liar.ID())
		stats, err := c.nodes[1].ipfs.Stats()
		return err == nil && stats.BlocksSent > 0
	})

	if _, err := c.nodes[0].ipfs.Get(t.Context(), junk[0]); !errors.Is(err, storage.ErrNotFound) {
		t.Errorf("reading the block: got %v, want %v", err, storage.ErrNotFound)
	}
}
