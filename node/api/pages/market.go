package pages

import (
	"cmp"
	"context"
	"fmt"
	"math/big"
	"net/http"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/api/param"
	"github.com/phantom-paradox/paradox/wire"
)

// The market and the page of an item. Their Buy and Bid lead to the wallet page, which verifies the ask itself.

// A listedAsk is an open ask in a list.
type listedAsk struct {
	*intent.Signed

	ID intent.ID
	// Goods is an item's name, or an amount of tokens.
	Goods string
	// Label is nil for tokens, and Unit is empty for an item.
	Label             *label
	Price, Unit, Ends string
	// Division is nil if the seller gets the whole price.
	Division *division
	// RoyaltyRate is the item's royalty as a percentage, or empty.
	RoyaltyRate string
	// IsOnKindPage is set if the page states the issuer and the terms once, above all rows.
	IsOnKindPage bool
}

func (s *Site) marketPage(ctx context.Context, r *http.Request, l *leaf) (err error) {
	l.Title = "Market"
	l.Raw = "/api/asks"
	l.Live = true

	l.Search, err = readSearch(r, "/market")
	if err != nil {
		return err
	}

	return s.listMarket(ctx, l)
}

// listMarket adds the result of a leaf's search to it.
func (s *Site) listMarket(ctx context.Context, l *leaf) error {
	if s.hasShop(l) && l.Search.filter.Goods == wire.GoodsItems && l.Search.Item == "" {
		return s.listShop(l)
	}

	next, err := s.listAsks(ctx, l, l.Search.filter, l.Search.after)
	l.Search.IsOfOthers = false
	l.Search.linkPages(next)

	return err
}

// marketFinds reports whether a search of the market for some words has a result, or may have one on a later page.
func (s *Site) marketFinds(ctx context.Context, words string) bool {
	if words == "" || utf8.RuneCountInString(words) > maxSearch {
		return false
	}

	l := s.newLeaf()
	l.Search = search{Words: words, filter: wire.AskFilter{Goods: wire.GoodsItems, Words: words, Public: true}}

	if s.listMarket(ctx, l) != nil {
		return false
	}

	_, _, isName := intent.ItemIssuer(intent.Key{}.String() + "/" + strings.Join(strings.Fields(words), ""))

	return len(l.Shop.Tiles) > 0 || (isName && (len(l.Asks) > 0 || l.Search.Next != ""))
}

func (s *Site) itemPage(ctx context.Context, r *http.Request, l *leaf) error {
	name := r.PathValue("issuer") + "/" + r.PathValue("name")
	if err := param.Item(name); err != nil {
		return err
	}

	item, err := s.Source.Item(ctx, name, wire.Page{Limit: pageIntents, After: cursor(r)})
	if err != nil {
		return err
	}

	l.Item = item
	l.Title = "Item " + r.PathValue("name")
	l.Raw = "/api/items/" + name
	l.Notice = item.Notice
	l.Live = true

	for i, owner := range item.History {
		item.History[i].Time = s.timeOf(ctx, owner.Height, owner.Time)
	}

	if mint, ok := ledger.DepositedMint(name); ok && s.TokenExplorer != nil {
		l.Link = s.TokenExplorer(mint)
	}

	// Anyone can sign asks for the item, and those must not push the owner's off the page.
	owner := cmp.Or(item.ConfirmedOwner, &item.Owner)
	_, err = s.listAsks(ctx, l, wire.AskFilter{Item: name, From: owner, Buyable: true}, "")
	slices.SortStableFunc(l.Asks, func(a, b listedAsk) int {
		return cmp.Or(cmp.Compare(a.buyer(), b.buyer()), slices.Compare(a.Mint[:], b.Mint[:]),
			cmp.Compare(a.Amount, b.Amount))
	})

	return err
}

// buyer returns the only wallet that can buy the ask. It is empty for a public ask, which therefore sorts first.
func (a listedAsk) buyer() string {
	if a.To == nil {
		return ""
	}

	return a.To.String()
}

// listAsks adds a page of asks to a leaf, and returns the cursor of the next.
func (s *Site) listAsks(ctx context.Context, l *leaf, f wire.AskFilter, after string) (string, error) {
	list, err := s.Source.Asks(ctx, f, wire.Page{Limit: pageIntents, After: after})
	if err != nil {
		return "", err
	}

	for _, open := range list.Asks {
		ask, err := intent.ParseJSON(open.Intent, s.Network)
		if err != nil {
			return "", fmt.Errorf("reading the ask %s: %w", open.ID, err)
		}

		s.addAsk(l, open.ID, ask)
	}

	return list.Next, nil
}

func (s *Site) addAsk(l *leaf, id intent.ID, ask *intent.Signed) {
	row := listedAsk{Signed: ask, ID: id, Ends: endsIn(ask.Expires - s.Clock().Unix()), Price: l.priceOf(ask)}
	row.IsOnKindPage = l.Shop.Kind != nil
	row.Division = l.divisionOf(&ask.Intent)

	if _, name, ok := intent.ItemIssuer(ask.Item); ok {
		row.Label = l.Label(ask.Item)
		row.Goods = name
		row.RoyaltyRate = s.royaltyOf(ask.Item)
	} else if token, ok := intent.ItemMint(ask.Item); ok {
		row.Goods = l.Amount(token, ask.Quantity) + " " + l.Symbol(&token)
		row.Unit = unitPrice(ask.Amount, l.mint(*ask.Mint), ask.Quantity, l.mint(token))
	}

	l.Asks = append(l.Asks, row)
}

func (l *leaf) priceOf(ask *intent.Signed) string {
	return l.Amount(ask.Mint, ask.Amount) + " " + l.Symbol(ask.Mint)
}

// unitPrice returns the price of one whole token, rounded up. It has the decimals of the mint, or as many more as four
// digits need. amount and quantity are in base units, and above zero.
func unitPrice(amount uint64, mint intent.Mint, quantity uint64, token intent.Mint) string {
	ten := big.NewInt(10)
	divisor := new(big.Int).SetUint64(quantity)
	scaled := new(big.Int).Exp(ten, big.NewInt(int64(token.Decimals)), nil)
	scaled.Mul(scaled, new(big.Int).SetUint64(amount))

	decimals := mint.Decimals
	for least := new(big.Int).Mul(divisor, big.NewInt(1000)); scaled.Cmp(least) < 0; decimals++ {
		scaled.Mul(scaled, ten)
	}

	scaled.Add(scaled, new(big.Int).SetUint64(quantity-1)).Div(scaled, divisor)

	return inUnits(scaled.String(), decimals) + " " + mint.Symbol + " per " + token.Symbol
}

// endsIn returns a number of seconds as a phrase such as "ends in 3 h".
func endsIn(seconds int64) string {
	const (
		minute = 60
		hour   = 60 * minute
		day    = 24 * hour
	)

	switch {
	case seconds <= 0:
		return "has ended"
	case seconds < minute:
		return "ends in under a minute"
	case seconds < 2*hour:
		return fmt.Sprintf("ends in %d min", seconds/minute)
	case seconds < 2*day:
		return fmt.Sprintf("ends in %d h", (seconds+hour/2)/hour)
	}

	return fmt.Sprintf("ends in %d days", (seconds+day/2)/day)
}
