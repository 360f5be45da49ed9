package query

import (
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/wire"
)

func soldItem() string { return intent.Key{1}.String() + "/sword" }

// nthSale returns the ask and the buy of a sale whose nonces and price are n.
func nthSale(n byte, seller, buyer intent.Key) []ledger.BatchIntent {
	ask := intent.Intent{Kind: intent.Ask, From: seller, Item: soldItem(), Mint: &intent.Key{9}, Amount: uint64(n),
		Nonce: uint64(n), Created: 1000, Expires: 2000}
	buy := intent.Intent{Kind: intent.Buy, From: buyer, Ask: &intent.ID{n}, Mint: ask.Mint, Amount: ask.Amount,
		Nonce: uint64(n), Created: 1000, Expires: 2000}

	return []ledger.BatchIntent{
		{ID: *buy.Ask, Signed: &intent.Signed{Intent: ask}}, {ID: intent.ID{n, 1}, Signed: &intent.Signed{Intent: buy}},
	}
}

func TestTheLastOfAnOwnersPurchasesSetsThePrice(t *testing.T) {
	owner := intent.Key{2}
	other := intent.Key{3}
	list := slices.Concat(nthSale(1, intent.Key{1}, owner), nthSale(7, owner, other), nthSale(3, other, owner))

	for range 2 {
		got := wire.ItemOwner{Owner: owner}
		describeSale(soldItem(), &got, list)

		if got.Price == nil || *got.Price != 3 || *got.From != other {
			t.Errorf("got %+v, want the price 3 and the seller %s", got, other)
		}

		slices.Reverse(list)
	}
}

func TestAnAsksTimeOnTheShelfIsNoWaitForTheDecision(t *testing.T) {
	sale := nthSale(1, intent.Key{1}, intent.Key{2})
	outcomes := map[intent.ID]records.IntentOutcome{
		sale[0].ID: {Received: 1000, Wire: sale[0].Signed.Encode()},
		sale[1].ID: {Received: 590_000, Wire: sale[1].Signed.Encode()},
	}
	r := &recordedIntents{
		outcome: func(id intent.ID) (records.IntentOutcome, bool, error) { return outcomes[id], true, nil },
	}
	round := &records.Round{Decided: 600_000, Outcome: ledger.Outcome{Accepted: intent.IDList{sale[0].ID, sale[1].ID}}}

	if got, err := r.waited(t.Context(), round); got != 10_000 || err != nil {
		t.Errorf("got %d ms, %v, want the buyer's 10000", got, err)
	}
}
