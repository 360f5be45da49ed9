package node

import (
	"maps"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

func TestASellersListHasAllThatCanStillSell(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)
	seller := c.wallet(0, 1_000_000)
	buyer := c.wallet(1, 1_000_000)
	c.seen()

	mint := c.file.Mints[0].Mint
	prefix := seller.Public.String() + "/"
	issue := func(name string, to *testWallet) {
		c.settled(c.take(0, c.sign(seller, intent.Intent{Kind: intent.Issue, To: &to.Public, Item: prefix + name})))
		c.seen()
	}
	offer := func(name string) intent.ID {
		return c.take(0, c.sign(seller, intent.Intent{Kind: intent.Ask, Mint: &mint, Amount: 5000, Item: prefix + name}))[0]
	}

	issue("axe", seller)
	issue("bow", seller)
	issue("cup", buyer)

	superseded := offer("axe")
	sold := offer("axe")
	buyable := offer("bow")
	notOwned := offer("cup")
	fee := intent.Fee(5000, c.file.FeeBps)
	c.settled(c.take(0, c.sign(buyer, intent.Intent{Kind: intent.Buy, Mint: &mint, Amount: 5000, Fee: fee, Ask: &sold})))
	c.seen()

	type marks map[intent.ID]wire.Unbuyable

	from := "from=" + seller.Public.String()
	for query, want := range map[string]marks{
		"":                     {buyable: ""},
		from:                   {buyable: "", notOwned: wire.UnbuyableForNow},
		from + "&show=buyable": {buyable: ""},
		"show=all":             {buyable: "", notOwned: wire.UnbuyableForNow, superseded: wire.UnbuyableForGood},
	} {
		got := marks{}
		for _, ask := range read[wire.Asks](c, 0, "/api/asks?"+query).Asks {
			got[ask.ID] = ask.Unbuyable
		}

		if !maps.Equal(got, want) {
			t.Errorf("asks?%s: got %v, want %v", query, got, want)
		}
	}
}

func TestAnAskThatABuyRevivesIsListed(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)
	seller := c.wallet(0, 1_000_000)
	buyer := c.wallet(1, 1_000_000)
	c.seen()

	mint := c.file.Mints[0].Mint
	axe := seller.Public.String() + "/axe"
	offer := intent.Intent{Kind: intent.Ask, Mint: &mint, Amount: 5000, Item: axe}
	buy := func(ask *intent.Signed) intent.Intent {
		id, _ := ask.ID(c.net)
		fee := intent.Fee(5000, c.file.FeeBps)

		return intent.Intent{Kind: intent.Buy, Mint: &mint, Amount: 5000, Fee: fee, Ask: &id}
	}

	c.settled(c.take(0, c.sign(seller, intent.Intent{Kind: intent.Issue, To: &seller.Public, Item: axe})))
	c.seen()

	first := c.sign(seller, offer)
	sale := c.sign(buyer, buy(first))
	resale := c.sign(buyer, offer)
	buyBack := c.sign(seller, buy(resale)) // It is signed, and reaches the node later.
	second := c.sign(seller, offer)

	c.take(0, first, second)
	c.settled(c.take(0, sale))
	c.seen()

	listed := read[wire.Asks](c, 0, "/api/asks?from="+seller.Public.String()).Asks

	c.settled(c.take(0, resale, buyBack))
	c.seen()
	c.settled(c.take(0, c.sign(buyer, buy(second))))

	if len(listed) != 1 {
		t.Errorf("got %d asks in the seller's list, want the one that has now sold", len(listed))
	}
}
