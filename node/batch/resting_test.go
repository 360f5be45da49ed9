package batch_test

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/mempool"
)

// work is what a height examines: the candidates of its selection, the pooled intents that its merge reads, and the
// cutoffs that both read.
type work struct{ netted, reviewed, cutoffs int }

// A meter is a rig that keeps cutoffs and counts work.
type meter struct {
	*rig
	*mempool.Pool

	stored  map[ledger.Subject]ledger.Cutoff
	work    work
	settled []intent.ID
	union   *ledger.Union
}

func newMeter(t testing.TB) *meter { return meterOf(newRig(t, nil)) }

func meterOf(r *rig) *meter {
	m := &meter{rig: r, stored: map[ledger.Subject]ledger.Cutoff{}}
	m.Pool = m.pool
	m.x.Cutoffs = m

	return m
}

func (m *meter) Cutoff(s ledger.Subject) (ledger.Cutoff, error) {
	m.work.cutoffs++
	return m.stored[s], nil
}

func (m *meter) Waiting(wallet intent.Key) []ledger.BatchIntent {
	list := m.pool.Waiting(wallet)
	m.work.reviewed += len(list)

	return list
}

// height selects and settles a height.
func (m *meter) height() {
	m.pool.UnparkDue(m.now / 1000)
	m.pool.MarkExpired(0, m.now/1000+1, "")

	sel, res := m.lead()
	m.work.netted += len(sel.Taken) + len(sel.Pending)

	if res != nil {
		changed, err := res.Cutoffs(m, m)
		m.must(err)

		maps.Copy(m.stored, changed)
		m.settle(sel, res)
		m.settled = append(m.settled, res.Accepted...)
	}
}

// slice selects and confirms a slice. No height can follow before void.
func (m *meter) slice() {
	if m.union == nil {
		m.union = m.op.NewUnion("")
	}

	top, err := m.union.Top(m.op, m.now/1000)
	m.must(err)

	version := m.pool.Version()
	p, pending, err := m.x.BuildSlice(batch.SliceRequest{Union: m.union, Top: top, Selects: true})
	m.must(err)

	m.work.netted += len(p.Intents) + len(pending)
	m.union = p.Union

	m.explain(pending, p.Intents)
	m.pool.Park(pending, version)
	m.pool.Confirm(p.IDs(), m.op.Instance().Height, m.now)
	m.pool.UnparkAfter(p.Intents, append(batch.Parties(p.Intents), m.file.FeeOwner))
}

// void returns the intents of the slices to the pool.
func (m *meter) void() {
	m.union = nil
	m.pool.Release(m.op.Instance().Height)
}

// laxGate admits everything, as an earlier state may have.
type laxGate struct{ fundsGate }

func (laxGate) Admit(*intent.Intent, int64, ledger.AskLookup) error { return nil }

// A crowd is a network in which strangers let intents rest. Each stranger has a key that may pay.
type crowd struct {
	*meter

	seller, payer, first int
	sword                string
	ask                  intent.ID
}

const (
	strangersFunds = 1000
	sessionVolume  = 2 * strangersFunds
)

var gameKey, otherKey = intent.Key{90}, intent.Key{91}

func (c *crowd) delegation(wallet int, key intent.Key, actions uint8, volume uint64) ledger.Event {
	d := ledger.Delegation{Key: key, Actions: actions, Volume: volume, End: uint64(c.now/1000) + 600}
	return ledger.Event{Tag: ledger.EventDelegated, Mint: *c.mint(0), Entry: uint32(wallet), Delegation: d}
}

func (c *crowd) session(key intent.Key) intent.Intent {
	actions := []intent.Action{"cancel", "pay"}
	return intent.Intent{Kind: intent.Session, To: &key, Mint: c.mint(0), MaxVolume: 5, Actions: actions}
}

func (c *crowd) byKey(key intent.Key, amount uint64) intent.Intent {
	i := c.payment(c.seller, amount)
	i.Signer = &key

	return i
}

// offer pools the ask that buy buys.
func (c *crowd) offer(from int, item string, quantity, price uint64) {
	c.ask = c.take(from, intent.Intent{Kind: intent.Ask, Mint: c.mint(0), Item: item, Quantity: quantity, Amount: price})
}

func (c *crowd) buy(price uint64) intent.Intent {
	return intent.Intent{Kind: intent.Buy, Mint: c.mint(0), Amount: price, Ask: new(c.ask)}
}

// sellSword settles a sale of the sword to the honest payer.
func (c *crowd) sellSword() {
	resting := c.ask
	c.offer(c.seller, c.sword, 0, 1)
	c.take(c.payer, c.buy(1))
	c.height()
	c.ask = resting
}

func (c *crowd) deposit(wallet, mint int) {
	c.emit(ledger.Event{Tag: ledger.EventDeposit, Mint: *c.mint(mint), Entry: uint32(wallet), Amount: 1 << 20})
}

// A reason is one way in which an intent can wait.
type reason struct {
	code intent.Code
	// each is the number of such intents per wallet, if that is not 100.
	each int
	// queued is true if the intents wait in their wallet's queue, which is netted again when the wallet pays.
	queued bool
	// prepare runs once, and draft returns a wallet's nth intent.
	prepare func(c *crowd)
	draft   func(c *crowd, n int) intent.Intent
	// cure lets one of the intents settle. It is nil if nothing can.
	cure func(c *crowd)
}

func reasonsOfPayments() map[string]reason {
	funds := func(c *crowd) { c.deposit(c.first, 0) }
	dated := func(created, expires int64) func(*crowd, int) intent.Intent {
		return func(c *crowd, _ int) intent.Intent {
			i := c.payment(c.seller, 1)
			i.Created = c.now/1000 + created
			i.Expires = c.now/1000 + expires

			return i
		}
	}

	return map[string]reason{
		"unfunded payments": {
			code: intent.Uncovered, queued: true, cure: funds,
			draft: func(c *crowd, _ int) intent.Intent { return c.payment(c.seller, strangersFunds+1) },
		},
		"unfunded payments of two keys": {
			code: intent.Uncovered, queued: true, cure: funds,
			draft: func(c *crowd, n int) intent.Intent {
				if n == 1 {
					return c.byKey(gameKey, strangersFunds+1)
				}

				return c.payment(c.seller, strangersFunds+1)
			},
		},
		"early payments":   {code: intent.NotYetValid, draft: dated(20, 60), cure: func(c *crowd) { c.now += 20_000 }},
		"expired payments": {code: intent.Expired, draft: dated(-20, 0)},
		"payments to nobody": {
			code: intent.NoEntry, cure: func(c *crowd) { c.wallet(0) },
			draft: func(c *crowd, _ int) intent.Intent { return c.payment(int(c.entries), 1) },
		},
		"payments beyond a volume": {
			code:  intent.SessionVolume,
			draft: func(c *crowd, _ int) intent.Intent { return c.byKey(gameKey, sessionVolume+1) },
		},
		"payments without a session": {
			code: intent.UnknownSession, cure: func(c *crowd) { c.take(c.first, c.session(otherKey)) },
			draft: func(c *crowd, _ int) intent.Intent { return c.byKey(otherKey, 1) },
		},
	}
}

func reasonsOfBuys() map[string]reason {
	cheap := func(c *crowd, _ int) intent.Intent { return c.buy(1) }
	dear := func(c *crowd) { c.offer(c.seller, c.sword, 0, strangersFunds+1) }

	return map[string]reason{
		"unfunded buys": {
			code: intent.Uncovered, queued: true, prepare: dear, cure: func(c *crowd) { c.deposit(c.first, 0) },
			draft: func(c *crowd, _ int) intent.Intent { return c.buy(strangersFunds + 1) },
		},
		"payments behind a buy": {
			code: intent.Uncovered, queued: true,
			prepare: func(c *crowd) { c.deposit(c.wallet(1), 1) },
			cure: func(c *crowd) {
				c.emit(ledger.Event{Tag: ledger.EventRequest, Mint: *c.mint(1), Entry: c.entries - 1, Amount: 1 << 20})
			},
			draft: func(c *crowd, n int) intent.Intent {
				if n > 0 {
					return c.payment(c.seller, 1)
				}

				c.offer(int(c.entries-1), c.mint(1).String(), 1, strangersFunds+1)

				return c.buy(strangersFunds + 1)
			},
		},
		"buys of another's item": {
			code: intent.NotTheOwner, queued: true, draft: cheap, cure: (*crowd).sellSword,
			prepare: func(c *crowd) { c.offer(c.payer, c.sword, 0, 1) },
		},
		"buys of missing tokens": {
			code: intent.Uncovered, queued: true, draft: cheap, cure: func(c *crowd) { c.deposit(c.first, 1) },
			prepare: func(c *crowd) { c.offer(c.first, c.mint(1).String(), 1, 1) },
		},
		"buys of a superseded ask": {
			code: intent.AskTaken, draft: cheap,
			prepare: func(c *crowd) {
				c.offer(c.seller, c.sword, 0, 1)
				c.sellSword()
			},
		},
		"buys of an evicted ask": {
			code: intent.UnknownAsk, draft: cheap,
			prepare: func(c *crowd) {
				c.offer(c.seller, c.sword, 0, 1)
				c.pool.Forget([]intent.ID{c.ask})
				c.nonces[[2]intent.Key{walletKey(c.seller), walletKey(c.seller)}]--
			},
			cure: func(c *crowd) { c.offer(c.seller, c.sword, 0, 1) },
		},
	}
}

func reasonsOfBids() map[string]reason {
	// bids returns the drafts of buys that share one ask per bidder.
	bids := func(price uint64) func(*crowd, int) intent.Intent {
		return func(c *crowd, n int) intent.Intent {
			if n == 0 {
				c.ask = c.take(c.seller, intent.Intent{
					Kind: intent.Ask, Mint: c.mint(0), Item: c.sword, Amount: price,
					To: new(walletKey(c.first + c.pool.Stats().Asks)), Memo: fmt.Sprint(ledger.BidMemo, c.now/1000, " lot"),
				})
			}

			return c.buy(price)
		}
	}

	return map[string]reason{
		"uncovered bids": {
			code: intent.Uncovered, queued: true, draft: bids(strangersFunds + 1),
			cure: func(c *crowd) { c.deposit(c.first, 0) },
		},
		"ended bids": {code: intent.AskTaken, prepare: (*crowd).sellSword, draft: bids(1)},
	}
}

func reasonsOfOtherKinds() map[string]reason {
	always := func(i intent.Intent) func(*crowd, int) intent.Intent {
		return func(*crowd, int) intent.Intent { return i }
	}

	return map[string]reason{
		"asks": {draft: func(c *crowd, _ int) intent.Intent {
			return intent.Intent{Kind: intent.Ask, Mint: c.mint(0), Item: c.sword, Amount: 1}
		}},
		"copies of a session": {
			code: intent.SessionExists, draft: func(c *crowd, _ int) intent.Intent { return c.session(gameKey) },
		},
		"superseded sessions": {
			code: intent.SessionExpired, draft: func(c *crowd, _ int) intent.Intent { return c.session(otherKey) },
			prepare: func(c *crowd) {
				for w := c.first; w < int(c.entries); w++ {
					revoked := ledger.Cutoff{Ended: ledger.Stamp{Created: c.now/1000 + 1}}
					c.stored[ledger.Subject{Wallet: walletKey(w), Key: otherKey}] = revoked
				}
			},
		},
		"too many sessions": {
			code: intent.TooManySessions, cure: func(c *crowd) { c.now += 600_000 },
			draft: func(c *crowd, n int) intent.Intent { return c.session(intent.Key{1, byte(n)}) },
		},
		"too many items": {
			code: intent.TooLarge, prepare: func(c *crowd) { c.file.Params.MaxItems = 0 },
			draft: always(intent.Intent{Kind: intent.Issue, To: &otherKey, Item: otherKey.String() + "/axe"}),
		},
		"forbidden cancels": {
			code: intent.ActionNotAllowed, each: 50, draft: always(intent.Intent{Kind: intent.Cancel, Signer: &gameKey}),
			cure: func(c *crowd) { c.emit(c.delegation(c.first, gameKey, 7, 1)) },
		},
		"revokes without a session": {
			code: intent.UnknownSession, each: 10, draft: always(intent.Intent{Kind: intent.Revoke, To: &otherKey}),
			cure: func(c *crowd) { c.take(c.first, c.session(otherKey)) },
		},
	}
}

// newCrowd pools a number of intents that wait for a reason, and returns their ids.
func newCrowd(t testing.TB, r reason, size int) (*crowd, map[intent.ID]bool) {
	return crowdOn(newRig(t, nil), r, size)
}

func crowdOn(w *rig, r reason, size int) (*crowd, map[intent.ID]bool) {
	each := cmp.Or(r.each, 100)

	c := &crowd{meter: meterOf(w)}
	c.seller = c.wallet(1)
	c.payer = c.wallet(1 << 40)
	c.first = c.wallets(size/each, strangersFunds)

	var sessions []ledger.Event
	for w := c.first; w < int(c.entries); w++ {
		sessions = append(sessions, c.delegation(w, gameKey, ledger.ActionBits([]intent.Action{"pay"}), sessionVolume))
	}

	c.emit(sessions...)
	c.sword = c.item(c.seller)

	if r.prepare != nil {
		r.prepare(c)
	}

	c.pool.SetGate(laxGate{fundsGate{c.op}})

	ids := map[intent.ID]bool{}
	for n := range size {
		ids[c.take(c.first+n/each, r.draft(c, n%each))] = true
	}

	return c, ids
}

// busyRound takes an honest payment and, if the reason allows it, one of a stranger's key. It returns the work.
func (c *crowd) busyRound(r reason, round func()) work {
	c.work = work{}
	c.take(c.payer, c.payment(c.seller, 1))

	if !r.queued {
		c.take(c.first, c.byKey(gameKey, 1))
	}

	round()

	return c.work
}

func TestWorkDoesNotGrowWithWhatRests(t *testing.T) {
	const few, many = 200, 20_000

	all := []map[string]reason{reasonsOfPayments(), reasonsOfBuys(), reasonsOfBids(), reasonsOfOtherKinds()}
	for _, reasons := range all {
		for name, r := range reasons {
			t.Run(fmt.Sprint(few, " ", name), func(t *testing.T) { checkRest(t, r, few) })
			t.Run(fmt.Sprint(many, " ", name), func(t *testing.T) {
				needs.Time(t)
				checkRest(t, r, many)
			})
		}
	}
}

func checkRest(t *testing.T, r reason, size int) {
	const (
		// warmUp exceeds the heights after which the pool parks a wallet in doubt, also in a backlog.
		warmUp = 40
		// checkedAsks is how many resting asks a selection checks in turn.
		checkedAsks = 256
	)

	c, ids := newCrowd(t, r, size)
	for range warmUp {
		c.busyRound(r, c.height)
	}

	pooled := c.pool.All()
	if len(pooled) < size*3/4 || !slices.ContainsFunc(pooled, func(e mempool.Entry) bool { return e.Code == r.code }) {
		t.Fatalf("got %d pooled intents, want about %d with the reason %q", len(pooled), size, r.code)
	}

	want := work{netted: 2, cutoffs: 1}
	if r.queued {
		want = work{netted: 1}
	}

	want.netted += min(c.pool.Stats().Asks, checkedAsks)
	if got := c.busyRound(r, c.height); got != want {
		t.Errorf("a height: got the work %+v, want %+v", got, want)
	}

	for range 3 {
		if got := c.busyRound(r, c.slice); got != want {
			t.Errorf("a slice: got the work %+v, want %+v", got, want)
		}
	}

	c.void()

	if r.cure == nil {
		return
	}

	c.settled = nil
	r.cure(c)
	c.height()
	c.height()

	if !slices.ContainsFunc(c.settled, func(id intent.ID) bool { return ids[id] }) {
		t.Error("after the cause has gone: got none of them settled, want some")
	}
}

// With a window, selections are ahead of the clock, unless the height falls back to a free header.
func TestAnEarlierSelectionTakesWhatALaterOneFoundExpired(t *testing.T) {
	m := newMeter(t)
	id := m.take(m.wallet(10), m.payment(0, 1))

	m.now += 3_600_000
	m.height()
	m.now -= 3_600_000
	m.height()

	if !slices.Contains(m.settled, id) {
		t.Error("got the payment left out, want it settled")
	}
}

// A merge skips a key that has only spent, but must notice each move for which its session runs short.
func TestAMoveThatItsSessionHasOutgrownIsSuperseded(t *testing.T) {
	for _, arrives := range []int{0, 1} {
		r := reasonsOfPayments()["expired payments"]
		c, _ := newCrowd(t, r, 100)

		var id intent.ID

		for height := range 20 {
			if height == arrives {
				large := c.byKey(gameKey, sessionVolume-10)
				large.Nonce = 500
				id = c.take(c.first, large)
			}

			c.busyRound(r, c.height)
		}

		if got := c.stored[ledger.Subject{Wallet: walletKey(c.first), Key: gameKey}].Intents; !slices.Contains(got, id) {
			t.Errorf("pooled at height %d: got the superseded intents %v, want %v", arrives, got, id)
		}
	}
}

// Whatever the pool leaves out, a leader that nets everything would neither take nor drop.
func TestThePoolLeavesOutOnlyWhatMustWait(t *testing.T) {
	for seed := range testseed.Range(t, 0, 20) {
		m := &history{rig: newRig(t, nil), r: rand.New(rand.NewPCG(seed, 8)), sales: seed%2 == 0, late: func() {}}
		m.wallets(historyWallets-1, 3)

		for step := range 200 {
			m.step()
			m.pass(0)

			all := m.everything()
			offered := m.pool.Proposable(m.now)
			naive := m.naive(all, step)

			needed := naive.Taken
			for _, s := range naive.Pending {
				if s.Permanent && s.Code == intent.NonceUsed {
					needed = append(needed, s.Place)
				}
			}

			isLucky := func(k int) bool { return !slices.Contains(offered, all[k]) && hasLostAnAsk(naive, all, k) }
			if slices.ContainsFunc(naive.Taken, isLucky) {
				continue
			}

			for _, k := range needed {
				if !slices.Contains(offered, all[k]) {
					t.Fatalf("seed %d, step %d: got a %s left out, want it offered", seed, step, all[k].Signed.Kind)
				}
			}
		}
	}
}

// hasLostAnAsk reports whether the seed has given an ask to a rival of a buy by the wallet of candidate k. With another
// seed, that buy can hold up the wallet's later payments, so the pool may leave them out.
func hasLostAnAsk(sel *ledger.Selection, all []ledger.Candidate, k int) bool {
	return slices.ContainsFunc(sel.Pending, func(s ledger.Skipped) bool {
		return s.Code == intent.AskTaken && all[s.Place].Signed.From == all[k].Signed.From
	})
}

func TestAWalletsPendingSessionsAreBounded(t *testing.T) {
	r := reasonsOfOtherKinds()["too many sessions"]
	r.each = mempool.MaxSessionsPerWallet
	c, _ := newCrowd(t, r, r.each)

	_, err := c.add(c.first, c.session(otherKey))
	if e, ok := errors.AsType[*intent.Error](err); !ok || e.Code != intent.PoolFull {
		t.Fatalf("one more session: got %v, want %s", err, intent.PoolFull)
	}

	c.take(c.first, c.payment(c.seller, 1))
	c.pool.Forget([]intent.ID{c.pool.Waiting(walletKey(c.first))[0].ID})
	c.take(c.first, c.session(otherKey))
}

// A dry run's verdicts can reach the pool after the session that outdates them.
func TestARevokeDoesNotRestOnAnOutdatedVerdict(t *testing.T) {
	c, revokes := newCrowd(t, reasonsOfOtherKinds()["revokes without a session"], 10)
	version := c.pool.Version()
	run, err := c.x.DryRun(c.op)
	c.must(err)

	c.emit(c.delegation(c.first, otherKey, 7, 1))
	c.explain(run.Pending, nil)
	c.pool.Park(run.Pending, version)
	c.height()

	if len(c.settled) != len(revokes) {
		t.Errorf("got %d settled revokes, want %d", len(c.settled), len(revokes))
	}
}
