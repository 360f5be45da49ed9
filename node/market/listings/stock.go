package listings

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/google/btree"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/catalogue"
)

// degree is the width of the trees' nodes: some cache lines of pointers.
const degree = 32

// isCheaper orders offers by their mint, their price and their id.
func isCheaper(a, b *Offer) bool {
	return cmp.Or(cmp.Compare(a.rank, b.rank), cmp.Compare(a.Amount, b.Amount), bytes.Compare(a.ID[:], b.ID[:])) < 0
}

// placeAt returns an offer that only marks a place in that order.
func placeAt(rank int, amount uint64, id intent.ID) *Offer {
	return &Offer{Signed: &intent.Signed{Intent: intent.Intent{Amount: amount}}, ID: id, rank: rank}
}

// A shelf has the buyable offers of one kind.
type shelf struct {
	kind   catalogue.Match
	name   string                // name is the card's name, folded for searches.
	key    string                // key is the kind's key, also folded.
	about  string                // about is the result of aboutOf, also folded.
	offers *btree.BTreeG[*Offer] // offers is nil until the first one comes.
	counts map[int]int           // counts has the number of offers by the rank of their mint, and no zeros.
}

// cheapest returns the cheapest offer in a mint, or nil.
func (s *shelf) cheapest(rank int) (first *Offer) {
	if s.counts[rank] > 0 {
		s.offers.AscendGreaterOrEqual(placeAt(rank, 0, intent.ID{}), func(o *Offer) bool {
			first = o

			return false
		})
	}

	return first
}

// ranks returns the mints in which the shelf has offers.
func (s *shelf) ranks() []int { return slices.Sorted(maps.Keys(s.counts)) }

// A front is the cheapest offer of a kind in one mint.
type front struct {
	offer *Offer
	shelf *shelf
}

// A stock has the shelves for one set of catalogues.
type stock struct {
	set *catalogue.Set
	// shelves has those in use. The zero key is that of all items without a card.
	shelves map[catalogue.Match]*shelf
	// listed has the shelves of all kinds of issued items, by studio and key.
	listed []*shelf
	fronts *btree.BTreeG[front]
}

func newStock(set *catalogue.Set) *stock {
	s := &stock{set: set, shelves: map[catalogue.Match]*shelf{{}: {}},
		fronts: btree.NewG(degree, func(a, b front) bool { return isCheaper(a.offer, b.offer) })}

	for _, studio := range set.Studios() {
		for _, kind := range studio.Kinds() {
			s.listed = append(s.listed, s.openShelf(catalogue.Match{Studio: studio, Kind: kind}))
		}
	}

	return s
}

// aboutOf returns the name and the domain of a kind's studio, and the traits on its card.
func aboutOf(kind catalogue.Match) string {
	words := []string{kind.Studio.Collection.Name, kind.Studio.Domain}
	for _, a := range kind.Card.Attributes {
		words = append(words, a.Trait, a.Value)
	}

	return strings.Join(words, " ")
}

// openShelf returns the shelf of a kind, which it adds if there is none.
func (s *stock) openShelf(kind catalogue.Match) *shelf {
	if s.shelves[kind] == nil {
		s.shelves[kind] = &shelf{kind: kind, name: fold(kind.Card.Name), key: fold(kind.Key),
			about: fold(aboutOf(kind))}
	}

	return s.shelves[kind]
}

// kindOf returns the kind of an item, which is zero if it has no card.
func (s *stock) kindOf(item string) catalogue.Match {
	if kind, ok := s.set.Find(item); ok {
		return kind
	}

	return catalogue.Match{}
}

func (s *stock) add(o *Offer) {
	at := s.openShelf(s.kindOf(o.Item))
	if at.offers == nil {
		at.offers = btree.NewG(degree, isCheaper)
		at.counts = map[int]int{}
	}

	before := at.cheapest(o.rank)
	at.offers.ReplaceOrInsert(o)

	at.counts[o.rank]++

	s.replaceFront(at, before, at.cheapest(o.rank))
}

func (s *stock) remove(o *Offer) {
	at := s.shelves[s.kindOf(o.Item)]
	before := at.cheapest(o.rank)
	at.offers.Delete(o)

	at.counts[o.rank]--
	if at.counts[o.rank] == 0 {
		delete(at.counts, o.rank)
	}

	s.replaceFront(at, before, at.cheapest(o.rank))
}

// replaceFront notes a change of a shelf's cheapest offer. Both offers can be nil.
func (s *stock) replaceFront(at *shelf, before, after *Offer) {
	if before == after || at.kind.Card == nil {
		return
	}

	if before != nil {
		s.fronts.Delete(front{offer: before})
	}

	if after != nil {
		s.fronts.ReplaceOrInsert(front{offer: after, shelf: at})
	}
}
