package openitems

import (
	"strings"
	"unicode"

	"github.com/phantom-paradox/paradox/internal/invoicename"
	"github.com/phantom-paradox/paradox/internal/lookalike"
	"github.com/phantom-paradox/paradox/internal/userfile"
)

const (
	// maxSeen bounds the rows that are remembered to those of the longest list that can be cleared.
	maxSeen = 1_000_000
	// maxCompared bounds the references with the same parties and amount that are compared one by one.
	maxCompared = 200
)

// An Entry is what tells one debt or payment from another.
type Entry struct {
	// Pair stands for the parties and the currency.
	Pair              string
	Amount            userfile.Amount
	Reference, Number string
	// ID is the caller's name for the row, such as its line.
	ID int
}

// A Repeat is the way in which a row repeats an earlier one.
type Repeat string

// These are the repeats. They continue a sentence about two rows.
const (
	// SameNumber means that an invoice is listed twice.
	SameNumber Repeat = "have the same parties and invoice number"
	// SimilarReference means that the references may be two spellings of one.
	SimilarReference Repeat = "have the same parties and amount, and references that resemble each other"
)

// Seen remembers rows, and finds those that repeat an earlier one. The zero value is empty.
type Seen struct {
	numbers map[[2]string]*Entry
	equals  map[transfer]*equals
	count   int
}

type transfer struct {
	pair   string
	amount userfile.Amount
}

// An equals has the rows with the same parties and amount. Most have one, so the rest is made with the second.
type equals struct {
	first     *Entry
	spellings map[string]*Entry
	damaged   lookalike.Set[*Entry]
}

// Add remembers a row. If it repeats an earlier one, it returns that and the way.
func (s *Seen) Add(e Entry) (*Entry, Repeat) {
	if e.Number+e.Reference == "" || s.count == maxSeen {
		return nil, ""
	}

	if s.count++; s.count == 1 {
		s.numbers = map[[2]string]*Entry{}
		s.equals = map[transfer]*equals{}
	}

	kept := e
	kept.Amount = reduced(e.Amount)
	kept.Reference = strings.Clone(e.Reference) // It may be a part of a long line.
	kept.Number = strings.Clone(e.Number)

	if other := s.addNumber(&kept); other != nil {
		return other, SameNumber
	}

	if other := s.addReference(&kept); other != nil {
		return other, SimilarReference
	}

	return nil, ""
}

// addNumber returns an earlier row of the same invoice. Parts with their own references and amounts are none.
func (s *Seen) addNumber(e *Entry) *Entry {
	if e.Number == "" {
		return nil
	}

	key := [2]string{e.Pair, invoicename.Key(e.Number)}

	other := s.numbers[key]
	if other == nil {
		s.numbers[key] = e
		return nil
	}

	haveOwnReferences := other.Reference != "" && e.Reference != "" && other.Reference != e.Reference
	if haveOwnReferences && other.Amount != e.Amount {
		return nil
	}

	return other
}

// addReference returns an earlier row with the same amount and a similar reference. Rows whose numbers
// differ are different invoices, and the same words, such as "rent", are no evidence.
func (s *Seen) addReference(e *Entry) *Entry {
	if e.Reference == "" {
		return nil
	}

	key := transfer{e.Pair, e.Amount}

	group := s.equals[key]
	if group == nil {
		s.equals[key] = &equals{first: e}
		return nil
	}

	if group.spellings == nil {
		group.spellings = map[string]*Entry{}
		group.add(group.first)
	}

	other := group.add(e)
	if other == nil || (other.Number != "" && e.Number != "") {
		return nil
	}

	if other.Reference == e.Reference && !invoicename.IsNumber(e.Reference) {
		return nil
	}

	return other
}

func (g *equals) add(e *Entry) *Entry {
	spelling := invoicename.Key(e.Reference)
	if other := g.spellings[spelling]; other != nil {
		return other
	}

	g.spellings[spelling] = e

	if strings.ContainsFunc(e.Reference, func(c rune) bool { return c > unicode.MaxASCII }) {
		return nil
	}

	other, _ := g.damaged.Find(e.Reference)
	if len(g.spellings) <= maxCompared {
		g.damaged.Add(e.Reference, e)
	}

	return other
}
