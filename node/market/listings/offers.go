package listings

import (
	"fmt"
	"math"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// maxVisits bounds the offers that one search reads, as in the API's list. Beyond it, the page is short.
	maxVisits = 16384
	// offerCursor has the rank of an offer's mint, its price and its id.
	offerCursor = "%d-%d-%s"
)

// A Listing is a page of the offers of one kind, by price. It can be short or empty; only the last has no Next.
type Listing struct {
	Kind   Kind
	Offers []*Offer
	Next   string
}

// Offers lists the offers of the kind that an item is of. It returns wire.ErrNotFound if the item has no card.
func (x *Index) Offers(item string, q Query) (*Listing, error) {
	x.mu.Lock()
	defer x.mu.Unlock()

	check, err := x.update()
	if err != nil {
		return nil, err
	}

	kind, ok := x.stock.set.Find(item)
	if !ok {
		return nil, wire.ErrNotFound
	}

	return x.list(x.stock.openShelf(kind), q, check)
}

// Others lists the offers of the items that have no card.
func (x *Index) Others(q Query) (*Listing, error) {
	x.mu.Lock()
	defer x.mu.Unlock()

	check, err := x.update()
	if err != nil {
		return nil, err
	}

	return x.list(x.stock.shelves[catalogue.Match{}], q, check)
}

func (x *Index) list(s *shelf, q Query, check Check) (*Listing, error) {
	start, err := x.startOf(q)
	if err != nil {
		return nil, wire.ErrBadCursor
	}

	if err := x.reviewFronts([]*shelf{s}, check); err != nil {
		return nil, err
	}

	found, next := s.search(start, q)
	out := &Listing{Next: next}

	for _, o := range found {
		if err := x.review(o, check); err != nil {
			return nil, err
		}

		if o.isBuyable {
			out.Offers = append(out.Offers, o)
		}
	}

	out.Kind = x.summarise(s, q.Mint)

	return out, nil
}

// startOf returns the place at which a page begins.
func (x *Index) startOf(q Query) (*Offer, error) {
	start := placeAt(0, 0, intent.ID{})
	if q.Descending {
		start = placeAt(math.MaxInt, math.MaxUint64, intent.ID{})
	}

	if q.Mint != nil {
		start.rank = x.rankOf(*q.Mint)
	}

	if q.After == "" {
		return start, nil
	}

	var id string

	_, err := fmt.Sscanf(q.After, offerCursor, &start.rank, &start.Amount, &id)
	if err == nil {
		start.ID, err = intent.ParseID(id)
	}

	return start, err
}

// search returns the offers from a place on that a query selects, and the cursor of the next page.
func (s *shelf) search(start *Offer, q Query) (found []*Offer, next string) {
	if s.offers == nil {
		return nil, ""
	}

	walk := s.offers.AscendGreaterOrEqual
	if q.Descending {
		walk = s.offers.DescendLessOrEqual
	}

	selects := s.filterOf(q)
	visits := 0

	walk(start, func(o *Offer) bool {
		visits++

		switch isSelected := selects(o); {
		case q.Mint != nil && *o.Mint != *q.Mint:
			return false
		case visits > maxVisits || (isSelected && len(found) == q.Limit):
			next = fmt.Sprintf(offerCursor, o.rank, o.Amount, o.ID)
		case isSelected:
			found = append(found, o)
		}

		return next == ""
	})

	return found, next
}

// filterOf returns a function that reports whether an offer has the issuer and the words of a query.
func (s *shelf) filterOf(q Query) func(*Offer) bool {
	words := newPhrase(q.Words)

	wanted := ""
	if q.Issuer != nil {
		wanted = q.Issuer.String()
	}

	return func(o *Offer) bool {
		issuer, name, _ := strings.Cut(o.Item, "/")

		return (wanted == "" || issuer == wanted) && words.isIn(s.name, strings.ToLower(name))
	}
}
