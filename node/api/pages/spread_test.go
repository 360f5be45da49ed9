package pages

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/node/market/listings"
)

func TestBuyersSpreadOverTheOffersOfEqualCost(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	studio := &catalogue.Studio{Edition: new(catalogue.Edition)}
	asks := []intent.Intent{
		{Item: "resale", Mint: &testMint, Amount: 6, From: intent.Key{1}},
		{Item: "a", Mint: &testMint, Amount: 6},
		{Item: "b", Mint: &testMint, Amount: 6},
		{Item: "dearer", Mint: &testMint, Amount: 7},
		{Item: "other-mint", Mint: &intent.Key{99}, Amount: 7},
	}

	for terms, want := range map[string]string{"": "a b resale", "A resale costs a fee.": "a b"} {
		firsts := map[string]bool{}

		for range 50 {
			page := new(listings.Listing)
			page.Kind.Studio = studio
			page.Kind.Card = &catalogue.Card{Terms: terms}

			for _, ask := range asks {
				page.Offers = append(page.Offers, &listings.Offer{Signed: &intent.Signed{Intent: ask}})
			}

			spread(page, random.Shuffle)

			firsts[page.Offers[0].Item] = true

			if got := page.Offers[3].Item; got != "dearer" {
				t.Fatalf("got %s in fourth place, want dearer", got)
			}
		}

		if got := strings.Join(slices.Sorted(maps.Keys(firsts)), " "); got != want {
			t.Errorf("with the terms %q: got %s in first place, want %s", terms, got, want)
		}
	}
}
