package height

import (
	"crypto/ed25519"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/leader"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
)

// A node is a machine among four members of a network without a window. The test is its host, and speaks for
// the others.
type node struct {
	*Machine
	t     *testing.T
	keys  []consensustest.Member
	facts Facts
	// effects has all that the machine has asked for, and wake its last wake-up.
	effects []Effect
	wake    time.Time
}

// newNode returns the member that leads a view of height 1, in that height's round.
func newNode(t *testing.T, leads uint32) *node {
	t.Helper()
	file, keys := consensustest.NewNetwork(t, 4, func(f *network.File) { f.Time = 1_800_000_000 })
	state, err := ledger.Genesis(file)
	if err != nil {
		t.Fatal(err)
	}

	op, err := state.Open(nil)
	if err != nil {
		t.Fatal(err)
	}

	key := keys[leader.At(leader.Draw{}.Order(1, state.Seed(), file.Members), leads)].Key
	n := &node{t: t, keys: keys, facts: Facts{Now: time.Unix(file.Time, 0), Gate: op, Proposable: op}}
	n.Machine = New(Config{
		File: file, Network: file.Hash(), Self: consensustest.Public(key), Timing: TimingOf(&file.Params),
		Sign:   func(message []byte) intent.Signature { return intent.Signature(ed25519.Sign(key, message)) },
		Verify: intent.VerifySignature,
	})

	n.Enter(n.facts.Now, Start{State: state, Decided: n.facts.Now, Opening: op})
	effects, err := n.Restored(n.facts.Now, Stored{})
	if err != nil {
		t.Fatal(err)
	}
	n.after(effects)
	return n
}

// after records the effects of an input, and lets the machine do what is due.
func (n *node) after(effects []Effect) {
	for more := true; more; more = len(effects) > 0 {
		n.effects = append(n.effects, effects...)
		effects, n.wake = n.Advance(n.facts)
	}
}

func (n *node) pass(d time.Duration) {
	n.facts.Now = n.facts.Now.Add(d)
	n.after(nil)
}

// start starts the round for a change of the members, which lapses at once.
func (n *node) start() {
	n.facts.ChangeWaits = true
	n.after(nil)
	n.facts.ChangeWaits = false
	n.after(nil)
}

// keyOf returns the key of the member that leads a view.
func (n *node) keyOf(view uint32) ed25519.PrivateKey {
	return n.keys[leader.At(n.round.leaders, view)].Key
}

// hear delivers a message of the member that leads a view.
func (n *node) hear(from uint32, m *agreement.Message) {
	m.Instance, m.From = n.round.inst, consensustest.Public(n.keyOf(from))
	m.Sig = intent.Signature(ed25519.Sign(n.keyOf(from), m.SigningBytes(n.Network)))
	n.after(n.Receive(n.facts.Now, m, n.facts.Now.UnixMilli()))
}

// propose delivers the first leader's header, which changes the members unless they are nil.
func (n *node) propose(members []network.Member) *ledger.Header {
	h := &ledger.Header{
		Network: n.Network, Instance: n.round.inst, Leader: consensustest.Public(n.keyOf(0)),
		Time: n.facts.Now.Unix(), Batch: ledger.BlockCID(nil), Members: members,
	}
	n.hear(0, &agreement.Message{Vote: agreement.Vote{Kind: agreement.Propose, Digest: h.Digest()}, Body: h.Body()})
	return h
}

// certify delivers the decision of the other members.
func (n *node) certify(h *ledger.Header) {
	c := &ledger.Certificate{Body: h.Body()}
	for _, m := range n.keys {
		if key := consensustest.Public(m.Key); key != n.Self {
			sig := ed25519.Sign(m.Key, ledger.CommitMessage(n.Network, h.Instance, 0, h.Digest()))
			c.Signatures = append(c.Signatures, ledger.MemberSignature{Member: key, Sig: intent.Signature(sig)})
		}
	}
	n.after(n.Receive(n.facts.Now, agreement.NewDecided(h.Instance, h.Digest(), c), n.facts.Now.UnixMilli()))
}

// asked returns the effects of a type so far, and fails unless there are as many as wanted.
func asked[E Effect](n *node, want int) (list []E) {
	n.t.Helper()

	for _, effect := range n.effects {
		if e, ok := effect.(E); ok {
			list = append(list, e)
		}
	}
	if len(list) != want {
		n.t.Fatalf("got %d effects of %T, want %d", len(list), list, want)
	}
	return list
}
