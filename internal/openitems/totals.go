package openitems

import (
	"cmp"
	"fmt"
	"math/big"
	"math/bits"
	"slices"
	"strings"
	"unicode"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// totalLabels are what a row of sums begins with, as [userfile.Squeeze] returns it.
const totalLabels = "total totals grandtotal subtotal sum summe summen gesamt gesamtsumme gesamtbetrag zwischensumme" +
	" totale totaal totaux totales totalgénéral totalgeneral subtotaal suma summa somme"

// A tally is a sum of amounts. It has 128 bits per sign and number of decimal places, so that adding a
// row needs no allocation.
type tally [2][userfile.MaxPlaces + 1]struct{ high, low uint64 }

func (t *tally) add(a userfile.Amount, negative bool) {
	sum := &t[0][a.Places]
	if negative {
		sum = &t[1][a.Places]
	}

	var carry uint64

	sum.low, carry = bits.Add64(sum.low, a.Digits, 0)
	sum.high += carry
}

// value returns the sum in units of the last decimal place that an amount can have.
func (t *tally) value() *big.Int {
	total := new(big.Int)
	word := func(n uint64) *big.Int { return new(big.Int).SetUint64(n) }

	for places := range t[0] {
		total.Mul(total, big.NewInt(10))

		plus := t[0][places]
		minus := t[1][places]
		high := new(big.Int).Sub(word(plus.high), word(minus.high))
		total.Add(total, high.Lsh(high, 64)).Add(total, word(plus.low)).Sub(total, word(minus.low))
	}

	return total
}

func valueOf(a userfile.Amount, negative bool) *big.Int {
	var t tally

	t.add(a, negative)

	return t.value()
}

// compare orders two amounts by their values.
func compare(a, b userfile.Amount) int {
	a = reduced(a)
	b = reduced(b)

	if a.Places == b.Places {
		return cmp.Compare(a.Digits, b.Digits)
	}

	return valueOf(a, false).Cmp(valueOf(b, false))
}

// reduced returns an amount without its unit and without zeros at the end of its fraction.
func reduced(a userfile.Amount) userfile.Amount {
	for a.Places > 0 && a.Digits%10 == 0 {
		a.Digits /= 10
		a.Places--
	}

	return userfile.Amount{Digits: a.Digits, Places: a.Places}
}

// sums has the tallies of the rows so far, and of those since the last total.
type sums struct{ whole, section tally }

func (s *sums) add(item *Item) {
	s.whole.add(item.Amount, item.Credit)
	s.section.add(item.Amount, item.Credit)
}

func (s *sums) has(value *big.Int) bool {
	return value.CmpAbs(s.whole.value()) == 0 || value.CmpAbs(s.section.value()) == 0
}

// skipTotal reports whether a row is a total that equals the sum of the rows above it, and records that.
// A total with another amount gets an error, because rows may be missing.
func (r *Reader) skipTotal(item *Item) bool {
	isTotal, mayBeTotal := r.looksLikeTotal(item)
	if !isTotal && !mayBeTotal {
		return false
	}

	cell := item.Cells[r.amount]
	if cells := r.Cells(); item.Err != nil && cell == "" { // A short row has its sum at the end.
		cell = cells[len(cells)-1]
	}

	total, negative, err := r.Peek(cell)
	if err != nil {
		return false
	}

	if value := valueOf(total, negative); r.all.has(value) || r.selected.has(value) {
		r.all.section = tally{}
		r.selected.section = tally{}
		r.Reading.Skip(item.Line, "a total, which equals the sum of its rows")

		return true
	}

	if isTotal {
		sum := new(big.Rat).SetFrac(r.all.whole.value(), valueOf(userfile.Amount{Digits: 1}, false))
		places, _ := sum.FloatPrec()
		item.Err = &userfile.Error{Line: item.Line, Problem: fmt.Sprintf(
			"the total is %s, and the rows above it add up to %s; is a row missing? If not, remove the total",
			userfile.Quote(cell), sum.FloatString(places))}
	}

	return false
}

// looksLikeTotal reports whether a row is a total, or is one if its amount is the sum. A company may be
// called Total, so a row that has all its parties is a debt unless it has nothing else.
func (r *Reader) looksLikeTotal(item *Item) (is, may bool) {
	lacksParty := false

	for _, i := range r.parties {
		switch cell := item.Cells[i]; {
		case isBlank(cell) || item.Err != nil: // The cells of a short row are out of place.
			lacksParty = true
		case !strings.ContainsRune("TtSsGgZz", rune(cell[0])) || !beginsWithTotal(cell):
			return false, false
		}
	}

	texts := slices.DeleteFunc(slices.Clone(r.Cells()), func(cell string) bool {
		_, _, isNumber := r.number(cell)

		return cell == "" || isNumber || r.IsCode(cell) || (len(cell) == 1 && strings.Contains("SH", cell))
	})

	switch {
	case len(texts) == 0:
		return false, item.Name() == "" && item.Err == nil
	case lacksParty:
		return beginsWithTotal(texts[0]), false
	case item.Name() != "" || len(texts) > len(r.parties):
		return false, false
	}

	label, _, _ := strings.Cut(texts[0], " for ")

	return len(r.parties) == 1 && isIn(totalLabels, userfile.Squeeze(label)), isLabel(texts) || len(r.parties) == 1
}

// isBlank reports whether a cell is empty, or has a dash for that.
func isBlank(cell string) bool { return cell == "" || cell == "-" || cell == "–" }

// isLabel reports whether all texts are labels of a total, and nothing more.
func isLabel(texts []string) bool {
	return !slices.ContainsFunc(texts, func(text string) bool { return !isIn(totalLabels, userfile.Squeeze(text)) })
}

// beginsWithTotal reports whether a cell is a label such as "Total" or "Total for Acme".
func beginsWithTotal(cell string) bool {
	word := cell
	if end := strings.IndexFunc(cell, func(c rune) bool { return !unicode.IsLetter(c) }); end >= 0 {
		word = cell[:end]
	}

	return isIn(totalLabels, strings.ToLower(word)) || isIn(totalLabels, userfile.Squeeze(cell))
}
