package batch_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/mempool"
)

// A history is a seeded sequence of intents of all kinds, events, dry runs and heights.
type history struct {
	*rig
	r     *rand.Rand
	sales bool
	items []string
	asks  []intent.ID
	late  func()
}

const historyWallets = 6

func (m *history) everything() (list []ledger.Candidate) {
	all := m.pool.All()
	slices.SortFunc(all, func(a, b mempool.Entry) int {
		return cmp.Or(a.Bundles[0].Index-b.Bundles[0].Index, cmp.Compare(a.Bundles[0].Bundle, b.Bundles[0].Bundle))
	})
	for _, e := range all {
		if e.ReservedBy == 0 {
			list = append(list, ledger.Candidate{ID: e.ID, Signed: e.Signed, Size: e.Size,
				Bundle: e.Bundles[0].Bundle, Index: e.Bundles[0].Index})
		}
	}
	return list
}

func (m *history) naive(list []ledger.Candidate, seed int) *ledger.Selection {
	sel, err := m.op.Select(list, ledger.SelectParams{Time: m.now / 1000, Seed: m.seed(seed)})
	m.must(err)
	return sel
}

func (m *history) dryRun() (int, func()) {
	m.dirty = false
	version := m.pool.Version()
	run, err := m.x.DryRun(m.op)
	m.must(err)
	return run.Selectable, func() { m.explain(run.Pending, run.Taken); m.pool.Park(run.Pending, version) }
}

func (m *history) pass(ms int64) {
	m.now += ms
	if m.pool.UnparkDue(m.now/1000) || m.recheck != 0 && m.now/1000 >= m.recheck {
		m.recheck, m.dirty = 0, true
	}
	var ids []intent.ID
	for _, e := range m.pool.Expiring(0, m.op.MinTime()+1) {
		ids = append(ids, e.ID)
	}
	m.pool.Forget(ids)
	m.dirty = m.dirty || len(ids) > 0
}

func (m *history) step() {
	r := m.r
	from, mint, amount := r.IntN(historyWallets), r.IntN(2), uint64(1+r.IntN(5))
	to := walletKey((from + 1 + r.IntN(historyWallets-1)) % historyWallets)
	key := intent.Key{90 + byte(r.IntN(2))}
	i := intent.Intent{Mint: m.mint(mint), Amount: amount}
	if r.IntN(4) == 0 {
		i.Expires = m.now/1000 + 3 + int64(r.IntN(6))
	}

	if r.IntN(10) == 0 {
		i.Created = m.now/1000 + 2
	}
	if r.IntN(5) == 0 {
		i.Nonce = uint64(1 + r.IntN(12))
	}
	signer := &key
	if r.IntN(4) != 0 {
		signer = nil
	}

	switch n := r.IntN(30); {
	case n < 10:
		i.Kind, i.To, i.Signer = intent.Pay, &to, signer
	case n < 14:
		m.emit(m.drawEvent(n, from, mint, amount, key))
	case n == 14:
		i.Kind, i.Mint, i.Amount, i.Nonce, i.Signer = intent.Cancel, nil, 0, uint64(1+r.IntN(8)), signer
	case n == 15 && r.IntN(2) == 0:
		i.Kind, i.Mint, i.Amount, i.To = intent.Revoke, nil, 0, &key
	case n == 15:
		i.Kind, i.Amount, i.To, i.MaxVolume, i.Actions = intent.Session, 0, &key, 2*amount, []intent.Action{"buy",
			"cancel", "pay"}
	case n == 16:
		m.pass(int64(r.IntN(1500)))
	case n < 20: // a dry run whose result reaches the loop later
		m.late()

		_, m.late = m.dryRun()
	case n == 20 || n == 21:
		m.leadHeight()
	case n == 22:
		m.followHeight()
	case !m.sales:
		i.Kind, i.To = intent.Pay, &to
	case n == 23:
		i.Kind, i.Mint, i.Amount, i.To, i.Item = intent.Issue, nil, 0, &to, fmt.Sprint(walletKey(from), "/", r.IntN(2))

		m.items = append(m.items, i.Item)
	case n < 27:
		i.Kind, i.Item, i.Quantity = intent.Ask, m.mint(1-mint).String(), uint64(1+r.IntN(4))
		if len(m.items) > 0 && r.IntN(2) == 0 {
			i.Item, i.Quantity = m.items[r.IntN(len(m.items))], 0
		}
	case len(m.asks) > 0:
		id := m.asks[r.IntN(len(m.asks))]
		if ask, ok := m.pool.FindAsk(id); ok {
			i.Kind, i.Ask, i.Mint, i.Amount, i.Signer = intent.Buy, &id, ask.Mint, ask.Amount, signer
		}
	}

	if i.Kind != "" {
		if id, err := m.add(from, i); err == nil && i.Kind == intent.Ask {
			m.asks = append(m.asks, id)
		}
	}
}

// drawEvent returns an event of the vault about a wallet's entry, for a draw n of 10 to 13.
func (m *history) drawEvent(n, from, mint int, amount uint64, key intent.Key) ledger.Event {
	e := ledger.Event{Mint: *m.mint(mint), Entry: uint32(from)}

	switch {
	case n < 12:
		e.Tag, e.Amount = ledger.EventDeposit, amount
	case n == 13:
		e.Tag = ledger.EventDelegated
		e.Delegation = ledger.Delegation{Key: key, Actions: uint8(7 * min(1, m.r.IntN(5))), Volume: 2 * amount,
			End: uint64(m.now/1000) + uint64(2+m.r.IntN(60))}
	case m.r.IntN(2) == 0:
		e.Tag, e.Amount = ledger.EventRequest, amount
	default:
		e.Tag = ledger.EventCancel
	}
	return e
}

// leadHeight proposes a height, which the chain settles or now and then undoes.
func (m *history) leadHeight() {
	m.late()
	m.late = func() {}

	switch sel, res := m.lead(); {
	case res == nil:
	case m.r.IntN(4) == 0:
		m.pool.Reserve(res.Accepted, res.Height(), m.now)
		m.gen++
		m.emit(ledger.Event{Tag: ledger.EventDropped, Height: res.Height(), Generation: m.gen})
		m.pool.Release(res.Height())
	default:
		m.settle(sel, res)
	}
}

// followHeight settles the height of another leader, who has some of the intents.
func (m *history) followHeight() {
	some := slices.DeleteFunc(m.everything(), func(ledger.Candidate) bool { return m.r.IntN(2) == 0 })
	if sel := m.naive(some, 1); len(sel.Taken) > 0 {
		m.late = func() {} // the round's workers end with it
		m.settle(sel, m.both(sel))
	}
}

// invariants holds the pool's counts against a walk over it.
func (m *history) invariants() {
	want, payers := mempool.Stats{BurstBegan: m.pool.Stats().BurstBegan}, map[intent.Key]bool{}
	for _, e := range m.pool.All() {
		payers[e.Signed.From] = true
		want.Payers = len(payers)
		want.Intents, want.Bytes = want.Intents+1, want.Bytes+int64(e.Size)
		if e.ReservedBy != 0 {
			continue
		}
		if want.Free++; e.Signed.Kind == intent.Ask {
			want.Asks++
		} else if want.Oldest == 0 || e.Received < want.Oldest {
			want.Oldest = e.Received
		}
	}

	if got := m.pool.Stats(); got != want {
		m.t.Fatalf("got the stats %+v, want %+v", got, want)
	}
	if got := len(m.pool.FirstTurns(m.now, 1000)); got != want.Free {
		m.t.Fatalf("got %d intents in the lines, want the %d free ones", got, want.Free)
	}
}

// drain runs the node as the engine does, which nets only when something has changed, until it has
// been quiet for four seconds.
func (m *history) drain() {
	m.late()
	m.dirty = true
	for quiet := 0; quiet < 16; m.pass(250) {
		if quiet++; !m.dirty {
			continue
		}

		n, done := m.dryRun()
		if done(); n > 0 {
			if sel, res := m.lead(); res != nil {
				m.settle(sel, res)
				quiet = 0
			}
		}
		if m.recheck != 0 && m.recheck < m.now/1000+100 || m.dirty {
			quiet = 0
		}
	}
}

// Each batch executes alike at a member without a cache, and the pool's counts hold. When the node has
// come to rest, a naive leader that nets the whole pool finds nothing either.
func TestPoolAndSelectionAgreeWithANaiveLeader(t *testing.T) {
	for seed := range testseed.Range(t, 0, 100) {
		r := rand.New(rand.NewPCG(seed, 7))
		w := newRig(t, func(f *network.File) {
			f.FeeBps = []uint64{0, 3400}[r.IntN(2)]
			f.Params.MaxIntents, f.Params.MaxWallets = []int{2, 3, 5, 100}[r.IntN(4)], []int{5, 3000}[r.IntN(2)]
		})
		w.wallets(historyWallets-1, 3)
		m := &history{rig: w, r: r, sales: seed%4 != 0, late: func() {}}
		for range 40 + r.IntN(160) {
			m.step()
			m.invariants()
		}
		m.drain()

		m.pool.UnparkAll()
		all, hidden := m.pool.Proposable(m.now), true
		if got, want := len(all), len(m.everything()); got != want {
			t.Fatalf("seed %d: got %d proposable intents, want %d", seed, got, want)
		}
		for n := range 8 {
			hidden = hidden && len(m.naive(all, n).Taken) > 0
		}
		if hidden {
			t.Errorf("seed %d: got a node at rest, want the batch that the whole pool has under every rank", seed)
		}
	}
}
