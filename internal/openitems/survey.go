package openitems

import (
	"bytes"
	"errors"
	"io"
	"slices"
)

// A row without a number or a label that has the sum of its party's rows can be a subtotal, or one more debt such
// as a second rent. Only the rest of the file can tell, so an export is surveyed before it is read.

// maxSurveyed bounds the bytes that are held in memory for a survey. That is some 200,000 rows. A longer export
// is judged by its start.
const maxSurveyed = 16 << 20

// A grade tells how strongly a row shows by itself that it is a subtotal.
type grade int

const (
	// repeatsOne means that it has the amount of a single row, and sumsSeveral that it has the sum of several.
	repeatsOne grade = iota
	sumsSeveral
	// certain means that it has a label, or lacks what each document in the books has.
	certain
)

// A subtotalPolicy says which rows with the sum of others are skipped. The zero value skips all of them.
type subtotalPolicy struct {
	// skipFrom is the lowest grade that is skipped. The other rows count, with an objection.
	skipFrom grade
	// isConfirmed reports whether a total agrees with this reading.
	isConfirmed bool
}

// A survey has what one pass over an export has shown about its subtotals.
type survey struct {
	// found tells which grades occur, and lacksDates whether such a row lacks the date of the rows above it.
	found      [certain + 1]bool
	lacksDates bool
	// endsInTotal reports whether the last row is a total of all rows that count.
	endsInTotal bool
}

// gradeOf returns the grade of the latest row, which has the sum of a group.
func (r *Reader) gradeOf(item *Item, like likeness, g *group) grade {
	lacksType := slices.ContainsFunc(r.layout.states, func(k int) bool {
		return r.layout.isType(k) && isBlank(r.cell(k)) && !isBlank(cellOf(g.last, k))
	})

	switch {
	case like == likeSum, r.amountCell(item).IsSum, lacksType && r.layout.isOpen, g.rows > 1 && r.lacksDate(g):
		return certain
	case g.rows > 1:
		return sumsSeveral
	}

	return repeatsOne
}

// lacksDate reports whether the latest row lacks a date that the last row of a group has.
func (r *Reader) lacksDate(g *group) bool {
	for k, cell := range g.last {
		_, isNumber := r.figureIn(cell)
		isName := k == r.layout.reference || slices.Contains(r.layout.numbers, k)

		if isBlank(r.cell(k)) && !isNumber && !isName && datePattern.MatchString(cell) {
			return true
		}
	}

	return false
}

// choosePolicy returns the policy that a total confirms, or else the one that the export's other parties suggest.
func choosePolicy(export []byte, form Form, o Options) subtotalPolicy {
	r, isConfirmed := rehearse(export, form, o, repeatsOne)
	if isConfirmed || (!r.survey.found[repeatsOne] && !r.survey.found[sumsSeveral] && len(export) < maxSurveyed) {
		return subtotalPolicy{}
	}

	for _, skipFrom := range []grade{sumsSeveral, certain} {
		if _, isConfirmed := rehearse(export, form, o, skipFrom); isConfirmed {
			return subtotalPolicy{skipFrom: skipFrom, isConfirmed: true}
		}
	}

	return subtotalPolicy{skipFrom: r.lowestPlausibleGrade(len(export) == maxSurveyed)}
}

// rehearse reads an export to its end, and reports whether --expect-total or its own total confirms that reading.
// The real reading reports any error.
func rehearse(export []byte, form Form, o Options, skipFrom grade) (_ *Reader, isConfirmed bool) {
	r, err := newReader(bytes.NewReader(export), form, o, subtotalPolicy{skipFrom: skipFrom})
	for err == nil {
		_, err = r.Next()
	}

	return r, errors.Is(err, io.EOF) && (r.hasExpectedTotal() || r.survey.endsInTotal)
}

// lowestPlausibleGrade judges a finished survey: a report that has subtotals has one for every party. isCut means
// that the survey has ended early, so that the last party may lack its subtotal.
func (r *Reader) lowestPlausibleGrade(isCut bool) grade {
	lowest := sumsSeveral
	if r.survey.found[sumsSeveral] || r.survey.found[certain] || (r.survey.lacksDates && len(r.groups) > 1) {
		lowest = repeatsOne
	}

	for _, g := range r.groups {
		switch {
		case isCut || g.sum.isZero():
		case g.rows > 1 && g.subtotals == 0:
			return certain
		default:
			lowest = sumsSeveral
		}
	}

	return lowest
}
