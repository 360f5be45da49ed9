package ledger

import (
	"fmt"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// accepts returns Ann's ask for a bid of Ben, whose lot was opened at the time of the bid.
func (k *keeper) accepts(placed int64, nonce uint64) BatchIntent {
	return k.intent(intent.Intent{
		Kind: intent.Ask, From: k.ann, To: &k.ben, Mint: &k.file.Mints[0].Mint, Item: k.axe, Amount: 5,
		Nonce: nonce, Created: placed, Expires: placed + 600, Memo: fmt.Sprintf("%s%d lot", BidMemo, placed),
	})
}

func TestABackdatedBuyBackRevivesNoLot(t *testing.T) {
	k := newKeeper(t)
	opened := k.state.Time()
	k.settles(k.sale(k.accepts(opened, 700), k.ben)...)

	resale := k.ask(k.ben, k.axe, 1)
	back := k.buy(k.ann, resale).Signed.Intent
	back.Created = opened
	back.Expires = opened + 600
	back.Nonce = 701
	k.settles(resale, k.intent(back))

	k.pools(k.sale(k.accepts(opened, 702), k.ben)...)
	k.selects(k.opening())
	k.selects(k.opening(), k.sale(k.accepts(k.state.Time(), 703), k.ben)...)
}

func TestABidCannotPrecedeTheSellersBuyBack(t *testing.T) {
	k := newKeeper(t)
	k.settles(k.sale(k.ask(k.ann, k.axe, 1), k.cat)...)
	between := k.state.Time() + 1

	for range 3 {
		k.settles(k.pay(k.cat, k.ben, 1))
	}

	k.settles(k.sale(k.ask(k.cat, k.axe, 1), k.ann)...)
	k.pools(k.sale(k.accepts(between, 700), k.ben)...)
	k.selects(k.opening())
}

func TestAReopenedKeyRevivesNoBid(t *testing.T) {
	k := newKeeper(t)
	byKey := func(ask BatchIntent) BatchIntent {
		return k.intent(intent.Intent{
			Kind: intent.Buy, From: k.ben, Signer: &k.key, Mint: ask.Signed.Mint, Amount: 5, Ask: &ask.ID,
		})
	}

	k.settles(k.session(k.ben, k.key, 100, "buy"))
	old := k.accepts(k.state.Time(), 700)
	k.settles(k.revoke(k.ben, k.key))
	k.settles(k.session(k.ben, k.key, 100, "buy"))

	buy := k.pools(byKey(old), old)
	k.wantStalled(nil, buy, intent.SessionExpired)
	k.wantCode(k.opening().Outlook(nil, k, k).AdmitBuy(&buy.Signed.Intent), intent.SessionExpired)
	k.selects(k.opening())

	fresh := k.accepts(k.state.Time(), 701)
	k.selects(k.opening(), fresh, byKey(fresh))
}

// A revoke can come from a slow clock or be sent late, and the end of a delegation has no date at all.
func TestAKeyThatEndsWithAnOldDateRevivesNoBid(t *testing.T) {
	for _, how := range []string{"revoke", "on chain", "on chain and unsettled"} {
		t.Run(how, func(t *testing.T) {
			k := newKeeper(t)
			k.settles(k.session(k.ben, k.key, 100, "buy"))

			revoke := k.revoke(k.ben, k.key)
			old := k.accepts(k.state.Time()+5, 700)
			mint, entry := k.entryOf(k.ben, 0)
			k.idle = 10

			if how == "revoke" {
				k.settles(revoke)
			} else {
				k.delegate(mint, entry, Delegation{Key: k.key})
			}

			k.delegate(mint, entry, Delegation{Key: k.key, Actions: 1, Volume: 100, End: latestEnd})

			if how == "on chain" {
				k.settles(k.pay(k.cat, k.ben, 1))
			}

			buy := intent.Intent{Kind: intent.Buy, From: k.ben, Signer: &k.key, Mint: &mint, Amount: 5, Ask: &old.ID}
			k.pools(old, k.intent(buy))
			k.selects(k.opening())
		})
	}
}
