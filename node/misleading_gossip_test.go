package node

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/gossip"
	"github.com/phantom-paradox/paradox/p2p"
)

// liesPerKey is how many lies a stranger tells under one key. It is not heard after twenty that are rejected.
const liesPerKey = 18

// A gossipLie is a message and the topic on which a stranger publishes it.
type gossipLie struct {
	topic string
	data  []byte
}

// A heard is a node's round filter that remembers what it was shown.
type heard struct {
	gossip.Filter

	mu sync.Mutex
	// seen has the bytes of all messages, and accepted the last true envelope of each kind.
	seen     map[string]bool
	accepted map[agreement.Kind][]byte
}

func (f *heard) Admit(data []byte) (any, p2p.ValidationResult) {
	value, verdict := f.Filter.Admit(data)

	f.mu.Lock()
	defer f.mu.Unlock()

	f.seen[string(data)] = true
	if m, ok := value.(*agreement.Message); ok && verdict == p2p.Accept {
		f.accepted[m.Kind] = data
	}

	return value, verdict
}

func (f *heard) has(data []byte) bool {
	f.mu.Lock()
	defer f.mu.Unlock()

	return f.seen[string(data)]
}

// startHearing starts a node and returns its filter.
func (c *cluster) startHearing(i int) *heard {
	f := &heard{seen: map[string]bool{}, accepted: map[agreement.Kind][]byte{}}
	c.gossip = func(cfg *gossip.Config) {
		f.Filter = cfg.Filter
		cfg.Filter = f
	}

	c.start(i)
	c.gossip = nil

	return f
}

// tell lets a stranger with a new key publish lies to a node, and waits until the node has judged those of the round.
func (c *cluster) tell(victim *running, f *heard, key int, lies []gossipLie) {
	c.t.Helper()

	host, err := p2p.New(c.t.Context(), p2p.Config{
		Key: seedKey("gossiper", key), Prefix: c.file.Prefix(), Listen: []string{"/ip4/127.0.0.1/tcp/0"},
	})
	if err != nil {
		c.t.Fatal(err)
	}

	defer func() { _ = host.Close() }()

	mustConnect(c.t, host, victim.host.Info())

	topics := map[string]*p2p.Topic{}
	for _, name := range []string{gossip.TopicIntents, gossip.TopicRound} {
		topics[name] = c.join(host, name)

		// The first peer can be another node, found through the DHT, and no node relays a lie.
		c.wait("the victim has subscribed", func() bool { return slices.Contains(topics[name].Peers(), victim.host.ID()) })
	}

	// The last message shows that the others have arrived.
	lies = append(slices.Clone(lies), gossipLie{gossip.TopicRound, encodeCanonical(map[string]any{"key": key})})
	for _, lie := range lies {
		c.publish(topics[lie.topic], lie.data)
	}

	c.wait("the lies have arrived", func() bool { return f.has(lies[len(lies)-1].data) })
}

// liesAboutEnvelope falsifies each field of an envelope. It also pairs the vote with each variant of itself as
// evidence, among them one with each field that only other kinds have.
func liesAboutEnvelope(rng *rand.Rand, data []byte) (lies []gossipLie) {
	add := func(variants map[string][]byte, wrap func([]byte) []byte) {
		for _, name := range slices.Sorted(maps.Keys(variants)) {
			lies = append(lies, gossipLie{gossip.TopicRound, wrap(variants[name])})
		}
	}

	add(falsified(rng, data), slices.Clone)

	envelope, _ := decodeMap(data)
	message, _ := envelope["message"].([]byte)

	vote, _ := decodeMap(message)
	if vote["body"] != nil {
		return lies // Evidence has votes only.
	}

	variants := falsified(rng, message)

	for _, field := range []string{"attempt", "lock", "slice"} {
		more := maps.Clone(vote)
		more[field] = 1
		variants[field+" added"] = encodeCanonical(more)
	}

	add(variants, func(b []byte) []byte { return encodeCanonical(map[string]any{"a": message, "b": b}) })
	add(map[string][]byte{"lock": variants["lock added"]}, func(b []byte) []byte {
		return encodeCanonical(map[string]any{"a": b, "b": message})
	})

	return lies
}

// liesAboutBundle falsifies each field of the one intent of a bundle.
func liesAboutBundle(rng *rand.Rand, s *intent.Signed) (lies []gossipLie) {
	const listOfOne = 0x81

	variants := falsified(rng, s.Encode())
	for _, name := range slices.Sorted(maps.Keys(variants)) {
		lies = append(lies, gossipLie{gossip.TopicIntents, append([]byte{listOfOne}, variants[name]...)})
	}

	return lies
}

// Strangers falsify each field of the messages of a round that is not settled yet, and of a payment that no node has
// seen. No member stops voting, is accused or loses score, and only the true payments settle.
func TestMisleadingPeersSilenceNoMemberByGossip(t *testing.T) {
	c := newCluster(t, 4)
	f := c.startHearing(0)

	for i := 1; i < len(c.nodes); i++ {
		c.start(i)
	}

	payer := c.wallet(0, openingFunds)
	payee := c.wallet(1, 0)

	c.seen()
	c.vault.Refuse(true)

	ids := c.take(0, c.pay(payer, payee, 1000))

	c.wait("height 1 is decided", func() bool { return c.nodes[0].status.Status().Provisional })

	rng := rand.New(rand.NewPCG(4, 0))
	unseen := c.pay(payer, payee, 1000)
	lies := liesAboutBundle(rng, unseen)

	f.mu.Lock()
	accepted := maps.Clone(f.accepted)
	f.mu.Unlock()

	if len(lies) == 0 || accepted[agreement.Prepare] == nil || accepted[agreement.Commit] == nil {
		t.Fatalf("got %d lies about a bundle and %d kinds of messages, want some, and both votes", len(lies), len(accepted))
	}

	for _, kind := range slices.Sorted(maps.Keys(accepted)) {
		lies = append(lies, liesAboutEnvelope(rng, accepted[kind])...)
	}

	for key, some := range slices.Collect(slices.Chunk(lies, liesPerKey)) {
		c.tell(c.nodes[0], f, key, some)
	}

	t.Logf("the members were told %d lies", len(lies))
	c.wantNoMemberHurt()
	c.vault.Drop(1, intent.Hash{})
	c.vault.Resume()
	c.settled(append(ids, c.take(0, unseen)...))

	entry, _, err := c.agreed(1).State.Account(payee.Public, c.file.Mints[0].Mint)
	if err != nil || entry.Balance != 2000 {
		t.Errorf("the payee: got %+v, %v, want a balance of 2000", entry, err)
	}

	c.wantNoMemberHurt()
}

// wantNoMemberHurt checks that all members vote, and that none has evidence or holds a fault against another.
func (c *cluster) wantNoMemberHurt() {
	c.t.Helper()

	for i, n := range c.nodes {
		if list, err := n.records.Evidence(); err != nil || len(list) > 0 {
			c.t.Fatalf("node %d: got %d pieces of evidence, %v, want none", i, len(list), err)
		}

		if s := n.status.Status(); s.Voting != consensus.Voter {
			c.t.Fatalf("node %d is %s (%s), want it to vote", i, s.Voting, s.Why)
		}

		for _, p := range n.host.Peers() {
			if p.Score < 0 && strings.HasPrefix(p.Agent, "paradox/test") {
				c.t.Errorf("node %d gives %s a score of %g, want 0 or more", i, p.ID, p.Score)
			}
		}
	}
}

// A stranger who has a message first publishes it on the other topic. The true copy still counts.
func TestACopyOnTheWrongTopicHidesNoMessage(t *testing.T) {
	c := newCluster(t, 4)
	f := c.startHearing(0)
	payment := c.pay(c.wallet(0, openingFunds), c.wallet(1, 0), 1000)
	bundle := intent.EncodeList([]*intent.Signed{payment})

	c.seen()

	vote := agreement.Vote{Kind: agreement.Prepare, Instance: ledger.Instance{Height: 1}, Digest: intent.Hash{1}}
	envelope := agreement.SignEnvelope(c.net.Hash, publicOf(c.keys[1].Member), 1, c.vote(c.keys[1].Member, vote),
		func([]byte) intent.Signature { return intent.Signature{} }).Encode()

	c.tell(c.nodes[0], f, 0, []gossipLie{{gossip.TopicIntents, envelope}, {gossip.TopicRound, bundle}})
	c.tell(c.nodes[0], f, 1, []gossipLie{{gossip.TopicRound, envelope}, {gossip.TopicIntents, bundle}})

	id, err := payment.ID(c.net)
	if err != nil {
		t.Fatal(err)
	}

	c.wait("the round filter has seen the envelope", func() bool { return f.has(envelope) })
	c.wait("the payment is pooled", func() bool { return c.nodes[0].pool.Known(id) })
}

// A member falsifies each field of its answers to has/1 and standing/1. It counts as one member at most, and the
// others go on settling.
func TestAMisleadingMemberSpeaksForItselfAlone(t *testing.T) {
	const liar = 3

	c := newCluster(t, 4)
	for i := range c.nodes {
		c.start(i)
	}

	payer := c.wallet(0, openingFunds)
	payee := c.wallet(1, 0)
	victim := c.nodes[0]

	c.seen()
	c.wait("all members answer", func() bool {
		_, answered := victim.peers.Holders(t.Context(), intent.ID{})

		return answered == liar
	})

	questions := map[string][]byte{
		"has/1":      encodeCanonical(map[string]any{"intent": make([]byte, len(intent.ID{}))}),
		"standing/1": nil,
	}

	for name, question := range questions {
		truth, err := victim.host.Request(t.Context(), c.nodes[liar].host.ID(), p2p.Protocol{Name: name}, question)
		if err != nil {
			t.Fatal(err)
		}

		for field, lie := range falsified(rand.New(rand.NewPCG(5, 0)), truth) {
			c.nodes[liar].host.Handle(p2p.Protocol{Name: name}, func(context.Context, peer.ID, []byte) ([]byte, error) {
				return lie, nil
			})

			if held, _ := victim.peers.Holders(t.Context(), intent.ID{}); held > 1 {
				t.Errorf("%s%s: got %d holders of an unknown intent, want 1 at most", name, field, held)
			}

			for key, s := range victim.peers.Standings(t.Context(), ledger.Instance{Height: 1}, c.file.Members) {
				if key != publicOf(c.keys[liar].Member) && (s.Decided || s.Locked > 0) {
					t.Errorf("%s%s: got the standing %+v of an honest member, want one without votes", name, field, s)
				}
			}
		}
	}

	c.settled(c.take(0, c.pay(payer, payee, 1000)))
	c.wantNoMemberHurt()
}

// A new protocol fails this test until a test of misleading peers speaks it.
func TestMisleadingPeersSpeakEveryProtocol(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)

	// Only health reads pays/1, and the DHT has only addresses, which the handshake proves.
	spoken := append(relayedProtocols(), "snapshot/1", "cutoffs/1", "has/1", "standing/1", "pays/1", "kad/1.0.0")

	for _, id := range c.nodes[0].host.LibP2P().Mux().Protocols() {
		if name, own := strings.CutPrefix(string(id), c.file.Prefix()+"/"); own && !slices.Contains(spoken, name) {
			t.Errorf("got the protocol %s, want only %q", name, spoken)
		}
	}
}
