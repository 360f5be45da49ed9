package node

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/leader"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/outcome"
	"github.com/phantom-paradox/paradox/wire"
)

// answerOf returns the state of an intent that a node's API reports, with the code of its reason. The
// state is empty if the node does not know the intent.
func (c *cluster) answerOf(i int, id intent.ID) (outcome.State, intent.Code) {
	c.t.Helper()
	s, err := c.nodes[i].backend.Intent(c.t.Context(), id)
	switch {
	case errors.Is(err, wire.ErrNotFound), errors.As(err, new(*wire.PrunedError)):
		return "", ""
	case err != nil:
		c.t.Fatalf("node %d, intent %s: %v", i, id, err)
	case s.Dropped != nil:
		return s.State, s.Dropped.Code
	case s.Pending != nil:
		return s.State, s.Pending.Code
	}
	return s.State, ""
}

// awaitCode waits until a node gives a reason for an intent, and returns the intent's state.
func (c *cluster) awaitCode(i int, id intent.ID, want intent.Code) (state outcome.State) {
	c.t.Helper()
	c.wait(fmt.Sprintf("node %d reports %s", i, want), func() bool {
		var code intent.Code
		state, code = c.answerOf(i, id)
		return code == want
	})
	return state
}

// anHourLater is the clock of an engine for which the intents of a test have long expired.
func anHourLater(cfg *consensus.Config) {
	cfg.Clock = func() time.Time { return time.Now().Add(time.Hour) }
}

// A member was off while the others decided a payment, and starts after the payment's expiry.
func TestAPaymentDecidedDuringARestartIsNotDropped(t *testing.T) {
	c := newClusterWith(t, 4, func(f *network.File) { f.Params.BundleAge = 1000 })
	for i := range 4 {
		c.start(i)
	}
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	order := leader.Draw{}.Order(1, c.nodes[0].status.Status().Opening.Seed(), c.file.Members)
	first, last := order[0], order[3]

	c.vault.Refuse(true)
	id := c.take(last, c.pay(a, b, 1000))[0]
	c.wait("it is gossiped", func() bool { return c.nodes[first].pool.Known(id) })
	c.halt(last)
	c.wait("the others decide", func() bool { return c.nodes[first].status.Status().Provisional })

	c.engine = anHourLater
	c.start(last)
	c.engine = nil
	c.wait("it has an answer", func() bool {
		state, code := c.answerOf(last, id)
		if state == wire.Dropped {
			t.Fatalf("got %s with %s for a decided payment, want it pending or accepted", state, code)
		}
		return code == intent.Expired || state == wire.Accepted
	})

	c.vault.Refuse(false)
	c.halt(first)
	c.start(first) // the test's settler tries once per start
	c.settled([]intent.ID{id})
}

// An observer's endpoint shows the end of a delegation before the member's does.
func TestAPaymentIsNotDroppedForAnEventThatTheLeaderLacks(t *testing.T) {
	c, a, b := started(t, 1, 1)
	key, mint, now := seedKey("session", 0), c.file.Mints[0].Mint, time.Now().Unix()
	signer := publicOf(key)
	c.vault.Delegate(mint, 1, ledger.Delegation{Key: signer, Actions: 7, Volume: 10_000, End: uint64(now + 600)})
	c.seen()
	c.wait("they are peers", func() bool { return c.nodes[1].peers.Connected(c.file.Members[0].Key) })

	payment := c.signAs(key, intent.Intent{Kind: intent.Pay, From: a.Public, Signer: &signer, To: &b.Public,
		Mint: &mint, Amount: 100, Nonce: 1, Created: now, Expires: now + 600})
	member := c.nodes[0].vault.(*consensustest.View)
	member.Freeze(true)
	member.SetErr(errors.New("the endpoint is slow")) // it proposes nothing yet
	id := c.take(1, payment)[0]
	c.wait("it is gossiped", func() bool { return c.nodes[0].pool.Known(id) })
	c.wait("the observer's round has begun", func() bool { return !c.nodes[1].status.Status().Started.IsZero() })

	seen := func() uint64 { return c.nodes[1].status.Status().Opening.Cut().Number }
	before := seen()
	c.vault.Delegate(mint, 1, ledger.Delegation{Key: signer})
	c.wait("the observer has seen the revocation", func() bool { return seen() > before })
	c.take(1, c.pay(b, a, 1<<40)) // it wakes the observer when the cut is old enough
	if got := c.awaitCode(1, id, intent.UnknownSession); got != wire.Pending {
		t.Fatalf("the observer: got %s, want %s", got, wire.Pending)
	}

	member.SetErr(nil)
	c.wait("the member decides", func() bool { return c.nodes[0].status.Status().Provisional })
	member.Freeze(false)
	c.settled([]intent.ID{id})
}

// Nothing else happens on the network, and the first member is off. Another opens its entry on the
// chain and causes a height.
func TestAnExpiredIntentIsDroppedOnAQuietNetwork(t *testing.T) {
	w := onLocalnet(t, 4, true)
	for i := 1; i < 4; i++ {
		w.start(i)
	}
	w.seenChain()

	unfunded := w.people[0].Pay(t, w.net, w.people[1].Public, 1<<40, 3)
	id := w.take(1, unfunded)[0]
	w.wait("it is dropped", func() bool {
		state, _ := w.answerOf(1, id)
		return state == wire.Dropped
	})
	if got := w.agreed(1).State.Time(); got < unfunded.Expires {
		t.Errorf("got the settled time %d, want at least the expiry, %d", got, unfunded.Expires)
	}
}

// An ordeal is a seeded history of four members and an observer whose clock is wrong.
type ordeal struct {
	*cluster
	random  *rand.Rand
	wallets []*testWallet // wallet n has entry n+1
	sent    []*intent.Signed
	ids     []intent.ID
	final   map[intent.ID]outcome.State // the first final answer of any node
}

const (
	ordealNodes    = 5
	ordealWallets  = 3
	ordealObserver = 4
	ordealPruner   = 3
)

// No node contradicts a final answer, its own or another's, under restarts, lagging endpoints, pruning
// and undone heights.
func TestNoFinalAnswerIsContradicted(t *testing.T) {
	testseed.Each(t, 0, 2, func(t *testing.T, seed uint64) {
		o := newOrdeal(t, seed)
		for range 80 {
			o.act()
			o.disturb()
			_, until := o.view(0).Head()
			o.wait("some slots pass", func() bool {
				o.listen()
				_, slot := o.view(0).Head()
				return slot >= until+5
			})
		}

		o.finish()
	})
}

func newOrdeal(t *testing.T, seed uint64) *ordeal {
	t.Helper()
	c := newClusterWith(t, 4, func(f *network.File) { f.Params.Tick, f.Params.ViewTimeout = 100, 500 })
	o := &ordeal{cluster: c, random: rand.New(rand.NewPCG(seed, 4)), final: map[intent.ID]outcome.State{}}
	o.newcomer()
	for i := range ordealNodes {
		o.restart(i)
	}

	for n := range ordealWallets {
		o.wallets = append(o.wallets, o.wallet(n, 1_000_000))
		o.delegate(n, true)
	}
	o.seen()
	return o
}

func (o *ordeal) view(i int) *consensustest.View { return o.nodes[i].vault.(*consensustest.View) }

func (o *ordeal) restart(i int) {
	o.halt(i)
	cfg := o.config(i, true)
	switch i {
	case ordealPruner:
		cfg.Settings.History.Heights = 2
	case ordealObserver:
		cfg.engine = anHourLater
	}
	if err := o.startConfig(i, cfg); err != nil {
		o.t.Fatal(err)
	}
}

// delegate opens or ends the session of a wallet.
func (o *ordeal) delegate(n int, open bool) {
	d := ledger.Delegation{Key: publicOf(seedKey("session", n))}
	if open {
		d.Actions, d.Volume, d.End = 7, 1<<50, uint64(time.Now().Unix()+600)
	}
	o.vault.Delegate(o.file.Mints[0].Mint, uint32(n+1), d)
}

// act submits a payment, a rival or a cancel of the wallet's last nonce, or an earlier intent again.
func (o *ordeal) act() {
	r, now := o.random, time.Now().Unix()
	n := r.IntN(ordealWallets)
	from, to := o.wallets[n], o.wallets[(n+1)%ordealWallets]
	key, i := from.Key, intent.Intent{Kind: intent.Pay, From: from.Public, To: &to.Public, Mint: &o.file.Mints[0].Mint,
		Amount: 1 + r.Uint64N(900), Nonce: from.Nonce + 1, Created: now, Expires: now + 1 + r.Int64N(3)}

	switch choice := r.IntN(12); {
	case choice < 2 && len(o.sent) > 0:
		o.offer(r.IntN(ordealNodes), o.sent[r.IntN(len(o.sent))])
		return
	case choice < 5:
		key = seedKey("session", n)
		signer := publicOf(key)

		i.Signer = &signer
	case choice == 5:
		i.Amount = 1 << 40
	case choice == 6:
		i.Nonce = max(1, from.Nonce)
	case choice == 7:
		i.Kind, i.To, i.Mint, i.Amount, i.Nonce = intent.Cancel, nil, nil, 0, max(1, from.Nonce)
	}
	from.Nonce, i.Fee = i.Nonce, intent.Fee(i.Amount, o.file.FeeBps)

	s := o.signAs(key, i)
	id, err := s.ID(o.net)
	if err != nil {
		o.t.Fatal(err)
	}
	o.sent, o.ids = append(o.sent, s), append(o.ids, id)
	o.offer(r.IntN(ordealNodes), s)
}

// offer submits intents to a node, which may refuse them or not be ready.
func (o *ordeal) offer(i int, list ...*intent.Signed) {
	verdicts, _ := o.nodes[i].admitter.Submit(o.t.Context(), list)
	for _, v := range verdicts {
		if v.Err == nil {
			o.note(i, *v.ID, v.State)
		}
	}
}

// disturb causes one fault, ends one, or does nothing.
func (o *ordeal) disturb() {
	i, n := o.random.IntN(ordealNodes), o.random.IntN(ordealWallets)
	switch choice := o.random.IntN(24); {
	case choice < 2:
		o.restart(i)
	case choice < 4:
		o.view(i).Freeze(true)
	case choice < 7:
		o.thaw()
	case choice == 7:
		o.vault.Refuse(true)
	case choice < 12:
		o.undo()
	case choice < 17:
		o.delegate(n, choice > 13)
	case choice < 19:
		o.prune()
	}
}

func (o *ordeal) thaw() {
	for i := range ordealNodes {
		o.view(i).Freeze(false)
	}
}

// undo lets the vault settle again, in a new generation: what was decided meanwhile is undone.
func (o *ordeal) undo() {
	o.vault.Withdraw(o.file.Mints[0].Mint, 1, 1)
	o.vault.Resume()
}

func (o *ordeal) prune() {
	o.exits()
	pruner := o.nodes[ordealPruner].pruner
	pruner.SetLimits(pruner.Report().Limits) // now, and not with the next check
}

// listen asks every node about every intent.
func (o *ordeal) listen() {
	for i := range ordealNodes {
		for _, id := range o.ids {
			state, _ := o.answerOf(i, id)
			o.note(i, id, state)
		}
	}
}

// note checks an answer against the first final one.
func (o *ordeal) note(i int, id intent.ID, state outcome.State) {
	if state != wire.Settled && state != wire.Dropped {
		return
	}
	if first, ok := o.final[id]; ok && first != state {
		o.t.Fatalf("node %d, intent %s: got %s, want %s as it was reported before", i, id, state, first)
	}
	o.final[id] = state
}

// finish ends all faults, gives every intent another chance at every node, and lets heights pass until
// no pool has one of them.
func (o *ordeal) finish() {
	o.thaw()
	o.undo()
	for n := range ordealWallets {
		o.delegate(n, true)
	}
	payer := o.wallet(ordealWallets, 1_000_000)
	o.seen()
	for i := range ordealNodes {
		o.offer(i, o.sent...)
	}

	o.wait("every intent has left every pool", func() bool {
		id := o.take(0, o.pay(payer, o.wallets[0], 1))[0]
		o.wait("a height passes", func() bool { return !o.nodes[0].pool.Known(id) })
		o.listen()
		return !slices.ContainsFunc(o.nodes, func(n *running) bool { return slices.ContainsFunc(o.ids, n.pool.Known) })
	})
	o.listen()

	count := map[outcome.State]int{}
	for _, state := range o.final {
		count[state]++
	}
	o.t.Logf("%d intents in %d heights: %v", len(o.ids), o.agreed(1).Height, count)
	if count[wire.Dropped] == 0 {
		o.t.Errorf("got the final answers %v, want some dropped", count)
	}
}
