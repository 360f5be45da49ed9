package scenarios

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/memnet"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
)

const (
	// troubledCalls bounds the calls among mishaps. calmCalls allows for each kind of advice afterwards.
	troubledCalls = 6
	calmCalls     = 10

	unit = 1_000_000

	// longSession is the lifetime of the longer sessions.
	longSession = 48 * time.Hour
)

// Live runs the life of a seed. The wishes take turns.
func (cast Cast) Live(t *testing.T, seed uint64) {
	wish := cast.Wishes[seed%uint64(len(cast.Wishes))]

	synctest.Test(t, func(t *testing.T) { newLife(t, cast, seed, wish).run() })
}

// A life holds the lock of its world, except while a program runs or time passes.
type life struct {
	*world
	Cast

	t       *testing.T
	ctx     context.Context
	random  *rand.Rand
	nodes   []*node
	archive *node
	hasLiar bool

	// The bank gives and takes the wallet's funds.
	wallet, payee, bank ed25519.PrivateKey
	sessionKeys         []ed25519.PrivateKey

	// call is the user's next one, and last is the outcome of the one before.
	wish Wish
	call Call
	last Outcome
	// owed is how often the user wants to have paid.
	owed int

	// names counts the references that the user has made.
	names int
	// isPaidByLostOutbox reports whether the user has found the wish in the history, after a new outbox has stopped.
	isPaidByLostOutbox bool
	// hasGivenUp reports whether the user has given the wish up after a refusal.
	hasGivenUp bool

	// unpaid is the network before the user's first call.
	unpaid *view

	hasPruned, hasListed, hasListedElsewhere, hasForgottenNonces, hasReportedEnd, hasAskedPayee bool

	hasReplacedKey, hasLostOutbox bool
	// heardBeforeLoss counts the intents that the nodes had heard when the outbox was last lost.
	heardBeforeLoss int
}

func newLife(t *testing.T, cast Cast, seed uint64, wish Wish) *life {
	key := func(name string) ed25519.PrivateKey { return consensustest.NewKey(name, int(seed)) }
	l := &life{
		Cast: cast, t: t, ctx: memnet.With(t.Context(), &memnet.Network{}), random: rand.New(rand.NewPCG(seed, 0)),
		wallet: key("wallet"), payee: key("payee"), bank: key("bank"), wish: wish, owed: 1,
		sessionKeys: []ed25519.PrivateKey{key("old"), key("new")},
	}

	l.hasLiar = l.oneIn(2) && wish != Offer // Nothing proves that an ask is open.
	nonceMemory := []time.Duration{longSession, 30 * 24 * time.Hour}[seed%2]
	l.world = newWorld(t, cast.foundingVersion(), nonceMemory, map[intent.Key]uint64{
		public(l.wallet): 50 * unit, public(l.payee): 50 * unit, public(l.bank): 10_000 * unit,
	})

	routes := transport{}
	l.archive = l.startNode(routes)
	l.call = l.newHome(Call{Wish: wish, Key: l.wallet, Wallet: public(l.wallet), To: public(l.payee), Transport: routes})

	if seed%splitSeeds == 0 && (wish == Invoice || wish == Job || wish == Prize) {
		l.call.Sharer = new([32]byte(public(l.bank)))
	}

	for k := range pick(l, 1, 1, 2, 2, 4) {
		l.nodes = append(l.nodes, l.startNode(routes))
		l.call.Nodes = append(l.call.Nodes, l.nodes[k].address)
	}

	return l
}

func (l *life) startNode(routes transport) *node {
	listener := must(memnet.From(l.ctx).Listen(l.ctx, ""))
	n := &node{world: l.world, address: listener.Addr().String(), mood: well, forgotten: map[intent.ID]bool{}}
	routes[n.address] = n
	server := &http.Server{Handler: n}

	go func() { _ = server.Serve(listener) }() // It ends with the test.

	l.t.Cleanup(func() { _ = server.Close() })

	return n
}

func public(key ed25519.PrivateKey) intent.Key { return consensustest.Public(key) }

func pick[T any](l *life, choices ...T) T { return choices[l.random.IntN(len(choices))] }

func (l *life) oneIn(n int) bool { return l.random.IntN(n) == 0 }

// whileNodesAnswer runs a function without the world's lock, which a node takes for each request.
func (l *life) whileNodesAnswer(do func()) {
	l.mu.Unlock()
	defer l.mu.Lock()

	do()
}

func (l *life) run() {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.begin()

	if l.wish == Wage && l.oneIn(4) {
		pick(l, l.loseRowInMissingHeights, l.shareInvoice)()
		return
	}

	l.drawPrologue()
	l.suffer()
	l.calmDown()
	l.finish()
	l.goOn()
	l.repeatAfterLoss()

	l.release()
	l.expectPaid("in the end")
	l.checkOffer()
}

// begin gives the network a past, which some nodes lack, and prepares the wish.
func (l *life) begin() {
	if l.oneIn(4) {
		l.changeMembers()
	}

	l.fund()
	l.pass(time.Hour)

	for k, n := range l.nodes {
		n.latency = time.Millisecond + time.Duration(k)*time.Microsecond

		if l.oneIn(2) {
			n.prune(true)
		}
	}

	switch l.wish {
	case Prize, Offer:
		l.call.Reference = l.newReference()
	case Refund:
		l.call.ID = l.transfer(l.payee, l.wallet, Amount)
	case Job:
		l.call.Key = l.sessionKeys[0]
		l.openSession()

		fallthrough
	default:
		l.call.Reference = pick(l, "rent", "RE-2041")
		l.call.Renew = l.oneIn(2)
	}

	if l.wish == Wage {
		l.call.OtherRows = []string{"wage", "RE-2042"}[:pick(l, 0, 0, 1, 2)]
		l.owed += len(l.call.OtherRows)
	}

	if l.oneIn(2) {
		l.drain()
	}

	l.unpaid = l.clone()
	l.call.IsExempt = l.wish == Wage // The command payout opens the outbox of a home.
	l.acceptPast()
}

// newReference returns the reference of another prize or offer. A command makes its own.
func (l *life) newReference() string {
	if l.MakesReferences {
		return ""
	}

	l.names++

	return fmt.Sprint("order ", l.names)
}

// suffer makes the user's calls among mishaps.
func (l *life) suffer() {
	for calls := 1 + l.random.IntN(troubledCalls); calls > 0 && !l.isDone(); calls-- {
		l.drawMoods()
		l.callAmongMishaps()

		if l.isDone() {
			return
		}

		for range l.random.IntN(4) {
			l.drawMishap()
		}
	}
}

func (l *life) calmDown() {
	l.t.Log("the mishaps end")

	for _, n := range l.nodes {
		n.become(well)
	}

	l.resumeChain()
	l.fund()
}

// finish lets the user follow the errors until the wish is done.
func (l *life) finish() {
	for calls := 0; !l.isDone(); calls++ {
		if calls == calmCalls {
			l.t.Fatalf("stuck: got %q, want a way on", l.last.Text)
		}

		l.makeCall(l.Current, l.call)
		l.followFurther()
	}

	l.expectPaid("when the user is done")
}

func (l *life) isDone() bool {
	return l.hasGivenUp || l.last.End == Paid || (l.wish == Offer && l.last.End == Taken)
}

// goOn makes the calls that follow a wish.
func (l *life) goOn() {
	l.restart()
	l.repeatWithoutShare()

	if l.hasGivenUp {
		l.expectPaid("after a restart")
		l.t.Log("the user takes it up again")

		l.hasGivenUp = false
		l.owed++
		l.finish()
	}

	switch l.wish {
	case Offer:
		l.pass(25 * time.Hour)
		l.runProgram(l.Current, l.callFor(Wait, l.last.ID))

		fallthrough
	case Prize:
		l.expectPaid("before the next one")

		l.owed++
		l.last = Outcome{}
		l.call.Wish = l.wish
		l.call.Reference = l.newReference()
		l.call.Renew = false
		l.finish()
	default:
		if l.wish == Refund || l.wish == Wage {
			l.repeatElsewhere()
		}

		for _, n := range append(l.nodes, l.archive) {
			n.prune(true)
		}

		l.pass(time.Hour)

		if got := l.runProgram(l.Current, l.call); l.isPaidByLostOutbox {
			l.expectStop(got)
		} else if got.End != Paid && !l.hasAskedPayee {
			l.t.Errorf("forgotten: got %q after a pruning, want it paid", got.Text)
		}
	}
}

// repeatElsewhere makes the call on a second machine, whose first node has made no progress since before the payment.
func (l *life) repeatElsewhere() {
	n := l.nodes[0]
	n.frozen = l.unpaid
	n.become(stuck)

	defer n.become(well)

	c := l.newHome(l.call)
	c.Nodes = nil

	for _, n := range l.nodes {
		c.Nodes = append(c.Nodes, n.address)
	}

	heard := len(l.heard)
	if got := l.runProgram(l.Current, c); len(l.heard) > heard {
		l.t.Fatalf("signed again: got %q and an intent on a second machine, want none", got.Text)
	}
}

// newHome returns a call in a home that has only the network file.
func (l *life) newHome(c Call) Call {
	c.Home = l.t.TempDir()
	c.Outbox = filepath.Join(c.Home, "outbox", l.net.Hash.String(), public(l.wallet).String())
	must(0, os.WriteFile(filepath.Join(c.Home, "network.json"), l.file.JSON(), 0o600))

	return c
}

// payments counts the settled payments to the payee.
func (l *life) payments() int {
	return len(l.where(func(e entry) bool {
		return e.state == client.Settled && e.Signed.Kind == intent.Pay && *e.Signed.To == public(l.payee)
	}))
}

func (l *life) expectPaid(when string) {
	if got := l.payments(); got != l.owed && l.wish != Offer {
		l.t.Fatalf("wrong sum %s: got %d payments, want %d", when, got, l.owed)
	}
}

// checkOffer checks that the home's offer is open, unless a lie or another device's offer may have ended it,
// or its end was reported.
func (l *life) checkOffer() {
	if l.hasListed { // The home's next payment finishes a move that a mishap has interrupted.
		c := l.aside(Prize)
		c.To = public(l.bank)
		c.IsExempt = true // The wallet's key has also paid from another device.
		l.runProgram(l.Current, c)
	}

	open := l.where(func(e entry) bool { return e.isPooled() && e.Signed.Kind == intent.Ask && e.Signed.Memo == "" })
	mustStay := l.wish == Offer || (l.hasListed && !l.hasLiar && !l.hasListedElsewhere && !l.hasReportedEnd)

	if len(open) > 1 || (mustStay && len(open) == 0) {
		l.t.Errorf("wrong offers: got %d of this home, want 1", len(open))
	}
}
