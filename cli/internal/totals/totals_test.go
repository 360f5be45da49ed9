package totals_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/big"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"testing"

	"github.com/phantom-paradox/paradox/cli/internal/totals"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// These are the first bytes of the keys in the tests.
const (
	shop = iota + 1
	alice
	bob
	till
	agent
	usd
	gem
)

func key(first byte) *intent.Key { return &intent.Key{first} }

func payment(direction string, with byte, amount uint64) client.Happening {
	return client.Happening{
		State: client.Settled, Kind: "pay", Direction: direction, Counterparty: key(with), Mint: key(usd), Amount: &amount,
	}
}

// read returns the totals at a node that has some pages. The cursor of a page is its index.
func read(t *testing.T, by totals.Grouping, pages ...client.History) (*totals.Totals, error) {
	t.Helper()

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		at, _ := strconv.Atoi(r.FormValue("after"))
		if pages[at].Behind {
			w.Header().Set("Paradox-Behind", "true")
		}

		_ = json.NewEncoder(w).Encode(pages[at])
	}))
	defer server.Close()

	node, err := client.New(server.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer node.Close()

	return totals.Read(t.Context(), node, *key(shop), intent.Key{}, nil, by)
}

// wantTotals compares the lines of all keys, and then those of all mints.
func wantTotals(t *testing.T, by totals.Grouping, pages []client.History, want ...string) {
	t.Helper()

	all, err := read(t, by, pages...)
	if err != nil {
		t.Fatal(err)
	}

	names := []string{"", "shop", "alice", "bob", "till", "agent", "usd", "gem"}

	var got []string

	for _, g := range slices.Concat(all.PerKey(), all.PerMint()) {
		name := "all"
		if g.Key != nil {
			name = names[g.Key[0]]
		}

		got = append(got, fmt.Sprintf("%s %s: %d, +%s -%s, refunds +%s -%s, fees %s, net %s", name, names[g.Mint[0]],
			g.Count, &g.Received, &g.Paid, &g.RefundsReceived, &g.RefundsPaid, &g.Fees, g.Net()))

		if g.SharesReceived.Sign()+g.SharesPaid.Sign() > 0 {
			got[len(got)-1] += fmt.Sprintf(", shares +%s -%s", &g.SharesReceived, &g.SharesPaid)
		}
	}

	if !slices.Equal(got, want) {
		t.Errorf("by %s:\ngot  %q\nwant %q", by, got, want)
	}
}

func TestTotalsOfAMonth(t *testing.T) {
	byAgent := payment(client.Inward, alice, 700)
	byAgent.Signer = key(agent)

	refunded := payment(client.Outward, alice, 200)
	refunded.Memo = client.RefundPartMemo(intent.TextID(nil), "return 1")
	refunded.Fee = new(uint64(2))
	refunded.Signer = key(till)

	returned := payment(client.Inward, bob, 30)
	returned.Memo = client.RefundMemo(intent.TextID(nil))

	ordinary := payment(client.Outward, bob, 400)
	ordinary.Memo = "refund of the deposit"
	ordinary.Fee = new(uint64(4))

	price := payment(client.Inward, bob, 50)
	price.Kind = "buy"
	price.Leg = "money"
	price.Memo = returned.Memo

	goods := price
	goods.Leg = "goods"
	goods.Direction = client.Outward
	goods.Mint = key(gem)
	goods.Amount = new(uint64(5))

	deposit := client.Happening{Event: "deposit", Direction: client.Inward, Mint: key(usd), Amount: new(uint64(9))}
	session := client.Happening{Kind: "session", Direction: client.Neither}

	pages := []client.History{
		{History: []client.Happening{payment(client.Inward, alice, 1000), byAgent, refunded, deposit, price}, Next: "1"},
		{Next: "2"},
		{History: []client.Happening{goods, returned, ordinary, session}},
	}
	pages[0].Unsettled = []client.Happening{payment(client.Inward, alice, 1)}
	pages[0].Voided = pages[0].Unsettled

	const (
		allUSD = "all usd: 6, +1750 -400, refunds +30 -200, fees 6, net 1174"
		allGem = "all gem: 1, +0 -5, refunds +0 -0, fees 0, net -5"
		bobGem = "bob gem: 1, +0 -5, refunds +0 -0, fees 0, net -5"
	)

	wantTotals(t, totals.ByCounterparty, pages,
		"alice usd: 3, +1700 -0, refunds +0 -200, fees 2, net 1498",
		"bob usd: 3, +50 -400, refunds +30 -0, fees 4, net -324", bobGem, allUSD, allGem)
	wantTotals(t, totals.BySigner, pages,
		"shop usd: 1, +0 -400, refunds +0 -0, fees 4, net -404",
		"alice usd: 1, +1000 -0, refunds +0 -0, fees 0, net 1000",
		"bob usd: 2, +50 -0, refunds +30 -0, fees 0, net 80", bobGem,
		"till usd: 1, +0 -0, refunds +0 -200, fees 2, net -202",
		"agent usd: 1, +700 -0, refunds +0 -0, fees 0, net 700", allUSD, allGem)

	if all, err := read(t, totals.BySigner, pages...); err != nil || !all.HasUnsettled {
		t.Errorf("got %+v, %v, want a mark for the payment that has not settled", all, err)
	}
}

func TestSharesHaveSumsOfTheirOwn(t *testing.T) {
	row := func(id byte, kind, leg, direction string, with byte, amount uint64) client.Happening {
		x := payment(direction, with, amount)
		x.ID, x.Kind, x.Leg = &intent.ID{id}, kind, leg

		if kind == "buy" {
			x.Item = "issuer/sword"
		}

		return x
	}

	order := row(1, "pay", "", client.Outward, alice, 850)
	order.Fee = new(uint64(1))

	withRefundMemo := row(2, "pay", "share", client.Inward, alice, 7)
	withRefundMemo.Memo = client.RefundMemo(intent.TextID(nil))

	// The rows of the order lie on two pages.
	pages := []client.History{
		{History: []client.Happening{order, row(1, "pay", "share", client.Outward, bob, 100)}, Next: "1"},
		{History: []client.Happening{
			row(1, "pay", "share", client.Outward, till, 50), withRefundMemo,
			row(3, "buy", "share", client.Inward, bob, 20), row(4, "buy", "", client.Inward, bob, 930),
		}},
	}

	const all = "all usd: 4, +930 -850, refunds +0 -0, fees 1, net -44, shares +27 -150"

	wantTotals(t, totals.ByCounterparty, pages,
		"alice usd: 2, +0 -850, refunds +0 -0, fees 1, net -844, shares +7 -0",
		"bob usd: 3, +930 -0, refunds +0 -0, fees 0, net 850, shares +20 -100",
		"till usd: 1, +0 -0, refunds +0 -0, fees 0, net -50, shares +0 -50", all)
	wantTotals(t, totals.BySigner, pages,
		"shop usd: 1, +0 -850, refunds +0 -0, fees 1, net -1001, shares +0 -150",
		"alice usd: 1, +0 -0, refunds +0 -0, fees 0, net 7, shares +7 -0",
		"bob usd: 2, +930 -0, refunds +0 -0, fees 0, net 950, shares +20 -0", all)
}

func TestTotalsExceed64Bits(t *testing.T) {
	largest := payment(client.Outward, bob, math.MaxInt64)
	largest.Fee = largest.Amount

	const sums = "usd: 3, +0 -27670116110564327421, refunds +0 -0, fees 27670116110564327421, net -55340232221128654842"

	pages := []client.History{{History: []client.Happening{largest, largest, largest}}}
	wantTotals(t, totals.ByCounterparty, pages, "bob "+sums, "all "+sums)
}

func TestNoTotalsOfAHistoryThatIsNotWhole(t *testing.T) {
	first := client.History{History: []client.Happening{payment(client.Inward, alice, 1)}, Next: "1"}

	withoutAsk := payment(client.Inward, bob, 1)
	withoutAsk.Kind = "buy"

	withoutAmount := payment(client.Inward, bob, 1)
	withoutAmount.Amount = nil

	for name, second := range map[string]client.History{
		"missing heights":       {Missing: []client.Gap{{First: 1, Last: 4}}},
		"a node that is behind": {Behind: true},
		"pages in a circle":     {Next: "1"},
		"an unreadable intent":  {History: []client.Happening{{Type: "intent", State: client.Settled}}},
		"a sale without an ask": {History: []client.Happening{withoutAsk}},
		"no amount":             {History: []client.Happening{withoutAmount}},
	} {
		if all, err := read(t, totals.ByCounterparty, first, second); all != nil || !errors.Is(err, totals.ErrNotWhole) {
			t.Errorf("%s: got %+v, %v, want %v", name, all, err, totals.ErrNotWhole)
		}
	}
}

func TestUnits(t *testing.T) {
	for _, c := range []struct {
		base     string
		decimals uint8
		want     string
	}{
		{"0", 0, "0"}, {"0", 6, "0"}, {"100", 0, "100"}, {"10000000", 6, "10"}, {"-1", 6, "-0.000001"},
		{"-1500000", 6, "-1.5"}, {"27670116110564327421", 18, "27.670116110564327421"},
	} {
		base, _ := new(big.Int).SetString(c.base, 10)
		if got := totals.Units(base, c.decimals); got != c.want {
			t.Errorf("%s with %d decimals: got %s, want %s", c.base, c.decimals, got, c.want)
		}
	}
}
