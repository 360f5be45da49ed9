package node

import (
	"fmt"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/test/cataloguetest"
)

// purchase settles the purchase of an ask, and returns the id of the buy.
func (c *cluster) purchase(seller, buyer *testWallet, ask intent.Intent) intent.ID {
	c.t.Helper()

	offered := c.take(0, c.sign(seller, ask))
	bought := c.take(0, c.sign(buyer, intent.Intent{
		Kind: intent.Buy, Ask: &offered[0], Mint: ask.Mint, Amount: ask.Amount,
		Fee: intent.Fee(ask.Amount, c.file.FeeBps),
	}))
	c.settled(bought)
	c.seen()

	return bought[0]
}

func TestThePagesShowSalesAndWhoGetsWhat(t *testing.T) {
	c := newCluster(t, 1)
	studio, ann, ben, platform := c.wallet(0, 1e6), c.wallet(1, 50e6), c.wallet(2, 50e6), c.wallet(3, 1e6)
	cards := map[string]cataloguetest.Card{"sword-": {Name: "Sword"}, "bow-": {Name: "Bow"}}
	c.startShop(cards, studio)

	sword := studio.Public.String() + "/sword-1"
	issued := c.take(0, c.sign(studio, intent.Intent{Kind: intent.Issue, To: &studio.Public, Item: sword, Royalty: 500}))
	c.settled(issued)
	c.seen()

	resale := func(cents int) intent.Intent {
		ask := c.askOf(sword, cents)
		ask.Shares = intent.SortShares([]intent.Share{
			{To: studio.Public, Amount: ask.Amount / 20}, {To: platform.Public, Amount: ask.Amount / 50},
		})

		return ask
	}

	c.purchase(studio, ann, c.askOf(sword, 400))

	byBid := resale(1000)
	byBid.To = &ben.Public
	bought := c.purchase(ann, ben, byBid)
	sold := fmt.Sprint(c.nodes[0].status.Status().Height)

	ofStudio := "/catalogue/" + studio.Public.String()
	wantFigures := func() {
		t.Helper()
		c.wait("both sales are counted", func() bool { return strings.Count(c.page(ofStudio), `href="/intent/`) == 2 })
		c.wantText(ofStudio, `Sales in \S+ 2 1 from the studio 1 resale Volume 14 \S+ 4 \S+ from the studio 10 \S+ in `+
			`resales Royalties earned 0\.5 .* cover the sales that settled from \d+ \w+ \d+, 00:00 UTC to`, "has not read")
	}

	wantFigures()
	c.halt(0)
	c.startShop(cards, studio)
	wantFigures()

	c.take(0, c.sign(ben, resale(2000)))
	c.wantText(ofStudio+"?kind=sword-", `Last price 10 .* Lowest offer 20 .* The last 2 sales.* the seller gets 18\.6 `+
		`.* a royalty of 5 %\. .* Recent sales .* resale with a royalty of 0\.5 .* 4 .* from the studio`, "None")
	c.wantText(ofStudio+"?kind=bow-", "Nothing was sold in this time. These figures cover", "Last price|sword")
	c.wantText("/item/"+sword, "Royalty 5 % of each resale .* the issuer gets a royalty of 1 ", "map")
	c.wantText("/intent/"+issued[0].String(), "royalty 5 % of each resale", "Who gets what")
	c.wantText("/intent/"+bought.String(),
		`Who gets what Seller \S+ 9\.3 .*Royalty to the issuer \S+ 0\.5 .*Together 10 `, "Payee")

	const ofSword = ` a sale of “ Sword ” \(sword-1, issued by `

	for _, path := range []string{"", "/" + sold} {
		c.wantText("/wallet/"+studio.Public.String()+path, `Received 0\.5 \S+ as a royalty on`+ofSword, "share of")
	}

	c.wantText("/wallet/"+platform.Public.String(), `Received 0\.2 \S+ as a share of`+ofSword, "royalty")
	c.wantText("/wallet/"+ann.Public.String(), `Sold “ Sword .* and received 9\.3 .* Bought “ Sword .* for 4 `, "lacks")

	paid := c.take(0, c.sign(ann, intent.Intent{
		Kind: intent.Pay, To: &ben.Public, Mint: byBid.Mint, Amount: 9e6, Fee: intent.Fee(10e6, c.file.FeeBps),
		Shares: []intent.Share{{To: platform.Public, Amount: 1e6}},
	}))
	c.settled(paid)
	c.seen()

	height := fmt.Sprint(c.nodes[0].status.Status().Height)
	c.wantText("/intent/"+paid[0].String(), `Payee \S+ 9 \S+ Share to \S+ 1 \S+ Together 10 .* shares 1 \S+ to `+
		platform.Public.String(), "Seller|map")
	c.wantText("/wallet/"+ann.Public.String(), `Paid 9 .* −9 .* Paid 1 \S+ to \S+ as a share of a payment −1 `, "royalty")
	c.wantText("/wallet/"+platform.Public.String()+"/"+height, `Received 1 \S+ as a share of a payment`, "royalty")
	c.wantText("/round/"+height, `paid 10 \S+ to \S+ and 1 other`, "lacks")
	c.wantText("/round/"+height, "1 payment between 3 wallets", "2 payments")

	if page := c.page("/round/" + height); !strings.Contains(page, `href="/wallet/`+platform.Public.String()) {
		t.Errorf("got %s, want a picture with the wallet that has a share", page)
	}
}
