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

// buysAt returns a wallet's buy with a date of its choice.
func (k *keeper) buysAt(buyer intent.Key, ask BatchIntent, created int64) BatchIntent {
	buy := k.buy(buyer, ask).Signed.Intent
	buy.Created = created
	buy.Expires = created + 600

	return k.intent(buy)
}

// bidByKey returns Ann's ask and the buy of Ben's session key, for a bid that was placed at a time.
func (k *keeper) bidByKey(placed int64, nonce uint64) []BatchIntent {
	ask := k.accepts(placed, nonce)
	buy := intent.Intent{Kind: intent.Buy, From: k.ben, Signer: &k.key, Mint: ask.Signed.Mint, Amount: 5, Ask: &ask.ID}

	return []BatchIntent{ask, k.intent(buy)}
}

func TestASaleEndsEveryEarlierBid(t *testing.T) {
	for _, how := range []string{"settled", "confirmed", "lot dated ahead"} {
		t.Run(how, func(t *testing.T) {
			k := newKeeper(t)
			start := k.state.Time()
			sale := k.sale(k.ask(k.ann, k.axe, 30), k.ben)
			resale := k.ask(k.ben, k.axe, 1)
			back := k.buysAt(k.ann, resale, start)

			ask := k.accepts(start+1, 700).Signed.Intent
			if how == "lot dated ahead" {
				ask.Created++
			}

			bid := k.sale(k.intent(ask), k.ben)

			if how == "confirmed" {
				g := k.grow()
				g.takes(sale...)
				g.takes(resale, back)
				k.pools(bid...)
				k.selects(k.top(g))

				return
			}

			k.settles(sale...)
			k.settles(resale, back)
			k.pools(bid...)
			k.selects(k.opening())
			k.wantStalled(nil, bid[1], intent.AskTaken)
			k.wantCode(k.opening().Outlook(nil, k, k).AdmitBuy(&bid[1].Signed.Intent), intent.AskTaken)
			k.selects(k.opening(), k.sale(k.accepts(k.state.Time(), 701), k.ben)...)
		})
	}
}

func TestOneSelectionDoesNotSellBuyBackAndAcceptABid(t *testing.T) {
	k := newKeeper(t)
	sale := k.sale(k.ask(k.ann, k.axe, 30), k.ben)
	k.pools(k.sale(k.ask(k.ben, k.axe, 1), k.ann)...)
	k.pools(k.sale(k.accepts(k.state.Time(), 700), k.ben)...)

	k.selects(k.opening(), sale...)
}

func TestTheSellersOwnLostBidDoesNotEndItsLot(t *testing.T) {
	k := newKeeper(t)
	k.settles(k.sale(k.ask(k.ann, k.axe, 1), k.cat)...)

	lost := k.accepts(k.state.Time(), 700).Signed.Intent
	lost.From = k.cat
	lost.To = &k.ann

	k.settles(k.sale(k.ask(k.cat, k.axe, 1), k.ann)...)
	k.pools(k.intent(lost), k.buysAt(k.ann, k.intent(lost), k.state.Time()+1))
	k.selects(k.opening(), k.sale(k.accepts(k.state.Time(), 700), k.ben)...)
}

func TestRenewingASessionEndsItsBids(t *testing.T) {
	for _, old := range []string{"expired", "expired and removed", "used up"} {
		for _, by := range []string{"intent", "delegation", "unsettled delegation"} {
			t.Run(old+" by "+by, func(t *testing.T) {
				k := newKeeper(t)

				session := k.session(k.ben, k.key, 10, "buy", "pay").Signed.Intent
				if old != "used up" {
					session.Expires = session.Created + 5
				}

				k.settles(k.intent(session))
				bid := k.bidByKey(k.state.Time()+1, 700)
				k.idle = 10

				switch old {
				case "expired and removed":
					k.settles(k.pay(k.cat, k.ben, 1))
				case "used up":
					k.settles(k.payBy(k.ben, k.key, k.cat, 10))
				}

				if mint, entry := k.entryOf(k.ben, 0); by == "intent" {
					k.settles(k.session(k.ben, k.key, 10, "buy"))
				} else {
					k.delegate(mint, entry, Delegation{Key: k.key, Actions: 1, Volume: 10, End: latestEnd})
				}

				if by == "delegation" {
					k.settles(k.pay(k.cat, k.ben, 1))
				}

				k.pools(bid...)
				k.selects(k.opening())
				k.selects(k.opening(), k.bidByKey(k.input().Time, 701)...)
			})
		}
	}
}

func TestAnUncoveredBidHoldsUpNothing(t *testing.T) {
	for name, price := range map[string]uint64{"by itself": 2000, "after a payment": 900} {
		t.Run(name, func(t *testing.T) {
			k := newKeeper(t)
			before := k.pay(k.ben, k.cat, 500)

			ask := k.accepts(k.state.Time(), 700).Signed.Intent
			ask.Amount = price
			k.pools(k.sale(k.intent(ask), k.ben)...)

			want := []BatchIntent{before, k.pay(k.ben, k.cat, 1)}
			if name == "by itself" {
				want = append(want, k.sale(k.accepts(k.state.Time(), 701), k.ben)...)
			}

			k.selects(k.opening(), want...)
		})
	}
}
