package openitems

import (
	"slices"
	"strings"
	"unicode"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// skipHeading reports whether a row of a report has only a text, such as "1 - 30 days past due".
func (r *Reader) skipHeading(item *Item) bool {
	if item.Cells[r.amount] != "" || (r.Side() == BothSides && !r.layout.isOpen) {
		return false
	}

	if r.amountCell(item).Kind == userfile.UncalculatedCell || r.mergeFromAbove(item, r.Index(r.amount)) != nil {
		return false
	}

	texts := slices.DeleteFunc(slices.Clone(r.Cells()), func(cell string) bool { return cell == "" })
	if len(texts) != 1 || len(item.aside) > 0 || !strings.ContainsFunc(texts[0], unicode.IsLetter) {
		return false
	}

	r.Reading.Skip(item.Line, "only the text "+userfile.Quote(texts[0]))

	return true
}

// skipUnfilled reports whether a row lacks a party and has no amount, as the spare rows of a template do.
func (r *Reader) skipUnfilled(item *Item) bool {
	isMissing := func(party int) bool {
		c := r.describe(item, r.Index(party))
		hasMergedName := c.Merge != nil && !isBlank(c.Merge.Text)

		return isBlank(item.Cells[party]) && c.Kind != userfile.UncalculatedCell && !hasMergedName
	}

	if item.Err != nil || !slices.ContainsFunc(r.parties, isMissing) || r.hasAmount(item) {
		return false
	}

	if r.hasBooking() || r.hasNoteOnUnit() || r.continuesHeader() { // The other rows would be misread without it.
		return false
	}

	r.Reading.Skip(item.Line, "no party and no amount")

	return true
}
