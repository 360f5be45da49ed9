package pages

import (
	"context"
	"errors"
	"math/rand/v2"
	"net/http"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/api/param"
	"github.com/phantom-paradox/paradox/node/api/problem"
	"github.com/phantom-paradox/paradox/node/market/listings"
	"github.com/phantom-paradox/paradox/wire"
)

// The pages of a node with catalogues: the grid of kinds, a studio, and the offers of a kind.

// pageKinds is how many kinds a page shows. It fills the rows of two, three and four columns.
const pageKinds = 48

// A shop is the part of a page that comes from catalogues.
type shop struct {
	IsGrid  bool
	Tiles   []tile
	Studios []*label
	// Studio and Kind are the subject of their own pages.
	Studio *label
	Kind   *tile
	// Sales is nil unless the page has the figures of that subject.
	Sales *salesFigures
}

// A tile is a kind with a summary of its offers.
type tile struct {
	Label  *label
	Offers uint64
	// Prices has the lowest price in each mint.
	Prices []string
}

func (l *leaf) tileOf(kind listings.Kind) tile {
	issuer := intent.Key(kind.Studio.Signed.Issuer)
	if kind.IsMint {
		issuer = intent.Key{}
	}

	t := tile{Label: l.Label(issuer.String() + "/" + kind.Key), Offers: uint64(max(0, kind.Offers))}
	if l.Search.Mint != "" && !kind.IsMint {
		t.Label.KindPage += "&mint=" + l.Search.Mint
	}

	for _, o := range kind.Cheapest {
		t.Prices = append(t.Prices, l.priceOf(o.Signed))
	}

	return t
}

// hasShop reports whether the market of a page is sorted by kinds.
func (s *Site) hasShop(l *leaf) bool { return s.Shelves != nil && l.HasCatalogues() }

// listShop shows either kinds or the items without a card, never both. A search that finds no kind goes on among those.
func (s *Site) listShop(l *leaf) error {
	if !l.Search.IsOfOthers {
		if err := s.listKinds(l); err != nil {
			return err
		}

		if len(l.Shop.Tiles) > 0 || l.Search.after != "" {
			return nil
		}
	}

	others, err := s.Shelves.Others(l.Search.query(pageIntents))
	if err != nil {
		return err
	}

	if len(others.Offers) > 0 || others.Next != "" {
		l.Shop.IsGrid = false
		l.Search.IsOfOthers = true
	}

	s.addListing(l, others)

	return nil
}

func (s *Site) listKinds(l *leaf) error {
	kinds, next, err := s.Shelves.Kinds(l.Search.query(pageKinds))
	if err != nil {
		return err
	}

	l.Shop.IsGrid = true
	l.Search.linkPages(next)

	for _, kind := range kinds {
		l.Shop.Tiles = append(l.Shop.Tiles, l.tileOf(kind))
	}

	for _, studio := range l.catalogues.Studios() {
		l.Shop.Studios = append(l.Shop.Studios, studioLabel(studio))
	}

	return nil
}

func (s *Site) addListing(l *leaf, listing *listings.Listing) {
	l.Search.linkPages(listing.Next)

	for _, o := range listing.Offers {
		s.addAsk(l, o.ID, o.Signed)
	}
}

// cataloguePage shows a studio's cards, or with the parameter kind the offers of one.
func (s *Site) cataloguePage(_ context.Context, r *http.Request, l *leaf) error {
	issuer, err := param.Key("issuer", r.PathValue("issuer"))
	if err != nil {
		return err
	}

	studio := l.catalogues.Studio(issuer)
	if studio == nil || !s.hasShop(l) {
		return problem.NotFound("this node lists no catalogue of that issuer")
	}

	l.Search, err = readSearch(r, studioPath(studio))
	if err != nil {
		return err
	}

	l.Title = "Market"
	l.Raw = "/api/asks"
	l.Live = true
	l.Search.filter.Issuer = &issuer
	l.Shop.Studio = studioLabel(studio)
	l.Subject = l.Shop.Studio.Title()

	if l.Search.Kind == "" {
		if s.Sales != nil {
			l.Shop.Sales = l.studioFigures(s.Sales.Studio(issuer))
		}

		return s.listKinds(l)
	}

	return s.listKind(l, issuer.String()+"/"+l.Search.Kind)
}

// listKind shows the offers of the kind that an item is of.
func (s *Site) listKind(l *leaf, item string) error {
	listing, err := s.Shelves.Offers(item, l.Search.query(pageIntents))
	if errors.Is(err, wire.ErrNotFound) {
		return problem.NotFound("the issuer's catalogue has no such card")
	}

	if err != nil {
		return err
	}

	l.Shop.Kind = new(l.tileOf(listing.Kind))
	l.Subject = l.Shop.Kind.Label.Title()

	if s.Sales != nil {
		report := s.Sales.Kind(l.Shop.Studio.Issuer, listing.Kind.Key)
		l.Shop.Sales = l.kindFigures(report, listing.Kind.Cheapest)
	}

	spread(listing, rand.Shuffle)
	s.addListing(l, listing)

	return nil
}
