package catalogue

// Aspects has separate notes for the two parts of a card, so that a buyer learns which one has changed. Its methods
// do not modify it.
type Aspects struct {
	Terms Changes `json:"terms"`
	// Appearance covers the rest of a card, and its loss.
	Appearance Changes `json:"appearance"`
}

// With is [Changes.With] for each part. cardOf returns nil for a card whose file is lost, which then differs from any
// other card in both parts.
func (a Aspects) With(before, after Description, cardOf func(CID) *Card, at int64) Aspects {
	nextTerms := after.digests(cardOf, digestTerms)

	// Items without a card get empty terms, so that losing a card changes the terms only if it had some.
	for issuer := range before {
		if nextTerms[issuer] == nil {
			nextTerms[issuer] = map[string]CID{}
		}
		if _, isIndexLost := nextTerms[issuer][allItems]; !isIndexLost {
			nextTerms[issuer][allItems] = digestTerms(Card{})
		}
	}

	return Aspects{
		Terms:      a.Terms.With(before.digests(cardOf, digestTerms), nextTerms, at),
		Appearance: a.Appearance.With(before.digests(cardOf, digestAppearance), after.digests(cardOf, digestAppearance), at),
	}
}

// Since returns the notes that are not older than a time.
func (a Aspects) Since(oldest int64) Aspects {
	return Aspects{Terms: a.Terms.Since(oldest), Appearance: a.Appearance.Since(oldest)}
}

func digestTerms(c Card) CID { return CIDOf([]byte(c.Terms)) }

func digestAppearance(c Card) CID {
	c.Terms = ""

	return CIDOf(c.Encode())
}

// digests returns the description with a digest in place of each card that is not lost.
func (d Description) digests(cardOf func(CID) *Card, digest func(Card) CID) Description {
	out := Description{}

	for issuer, cards := range d {
		out[issuer] = map[string]CID{}

		for key, c := range cards {
			if card := cardOf(c); card != nil {
				c = digest(*card)
			}

			out[issuer][key] = c
		}
	}

	return out
}
