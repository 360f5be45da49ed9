package listings

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
)

// fold removes the differences that a search ignores: case, width, accents, apostrophes, and the typographic forms
// of quotes and dashes, which phones put in as one types.
func fold(text string) string {
	text = strings.ReplaceAll(text, "\u00b4", "") // This accent stands for an apostrophe, and would become a space.

	return strings.Map(func(r rune) rune {
		switch {
		case '\u0300' <= r && r <= '\u036f': // The marks of other blocks, such as Devanagari's vowels, are not accents.
			return -1
		case strings.ContainsRune("'`\u2018\u2019\u02bc", r):
			return -1
		case strings.ContainsRune("\u201c\u201d\u201e", r):
			return '"'
		case unicode.Is(unicode.Pd, r):
			return '-'
		}

		return r
	}, cases.Fold().String(norm.NFKD.String(text)))
}

// A phrase is the folded text of a search.
type phrase struct {
	words []string
	// asName is the phrase as the name of an item, such as cup-7.
	asName string
}

func newPhrase(text string) phrase {
	words := strings.Fields(fold(text))

	return phrase{words: words, asName: strings.Join(words, "-")}
}

// isIn reports whether each word is a part of one of two folded texts.
func (p phrase) isIn(a, b string) bool {
	return !slices.ContainsFunc(p.words, func(w string) bool { return !strings.Contains(a, w) && !strings.Contains(b, w) })
}

// finds reports whether the phrase names a kind, or one of its items.
func (p phrase) finds(s *shelf) bool {
	return p.isIn(s.name, s.key) || (strings.HasSuffix(s.key, "-") && strings.HasPrefix(p.asName, s.key))
}
