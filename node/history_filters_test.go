package node

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/node/backend"
	"github.com/phantom-paradox/paradox/wire"
)

// The home has heights with keys, with tables, and with traits too. Between two comparisons it goes back to a release
// that knows no traits, and leaves their index as it is.
func TestAFilterGivesTheFilteredWhole(t *testing.T) {
	t.Parallel()

	testseed.Each(t, 0, 1, func(t *testing.T, seed uint64) {
		d := newDrawnHistory(t, seed)
		d.isKeyed = true
		d.grow(15, 1)
		d.upgrade()

		for _, heights := range []int{260, 20} { // The first fill a run of the index.
			d.lacksTraits = true
			d.grow(15, 1)

			d.lacksTraits = false
			d.settleShares()
			d.grow(heights, heights/20)
			d.settleCrowded()
			d.compareFilters()
		}
	})
}

// settleCrowded settles a height whose tables have pages, with a payment of a wallet to itself.
func (d *drawnHistory) settleCrowded() {
	list := []*intent.Signed{d.payment(d.people[0], d.people[0].Public, "own")}

	for k := range 40 {
		list = append(list, d.payment(d.people[k%3], d.crowd[k%2].Public, fmt.Sprint(k%5)))
	}

	d.settle(list...)
}

// settleShares settles a payment and a sale with shares, each in a height of its own. The buyer has a share too.
func (d *drawnHistory) settleShares() {
	first, second, third := d.people[0], d.people[1], d.people[2]
	d.settle(d.splitOf(first, d.crowd[0].Public, "a", second.Public, third.Public))

	issue := d.issue(first, first.Public, fmt.Sprint("shared", d.now))
	d.settle(issue)

	ask := d.signed(first, intent.Intent{
		Kind: intent.Ask, Item: issue.Item, Mint: &d.mint, Amount: 5000,
		Shares: intent.SortShares([]intent.Share{shareFor(second, 10), shareFor(third, 20)}),
	})
	d.settle(ask, d.signed(second, intent.Intent{Kind: intent.Buy, Ask: new(d.idOf(ask)), Mint: &d.mint, Amount: 5000}))
}

// compareFilters filters by drawn parts of each entry of the people's histories.
func (d *drawnHistory) compareFilters() {
	d.finish()
	defer d.open()

	n := d.run(func(n *Node) { n.life.tasks = []func(context.Context) error{n.engine.Run} })
	indexed := d.backendUpTo(n, d.vault.Cut().Number)

	for _, w := range d.people {
		whole := d.entriesOf(indexed, w.Public, wire.HistoryFilter{})

		for _, x := range whole {
			d.compareFilter(indexed, w.Public, d.filterLike(&x), whole)

			if x.Leg == wire.ShareLeg {
				f := wire.HistoryFilter{Direction: x.Direction, Kind: x.Kind, With: x.Counterparty}
				d.compareFilter(indexed, w.Public, f, whole)
			}
		}
	}
}

func (d *drawnHistory) compareFilter(b *backend.Backend, w intent.Key, f wire.HistoryFilter, whole []wire.Happening) {
	f.Reads = intent.NewestVersion

	// The time of an event whose height the node lacks is a guess, for which a search does not go on.
	isGuessed := func(x wire.Happening) bool { return f.Since != 0 && x.Event != "" && x.Height == 0 }
	isLeftOut := func(x wire.Happening) bool { return isGuessed(x) || !f.Matches(&x) }
	want := slices.DeleteFunc(slices.Clone(whole), isLeftOut)

	got := slices.DeleteFunc(d.entriesOf(b, w, f), isGuessed)
	if !slices.EqualFunc(got, want, func(a, b wire.Happening) bool { return reflect.DeepEqual(a, b) }) {
		d.t.Fatalf("%+v:\ngot  %+v\nwant %+v", f, got, want)
	}
}

func (d *drawnHistory) filterLike(x *wire.Happening) (f wire.HistoryFilter) {
	parts := []func(){
		func() { f.Direction = x.Direction },
		func() { f.Kind = cmp.Or(x.Event, x.Kind) },
		func() { f.Mint = x.Mint },
		func() { f.With = x.Counterparty },
		func() { f.Memo = x.Memo },
		func() { f.Since = x.Time + d.random.Int64N(2) },
		func() { f.Until = x.Time + d.random.Int64N(2) },
	}

	for range 1 + d.random.IntN(4) {
		parts[d.random.IntN(len(parts))]()
	}

	return f
}

func (d *drawnHistory) entriesOf(b *backend.Backend, wallet intent.Key, f wire.HistoryFilter) (all []wire.Happening) {
	for p := (wire.Page{Limit: 1 + d.random.IntN(30)}); ; {
		page, err := b.History(d.t.Context(), wallet, f, p)
		d.must(err)

		all = append(all, page.History...)

		if p.After = page.Next; p.After == "" {
			return all
		}
	}
}

// A shop's few payments lie in heights with many that it has received.
func TestAFilterReadsNoIntentThatItLeavesOut(t *testing.T) {
	h := newOldHome(t, intent.Hash{2})
	shop := h.wallet(0, 1<<40)
	customer := h.wallet(1, 1<<40)

	for range 3 {
		list := []*intent.Signed{h.payment(shop, customer.Public, "refund")}
		for range 250 {
			list = append(list, h.payment(customer, shop.Public, "order"))
		}

		h.settle(list...)
	}

	h.finish()

	n := h.run(withoutThinner)

	for _, f := range []wire.HistoryFilter{{Direction: wire.Outward}, {Memo: "refund"}} {
		page, err := n.backend.History(t.Context(), shop.Public, f, wire.Page{Limit: 10})
		if err != nil || len(page.History) != 3 || page.Next != "" { // A page reads at most 512 intents.
			t.Errorf("%+v: got %+v and %v, want three refunds and no cursor", f, page, err)
		}
	}
}
