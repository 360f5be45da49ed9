package batch_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/mempool"
)

const beyondMeans = 1 << 50

func newPostponingRig(t testing.TB, change func(*network.File)) *rig {
	return newRigWith(t, mempool.Options{Postpone: true}, change)
}

// A disturbance is a way in which strangers keep intents from being parked.
type disturbance struct {
	reason

	// poke runs before each round. It can be nil.
	poke func(c *crowd)
}

func disturbances() map[string]disturbance {
	cheap := func(c *crowd, _ int) intent.Intent { return c.buy(1) }
	payFirst := func(c *crowd) { c.take(c.payer, c.payment(c.first, 1)) }

	// Each wallet pays the next one more than it gets, and the last one pays the first.
	chain := reason{draft: func(c *crowd, n int) intent.Intent {
		next := (c.added-1)/100 + 1
		i := c.payment(c.first+next%(int(c.entries)-c.first), 1<<30+uint64(next))
		i.Nonce = uint64(500 + n)

		return i
	}}

	return map[string]disturbance{
		"a chain that is paid": {reason: chain, poke: payFirst},
		"a chain that pays":    {reason: chain, poke: func(c *crowd) { c.take(c.first, c.byKey(gameKey, 1)) }},
		"a chain that is promised money": {
			reason: chain, poke: func(c *crowd) { c.take(c.seller, c.payment(c.first, beyondMeans)) },
		},
		"buys whose seller is paid": {reason: reasonsOfBuys()["buys of missing tokens"], poke: payFirst},
		"buys of an item that the fee owner cannot afford": {reason: reason{draft: cheap, prepare: func(c *crowd) {
			c.offer(c.seller, c.sword, 0, beyondMeans)
			c.take(0, c.buy(beyondMeans))
			c.offer(0, c.sword, 0, 1)
		}}},
		"buys behind a newer ask": {reason: reason{draft: cheap, prepare: func(c *crowd) {
			c.offer(c.seller, c.sword, 0, 1)
			older := c.ask

			c.offer(c.seller, c.sword, 0, beyondMeans)
			c.take(0, c.buy(beyondMeans))
			c.offer(c.payer, c.sword, 0, beyondMeans)
			c.take(c.seller, c.buy(beyondMeans))
			c.ask = older
		}}},
		"payments beyond the nonce window": {reason: reason{draft: func(c *crowd, n int) intent.Intent {
			i := c.payment(c.seller, 1)
			i.Nonce = uint64(2*ledger.NonceWindow + n)

			return i
		}}},
		"payments of an inflated mint": {reason: reason{
			prepare: func(c *crowd) {
				for w := range uint32(3) {
					c.emit(ledger.Event{Tag: ledger.EventDeposit, Mint: *c.mint(1), Entry: w, Amount: intent.MaxInt})
				}
			},
			draft: func(c *crowd, _ int) intent.Intent {
				i := c.payment(c.seller, 1)
				i.Mint = c.mint(1)

				return i
			},
		}},
	}
}

// disturb runs rounds with an honest payment each, and returns how many intents they have netted.
func (c *crowd) disturb(d disturbance, rounds int, round func()) (netted int) {
	c.work = work{}

	for range rounds {
		if d.poke != nil {
			d.poke(c)
		}

		c.take(c.payer, c.payment(c.seller, 1))
		round()
	}

	return c.work.netted
}

func TestStrangersCannotKeepThePoolAwake(t *testing.T) {
	// mostPerRound has the new intents, and the first few of the wallets that those concern.
	const warmUp, mostPerRound = 8, 40

	const few, many = 1000, 20_000

	for name, d := range disturbances() {
		for _, size := range []int{few, many} {
			t.Run(fmt.Sprint(size, " ", name), func(t *testing.T) {
				if size == many {
					needs.Time(t)
				}

				c, _ := crowdOn(newPostponingRig(t, nil), d.reason, size)
				c.disturb(d, warmUp, c.height)

				if got := c.disturb(d, 1, c.height); got > mostPerRound {
					t.Errorf("a height: got %d netted, want at most %d", got, mostPerRound)
				}

				if got := c.disturb(d, 3, c.slice); got > 3*mostPerRound {
					t.Errorf("three slices: got %d netted, want at most %d each", got, mostPerRound)
				}

				if got := c.pool.Stats().Free; got < size {
					t.Errorf("got %d waiting intents, want at least %d", got, size)
				}
			})
		}
	}
}

func TestReviewsHaveABoundedRateAndEndWithTheDisturbance(t *testing.T) {
	needs.Time(t)

	const seconds, roundsPerSecond, mostPerSecond = 8, 5, 5000

	d := disturbances()["a chain that is paid"]
	c, _ := crowdOn(newPostponingRig(t, nil), d.reason, 6000)
	c.disturb(d, 8, c.height)

	later := func() {
		c.now += 1000 / roundsPerSecond
		c.height()
	}

	if got := c.disturb(d, seconds*roundsPerSecond, later) / seconds; got > mostPerSecond {
		t.Errorf("got %d netted a second, want at most %d", got, mostPerSecond)
	}

	c.disturb(disturbance{}, seconds*roundsPerSecond, later)

	if got := c.disturb(disturbance{}, seconds*roundsPerSecond, later); got != seconds*roundsPerSecond {
		t.Errorf("in peace: got %d netted, want only the %d new payments", got, seconds*roundsPerSecond)
	}
}

// refuseUntilStale lets selections refuse the whole pool until it is stale.
func (m *meter) refuseUntilStale() {
	for range 4 {
		m.pool.UnparkAll()

		sel, err := m.op.Select(m.pool.Proposable(m.now), ledger.SelectParams{Time: m.now / 1000})
		m.must(err)
		m.explain(sel.Pending, sel.Intents)
		m.pool.Park(sel.Pending, m.pool.Version())
	}
}

func TestPostponedPaymentsKeepTheirClaimToNewMoney(t *testing.T) {
	for _, covered := range []int{1, 15, 16, 17, 300} {
		m := meterOf(newPostponingRig(t, nil))
		rich := m.wallet(1 << 20)
		debtor := m.wallet(1)

		var debts []intent.ID
		for range 600 {
			debts = append(debts, m.take(debtor, m.payment(0, 10)))
		}

		m.height()
		m.refuseUntilStale()

		later := m.take(debtor, m.payment(0, 1))
		m.take(rich, m.payment(debtor, uint64(10*covered)))
		m.height()

		if len(m.settled) != 1+covered || !slices.Contains(m.settled, debts[covered-1]) || slices.Contains(m.settled, later) {
			t.Errorf("got %d settled intents, want the new money and the first %d debts", len(m.settled), covered)
		}
	}
}

// Each debtor gets money only from the postponed payments of the one before, and has a later payment of its own.
func TestNoPaymentOvertakesPostponedOnesAlongAChain(t *testing.T) {
	const debtors, debts, toOthers = 6, 200, 20

	m := meterOf(newPostponingRig(t, func(f *network.File) { f.FeeBps = 0 }))
	rich := m.wallet(1 << 20)
	first := m.wallets(debtors+1, 1)

	for w := first; w < first+debtors; w++ {
		for range toOthers {
			m.take(w, m.payment(rich, 10))
		}

		for range debts - toOthers {
			m.take(w, m.payment(w+1, 10))
		}
	}

	m.height()
	m.refuseUntilStale()

	var later []intent.ID
	for w := first; w < first+debtors; w++ {
		later = append(later, m.take(w, m.payment(rich, 1)))
	}

	m.take(rich, m.payment(first, 10*(debts-1)))

	want := 1

	for k := range debtors {
		m.height()

		want += debts - 1 - k*toOthers
	}

	if k := slices.IndexFunc(later, func(id intent.ID) bool { return slices.Contains(m.settled, id) }); k >= 0 {
		t.Errorf("debtor %d: got its last payment settled, want it behind the uncovered ones", k)
	}

	if len(m.settled) != want {
		t.Errorf("got %d settled payments, want %d", len(m.settled), want)
	}
}

func TestRestingAsksDoNotDelayAReview(t *testing.T) {
	c, _ := crowdOn(newPostponingRig(t, nil), reasonsOfOtherKinds()["asks"], 3000)
	debtor := c.wallet(1)

	for range 600 {
		c.take(debtor, c.payment(c.seller, beyondMeans))
	}

	c.pool.UnparkDue(c.now / 1000)
	c.refuseUntilStale()

	if !c.pool.UnparkDue(c.now/1000 + 1) {
		t.Error("got no review after a second, want one as without the asks")
	}
}

// The loop needs the last payments of one wallet, and the pool can be a backlog.
func TestAReviewFindsALoopAmongPostponedPayments(t *testing.T) {
	for _, room := range []int{100, 10_000} {
		m := meterOf(newPostponingRig(t, func(f *network.File) { f.Params.MaxIntents = room }))
		first := m.wallets(12, 1)

		for n := range 600 {
			m.take(first+2+n%10, m.payment(0, beyondMeans))
		}

		for range 90 {
			m.take(first, m.payment(first+1, 10))
		}

		m.pool.UnparkDue(m.now / 1000)
		m.refuseUntilStale()

		closing := m.take(first+1, m.payment(first, 900))
		m.height()
		m.now += 1000
		m.height()

		if !slices.Contains(m.settled, closing) {
			t.Errorf("room for %d: got the loop unsettled after a second, want it settled", room)
		}
	}
}

// Drawn intents wait beside enough others to be postponed. Once the node is at rest, a naive leader finds nothing.
func TestPostponingHidesNoBatchForGood(t *testing.T) {
	needs.Time(t)

	for seed := range testseed.Range(t, 0, 6) {
		w := newPostponingRig(t, func(f *network.File) { f.FeeBps = 0 })
		w.wallets(historyWallets-1, 3)

		hoarder := w.wallet(1)
		for range 513 {
			w.take(hoarder, w.payment(0, beyondMeans))
		}

		m := &history{rig: w, r: rand.New(rand.NewPCG(seed, 9)), sales: seed%2 == 0, late: func() {}}

		for step := range 150 {
			if step%50 == 30 {
				(&meter{rig: w}).refuseUntilStale()
			}

			m.step()
			m.invariants()
		}

		m.drain()

		hidden := true
		for n := range 8 {
			hidden = hidden && len(m.naive(m.everything(), n).Taken) > 0
		}

		if hidden {
			t.Errorf("seed %d: got a node at rest, want the batch that the whole pool has under every rank", seed)
		}
	}
}

func TestAPaymentSettlesOnceThePayeeBeforeItCloses(t *testing.T) {
	m := newMeter(t)
	payer := m.wallet(10)
	leaver := m.wallet(0)

	m.take(payer, m.payment(leaver, 100))
	behind := m.take(payer, m.payment(0, 1))
	m.height()

	m.emit(ledger.Event{Tag: ledger.EventRequest, Mint: *m.mint(0), Entry: uint32(leaver), Amount: ledger.Everything})
	m.height()

	if !slices.Contains(m.settled, behind) {
		t.Error("got the covered payment parked, want it settled")
	}
}

func TestASaleReadsTheSellersAsksOnlyIfOneIsDatedAhead(t *testing.T) {
	for _, ahead := range []int64{0, 10} {
		c, _ := newCrowd(t, reasonsOfPayments()["expired payments"], 100)
		created := c.now/1000 + ahead

		c.take(c.seller, intent.Intent{Kind: intent.Ask, Mint: c.mint(0), Item: c.sword, Amount: 5, Created: created})
		c.sellSword()

		if got := c.stored[ledger.Subject{Wallet: walletKey(c.seller), Item: c.sword}].Parted; got != created {
			t.Errorf("%d s ahead: got asks superseded until %d, want %d", ahead, got, created)
		}

		if ahead == 0 && c.work.reviewed > 0 {
			t.Errorf("got %d pooled intents read, want none", c.work.reviewed)
		}
	}
}
