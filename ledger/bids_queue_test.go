package ledger

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/netting"
)

// bidOn returns Ann's ask and Ben's buy for a bid that is placed now.
func (k *keeper) bidOn(item string, price, askNonce uint64) []BatchIntent {
	ask := k.accepts(k.state.Time(), askNonce).Signed.Intent
	ask.Item = item
	ask.Amount = price

	return k.sale(k.intent(ask), k.ben)
}

func (k *keeper) annIssues(name string) string {
	issue := k.issue(k.ann, k.ann, name)
	k.settles(issue)

	return issue.Signed.Item
}

// Ben has 1,000 and pays 500. Whichever of his large bids are taken, enough is left for his small moves.
func TestDrawnUncoveredBidsHoldUpNothing(t *testing.T) {
	testseed.Each(t, 0, 40, func(t *testing.T, seed uint64) {
		draw := rand.New(rand.NewPCG(seed, 0))
		k := newKeeper(t)
		items := []string{k.axe, k.annIssues("bow")}
		cup := k.annIssues("cup")
		want := []BatchIntent{k.pay(k.ben, k.cat, 500)}

		for n := range 1 + draw.Uint64N(12) {
			k.pools(k.bidOn(items[draw.IntN(2)], []uint64{300, 600, 900, 2000}[draw.IntN(4)], 700+n)...)
		}

		want = append(want, k.pay(k.ben, k.cat, 1))
		want = append(want, k.bidOn(cup, 5, 800)...)
		k.pools(want...)

		o := k.opening()
		s, err := o.Select(candidates(k.pool), SelectParams{Time: o.MinTime() + 1, Cutoffs: k})
		k.must(err)

		for _, b := range want {
			if !slices.Contains(s.Intents, b) {
				t.Fatalf("the %s of %d: got it skipped, want it taken", b.Signed.Kind, b.Signed.Amount)
			}
		}
	})
}

func TestABidBeyondItsSessionHoldsUpNoOtherBid(t *testing.T) {
	k := newKeeper(t)
	k.settles(k.session(k.ben, k.key, 100, "buy", "pay"))

	payment := k.payBy(k.ben, k.key, k.cat, 50)
	ask := k.bidOn(k.annIssues("bow"), 60, 700)[0]
	buy := intent.Intent{Kind: intent.Buy, From: k.ben, Signer: &k.key, Mint: ask.Signed.Mint, Amount: 60, Ask: &ask.ID}

	k.pools(ask, k.intent(buy))
	k.selects(k.opening(), append(k.bidByKey(k.state.Time(), 701), payment)...)
}

func TestDeadBidsDoNotCountAsSalesOfTheirItem(t *testing.T) {
	k := newKeeper(t)

	for n := range uint64(netting.MaxItemMoves) {
		k.pools(k.bidOn(k.axe, 5, 700+n)...)
	}

	g := k.grow()
	g.takes(k.sale(k.ask(k.ann, k.axe, 30), k.cat)...)
	k.selects(k.top(g), k.sale(k.ask(k.cat, k.axe, 40), k.ben)...)
}
