package ledger

import (
	"errors"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/geometry"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/network"
)

// scatteredWorld has funded wallets, each alone on a page of the vault program. It has no fees, and cannot settle.
func scatteredWorld(t *testing.T, wallets int, change func(*network.Params)) *world {
	f := testFile()
	f.FeeBps = 0
	change(&f.Params)

	w := newWorld(t, f)

	for k := range wallets {
		entry := uint32(k+1) * PageEntries
		w.emit(Event{Tag: EventOpen, Mint: f.Mints[0].Mint, Entry: entry, Owner: keyOf("wallet", k)})
		w.emit(Event{Tag: EventDeposit, Mint: f.Mints[0].Mint, Entry: entry, Amount: 10})
	}

	return w
}

// payInPairs returns payments of which no two have a wallet in common.
func (w *world) payInPairs(payments int) (list []BatchIntent) {
	for k := range payments {
		list = append(list, w.pay(keyOf("wallet", 2*k), keyOf("wallet", 2*k+1), 1))
	}

	return list
}

// smallWorld has 20 funded wallets and no fees. Wallet k has entry k+1 in both mints, and a page has two entries.
func smallWorld(t *testing.T, accounts int) *world {
	f := testFile()
	f.FeeBps = 0
	f.Geometry = &geometry.Vault{PageEntries: 2, ChunkPages: 1, Accounts: accounts}

	w := newWorld(t, f)

	for k := range 20 {
		w.fund(keyOf("wallet", k), 0, 10_000)
		w.fund(keyOf("wallet", k), 1, 10_000)
	}

	return w
}

// ownerOf returns the wallet of an entry of a small world.
func ownerOf(entry int) intent.Key { return keyOf("wallet", entry-1) }

func (w *world) payEntries(from, to int) BatchIntent { return w.pay(ownerOf(from), ownerOf(to), 1000) }

func TestScatteredEntriesStayWithinTheVaultsChunks(t *testing.T) {
	needs.Time(t)
	t.Parallel()

	const payments = MaxChunks*MaxPages/2 + 1

	w := scatteredWorld(t, 2*payments, func(p *network.Params) { p.MaxWallets = network.MaxWalletsLimit })
	list := w.payInPairs(payments)
	o := w.opening()

	if _, err := o.Execute(w.input(list...)); !errors.Is(err, ErrBatch) {
		t.Fatalf("a batch on %d pages: got %v, want ErrBatch", 2*payments, err)
	}

	sel, err := o.Select(candidates(list), SelectParams{Time: w.state.Time() + 1})
	w.must(err)

	const want = network.MaxVaultAccounts / 2
	if got := len(sel.Taken); got != want {
		t.Errorf("the leader takes %d payments, want %d", got, want)
	}

	_, err = o.Execute(w.input(sel.Intents...))
	w.must(err)
}

func TestWhatCountsAsAPageOrAnItem(t *testing.T) {
	sale := func(w *world) []BatchIntent {
		w.depositItem(keyOf("item", 0), ownerOf(2))
		ask := w.ask(ownerOf(2), DepositedItem(keyOf("item", 0)), 5)

		return []BatchIntent{ask, w.buy(ownerOf(4), ask)}
	}
	goods := func(w *world) []BatchIntent {
		mints := w.file.Mints
		ask := w.intent(intent.Intent{
			Kind: intent.Ask, From: ownerOf(2), Mint: &mints[0].Mint, Amount: 5, Item: mints[1].Mint.String(), Quantity: 1,
		})

		return []BatchIntent{ask, w.buy(ownerOf(4), ask)}
	}

	for name, c := range map[string]struct {
		batch func(*world) []BatchIntent
		want  int
	}{
		"a page with a debit and a credit counts once": {func(w *world) []BatchIntent {
			return []BatchIntent{w.payEntries(2, 4), w.payEntries(5, 3)}
		}, 2},
		"changes that cancel out do not count": {func(w *world) []BatchIntent {
			return []BatchIntent{w.payEntries(2, 4), w.payEntries(4, 6)}
		}, 2},
		"the fee owner's page counts": {func(w *world) []BatchIntent {
			w.file.FeeBps = 10
			w.net.FeeBps = 10

			return []BatchIntent{w.payEntries(2, 4)}
		}, 3},
		"a deposited item counts": {sale, 3},
		"a page counts per purse": {goods, 4},
	} {
		t.Run(name, func(t *testing.T) {
			w := smallWorld(t, c.want)
			list := c.batch(w)

			_, err := w.opening().Execute(w.input(list...))
			w.must(err)

			if got := len(w.choose(list, SelectParams{}).Taken); got != len(list) {
				t.Errorf("at the bound: the leader takes %d intents, want %d", got, len(list))
			}

			w.file.Geometry.Accounts--

			if _, err := w.opening().Execute(w.input(list...)); !errors.Is(err, ErrBatch) {
				t.Errorf("above the bound: got %v, want ErrBatch", err)
			}

			if got := len(w.choose(list, SelectParams{}).Taken); got != 0 {
				t.Errorf("above the bound: the leader takes %d intents, want 0", got)
			}
		})
	}
}

func TestTheSettlersPagesDoNotCount(t *testing.T) {
	f := testFile()
	f.Params.SettlerBps = network.MaxFeeBps / 2
	f.Geometry = &geometry.Vault{PageEntries: 1, ChunkPages: 1, Accounts: 3}

	w := newWorld(t, f)
	for entry := 1; entry <= 3; entry++ {
		w.fund(ownerOf(entry), 0, 1_000_000)
	}

	w.settlers = []intent.Key{ownerOf(3)}
	w.run(w.payEntries(1, 2))

	if got := len(w.run(w.pay(ownerOf(1), ownerOf(2), 100_000)).Deltas); got != 4 {
		t.Errorf("got %d changes, want those of payer, payee, fee owner and settler", got)
	}
}

func TestABatchWithinTheDefaultOfMaxWalletsIsValidOnAnyPages(t *testing.T) {
	t.Parallel()

	w := scatteredWorld(t, network.MaxWallets, func(*network.Params) {})

	r, err := w.opening().Execute(w.input(w.payInPairs(network.MaxWallets / 2)...))
	w.must(err)

	if len(r.Deltas) != network.MaxWallets {
		t.Errorf("got %d changes, want %d", len(r.Deltas), network.MaxWallets)
	}
}

// Payments that cancel out touch more pages than a batch may change.
func TestPagesDoNotLimitASelectionWithinTheDefaultOfMaxWallets(t *testing.T) {
	t.Parallel()

	const pairs = network.MaxVaultAccounts/2 + 100

	w := scatteredWorld(t, 2*pairs, func(p *network.Params) { p.MaxIntents = 2 * pairs })
	list := w.payInPairs(pairs)

	for k := range pairs {
		list = append(list, w.pay(keyOf("wallet", 2*k+1), keyOf("wallet", 2*k), 1))
	}

	list = append(list, w.payInPairs(1)...) // It is one too many.

	if got := len(w.choose(list, SelectParams{}).Taken); got != 2*pairs {
		t.Errorf("the leader takes %d payments, want %d", got, 2*pairs)
	}
}

func TestALeaderFillsThePagesThatItHas(t *testing.T) {
	w := smallWorld(t, 3)
	first := w.payEntries(2, 4)
	tooWide := w.payEntries(6, 8)
	onOnePage := w.payEntries(10, 11)
	onKnownPages := w.payEntries(3, 5)

	sel := w.choose([]BatchIntent{first, tooWide, onOnePage, onKnownPages}, SelectParams{})
	if want := []int{0, 2, 3}; !slices.Equal(sel.Taken, want) {
		t.Fatalf("got candidates %v, want %v", sel.Taken, want)
	}

	if got := sel.Pending[0]; got.Code != intent.Deferred || got.Permanent || got.Unfunded {
		t.Errorf("the payment that waits: got %+v, want it deferred", got)
	}
}

func TestPagesCountForTheUnion(t *testing.T) {
	w := smallWorld(t, 8)
	g := w.grow()

	for page := 1; page <= 8; page++ {
		g.takes(w.payEntries(2*page, 2*page+1))

		if got := g.union.HalfFull(); got != (page >= 4) {
			t.Errorf("half full at %d of 8 pages: got %t, want %t", page, got, !got)
		}

		if got := g.union.Full(); got != (page >= 7) {
			t.Errorf("full at %d of 8 pages: got %t, want %t", page, got, !got)
		}
	}

	ninth := w.payEntries(18, 19)
	g.skips(intent.Deferred, ninth)

	if _, err := g.extend(w.opening(), g.forced(w.opening(), ninth)); !errors.Is(err, ErrBatch) {
		t.Errorf("a slice with a ninth page: got %v, want ErrBatch", err)
	}
}

func TestASliceDoesNotCountAPageOfItsUnionAgain(t *testing.T) {
	w := smallWorld(t, 2)
	g := w.grow()
	g.takes(w.payEntries(2, 4))

	onKnownPages := w.payEntries(3, 5)
	g.leads([]BatchIntent{w.payEntries(6, 7), onKnownPages}, onKnownPages)
}

// newSmallPlay draws a play whose wallets reach the bound on pages and items.
func newSmallPlay(t *testing.T, r *rapid.T) *play {
	p := newPlay(t, r)
	p.file.Geometry = &geometry.Vault{
		PageEntries: uint32(1 + p.n("entries of a page", 2)), ChunkPages: 1, Accounts: 2 + p.n("pages and items", 5),
	}

	return p
}

func TestMembersAcceptWhatALeaderSelectsAtTheBoundOnPages(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		p := newSmallPlay(t, r)
		p.chainEvents()

		sel := p.choose(p.pool(), SelectParams{MaxDeltas: p.n("max wallets", 12)})
		if len(sel.Taken) > 0 {
			p.run(sel.Intents...)
		}

		for range 1 + p.n("heights", 2) {
			p.window()
		}
	})
}

func TestABatchChangesNoMorePagesAndItemsThanBalancesAndItems(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		p := newSmallPlay(t, r)
		p.file.Geometry.Accounts = network.MaxVaultAccounts
		p.chainEvents()

		ev := p.choose(p.pool(), SelectParams{}).evaluation
		got := ev.footprint().size()
		most := ev.changes()

		if got > most {
			r.Fatalf("got %d pages and items, want at most the %d changes", got, most)
		}
	})
}
