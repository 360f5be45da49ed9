package node

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/gossip"
	"github.com/phantom-paradox/paradox/wire"
)

// TestEventsFromPeers: a node gets the vault's events of another over sync/1, from any number on, and none that are not there.
func TestEventsFromPeers(t *testing.T) {
	c := newCluster(t, 2)
	for i := range 3 {
		c.wallet(i, 5)
	}
	c.start(0)
	c.start(1)
	c.seen()
	head, _ := c.nodes[0].vault.Head()
	want, err := c.nodes[0].vault.Events(2, head.Number)
	if err != nil {
		t.Fatal(err)
	}

	var got []ledger.Event
	take := func(page []ledger.Event) error { got = append(got, page...); return nil }
	ask := func(to uint64) error {
		got = nil
		return c.nodes[1].peers.Events(context.Background(), 2, to, take)
	}
	c.wait("the nodes know each other", func() bool { return ask(head.Number) == nil })
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("got events %+v, want %+v", got, want)
	}

	if err := ask(head.Number + 1); !errors.Is(err, gossip.ErrNoEvents) {
		t.Fatalf("an event that is not there: got %v, want %v", err, gossip.ErrNoEvents)
	}
	refusal := errors.New("no")
	err = c.nodes[1].peers.Events(context.Background(), 2, head.Number, func([]ledger.Event) error { return refusal })
	if !errors.Is(err, gossip.ErrNoEvents) {
		t.Fatalf("a page that was refused: got %v, want %v", err, gossip.ErrNoEvents)
	}
}

// TestASaleOfGoodsHasTwoEntries: the history of both wallets has the money and the goods of a sale, each with the balance of its mint.
func TestASaleOfGoodsHasTwoEntries(t *testing.T) {
	gem := publicOf(seedKey("mint", 1))
	c := newClusterWith(t, 1, func(f *network.File) { f.Mints = append(f.Mints, intent.Mint{Mint: gem, Symbol: "GEM"}) })
	c.start(0)
	buyer, seller := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.vault.Open(gem, buyer.Public)
	c.vault.Deposit(gem, c.vault.Open(gem, seller.Public), 30)
	c.seen()

	cl, usd := c.dial(0), c.file.Mints[0].Mint
	fee := intent.Fee(5000, c.file.FeeBps)
	for range 2 {
		ask := c.hand(cl, c.sign(seller, intent.Intent{Kind: intent.Ask, Mint: &usd, Amount: 5000, Item: gem.String(), Quantity: 4}))[0]
		c.settled(c.hand(cl, c.sign(buyer, intent.Intent{Kind: intent.Buy, Mint: &usd, Amount: 5000, Fee: fee, Ask: &ask})))
		c.seen() // an outcome is recorded before new intents are checked against it
	}

	for _, w := range []struct {
		who, with  *testWallet
		money      string
		goods      string
		usd, gems  uint64 // after both sales
		mostRecent int    // entries of the second sale
	}{{buyer, seller, client.Outward, client.Inward, 1_000_000 - 2*(5000+fee), 8, 2}, {seller, buyer, client.Inward, client.Outward, 10_000, 22, 3}} {
		sale := c.historyInPages(cl, w.who.Public, url.Values{})[:w.mostRecent]
		money, goods := sale[0], sale[1]
		if money.Kind != "buy" { // the ask has the higher place in the batch
			money, goods = sale[1], sale[2]
		}

		if money.Leg != "money" || money.Direction != w.money || *money.Mint != usd || *money.Amount != 5000 || *money.Balance != w.usd || *money.Quantity != 4 {
			t.Errorf("got %+v, want 5000 %s, 4 GEM as its goods, and then a balance of %d", money, w.money, w.usd)
		}

		if goods.Leg != "goods" || goods.Direction != w.goods || *goods.Mint != gem || *goods.Amount != 4 || *goods.Balance != w.gems || *goods.Counterparty != w.with.Public {
			t.Errorf("got %+v, want 4 %s, with %s, and then a balance of %d", goods, w.goods, w.with.Public, w.gems)
		}

		only := c.historyInPages(cl, w.who.Public, url.Values{"mint": {gem.String()}, "direction": {w.goods}, "kind": {"buy"}})
		if len(only) != 2 || *only[0].Balance != w.gems {
			t.Errorf("of GEM alone: got %+v, want two entries, the newest with a balance of %d", only, w.gems)
		}
	}
}

// TestADepositThatNoHeightHasCounted: it has the chain's time, and the height that counts it, which does.
func TestADepositThatNoHeightHasCounted(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)
	a, b := c.wallet(0, 1000), c.wallet(1, 0)
	c.seen()
	cl := c.dial(0)

	deposit := func() client.Happening {
		h, err := cl.History(t.Context(), a.Public, url.Values{"kind": {"deposit"}}, 10, "")
		if err != nil || len(h.History) != 1 {
			t.Fatalf("got %+v, %v, want one deposit", h, err)
		}
		return h.History[0]
	}
	if d := deposit(); d.Due != 1 || d.Time == 0 || d.Height != 0 || *d.Balance != 1000 {
		t.Errorf("before the first height: got %+v, want a time, a balance of 1000, and height 1 as the next", d)
	}

	c.settled(c.hand(cl, c.pay(a, b, 10)))
	c.seen() // the outcome is recorded first
	if d := deposit(); d.Due != 0 || d.Time == 0 || d.Height != 1 {
		t.Errorf("after it: got %+v, want it counted by height 1", d)
	}
}

func TestTheHistoryGrowsOnlyAtItsTop(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)
	payer, mint := consensustest.NewWallet(0), c.file.Mints[0].Mint
	entry := c.vault.Open(mint, payer.Public)
	c.vault.Deposit(mint, entry, 1000)
	payee := c.wallet(1, 0)
	c.seen()

	// Events arrive between the cut of height 1 and its settlement, more of them than one step of the walk.
	c.vault.Refuse(true)
	ids := c.take(0, c.pay(payer, payee, 10))
	c.wait("height 1 is decided", func() bool { return c.nodes[0].status.Status().Provisional })
	c.vault.Deposit(mint, entry, 1)
	for range 300 {
		c.vault.Deposit(mint, entry+1, 5)
	}
	c.vault.Deposit(mint, entry, 2)
	c.halt(0)
	c.vault.Refuse(false)
	c.start(0)
	c.settled(ids)
	c.seen()

	var got []uint64
	for _, x := range c.historyInPages(c.dial(0), payer.Public, nil) {
		if x.Amount != nil {
			got = append(got, *x.Amount)
		}
	}
	if want := []uint64{10, 2, 1, 1000}; !slices.Equal(got, want) {
		t.Errorf("got the amounts %v, want %v", got, want)
	}
}

// TestAClosedEntryStaysInTheHistory: a wallet closes its entry and opens another. Its history has both from beginning to end, with the balances that it had,
// and the statements of the heights before still add up.
func TestAClosedEntryStaysInTheHistory(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 1000)
	c.seen()
	cl, mint := c.dial(0), c.file.Mints[0].Mint
	c.settled(c.take(0, c.pay(a, b, 5000)))
	c.seen()
	e, _, err := c.nodes[0].backend.Engine.Status().State.Account(a.Public, mint)
	if err != nil {
		t.Fatal(err)
	}

	c.vault.Close(mint, e.Number, e.Balance)
	c.seen()

	closing := func() client.Happening {
		h, err := cl.History(t.Context(), a.Public, url.Values{"kind": {"close"}}, 10, "") // once: until a height counts it, its time is an estimate
		if err != nil || len(h.History) != 1 || h.History[0].Entry == nil || *h.History[0].Entry != e.Number || h.History[0].Balance == nil {
			t.Fatalf("got %+v, %v, want the end of entry %d, with a balance", h, err, e.Number)
		}
		return h.History[0]
	}
	if x := closing(); x.Due != 2 || *x.Balance != 0 {
		t.Errorf("before a height counts it: got %+v, want height 2 as the next, and a balance of 0", x)
	}

	c.vault.Deposit(mint, c.vault.Open(mint, a.Public), 70)
	c.seen()
	c.settled(c.take(0, c.pay(b, a, 30)))
	c.seen()
	if x := closing(); x.Height != 2 {
		t.Errorf("afterwards: got %+v, want it counted by height 2", x)
	}
	c.hasPast(cl, a.Public, e.Balance)
}

// hasPast expects the history and the statements of a wallet that had a balance, closed its entry, opened one with 70, and got 30.
func (c *cluster) hasPast(cl *client.Client, wallet intent.Key, had uint64) {
	c.t.Helper()
	var got []string
	for _, x := range c.historyInPages(cl, wallet, url.Values{}) {
		balance := "none"
		if x.Balance != nil {
			balance = strconv.FormatUint(*x.Balance, 10)
		}
		got = append(got, cmp.Or(x.Kind, x.Event)+" "+balance)
	}
	first, last := strconv.FormatUint(had, 10), "70"
	want := []string{"pay 100", "deposit " + last, "open " + last, "close " + last, "withdraw " + last, "request " + last, "pay " + first, "deposit 1000000", "open 1000000"}
	if !slices.Equal(got, want) {
		c.t.Errorf("got %q, want %q", got, want)
	}

	for height, closing := range []uint64{1: had, 2: 100} {
		if height == 0 {
			continue
		}
		s, err := c.nodes[0].backend.Statement(c.t.Context(), uint64(height), wallet, wire.Page{Limit: 50})
		if err != nil || len(s.Balances) != 1 || s.Balances[0].Closing != closing {
			c.t.Errorf("height %d: got the statement %+v, %v, want one that ends with %d", height, s, err, closing)
		}
	}
}

// historyInPages reads a wallet's history by one, two and three entries and at once, and expects the same each time.
func (c *cluster) historyInPages(cl *client.Client, wallet intent.Key, filter url.Values) []client.Happening {
	c.t.Helper()
	whole, err := cl.History(c.t.Context(), wallet, filter, 200, "")
	if err != nil || whole.Next != "" {
		c.t.Fatalf("the history of %s: got %+v, %v, want all on one page", wallet, whole, err)
	}

	for _, limit := range []int{1, 2, 3} {
		got := []client.Happening{}
		for after, pages := "", 0; pages == 0 || after != ""; pages++ {
			page, err := cl.History(c.t.Context(), wallet, filter, limit, after)
			if err != nil || len(page.History) > limit || pages > 2*len(whole.History) {
				c.t.Fatalf("page %d behind %q: got %+v, %v, want at most %d entries", pages, after, page, err, limit)
			}
			got = append(got, page.History...)
			after = page.Next
		}
		if !reflect.DeepEqual(got, whole.History) {
			c.t.Errorf("in pages of %d: got %+v, want %+v", limit, got, whole.History)
		}
	}
	return whole.History
}

// TestWhatASettlerEarns: its history has what each height paid it for landing the one before, in both mints, page by page, and the node's records
// have the sum.
func TestWhatASettlerEarns(t *testing.T) {
	gem := publicOf(seedKey("mint", 1))
	c := newClusterWith(t, 1, func(f *network.File) {
		f.Mints = append(f.Mints, intent.Mint{Mint: gem, Symbol: "GEM"})
		f.FeeBps, f.Params.SettlerBps = 1000, 5000
	})
	c.start(0)
	a, b, settler := c.wallet(0, 1_000_000), c.wallet(1, 0), c.wallet(2, 0)
	for _, w := range []*testWallet{a, b, settler} {
		c.vault.Deposit(gem, c.vault.Open(gem, w.Public), 1000)
	}
	c.vault.LandedBy(settler.Public)
	c.seen()

	inGems := intent.Intent{Kind: intent.Pay, To: &b.Public, Mint: &gem, Amount: 100, Fee: 10}
	for range 3 {
		c.settled(c.take(0, c.pay(a, b, 1000), c.sign(a, inGems)))
		c.seen()
	}

	cl, usd := c.dial(0), c.file.Mints[0].Mint
	list := c.historyInPages(cl, settler.Public, url.Values{"kind": {"landing"}})
	sums := map[intent.Key]uint64{}
	for _, x := range list {
		if x.Event != "landing" || x.Direction != client.Inward || x.Height < 2 || x.Balance == nil {
			t.Errorf("got %+v, want what a height from 2 on paid, and the balance after it", x)
		}
		sums[*x.Mint] += *x.Amount
	}

	for n, mint := range []intent.Key{usd, gem} {
		e, _, err := c.nodes[0].backend.Engine.Status().State.Account(settler.Public, mint)
		if had := uint64(n) * 1000; err != nil || sums[mint] == 0 || e.Balance != had+sums[mint] {
			t.Errorf("mint %s: the history has %d earned, and the balance is %d, %v; want %d more than the balance before", mint, sums[mint], e.Balance, err, sums[mint])
		}
		if got, err := c.nodes[0].backend.Records.Earned(mint, e.Number, 0, 1<<40); err != nil || got != netting.FromUint64(sums[mint]) {
			t.Errorf("mint %s: the records have %s, %v, want %d", mint, got, err, sums[mint])
		}
	}
}
