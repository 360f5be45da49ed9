package node

import (
	"fmt"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

func TestEachItemOfABulkPurchaseHasItsPriceAndItsIssue(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)

	seller := c.wallet(0, 1_000_000)
	buyer := c.wallet(1, 1_000_000)
	c.seen()

	names := make([]string, 150)
	for k := range names {
		names[k] = fmt.Sprintf("cap-%d", k)
	}

	items := c.issue(seller, names...)
	mint := &c.file.Mints[0].Mint
	asks := make([]*intent.Signed, len(items))
	buys := make([]*intent.Signed, len(items))

	for k, item := range items {
		asks[k] = c.sign(seller, intent.Intent{Kind: intent.Ask, Item: item, Mint: mint, Amount: uint64(5000 + k)})
	}

	for k, ask := range c.take(0, asks...) {
		buys[k] = c.sign(buyer, intent.Intent{Kind: intent.Buy, Ask: &ask, Mint: mint, Amount: asks[k].Amount,
			Fee: intent.Fee(asks[k].Amount, c.file.FeeBps)})
	}

	c.settled(c.take(0, buys...))
	c.seen()

	for k, item := range items {
		got, err := c.nodes[0].backend.Item(t.Context(), item, wire.Page{Limit: 9})
		if err != nil || len(got.History) != 2 {
			t.Fatalf("%s: got %+v, %v, want two owners", names[k], got, err)
		}

		sale := got.History[0]
		if sale.Price == nil || *sale.Price != asks[k].Amount || *sale.From != seller.Public {
			t.Fatalf("%s: got %+v, want a sale by %s for %d", names[k], sale, seller.Public, asks[k].Amount)
		}

		if issue := got.History[1]; issue.ID == nil || issue.Price != nil {
			t.Fatalf("%s: got %+v, want its issue", names[k], issue)
		}
	}
}
