package clearing

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/sheets/invoicename"
	"github.com/phantom-paradox/paradox/sheets/openitems"
)

// A book is one company's bills or sales.
type book struct {
	owner intent.Key
	side  openitems.Side
}

// An entry is one invoice or credit note as one file has it: a row, or several for its lines or instalments.
type entry struct {
	*Debt // Debt is the first row.
	rows  []*Debt
	sum   uint64
	// sides has a bit for each party in whose books the entry has been found.
	sides openitems.Side
	// isMirror reports whether another file's entry counts in its place.
	isMirror bool
}

// An otherBook is what a second file adds to a debt's own row.
type otherBook struct {
	// total and unpaid are the invoice's figures, or 0. gap is how much more that file shows as open.
	total, unpaid, gap uint64
	// credited is what credit notes have taken off the invoice in a file that shows more as open.
	credited uint64
	// dispute is the doubt that stands unless payments explain the gap, or empty.
	dispute string
}

// A reconciliation compares what the files of a round say about one pair.
type reconciliation struct {
	*reader
	entries []*entry
}

// reconcile returns the rows with each invoice counted once, however many files have it. It lists every
// difference between the books of two parties, and gives a doubt to those that could be paid wrongly.
func (rd *reader) reconcile(rows []*Debt) []*Debt {
	mirrors := map[*Debt]bool{}

	for _, entries := range entriesByPair(rows) {
		c := reconciliation{reader: rd, entries: entries}
		c.link(true, c.merge)

		// One book may have taken a credit note off an invoice, while the other lists it.
		hasLoneCredit := slices.ContainsFunc(entries, func(e *entry) bool { return e.credit && e.isOneSided() })

		c.discountListedCredits()
		c.link(false, func(a, b *entry) { c.mergeUnequal(a, b, hasLoneCredit) })
		c.listOneSided()

		for _, e := range entries {
			for _, d := range e.rows {
				mirrors[d] = e.isMirror
			}
		}
	}

	return slices.DeleteFunc(rows, func(d *Debt) bool { return mirrors[d] })
}

// entriesByPair groups rows, in their order.
func entriesByPair(rows []*Debt) (groups [][]*entry) {
	type place struct {
		mirrorKey
		source *openitems.Reading
		side   openitems.Side
	}

	index := map[pair]int{}
	named := map[place]*entry{}

	for _, d := range rows {
		if _, known := index[d.pair()]; !known {
			index[d.pair()] = len(groups)
			groups = append(groups, nil)
		}

		names, amount := d.mirrorKeys()
		key := place{mirrorKey: append(names, amount)[0], source: d.source, side: d.side}

		e := named[key]
		if e == nil || !invoicename.IsNumber(d.Name()) {
			e = &entry{Debt: d, sides: d.side}
			named[key] = e
			groups[index[d.pair()]] = append(groups[index[d.pair()]], e)
		}

		e.rows = append(e.rows, d)
		e.sum += min(d.Amount, math.MaxUint64-e.sum)
	}

	return groups
}

func (e *entry) isOneSided() bool {
	return !e.isMirror && (e.sides == openitems.DebtorSide || e.sides == openitems.CreditorSide)
}

// link calls merge for the entries that are one invoice. With isEqual, their sums must agree.
func (c reconciliation) link(isEqual bool, merge func(a, b *entry)) {
	earlier := map[mirrorKey][]*entry{}

	for _, e := range c.entries {
		names, _ := e.mirrorKeys()
		for _, key := range names {
			if isEqual {
				key.amount = e.sum
			}

			if at := slices.IndexFunc(earlier[key], func(other *entry) bool { return e.mirrors(other, key) }); at >= 0 {
				merge(earlier[key][at], e)
			}

			earlier[key] = append(earlier[key], e)
		}
	}
}

// mirrors reports whether two entries with a common name are one invoice. Several invoices can have one
// reference, such as an order's, so that counts only in the books of both parties and with the same amount.
func (e *entry) mirrors(other *entry, key mirrorKey) bool {
	if e.isMirror || other.isMirror || e.sides&other.sides != 0 || (e.source == other.source && e.side == other.side) {
		return false
	}

	isNumber := func(e *entry) bool { return invoicename.IsNumber(e.Name()) && invoicename.Key(e.Name()) == key.name }

	switch {
	case e.sides == openitems.BothSides || other.sides == openitems.BothSides:
		return isNumber(e) && isNumber(other) && e.part.IsInvoice && other.part.IsInvoice
	case isNumber(e) || isNumber(other):
		return true
	}

	return e.sum == other.sum && !areOfOneSeries(e.Number, other.Number)
}

// areOfOneSeries reports whether two numbers differ only in their last two digits, as those of one issuer do.
// Any other two may be the issuer's number and the one that the debtor's program has given, as INV-12 and BILL-7.
func areOfOneSeries(a, b string) bool {
	stem := func(number string) string {
		key := userfile.Squeeze(number)

		return key[:max(len(strings.TrimRight(key, "0123456789")), len(key)-2)]
	}

	return invoicename.IsNumber(a) && invoicename.IsNumber(b) && stem(a) != "" && stem(a) == stem(b)
}

// merge keeps one of two entries that agree: the one that names its earlier parts, has fewer rows, or is the debtor's.
func (reconciliation) merge(a, b *entry) {
	if cmp.Or(len(b.onTopOf)-len(a.onTopOf), len(a.rows)-len(b.rows), cmp.Compare(a.side, b.side)) > 0 {
		a, b = b, a
	}

	a.absorb(b)

	// Two exports with a row per line repeat the invoice's amount equally often.
	haveSameRepeats := len(a.rows) == len(b.rows) && a.repeatsAmount() && b.repeatsAmount()

	for _, d := range a.rows {
		d.isConfirmed = a.sides == openitems.DebtorSide|openitems.CreditorSide && !haveSameRepeats
	}
}

func (e *entry) repeatsAmount() bool {
	return slices.ContainsFunc(e.rows[1:], func(d *Debt) bool { return d.Amount == e.Amount })
}

// absorb makes an entry count in the place of another, and gives it the objections to that.
func (e *entry) absorb(mirror *entry) {
	mirror.isMirror = true
	e.sides |= mirror.sides

	for _, d := range e.rows {
		if len(mirror.rows) == 1 && len(d.onTopOf) == 0 {
			d.other.total = mirror.total
		}

		if len(mirror.rows) == 1 && mirror.sum == e.sum {
			d.other.unpaid = mirror.unpaid
		}
	}

	for _, d := range mirror.rows {
		d.source.Skip(d.Line, "the same invoice is in "+cmp.Or(e.File, "the debtor's export"))
		e.object(cmp.Or(d.doubt, d.other.dispute))
		e.guess = cmp.Or(e.guess, d.guess)
	}
}

func (e *entry) object(doubt string) {
	for _, d := range e.rows {
		d.doubt = cmp.Or(d.doubt, doubt)
	}
}

// mergeUnequal keeps the smaller of two entries of one invoice. That needs no answer if the invoice's total
// agrees or payments make up the difference, because then one party has not booked a payment yet.
func (c reconciliation) mergeUnequal(a, b *entry, hasLoneCredit bool) {
	text := fmt.Sprintf("%s is %s in %s, and %s in %s", c.describe(a),
		c.round.Format(a.sum, a.Mint), a.Place(), c.round.Format(b.sum, b.Mint), b.Place())

	if a.sum > b.sum {
		a, b = b, a
	}

	a.absorb(b)

	if b.unpaid > b.sum && len(b.rows) == 1 && !c.AllowSimilar {
		a.other.credited = b.unpaid - b.sum
	}

	isBookedLate := a.total > a.Amount && (a.total == b.sum || a.total == max(b.total, b.Amount)) && !hasLoneCredit
	dispute := text + "; make them agree, or pass --allow-similar to count the smaller amount"

	switch {
	case isBookedLate || c.AllowSimilar:
		text += "; the smaller amount counts"
	case hasLoneCredit || a.credit || a.other.gap > 0:
		a.object(dispute)
	default:
		for _, d := range a.rows {
			d.other.gap = b.sum - a.sum
			d.other.dispute = dispute
		}
	}

	c.round.Differences = append(c.round.Differences, text)
}

// discountListedCredits keeps a credit note from counting twice where two books agree on an open amount, although
// one has booked the note and the other still lists it.
func (c reconciliation) discountListedCredits() {
	listed := map[openitems.Side]uint64{}

	for _, e := range c.entries {
		if e.credit && e.isOneSided() {
			listed[e.sides] += e.sum
		}
	}

	for _, e := range c.entries {
		least := min(e.unpaid, e.other.unpaid)
		most := max(e.unpaid, e.other.unpaid)

		behind := e.side
		if e.unpaid > least {
			behind = e.sides &^ e.side
		}

		if least > 0 && len(e.rows) == 1 && most-least <= listed[behind] {
			listed[behind] -= most - least
			e.unpaid = least
			e.other.unpaid = least
		}
	}
}

func (c reconciliation) describe(e *entry) string {
	name := "an invoice"
	if e.credit {
		name = "a credit note"
	}

	if e.Name() != "" {
		name += " " + userfile.Quote(e.Name())
	}

	return fmt.Sprintf("%s of %s to %s", name, c.party(e.Creditor), c.party(e.Debtor))
}

// listOneSided lists what only one of two parties has booked. It counts, unless it may be in the other's
// books under another name.
func (c reconciliation) listOneSided() {
	first := c.entries[0]
	if !c.books[book{owner: first.Debtor, side: openitems.DebtorSide}] ||
		!c.books[book{owner: first.Creditor, side: openitems.CreditorSide}] {
		return
	}

	var bills, sales []*entry

	for _, e := range c.entries {
		if !e.isOneSided() {
			continue
		}

		text := fmt.Sprintf("%s for %s is open only in %s", c.describe(e), c.round.Format(e.sum, e.Mint), e.Place())
		c.round.Differences = append(c.round.Differences, text)

		if e.sides == openitems.DebtorSide {
			bills = append(bills, e)
		} else {
			sales = append(sales, e)
			e.guess = cmp.Or(e.guess, e.Place()+" counts although the debtor's books do not have it")
		}
	}

	if !c.AllowSimilar {
		doubtEqualSums(bills, sales)
		doubtEqualSums(sales, bills)
	}
}

// maxInstalments bounds the consecutive entries of one book that are added up to find one of the other.
const maxInstalments = 12

// doubtEqualSums gives a doubt to the entries of one book that have the sum of consecutive entries of the other.
// Two parties can number alike, so a common series rules out only instalments.
func doubtEqualSums(wholes, parts []*entry) {
	bySum := map[uint64][]*entry{}
	for _, e := range wholes {
		bySum[e.sum] = append(bySum[e.sum], e)
	}

	for k, first := range parts {
		var sum uint64

		for n, e := range parts[k:min(k+maxInstalments, len(parts))] {
			sum += e.sum

			at := slices.IndexFunc(bySum[sum], func(whole *entry) bool {
				return whole.credit == first.credit && (e == first || !areOfOneSeries(whole.Name(), first.Name()))
			})
			if at >= 0 {
				bySum[sum][at].doubtAsSumOf(parts[k : k+n+1])
			}
		}
	}
}

// doubtAsSumOf gives a doubt to an entry and to each of its possible instalments, since the first may be paid already.
func (e *entry) doubtAsSumOf(parts []*entry) {
	if slices.ContainsFunc(parts, func(part *entry) bool { return part.credit != e.credit }) {
		parts = parts[:1] // Invoices and credit notes are no instalments of one another.
	}

	e.mayBeSplit = e.mayBeSplit || len(parts) > 1 || len(parts[0].rows) > 1

	for _, part := range parts {
		for _, d := range part.rows {
			doubtBoth(e.Debt, d, "may be one invoice in the books of both parties; give it one number or remove one")
		}
	}
}
