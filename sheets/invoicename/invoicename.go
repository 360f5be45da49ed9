// Package invoicename compares the names that people, books and spreadsheets give an invoice.
package invoicename

import (
	"regexp"
	"strings"
	"unicode"

	"github.com/phantom-paradox/paradox/sheets/lookalike"
)

// A Match is how closely two names agree. A greater one is closer.
type Match int

// These are the results of [Compare].
const (
	// Different means that nothing links the names.
	Different Match = iota
	// Damaged means that a spreadsheet may have made one of the other, such as 01-Mar of march-1.
	Damaged
	// Respelled means that the names have the same [Key], as INV-0041 and "Invoice 41" do.
	Respelled
	// Reformatted means that they differ only in case, punctuation and leading zeros.
	Reformatted
	// Equal means that the names are the same text.
	Equal
)

// Compare returns how closely two names agree. An empty name matches none.
func Compare(a, b string) Match {
	switch {
	case a == "" || b == "":
		return Different
	case a == b:
		return Equal
	case Key(a) == Key(b) && lookalike.Fold(a) == lookalike.Fold(b):
		return Reformatted
	case Key(a) == Key(b):
		return Respelled
	}

	var set lookalike.Set[bool]

	set.Add(a, true)

	if _, found := set.Find(b); found {
		return Damaged
	}

	return Different
}

// IsNumber reports whether a name can be the number of an invoice, unlike "Management fee".
func IsNumber(name string) bool { return strings.ContainsAny(name, "123456789") }

// word matches what is too long for the letters of a series, such as the AB of "AB 1001".
var word = regexp.MustCompile(`\pL{4}`)

// IsUnique reports whether a name is a number that stands for one invoice. A phrase such as "Rent unit 4" may recur.
func IsUnique(name string) bool {
	return IsNumber(name) && (!strings.Contains(name, " ") || !word.MatchString(Key(name)))
}

// Key returns a name without what differs among its spellings: case, punctuation, leading zeros, and a word
// for "invoice" before it. Homes store keys, so the result must not change.
func Key(name string) string {
	const prefixes = " inv invoice bill no nr number re rg rechnung ref "

	var parts []string

	for rest := strings.ToLower(name); ; {
		rest = strings.TrimLeftFunc(rest, func(c rune) bool { return !unicode.IsLetter(c) && !isDigit(c) })
		if rest == "" {
			break
		}

		tail := strings.TrimLeftFunc(rest, unicode.IsLetter)
		if isDigit(rune(rest[0])) {
			tail = strings.TrimLeftFunc(rest, isDigit)
		}

		part := rest[:len(rest)-len(tail)]
		rest = tail

		if len(parts) > 0 || !strings.Contains(prefixes, " "+part+" ") {
			parts = append(parts, strings.TrimLeft(part[:len(part)-1], "0")+part[len(part)-1:])
		}
	}

	if len(parts) == 0 {
		return strings.ToLower(name)
	}

	return strings.Join(parts, " ")
}

func isDigit(c rune) bool { return '0' <= c && c <= '9' }
