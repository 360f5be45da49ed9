package catalogue

import (
	"iter"
	"maps"
	"slices"
)

// An Edition is an issuer's catalogue whose files have all passed. It never changes.
type Edition struct {
	Signed     Signed
	Index      *Index
	Collection *Card // Collection has the studio's name and logo.

	kinds []Kind
	cards map[CID]*Card
	types map[CID]string // types has the media type of every file.

	spellings map[string]string // spellings has the keys of the items by their lower case.
	sprites   map[CID]bool
}

// A Kind is a key with its card. A key that ends in a hyphen describes all names that begin with it.
type Kind struct {
	Key  string
	Card *Card
}

// Kinds returns the kinds of the issuer's items, sorted by key. The caller must not modify them.
func (e *Edition) Kinds() []Kind { return e.kinds }

// Kind returns the kind with the longest key that describes an item's name.
func (e *Edition) Kind(name string) (Kind, bool) {
	key, card := lookUp(e.Index.Items, name)

	return Kind{Key: key, Card: e.cards[card]}, key != ""
}

// IsSprite reports whether one of its pictures is small enough to be pixel art.
func (e *Edition) IsSprite(picture CID) bool { return e.sprites[picture] }

// Files yields the CIDs of the index, the cards and the pictures.
func (e *Edition) Files() iter.Seq[CID] { return maps.Keys(e.types) }

// eachKey calls visit for each key of the index, in a fixed order.
func (e *Edition) eachKey(visit func(key string, card CID)) {
	visit("the collection", e.Index.Collection)

	for _, cards := range []map[string]CID{e.Index.Mints, e.Index.Items} {
		for _, key := range slices.Sorted(maps.Keys(cards)) {
			visit(key, cards[key])
		}
	}
}

func (e *Edition) wantedCards() wanted {
	files := wanted{}

	e.eachKey(func(key string, card CID) { files[card] = "the card of " + key })

	return files
}

func (e *Edition) wantedPictures() wanted {
	files := wanted{}

	e.eachKey(func(key string, card CID) {
		if c := e.cards[card]; c != nil && c.HasImage() {
			files[c.Image] = "the picture of " + key
		}
	})

	return files
}
