package pages

import (
	"cmp"
	"context"
	"fmt"
	"math/big"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/api/internal/param"
	"github.com/phantom-paradox/paradox/wire"
)

// The market and the page of an item. Their Buy and Bid lead to the wallet page, which verifies the ask itself.

// A search is the form of the market.
type search struct {
	param.AskQuery

	// First and Next are the addresses of other pages of the result, if there are any.
	First, Next string
}

// A listedAsk is an open ask in a list.
type listedAsk struct {
	*intent.Signed

	ID intent.ID
	// Goods is an item's name, or an amount of tokens.
	Goods string
	// Issuer is nil for tokens, and Unit is empty for an item.
	Issuer            *intent.Key
	Price, Unit, Ends string
}

// OnChain reports whether the ask sells an item whose token is in the vault. Those have no issuer of their own.
func (a listedAsk) OnChain() bool { return a.Issuer != nil && *a.Issuer == intent.Key{} }

func (s *Site) marketPage(ctx context.Context, r *http.Request, l *leaf) error {
	kept := url.Values{}
	get := func(name string) string {
		if value := strings.TrimSpace(r.URL.Query().Get(name)); value != "" {
			kept.Set(name, value)
		}

		return kept.Get(name)
	}

	l.Search.AskQuery = param.AskQuery{Item: get("item"), Name: get("name"), Issuer: get("issuer"), Mint: get("mint"),
		Goods: cmp.Or(get("goods"), "items"), Order: cmp.Or(get("order"), "price")}

	filter, err := l.Search.Filter()
	if err != nil {
		return err
	}

	next, err := s.listAsks(ctx, l, filter, cursor(r))
	if err != nil {
		return err
	}

	l.Title = "Market"
	l.Raw = "/api/asks"

	if cursor(r) != "" {
		l.Search.First = "/market?" + kept.Encode()
	}

	if next != "" {
		kept.Set("after", next)
		l.Search.Next = "/market?" + kept.Encode()
	}

	return nil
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

	// Anyone can sign asks for the item, and those must not push the owner's off the page.
	owner := cmp.Or(item.ConfirmedOwner, &item.Owner)
	_, err = s.listAsks(ctx, l, wire.AskFilter{Item: name, From: owner, Buyable: true}, "")
	slices.SortStableFunc(l.Asks, func(a, b listedAsk) int {
		return cmp.Or(slices.Compare(a.Mint[:], b.Mint[:]), cmp.Compare(a.Amount, b.Amount))
	})

	return err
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

		row := listedAsk{Signed: ask, ID: open.ID, Ends: endsIn(ask.Expires - s.Clock().Unix()),
			Price: l.Amount(ask.Mint, ask.Amount) + " " + l.Symbol(ask.Mint)}

		if issuer, name, ok := intent.ItemIssuer(ask.Item); ok {
			row.Issuer = &issuer
			row.Goods = name
		} else if token, ok := intent.ItemMint(ask.Item); ok {
			row.Goods = l.Amount(token, ask.Quantity) + " " + l.Symbol(&token)
			row.Unit = unitPrice(ask.Amount, l.mint(*ask.Mint), ask.Quantity, l.mint(token))
		}

		l.Asks = append(l.Asks, row)
	}

	return list.Next, nil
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
