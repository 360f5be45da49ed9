package openitems

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/userfile"
)

// totalLabels are what a row of sums begins with, as [userfile.Squeeze] returns it.
const totalLabels = "total totals grandtotal subtotal sum summe summen gesamt gesamtsumme gesamtbetrag zwischensumme" +
	" totale totaal totaux totales totalgénéral totalgeneral subtotaal suma summa somme ergebnis gesamtergebnis"

// totalReason is why a total or a subtotal is skipped.
const totalReason = "a total, which equals the sum of its rows"

// sums has the sum of the rows so far, and that of those since the last total.
type sums struct {
	whole, section figure
	// storedWhole and storedSection are the same before --round-as-shown, as a workbook's formula adds them.
	storedWhole, storedSection figure
}

func (s *sums) add(item *Item) {
	s.whole = s.whole.plus(item.value)
	s.section = s.section.plus(item.value)
	s.storedWhole = s.storedWhole.plus(item.stored)
	s.storedSection = s.storedSection.plus(item.stored)
}

// has reports whether a total with a size is one of the sums. stored is its number in a workbook, or zero.
func (s *sums) has(size, stored figure) bool {
	return size == s.whole.abs() || size == s.section.abs() || s.hasStored(stored)
}

// isNear reports whether a row's amount is one of the sums, apart from rounding.
func (s *sums) isNear(item *Item) bool {
	isNear := func(sum figure) bool { return !sum.isZero() && item.value.isNear(sum) }

	return isNear(s.section) || isNear(s.whole) || (!item.Credit && s.hasStored(item.stored))
}

func (s *sums) hasStored(stored figure) bool {
	// A workbook keeps 15 digits of each number, so three thirds can differ from one in the last of them.
	tolerance := figureOf(userfile.Amount{Digits: 1, Places: 6}, false)
	equals := func(sum figure) bool { return tolerance.exceeds(stored.minus(sum).abs()) }

	return !stored.isZero() && (equals(s.storedWhole) || equals(s.storedSection))
}

// nextSection returns the sums that follow a total.
func (s *sums) nextSection() sums { return sums{whole: s.whole, storedWhole: s.storedWhole} }

// endSection starts the sums for the next total.
func (r *Reader) endSection() {
	r.all = r.all.nextSection()
	r.selected = r.selected.nextSection()
	r.visible = r.visible.nextSection()
}

// checkExpected returns an error unless the selected rows, or all rows, add up to a total that the user has typed.
func (r *Reader) checkExpected(text string) error {
	a, negative, err := r.Peek(text)
	if err != nil {
		a, negative, err = userfile.ParseAmount(text)
	}

	if err != nil {
		return usererr.Input.Errorf("--expect-total %s %w", userfile.Quote(text), err)
	}

	want := figureOf(a, negative)
	got := r.selected.whole

	switch matches := func(sum figure) bool { return sum == want || (r.negates && sum == want.negated()) }; {
	case matches(got):
		r.Reading.Notef("the rows add up to %s, as expected", got)
	case matches(r.all.whole):
		r.Reading.Notef("all rows add up to %s, as expected, and those that --where selects to %s", r.all.whole, got)
	case matches(r.visible.whole) && !r.options.SkipHidden:
		return usererr.Input.Errorf("--expect-total is %s, which is the sum of the visible rows; "+
			"pass --skip-hidden to count only those", want)
	default:
		return usererr.Input.Errorf("--expect-total is %s, and the rows add up to %s, a difference of %s; "+
			"check the amount's column, and look for missing rows, subtotals and credit notes",
			want, got, got.minus(want).abs())
	}

	return nil
}

// skipTotal reports whether a row is a total that equals the sum of the rows above it, and records that.
// A total with another amount gets an error, because rows may be missing.
func (r *Reader) skipTotal(item *Item) bool {
	isTotal, mayBeTotal := r.looksLikeTotal(item)
	if !isTotal && !mayBeTotal && !r.sumsVisibleRows(item) {
		return false
	}

	if r.skipUncalculatedTotal(item, isTotal) {
		return true
	}

	cell := item.Cells[r.amount]
	if cells := r.Cells(); item.Err != nil && cell == "" { // A short row has its sum at the end.
		cell = cells[len(cells)-1]
	}

	total, _, err := r.Peek(cell)
	if err != nil {
		return false
	}

	value := figureOf(total, false)
	isSum := r.all.has(value, item.stored) || r.selected.has(value, item.stored)
	isVisibleSum := r.visible.has(value, item.stored)

	switch {
	case r.sharesParty(item) && !r.amountCell(item).IsSum && !r.isLabelledAsSum():
		if isSum || isTotal {
			r.suspect(item, true, cellName(item, r.Index(r.amount))+" may be a debt of its merged party, or a total; "+
				`give the row a number, or the label "Total"`)
		}

		return false
	case isSum:
		r.survey.endsInTotal = value == r.all.whole.abs() || value == r.selected.whole.abs()
		r.endSection()
		r.Reading.Skip(item.Line, totalReason)

		return true
	case isVisibleSum && r.options.SkipHidden:
		r.endSection()
		r.Reading.Skip(item.Line, "a total, which equals the sum of the visible rows")

		return true
	case isVisibleSum:
		r.refuseFilteredTotal(item)
		return false
	}

	problem := fmt.Sprintf("the total is %s, and the rows above it add up to %s; "+
		"look for a missing row, or for one that the total leaves out", userfile.Quote(cell), r.all.whole)

	switch {
	case !isTotal:
	case len(r.parties) == 2 && item.Err == nil && item.Cells[Debtor] != "" && item.Cells[Creditor] != "":
		item.add(true, problem) // It can be read as a debt.
	default:
		item.Err = &userfile.Error{Line: item.Line, Problem: problem}
	}

	return false
}

// looksLikeTotal reports whether a row is a total, or is one if its amount is the sum. A company may be
// called Total, so a row that has all its parties is a debt unless it has nothing else.
func (r *Reader) looksLikeTotal(item *Item) (is, may bool) {
	lacksParty := false

	for _, i := range r.parties {
		switch cell := item.Cells[i]; {
		case r.describe(item, r.Index(i)).Kind == userfile.UncalculatedCell:
			return false, false
		case isBlank(cell) || item.Err != nil: // The cells of a short row are out of place.
			lacksParty = true
		case !hasTotalLabel(cell), r.isContact(cell):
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
		return hasTotalLabel(texts[0]), false
	case item.Name() != "" || len(texts) > len(r.parties):
		return false, false
	}

	label, _, _ := strings.Cut(texts[0], " for ")
	hasOnlyLabels := !slices.ContainsFunc(texts, func(text string) bool { return !isLabel(text) })

	return len(r.parties) == 1 && isLabel(label), hasOnlyLabels || len(r.parties) == 1
}

// isContact reports whether the user knows a party by a name such as "Dim Sum". A bare "Total" is a label all the same.
func (r *Reader) isContact(name string) bool {
	return r.options.IsContact != nil && !isLabel(name) && r.options.IsContact(name)
}

// isBlank reports whether a cell is empty, or has a dash for that.
func isBlank(cell string) bool { return cell == "" || cell == "-" || cell == "–" }

// isLabel reports whether a text is the label of a total, and nothing more.
func isLabel(text string) bool { return isIn(totalLabels, userfile.Squeeze(text)) }

// beginsWithTotal reports whether a cell is a label such as "Total" or "Total for Acme".
func beginsWithTotal(cell string) bool {
	if cell == "" || !strings.ContainsRune("TtSsGgZzE", rune(cell[0])) {
		return false
	}

	word := cell
	if end := strings.IndexFunc(cell, func(c rune) bool { return !unicode.IsLetter(c) }); end >= 0 {
		word = cell[:end]
	}

	return isIn(totalLabels, strings.ToLower(word)) || isLabel(cell)
}
