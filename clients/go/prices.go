package client

import (
	"context"
	"fmt"
	"log/slog"
	"net/url"

	"github.com/phantom-paradox/paradox/intent"
)

// A PriceKind is the way in which a wallet names a price for a unique item.
type PriceKind string

// The kinds of prices.
const (
	AskPrice PriceKind = "ask"
	LotPrice PriceKind = "lot"
	BidPrice PriceKind = "bid"
)

// A Price is what an ask, a lot or a bid names for a unique item. The amount of a lot is its least price.
type Price struct {
	Kind   PriceKind
	Item   string
	Mint   intent.Key
	Amount uint64
}

func priceOf(ask *intent.Intent) Price {
	return Price{Kind: AskPrice, Item: ask.Item, Mint: *ask.Mint, Amount: ask.Amount}
}

// A StandingPrice is a signed price that stays in force beside a new one, and conflicts with it.
type StandingPrice struct {
	Price
	// ID is that of the ask, of the lot, or of the bid's first buy.
	ID intent.ID
	// Warning explains the conflict in a sentence.
	Warning string
}

// conflictWith returns the warning about a standing price, as a format for its id and its amount. It is empty if the
// new price p can stand beside it.
func (p Price) conflictWith(old Price) string {
	sameMint := old.Mint == p.Mint

	switch {
	case old.Item != p.Item:
	case p.Kind == AskPrice && old.Kind == AskPrice && sameMint && old.Amount < p.Amount:
		return "your cheaper ask %s for this item stays open, at %s"
	case p.Kind == AskPrice && old.Kind == LotPrice:
		return "your lot %s auctions this item from %s, and its bidders can buy the new ask instead"
	case p.Kind == LotPrice && old.Kind == AskPrice:
		return "your ask %s for this item stays open, so a bidder can buy it for %s instead"
	case p.Kind == BidPrice && old.Kind == AskPrice && sameMint && old.Amount <= p.Amount:
		return "the ask %s offers this item for %s, so you can buy it now"
	case p.Kind == BidPrice && old.Kind == BidPrice && (!sameMint || old.Amount > p.Amount):
		return "your bid %s on this item stays open, so the seller can still take %s"
	}

	return ""
}

// StandingPrices returns the open asks, and the wallet's open lots and bids, that conflict with a price which it is
// about to sign. It knows the lots and bids in Dir and the given bids, and does not need Sign.
func (t *Trader) StandingPrices(ctx context.Context, p Price, known ...*Bid) (list []StandingPrice, err error) {
	asks, err := t.askPrices(ctx, p)
	if err != nil {
		return nil, err
	}

	links, err := t.linkPrices(ctx, p, known)
	if err != nil {
		return nil, err
	}

	seen := map[intent.ID]bool{}

	for _, old := range append(asks, links...) {
		if format := p.conflictWith(old.Price); format != "" && !seen[old.ID] {
			old.Warning = fmt.Sprintf(format, old.ID, formatAmount(t.File.Intents(), old.Amount, old.Mint))
			seen[old.ID] = true
			list = append(list, old)
		}
	}

	return list, nil
}

func (t *Trader) warnOfStanding(ctx context.Context, p Price, known []*Bid) {
	if t.Quiet {
		return
	}

	standing, _ := t.StandingPrices(ctx, p, known...) // The caller's next request reports a node that does not answer.
	for _, s := range standing {
		slog.Warn("paradox: " + s.Warning)
	}
}

// askPrices returns a seller's own asks for the item, or those that a bidder can buy.
func (t *Trader) askPrices(ctx context.Context, p Price) (list []StandingPrice, err error) {
	filter := url.Values{"item": {p.Item}, "show": {"buyable"}}
	counts := func(ask *intent.Signed) bool { return ask.To == nil || *ask.To == t.Wallet }

	if p.Kind != BidPrice {
		filter.Set("from", t.Wallet.String())
		filter.Del("show") // An ask can become buyable, as when the item's issue or purchase settles.

		counts = func(ask *intent.Signed) bool { return ask.From == t.Wallet }
	}

	asks, err := t.owner().verifiedAsks(ctx, filter)

	for _, ask := range only(asks, counts) {
		id, _ := ask.ID(t.File.Intents()) // Its text is verified.
		list = append(list, StandingPrice{Price: priceOf(&ask.Intent), ID: id})
	}

	return list, err
}

// linkPrices returns the wallet's lots and bids that conflict with a price and can still lead to a sale.
func (t *Trader) linkPrices(ctx context.Context, p Price, known []*Bid) (list []StandingPrice, err error) {
	if t.Dir == "" {
		return nil, nil
	}

	lots, err := t.Lots()
	if err != nil {
		return nil, err
	}

	for _, l := range lots {
		price := Price{Kind: LotPrice, Item: l.Item, Mint: l.Mint, Amount: l.Least}
		if l.Seller == t.Wallet && p.conflictWith(price) != "" && !isOver(t.checkSeller(ctx, l)) {
			list = append(list, StandingPrice{Price: price, ID: l.ID(t.File.Intents())})
		}
	}

	bids, err := t.Bids()

	for _, b := range append(bids, known...) {
		price := Price{Kind: BidPrice, Item: b.Lot.Item, Mint: b.Lot.Mint, Amount: b.Amount}
		if b.Bidder == t.Wallet && p.conflictWith(price) != "" && !isOver(t.checkBid(ctx, b)) {
			id, _ := b.Buys[0].ID(t.File.Intents()) // Its text is verified.
			list = append(list, StandingPrice{Price: price, ID: id})
		}
	}

	return list, err
}
