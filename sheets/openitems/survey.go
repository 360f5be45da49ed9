package openitems

import (
	"bytes"
	"errors"
	"io"
	"slices"
)

// A row without a number or a label that has the sum of its party's rows can be a subtotal, or one more debt such
// as a second rent. Only the rest of the file can tell, so an export is surveyed before it is read. So is any list
// whose total can decide between two readings.

// maxSurveyed bounds the bytes that are held in memory for a survey. That is some 200,000 rows. A longer export
// is judged by its start.
const maxSurveyed = 16 << 20

// A grade tells how strongly a row shows by itself that it is a subtotal.
type grade int

const (
	notSubtotal grade = iota
	// repeatsOne means that it has the amount of a single row, and sumsSeveral that it has the sum of several.
	repeatsOne
	sumsSeveral
	// lacksDetails means that it also lacks the type or the date that each document in the books has.
	lacksDetails
	// calculated means that its formula adds up rows, and labelled that it is called a total. Both are certain.
	calculated
	labelled
)

// A policy says how to read what a row alone leaves open. The zero value skips the subtotals of all grades.
type policy struct {
	// skipFrom is the lowest grade that is skipped. The other rows count, with an objection.
	skipFrom grade
	// isConfirmed reports whether a total shows that those rows are debts.
	isConfirmed bool
	// mergedSums has the lines of the [possibleSums] that are skipped.
	mergedSums map[int]bool
	// decimalMark is that of amounts such as 1.125, or 0.
	decimalMark byte
}

func (p policy) skips(g grade) bool { return g != notSubtotal && g >= p.skipFrom }

// A survey has what one pass over an export has shown about its subtotals.
type survey struct {
	// found counts the rows of each grade, and subtotals all of them.
	found     [labelled + 1]int
	subtotals int
	// lacksDates reports whether such a row lacks the date of the rows above it.
	lacksDates bool
	// hasThirdCopy reports whether a party's first subtotal is repeated at once, as a third rent would be.
	hasThirdCopy bool
	// endsInTotal reports whether the last row is a total of all rows that count.
	endsInTotal bool
	// mergedSums has the lines of the [possibleSums] that can be skipped without losing a reference.
	mergedSums map[int]bool
}

// hasAny reports whether a row has one of some grades.
func (s *survey) hasAny(grades ...grade) bool {
	return slices.ContainsFunc(grades, func(g grade) bool { return s.found[g] > 0 })
}

// noteSubtotal adds the latest row to the survey.
func (r *Reader) noteSubtotal(grade grade, g *group) {
	r.survey.found[grade]++
	r.survey.subtotals++

	switch {
	case grade == labelled:
	case r.lacksDate(g):
		r.survey.lacksDates = true
	case grade == repeatsOne && g.rows == 0 && g.subtotals == 1:
		r.survey.hasThirdCopy = true
	}
}

// gradeOf returns the grade of the latest row, which has the sum of a group.
func (r *Reader) gradeOf(item *Item, like likeness, g *group) grade {
	lacksType := slices.ContainsFunc(r.layout.states, func(k int) bool {
		return r.layout.isType(k) && isBlank(r.cell(k)) && !isBlank(cellOf(g.last, k))
	})

	switch {
	case like == likeSum:
		return labelled
	case r.amountCell(item).IsSum:
		return calculated
	case lacksType && r.layout.isOpen, g.rows > 1 && r.lacksDate(g):
		return lacksDetails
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

// needsSurvey reports whether the list may be an export, or has a total that the user has given.
func (o *Options) needsSurvey() bool {
	return o.Debtor != "" || o.Creditor != "" || len(o.ExpectTotal) > 0
}

// A rehearsal reads a list under different policies. The real reading reports any error.
type rehearsal struct {
	text    []byte
	form    Form
	options Options
}

// A trial is a finished reading. matchesTotal reports whether --expect-total or the list's own total confirms it.
type trial struct {
	*Reader

	matchesTotal bool
}

func (h rehearsal) try(p policy) trial {
	r, err := newReader(bytes.NewReader(h.text), h.form, h.options, p)
	for err == nil {
		_, err = r.Next()
	}

	return trial{Reader: r, matchesTotal: errors.Is(err, io.EOF) && (r.hasExpectedTotal() || r.survey.endsInTotal)}
}

// choosePolicy returns the policy for a list. It has a decimal mark only if a total matches with just one of them.
func choosePolicy(text []byte, form Form, o Options) policy {
	start, err := o.NewTable(bytes.NewReader(text), form.Columns...)
	if err != nil || (!o.needsSurvey() && !start.HasAmbiguousAmounts()) {
		return policy{}
	}

	h := rehearsal{text: text, form: form, options: o}
	first := h.try(policy{})

	if first.HasAmbiguousAmounts() {
		point, pointMatches := h.chooseSubtotals(h.try(policy{decimalMark: '.'}))
		comma, commaMatches := h.chooseSubtotals(h.try(policy{decimalMark: ','}))

		switch {
		case pointMatches && !commaMatches:
			return point
		case commaMatches && !pointMatches:
			return comma
		}
	}

	p, _ := h.chooseSubtotals(first)

	return p
}

// chooseSubtotals returns the policy that a total confirms, or else the one that the export's other parties suggest.
// first has skipped the subtotals of all grades.
func (h rehearsal) chooseSubtotals(first trial) (_ policy, matchesTotal bool) {
	if first.matchesTotal {
		return first.policy, true
	}

	mark := first.policy.decimalMark

	withoutSums := policy{decimalMark: mark, mergedSums: first.survey.mergedSums}
	if len(withoutSums.mergedSums) > 0 && h.try(withoutSums).matchesTotal {
		return withoutSums, true
	}

	isCut := len(h.text) == maxSurveyed
	if !isCut && !first.survey.hasAny(repeatsOne, sumsSeveral, lacksDetails) {
		return first.policy, false
	}

	plausible := first.survey.lowestPlausibleGrade(first.groups, isCut)

	// Several rows without details are no coincidence, so no total can turn them into debts.
	highest := calculated
	if first.survey.found[lacksDetails] > 1 {
		highest = max(plausible, lacksDetails)
	}

	for skipFrom := sumsSeveral; skipFrom <= highest; skipFrom++ {
		if p := (policy{decimalMark: mark, skipFrom: skipFrom, isConfirmed: true}); h.try(p).matchesTotal {
			return p, true
		}
	}

	return policy{decimalMark: mark, skipFrom: plausible}, false
}

// endings tells how the parties of an export end their rows. A report that has subtotals ends each party's rows with
// one, and labels all of them or none.
type endings struct {
	// isIrregular reports whether rows follow a party's last subtotal, or only other parties label theirs.
	isIrregular bool
	// lacksAfterOne and lacksAfterSeveral report whether a party with so many rows has no subtotal.
	lacksAfterOne, lacksAfterSeveral bool
}

func endingsOf(groups map[string]*group, hasLabels bool) (e endings) {
	for _, g := range groups {
		endsInDebt := !g.all.section.isZero()

		switch {
		case g.subtotals > 0:
			e.isIrregular = e.isIrregular || endsInDebt || (hasLabels && !g.hasLabel)
		case endsInDebt && g.rows > 1:
			e.lacksAfterSeveral = true
		case endsInDebt:
			e.lacksAfterOne = true
		}
	}

	return e
}

// lowestPlausibleGrade judges a finished survey. isCut means that it has ended early, so that the endings of the
// parties are not known.
func (s *survey) lowestPlausibleGrade(groups map[string]*group, isCut bool) grade {
	var e endings
	if !isCut {
		e = endingsOf(groups, s.hasAny(labelled))
	}

	showsSubtotals := s.hasAny(sumsSeveral, lacksDetails, calculated) || (s.lacksDates && len(groups) > 1)

	switch {
	case e.lacksAfterSeveral:
		return calculated
	case e.isIrregular, s.subtotals == 1: // One row with the sum of others can be a coincidence.
		return lacksDetails
	case e.lacksAfterOne, s.hasThirdCopy, !showsSubtotals: // Some reports have no subtotal for a single row.
		return sumsSeveral
	}

	return repeatsOne
}
