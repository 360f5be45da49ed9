package node

import (
	"bufio"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/wire"
)

// marketFunds is what each wallet of a marketplace deposits.
const marketFunds = 1_000_000

// A marketplace is a cluster with five funded wallets. The studio's sword has a royalty of 5%.
type marketplace struct {
	*cluster

	buyer, shop, platform, studio, stranger *testWallet
	sword                                   string
}

func newMarketplace(c *cluster) *marketplace {
	m := &marketplace{cluster: c}
	for n, w := range []**testWallet{&m.buyer, &m.shop, &m.platform, &m.studio, &m.stranger} {
		*w = c.wallet(n, marketFunds)
	}

	m.sword = m.studio.Public.String() + "/sword"

	return m
}

func shareFor(w *testWallet, amount uint64) intent.Share {
	return intent.Share{To: w.Public, Amount: amount}
}

func (c *cluster) split(from, to *testWallet, amount uint64, memo string, shares ...intent.Share) *intent.Signed {
	i := intent.Intent{
		Kind: intent.Pay, To: &to.Public, Mint: &c.file.Mints[0].Mint, Amount: amount, Memo: memo,
		Shares: intent.SortShares(shares),
	}
	i.Fee = intent.Fee(i.Total(), c.file.FeeBps)

	return c.sign(from, i)
}

func (m *marketplace) offer(seller *testWallet, price uint64, shares ...intent.Share) *intent.Signed {
	return m.sign(seller, intent.Intent{
		Kind: intent.Ask, Mint: &m.file.Mints[0].Mint, Amount: price, Item: m.sword, Shares: intent.SortShares(shares),
	})
}

func (m *marketplace) buy(buyer *testWallet, ask *intent.Signed) *intent.Signed {
	return m.sign(buyer, intent.Intent{
		Kind: intent.Buy, Mint: ask.Mint, Amount: ask.Amount, Fee: intent.Fee(ask.Amount, m.file.FeeBps),
		Ask: &m.take(0, ask)[0],
	})
}

// settle lets node 0 settle intents, and waits until it judges by the new state.
func (m *marketplace) settle(list ...*intent.Signed) {
	m.settled(m.take(0, list...))
	m.seen()
}

func (m *marketplace) wantRefused(s *intent.Signed, code intent.Code, field string) {
	m.t.Helper()

	if got := m.submit(0, s)[0].Err; got == nil || got.Code != code || got.Field != field {
		m.t.Errorf("got the refusal %v, want %s about %s", got, code, field)
	}
}

// amounts returns those of the rows that a query selects from a wallet's history, in ascending order.
func (m *marketplace) amounts(w *testWallet, query string) (list []uint64) {
	for _, x := range read[wire.History](m.cluster, 0, "/api/wallets/"+w.Public.String()+"/history?"+query).History {
		list = append(list, *x.Amount)
	}

	slices.Sort(list)

	return list
}

func TestAMarketplaceOnANetworkThatAdoptsShares(t *testing.T) {
	c := newClusterWith(t, 1, func(f *network.File) { f.Version = network.StandingVersion })
	c.start(0)

	m := newMarketplace(c)
	c.seen()

	m.settle(c.split(m.buyer, m.shop, 10_000, "plain"))

	order := c.split(m.buyer, m.shop, 9_000, "order 7", shareFor(m.platform, 1_000))
	m.wantRefused(order, intent.BadEncoding, "v")
	c.adopt(network.Amendment{Version: network.SplitVersion})
	c.seen()

	dust := []intent.Share{shareFor(m.platform, 10_000), shareFor(m.studio, 1), shareFor(m.buyer, 3)}
	m.settle(order, c.split(m.stranger, m.shop, 1, "order 8", dust...),
		c.split(m.stranger, m.platform, 1_000, "order 8", shareFor(m.shop, 2), intent.Share{To: c.file.FeeOwner, Amount: 4}))
	m.wantRefused(c.split(m.buyer, m.shop, 1, "", intent.Share{To: intent.Key{9}, Amount: 1}), intent.NoEntry, "shares")

	m.resell()
	m.wantFilters()

	top := c.agreed(1)
	for w, want := range map[*testWallet]uint64{
		m.buyer:    marketFunds - 10_010 - 10_010 + 3 - 10_010 + 19_000 - 10_010,
		m.shop:     marketFunds + 10_000 + 9_000 + 1 + 2 + 9_300,
		m.platform: marketFunds + 1_000 + 10_000 + 1_000 + 200,
		m.stranger: marketFunds - 10_015 - 1_007 - 4_004 + 10_000,
		m.studio:   marketFunds + 1 + 500 - 19_020 + 4_000,
	} {
		m.wantBooks(w.Public, want, top.Height)
	}

	m.wantStatements(c.file.FeeOwner, top.Height)
	c.wantBothAudits(top)
}

// resell takes the sword from the shop over the buyer, the studio and the stranger back to the buyer.
func (m *marketplace) resell() {
	m.settle(m.sign(m.studio, intent.Intent{Kind: intent.Issue, To: &m.shop.Public, Item: m.sword, Royalty: 500}))

	if got := read[wire.Item](m.cluster, 0, "/api/items/"+m.sword).Royalty; got != 500 {
		m.t.Errorf("got an item with a royalty of %d, want 500", got)
	}

	m.wantRefused(m.offer(m.shop, 10_000), intent.AskMismatch, "shares")
	m.settle(m.buy(m.buyer, m.offer(m.shop, 10_000, shareFor(m.studio, 500), shareFor(m.platform, 200))))
	m.settle(m.buy(m.studio, m.offer(m.buyer, 20_000, shareFor(m.studio, 1_000))))
	m.settle(m.buy(m.stranger, m.offer(m.studio, 4_000)))

	stale := m.buy(m.buyer, m.offer(m.stranger, 10_000, shareFor(m.studio, 500)))

	entry, _, err := m.nodes[0].status.Status().Opening.Account(m.studio.Public, *stale.Mint)
	if err != nil {
		m.t.Fatal(err)
	}

	m.vault.Close(entry.Mint, entry.Number, entry.Balance)
	m.seen()
	m.wantRefused(stale, intent.NoEntry, "shares")

	if got := read[wire.Asks](m.cluster, 0, "/api/asks").Asks; len(got) > 0 {
		m.t.Errorf("got the asks %+v, want none with a royalty for a closed entry", got)
	}

	m.settle(m.buy(m.buyer, m.offer(m.stranger, 10_000)))
}

func (m *marketplace) wantFilters() {
	const incoming = "kind=pay&direction=in"

	buyer, platform := m.buyer.Public.String(), m.platform.Public.String()

	for _, c := range []struct {
		wallet *testWallet
		query  string
		want   []uint64
	}{
		// A client of 0.12.0 sends no v, and its list would end for good at a payment that it cannot read.
		{m.shop, incoming, []uint64{10_000}},
		{m.shop, incoming + "&v=5", []uint64{10_000}},
		{m.shop, incoming + "&v=7", []uint64{1, 2, 9_000, 10_000}},
		{m.shop, incoming + "&memo=order+7", []uint64{9_000}},
		{m.shop, "kind=pay", []uint64{1, 2, 9_000, 10_000}},
		{m.shop, "kind=buy&direction=in", []uint64{9_300}},
		{m.platform, incoming + "&v=7&with=" + buyer, []uint64{1_000}},
		{m.platform, "memo=order+8", []uint64{1_000, 10_000}},
		{m.buyer, "direction=out&with=" + platform, []uint64{1_000}},
		{m.studio, "kind=buy&direction=in&with=" + buyer, []uint64{500}},
		{m.studio, "with=" + m.studio.Public.String(), []uint64{1_000}},
	} {
		if got := m.amounts(c.wallet, c.query); !slices.Equal(got, c.want) {
			m.t.Errorf("%s: got the amounts %v, want %v", c.query, got, c.want)
		}
	}

	_, sheet := m.fetch(m.urls()[0] + "/api/wallets/" + m.shop.Public.String() + "/history?format=csv&" + incoming)
	if !strings.Contains(string(sheet), "order 7") {
		m.t.Errorf("got the sheet %s, want the payments with shares in it", sheet)
	}
}

// wantBooks checks that a wallet's history, read in pages of any size, and its statements lead to what it has earned.
// It adds up the rows as a program of 0.12.0 does, which knows nothing of shares.
func (m *marketplace) wantBooks(wallet intent.Key, want, top uint64) {
	got := uint64(marketFunds)

	for _, x := range m.historyInPages(m.dial(0), wallet, url.Values{}) {
		switch {
		case x.Kind != string(intent.Pay) && x.Kind != string(intent.Buy):
		case x.Direction == wire.Inward:
			got += *x.Amount
		case x.Fee != nil:
			got -= *x.Amount + *x.Fee
		default:
			got -= *x.Amount
		}
	}

	if moved := m.wantStatements(wallet, top).AddUint64(marketFunds); got != want || moved != netting.FromUint64(want) {
		m.t.Errorf("%s: its history leads to %d and its statements to %s, want %d", wallet, got, moved, want)
	}
}

// wantStatements checks that the rows of each statement add up to its delta, and returns the sum of the deltas.
func (m *marketplace) wantStatements(wallet intent.Key, top uint64) (sum netting.Int128) {
	for height := range top {
		s := read[wire.Statement](m.cluster, 0, fmt.Sprintf("/api/rounds/%d/wallets/%s", height+1, wallet))

		var rows netting.Int128

		for _, x := range s.Intents {
			switch {
			case x.Direction == wire.FeeOnly:
				rows = rows.AddUint64(*x.Fee)
			case x.Amount == nil:
			case x.Direction == wire.Inward:
				rows = rows.AddUint64(*x.Amount)
			case x.Leg == wire.ShareLeg:
				rows = rows.SubUint64(*x.Amount)
			default:
				rows = rows.SubUint64(*x.Amount).SubUint64(*x.Fee)
			}
		}

		if len(s.Balances) > 0 && netting.Int128(s.Balances[0].Delta) != rows {
			m.t.Errorf("height %d: the rows of %+v add up to %s, want its delta", height+1, s, rows)
		}

		sum = sum.Add(rows)
	}

	return sum
}

func TestThePayeeOfAShareHearsOfItsConfirmationAndItsVoid(t *testing.T) {
	c := newWindowCluster(t, 5*time.Minute)
	m := newMarketplace(c)
	c.seen()

	platform := m.platform.Public.String()
	events := bufio.NewScanner(c.request(1, http.MethodGet, "/api/events?wallet="+platform, nil).Body)
	id := *c.submitConfirmed(1, c.split(m.buyer, m.shop, 800_000, "order 7", shareFor(m.platform, 100_000))).ID
	mint := c.file.Mints[0]

	want := []wire.StatementIntent{{
		ID: id, Kind: intent.Pay, Leg: wire.ShareLeg, Direction: wire.Inward, Counterparty: &m.buyer.Public,
		Mint: &mint.Mint, Symbol: mint.Symbol, Amount: new(uint64(100_000)), Memo: "order 7",
	}}
	wantShare := func(kind wire.EventKind) {
		if got := nextEvent[wire.WalletEvent](t, events, kind).Intents; !reflect.DeepEqual(got, want) {
			t.Fatalf("%s: got the rows %+v, want %+v", kind, got, want)
		}

		c.wait("the history has the share", func() bool {
			got := answerTo[wire.History](c, "/api/wallets/"+platform+"/history").Unsettled

			return len(got) == 1 && *got[0].Amount == 100_000 && got[0].Leg == wire.ShareLeg &&
				got[0].Confirmed == (kind == wire.EventConfirmed) && (got[0].Voided != nil) == (kind == wire.EventVoided)
		})
	}

	wantShare(wire.EventConfirmed)

	entry, _, err := c.nodes[1].status.Status().Opening.Account(m.buyer.Public, mint.Mint)
	if err != nil {
		t.Fatal(err)
	}

	c.vault.Withdraw(mint.Mint, entry.Number, 150_000) // What is left covers the amount, but not the share.
	wantShare(wire.EventVoided)
}

// A shop's orders lie among many other payments with shares.
func TestAFilterReadsNoSplitThatItLeavesOut(t *testing.T) {
	h := newOldHome(t, intent.Hash{2})
	shop, customer, platform := h.wallet(0, 1<<40), h.wallet(1, 1<<40), h.wallet(2, 0)

	for range 3 {
		list := []*intent.Signed{h.splitOf(customer, shop.Public, "order 7", platform.Public)}
		for range 250 {
			list = append(list, h.splitOf(customer, shop.Public, "order", platform.Public))
		}

		h.settle(list...)
	}

	h.finish()

	n := h.run(withoutThinner)

	for _, wallet := range []intent.Key{shop.Public, platform.Public} {
		page, err := n.backend.History(t.Context(), wallet, wire.HistoryFilter{Memo: "order 7"}, wire.Page{Limit: 10})
		if err != nil || len(page.History) != 3 || page.Next != "" { // A page reads at most 512 intents.
			t.Errorf("got %+v and %v, want three rows and no cursor", page, err)
		}
	}
}

// splitOf signs a payment with a share for each of some wallets.
func (h *oldHome) splitOf(from *testWallet, to intent.Key, memo string, payees ...intent.Key) *intent.Signed {
	i := intent.Intent{Kind: intent.Pay, To: &to, Mint: &h.mint, Amount: 10_000, Memo: memo}
	for _, payee := range payees {
		i.Shares = intent.SortShares(append(i.Shares, intent.Share{To: payee, Amount: 500}))
	}

	return h.signed(from, i)
}
