package listings

import (
	"cmp"
	"iter"
	"slices"
	"strconv"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/wire"
)

// maxStale bounds the offers that one page finds to be no longer buyable. The sweep finds the rest.
const maxStale = 1024

// A Query selects a page of kinds or of offers. Filters that are zero select all.
type Query struct {
	wire.Page

	// Words must all occur in the name of the card or of the item. If no kind has them, its studio and its traits
	// count too.
	Words        string
	Issuer, Mint *intent.Key
	Descending   bool
}

// A Kind is a card with a summary of its offers.
type Kind struct {
	catalogue.Match

	Offers int
	// Cheapest has the cheapest offer in each mint, in the network's order of mints.
	Cheapest []*Offer
}

// Kinds returns a page of kinds, and the cursor of the next. Those on offer come first, by their lowest price.
func (x *Index) Kinds(q Query) (page []Kind, next string, err error) {
	first, err := strconv.Atoi(cmp.Or(q.After, "0"))
	if err != nil || first < 0 {
		return nil, "", wire.ErrBadCursor
	}

	x.mu.Lock()
	defer x.mu.Unlock()

	check, err := x.update()
	if err != nil {
		return nil, "", err
	}

	shelves, hasMore := pageOf(x.selected(q), first, q.Limit)
	if hasMore {
		next = strconv.Itoa(first + q.Limit)
	}

	if err := x.reviewFronts(shelves, check); err != nil {
		return nil, "", err
	}

	for _, s := range shelves {
		page = append(page, x.summarise(s, q.Mint))
	}

	return page, next, nil
}

// selected yields the shelves that a query selects, each once.
func (x *Index) selected(q Query) iter.Seq[*shelf] {
	words := newPhrase(q.Words)

	finds := words.finds
	if !slices.ContainsFunc(x.stock.listed, finds) {
		finds = func(s *shelf) bool { return words.isIn(s.name, s.about) }
	}

	selects := func(s *shelf) bool {
		return (q.Issuer == nil || intent.Key(s.kind.Studio.Signed.Issuer) == *q.Issuer) && finds(s)
	}

	walk := x.stock.fronts.Ascend
	if q.Descending {
		walk = x.stock.fronts.Descend
	}

	return func(yield func(*shelf) bool) {
		wantsMore := true

		walk(func(f front) bool {
			if selects(f.shelf) && f.standsFor(q.Mint) {
				wantsMore = yield(f.shelf)
			}

			return wantsMore
		})

		if !wantsMore || q.Mint != nil {
			return
		}

		for _, s := range x.stock.listed {
			if len(s.counts) == 0 && selects(s) && !yield(s) {
				return
			}
		}
	}
}

// standsFor reports whether a front gives its kind's place in the list of a mint, or of all mints if that is nil.
func (f front) standsFor(mint *intent.Key) bool {
	if mint != nil {
		return *f.offer.Mint == *mint
	}

	first, _ := f.shelf.offers.Min()

	return f.offer == first
}

func pageOf(all iter.Seq[*shelf], skip, limit int) (page []*shelf, hasMore bool) {
	for s := range all {
		switch {
		case skip > 0:
			skip--
		case len(page) == limit:
			return page, true
		default:
			page = append(page, s)
		}
	}

	return page, false
}

// reviewFronts takes offers off some shelves until the cheapest in each mint can be bought.
func (x *Index) reviewFronts(shelves []*shelf, check Check) error {
	stale := 0

	for _, s := range shelves {
		for _, rank := range s.ranks() {
			for ; s.counts[rank] > 0 && stale < maxStale; stale++ {
				o := s.cheapest(rank)
				if err := x.review(o, check); err != nil {
					return err
				}

				if o.isBuyable {
					break
				}
			}
		}
	}

	return nil
}

// summarise counts a shelf's offers in a mint, or in all mints if that is nil.
func (x *Index) summarise(s *shelf, mint *intent.Key) Kind {
	kind := Kind{Match: s.kind}

	for _, rank := range s.ranks() {
		if mint == nil || rank == x.rankOf(*mint) {
			kind.Offers += s.counts[rank]
			kind.Cheapest = append(kind.Cheapest, s.cheapest(rank))
		}
	}

	return kind
}
