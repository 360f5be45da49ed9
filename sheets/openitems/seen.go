package openitems

import (
	"strings"
	"unicode"

	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/sheets/invoicename"
	"github.com/phantom-paradox/paradox/sheets/lookalike"
)

const (
	// maxSeen bounds the rows that are remembered to those of the longest list that can be cleared.
	maxSeen = 1_000_000
	// maxCompared bounds the references with the same parties and amount that are compared one by one.
	maxCompared = 200
)

// A Part is what a row says about its place in an invoice.
type Part struct {
	// IsInvoice reports whether the titles or the row's name show that it is an invoice, or a part of one.
	IsInvoice bool
	// ReferenceIsInvoice reports whether the reference names the invoice itself, and cannot be that of an order.
	ReferenceIsInvoice bool
	// label has the due date or the item. share is nil if the row does not have the invoice's total.
	label string
	share *share
}

type share struct {
	amount, total figure
	// isOpen reports whether the amount is an open one, so that the total is not merely that of a line.
	isOpen bool
}

// An Entry is what tells one debt or payment from another.
type Entry struct {
	// Pair stands for the parties and the currency.
	Pair              string
	Amount            userfile.Amount
	Reference, Number string
	Part              Part
	// ID is the caller's name for the row, such as its line.
	ID int
}

// A Repeat is the way in which a row repeats an earlier one.
type Repeat string

// These are the repeats. They continue a sentence about two rows.
const (
	// SameNumber means that an invoice is listed twice.
	SameNumber Repeat = "have the same parties and invoice number"
	// SameReference means that an invoice is listed twice, in two spellings.
	SameReference Repeat = "have the same parties and amount, and two spellings of one invoice"
	// SharedNumber means that the rows may be lines or instalments of one invoice.
	SharedNumber Repeat = "have the same invoice number, and both count as parts of it"
	// SimilarReference means that the references may be two spellings of one.
	SimilarReference Repeat = "have the same parties and amount, and references that resemble each other"
)

// IsProof reports whether a repeat is more than a guess.
func (r Repeat) IsProof() bool { return r == SameNumber || r == SameReference }

// Seen remembers rows, and finds those that repeat an earlier one. The zero value is empty.
type Seen struct {
	numbers map[[2]string][]*Entry
	equals  map[transfer]*equals
	count   int
}

type transfer struct {
	pair   string
	amount figure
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
		s.numbers = map[[2]string][]*Entry{}
		s.equals = map[transfer]*equals{}
	}

	kept := e
	kept.Reference = strings.Clone(e.Reference) // It may be a part of a long line.
	kept.Number = strings.Clone(e.Number)

	if other, how := s.addNumber(&kept); other != nil {
		return other, how
	}

	switch other := s.addReference(&kept); {
	case other == nil:
		return nil, ""
	case (e.Part.IsInvoice || other.Part.IsInvoice) &&
		invoicename.Compare(e.Reference, other.Reference) >= invoicename.Respelled:
		return other, SameReference
	default:
		return other, SimilarReference
	}
}

// addNumber returns an earlier row of the same invoice, unless the rows fit into its total, or have their own
// amounts and their own references, due dates or items.
func (s *Seen) addNumber(e *Entry) (*Entry, Repeat) {
	if e.Number == "" {
		return nil, ""
	}

	key := [2]string{e.Pair, invoicename.Key(e.Number)}

	others := s.numbers[key]
	if len(others) < maxCompared {
		s.numbers[key] = append(others, e)
	}

	if len(others) == 0 {
		return nil, ""
	}

	sum, hasTotal := sumOfShares(e, others)
	if hasTotal && sum.exceeds(e.Part.share.total) {
		return others[0], SameNumber
	}

	// An invoice of which half is open also makes up its total if it is listed twice.
	alike, how := compareParts(e, others)
	if hasTotal && sum == e.Part.share.total && (how != SameNumber || !e.Part.share.isOpen) {
		return nil, ""
	}

	return alike, how
}

// sumOfShares returns the sum of an invoice's rows, if all have the same total.
func sumOfShares(e *Entry, others []*Entry) (sum figure, hasTotal bool) {
	if e.Part.share == nil {
		return sum, false
	}

	for _, other := range others {
		if other.Part.share == nil || other.Part.share.total != e.Part.share.total {
			return sum, false
		}

		sum = sum.plus(other.Part.share.amount)
	}

	return sum.plus(e.Part.share.amount), true
}

// compareParts returns the row of an invoice that another is most like.
func compareParts(e *Entry, others []*Entry) (alike *Entry, how Repeat) {
	for _, other := range others {
		haveOwnLabels := other.Part.label != e.Part.label
		haveOwnReferences := other.Reference != "" && e.Reference != "" && other.Reference != e.Reference
		haveTwoTotals := e.Part.share != nil && other.Part.share != nil && e.Part.share.isOpen &&
			e.Part.share.total != other.Part.share.total

		switch haveOneAmount := figureOf(other.Amount, false) == figureOf(e.Amount, false); {
		case !haveOwnLabels && (haveOneAmount || (haveTwoTotals && !haveOwnReferences)):
			return other, SameNumber
		case haveOneAmount || (!haveOwnLabels && !haveOwnReferences):
			alike = other
			how = SharedNumber
		}
	}

	return alike, how
}

// addReference returns an earlier row with the same amount and a similar reference. Rows whose numbers
// differ are different invoices, and the same words, such as "rent", are no evidence.
func (s *Seen) addReference(e *Entry) *Entry {
	if e.Reference == "" {
		return nil
	}

	key := transfer{pair: e.Pair, amount: figureOf(e.Amount, false)}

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
