package client

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
)

// A vectorShare is a share or a part in splitting.json.
type vectorShare struct {
	To      intent.Key
	Amount  uint64 `json:",string"`
	Percent *string
}

type vectorShares []vectorShare

func (list vectorShares) shares() (shares []intent.Share) {
	for _, s := range list {
		shares = append(shares, intent.Share{To: s.To, Amount: s.Amount})
	}

	return shares
}

func (list vectorShares) parts(m intent.Mint) (parts []draft.Part) {
	for _, s := range list {
		part := draft.Part{To: s.To, Size: unitsOf(s.Amount, m)}
		if s.Percent != nil {
			part.Size = *s.Percent
		}

		parts = append(parts, part)
	}

	return parts
}

type division struct {
	Why, Error    string
	Price, Rest   uint64 `json:",string"`
	OldPrice      uint64 `json:"old_price,string"`
	Royalty       uint64
	Parts, Shares vectorShares
	OldShares     vectorShares `json:"old_shares"`
}

type vectorSplit struct {
	To              intent.Key
	Amount          uint64 `json:",string"`
	Shares          vectorShares
	Reference, Memo string
}

type splittingVectors struct {
	Page                    string
	Mint, To, Payer, Issuer intent.Key
	Payments, Asks, Prices  []division
	Valid, Invalid          []struct {
		Why, Link, Reference string
		Written              bool
		Amount               uint64 `json:",string"`
		Shares               vectorShares
	}
	Paid []struct {
		Why              string
		Request, Payment vectorSplit
		Pays             bool
	}
}

func readSplitting(t testing.TB) (v splittingVectors, _ *intent.Network, _ intent.Mint) {
	t.Helper()
	readVectors(t, "splitting.json", &v)

	n := vectorNetwork(t).Intents()
	m, _ := n.MintOf(v.Mint)

	return v, n, m
}

func builderOf(wallet intent.Key) draft.Builder {
	return draft.Builder{From: wallet, Signer: wallet, Nonce: 1, Now: time.Unix(1_800_000_000, 0)}
}

func (c *division) check(t *testing.T, n *intent.Network, got *intent.Intent, err error) {
	t.Helper()

	switch {
	case c.Error != "" && !errors.Is(err, draft.ErrDraft):
		t.Errorf("%s: got %v, want %s", c.Why, err, c.Error)
	case c.Error != "":
	case err != nil || got.Check(n) != nil:
		t.Errorf("%s: got %+v and %v, want a valid intent", c.Why, got, err)
	case got.Proceeds() != c.Rest || got.Total() != c.Price || !slices.Equal(got.Shares, c.Shares.shares()):
		t.Errorf("%s: got %d and %v, want %d and %v", c.Why, got.Proceeds(), got.Shares, c.Rest, c.Shares.shares())
	}
}

func TestPricesAreDividedAsInEveryClient(t *testing.T) {
	v, n, m := readSplitting(t)
	payer, seller := builderOf(v.Payer), builderOf(v.To)

	askFor := func(price uint64) *intent.Intent {
		ask, err := seller.Ask(n, v.Issuer.String()+"/axe", "", unitsOf(price, m), m.Symbol, "")
		if err != nil {
			t.Fatal(err)
		}

		return ask
	}

	for _, c := range v.Payments {
		pay, err := payer.Pay(n, unitsOf(c.Price, m), m.Symbol, v.To.String())
		if err != nil {
			t.Fatal(err)
		}

		pay, err = draft.WithShares(n, pay, c.Parts.parts(m)...)
		c.check(t, n, pay, err)
	}

	for _, c := range v.Asks {
		ask, err := draft.WithShares(n, askFor(c.Price), c.Parts.parts(m)...)
		if err == nil {
			ask, err = draft.WithRoyaltyShare(n, ask, c.Royalty)
		}

		if err == nil {
			err = draft.CheckOwnPart(n, ask, c.Parts.parts(m)...)
		}

		c.check(t, n, ask, err)
	}

	for _, c := range v.Prices {
		old, next := askFor(c.OldPrice), askFor(c.Price)
		old.Shares = c.OldShares.shares()
		keepCommissions(old, next)

		next, err := draft.WithRoyaltyShare(n, next, c.Royalty)
		c.check(t, n, next, err)
	}
}

func TestARoyaltyMustLeaveTheSellerItsOwnPart(t *testing.T) {
	v, n, m := readSplitting(t)
	seller := builderOf(v.To)

	for size, want := range map[string]error{"85%": nil, "8.5": nil, "85.01%": draft.ErrDraft} {
		parts := []draft.Part{{To: v.Payer, Size: "10%"}, {To: v.To, Size: size}}
		ask, _ := seller.Ask(n, v.Issuer.String()+"/axe", "", "10", m.Symbol, "")
		ask, _ = draft.WithShares(n, ask, parts...)
		ask, _ = draft.WithRoyaltyShare(n, ask, 500)

		if got := draft.CheckOwnPart(n, ask, parts...); !errors.Is(got, want) {
			t.Errorf("%s for the seller: got %v, want %v", size, got, want)
		}
	}
}

func TestLinksOfRequestsWithShares(t *testing.T) {
	v, n, _ := readSplitting(t)

	for _, c := range v.Valid {
		r, err := ParseRequest(n, c.Link)
		if err != nil || r.Amount != c.Amount || !slices.Equal(r.shares(), c.Shares.shares()) {
			t.Fatalf("%s: got %+v and %v, want %d with %v", c.Why, r, err, c.Amount, c.Shares)
		}

		if got := r.Link(n, v.Page); c.Written && got != c.Link {
			t.Errorf("%s: got %s, want %s", c.Why, got, c.Link)
		}

		if pay, err := r.Payment(n, builderOf(v.Payer)); err != nil || !r.isPaidBy(pay) || pay.Total() != c.Amount {
			t.Errorf("%s: got %+v and %v, want a payment of the request", c.Why, pay, err)
		}
	}

	for _, c := range v.Invalid {
		if r, err := ParseRequest(n, c.Link); !errors.Is(err, ErrRequest) {
			t.Errorf("%s: got %+v and %v, want %v", c.Why, r, err, ErrRequest)
		}
	}
}

func TestARequestIsPaidOnlyIfEveryPayeeGetsItsPart(t *testing.T) {
	v, n, m := readSplitting(t)

	for _, c := range v.Paid {
		r := Request{To: c.Request.To, Mint: v.Mint, Amount: c.Request.Amount, Reference: c.Request.Reference}
		if err := r.SetShares(n, c.Request.Shares.parts(m)...); err != nil {
			t.Fatal(err)
		}

		p := c.Payment
		pay := &intent.Intent{To: &p.To, Mint: &v.Mint, Amount: p.Amount, Shares: p.Shares.shares(), Memo: p.Memo}

		if got := r.isPaidBy(pay); got != c.Pays {
			t.Errorf("%s: got %t, want %t", c.Why, got, c.Pays)
		}

		whole := WebhookPayment{To: r.To, Mint: r.Mint, Amount: r.Amount, Memo: r.Reference}
		if got, want := whole.Pays(&r), len(c.Request.Shares) == 0; got != want {
			t.Errorf("%s: a webhook with the whole price: got %t, want %t", c.Why, got, want)
		}
	}
}

func FuzzLinksWithShares(f *testing.F) {
	v, n, _ := readSplitting(f)
	for _, c := range append(v.Valid, v.Invalid...) {
		f.Add(c.Link)
	}

	f.Fuzz(func(t *testing.T, link string) {
		r, err := ParseCheckout(n, link)
		if err != nil {
			return
		}

		if again, err := ParseCheckout(n, r.Link(n, "")); err != nil || *again != *r {
			t.Fatalf("got %+v and %v, want %+v", again, err, r)
		}
	})
}

func FuzzPartsOfAPrice(f *testing.F) {
	f.Add(uint64(10), "10%", "0.000002")
	f.Add(uint64(intent.MaxInt), "99.99%", "0")

	f.Fuzz(func(t *testing.T, price uint64, first, second string) {
		parts := []draft.Part{{To: intent.Key{2}, Size: first}, {To: intent.Key{1}, Size: second}}

		shares, err := draft.Divide(price, intent.Mint{Decimals: 6}, intent.Key{3}, parts...)
		if sum := (&intent.Intent{Shares: shares}).Shared(); err == nil && len(shares) > 0 && sum >= price {
			t.Fatalf("got %v, want less than %d together", shares, price)
		}
	})
}
