package query

import (
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/wire"
)

func TestAnAskOfGoodsHasItsQuantity(t *testing.T) {
	h := &history{key: intent.Key{1}}
	x := h.describe(t.Context(), wire.Happening{},
		&intent.Intent{Kind: intent.Ask, From: h.key, Item: intent.Key{2}.String(), Quantity: 5})[0]
	if x.Quantity == nil || *x.Quantity != 5 || x.Amount != nil {
		t.Errorf("got the quantity %v and the amount %v, want 5 and none", x.Quantity, x.Amount)
	}
}

func TestItemsOfTheVaultAreInTheHistory(t *testing.T) {
	mint, owner := intent.Key{1}, intent.Key{2}
	h := &history{key: owner}
	for tag, want := range map[ledger.EventTag]string{
		ledger.EventItemDeposited: "deposit", ledger.EventItemRequested: "request", ledger.EventItemCancelled: "cancel", ledger.EventItemWithdrawn: "withdraw",
	} {
		e := &ledger.Event{Tag: tag, Number: 7, Mint: mint, Owner: owner}
		x, ok := happeningOf(e)
		if !ok || x.Event != want || x.Item != ledger.DepositedItem(mint) || x.Mint != nil || x.Amount != nil || !h.mine(e) {
			t.Errorf("event %d: got %+v, %t, want %s of the item in its owner's history", tag, x, ok, want)
		}
		if e.Owner = mint; h.mine(e) {
			t.Errorf("event %d is in another wallet's history, want it only in its owner's", tag)
		}
	}
}
