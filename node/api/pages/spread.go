package pages

import (
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/market/listings"
)

// spread shuffles the offers of equal cost in a page of one kind, so that simultaneous buyers do not all choose the
// same. A card's terms can charge for a resale, so with terms the studio's offers come first among those of a price.
func spread(page *listings.Listing, shuffle func(n int, swap func(i, j int))) {
	tier := func(o *listings.Offer) int {
		if page.Kind.Card.Terms == "" || o.From == intent.Key(page.Kind.Studio.Signed.Issuer) {
			return 0
		}

		return 1
	}

	for rest := page.Offers; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].Amount == rest[0].Amount && *rest[n].Mint == *rest[0].Mint {
			n++
		}

		equal := rest[:n]
		rest = rest[n:]

		shuffle(n, func(i, j int) { equal[i], equal[j] = equal[j], equal[i] })
		slices.SortStableFunc(equal, func(a, b *listings.Offer) int { return tier(a) - tier(b) })
	}
}
