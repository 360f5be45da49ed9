package openitems

import (
	"fmt"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/sheets/invoicename"
)

// maxGroups bounds the parties of an export whose sums are kept while other parties' rows follow.
const maxGroups = 100_000

// A group has the rows between the same parties since their last subtotal.
type group struct {
	rows int
	// all has the sums of its rows, and visible of those that a workbook does not hide.
	all, visible sums
	// last has the cells of the latest row.
	last    []string
	balance balance
	// subtotals counts those of the same parties so far, and hasLabel reports whether one is labelled.
	subtotals int
	hasLabel  bool

	// head has the cells of the first row, if that has no number and so may be the sum of the others.
	head      []string
	headLine  int
	headValue figure
}

// groupOf returns a row's group. Outside an export it has only consecutive rows, because pairs are many.
func (r *Reader) groupOf(item *Item) *group {
	if r.Side() == BothSides || len(r.groups) == maxGroups {
		if !r.continuesRun(item) {
			r.group.reset()
		}

		return &r.group
	}

	party := item.Cells[r.parties[0]]
	if r.groups[party] == nil {
		r.groups[party] = new(group)
	}

	return r.groups[party]
}

func (g *group) reset() { *g = group{last: g.last[:0], head: g.head[:0]} }

// A likeness tells how much a row looks like a sum of others, apart from its amount.
type likeness int

const (
	// likeDebt means that the row says as much as the others, or has a date or a text of its own.
	likeDebt likeness = iota
	// likeEither means that it lacks one of their texts, as an invoice without a number does.
	likeEither
	// likeLabelled means that it has a text which may be the label of a total, or a memo.
	likeLabelled
	// likeBare means that it lacks several texts, and has none of its own.
	likeBare
	// likeSum means that it is labelled as a total.
	likeSum
)

// likenessOf compares the cells of a row with those of a row that it may sum up. Both have the item's parties.
func (r *Reader) likenessOf(item *Item, cells, debt []string) likeness {
	lacks := 0
	own := 0
	most := likeSum
	isLabelled := false

	for k := range max(len(cells), len(debt)) {
		cell := cellOf(cells, k)
		other := cellOf(debt, k)
		_, isNumber := r.figureIn(cell)
		isDate := !isNumber && datePattern.MatchString(cell)

		switch {
		case cell == other && (isDate || (!isBlank(cell) && isIn(memoTitles, cellOf(r.layout.unread, k)))):
			most = min(most, likeEither)
		case isDate:
			most = likeDebt
		case cell == other || isNumber || (isBlank(cell) && r.isFigure(k, other)):
		case isBlank(cell):
			lacks++
		case isLabel(cell):
			return likeSum
		default:
			own++
			isLabelled = isLabelled || (hasTotalLabel(cell) && !hasTotalLabel(other))

			if hasTotalLabel(cell) && !r.namesOnlyASum(cell, item.Cells[:r.amount]) {
				most = min(most, likeLabelled)
			}
		}
	}

	switch {
	case isLabelled:
		return most
	case own == 0 && lacks > 1:
		return min(most, likeBare)
	case lacks > own:
		return min(most, likeEither)
	}

	return likeDebt
}

// sumWords can stand beside the word for a total in its label.
const sumWords = "for of für pour grand sub net account " + totalLabels + " " + openTitles + " " + balanceTitles +
	" " + grossTitles + " " + vendorTitles + " " + customerTitles + " " + contactTitles

// namesOnlyASum reports whether a text says no more than whose sum it is, as "Total for Acme" does
// and "Total Care plan" does not.
func (r *Reader) namesOnlyASum(text string, parties []string) bool {
	names := strings.Fields(strings.Join(parties, " "))

	for field := range strings.FieldsSeq(text) {
		word := userfile.Squeeze(field)
		isName := slices.ContainsFunc(names, func(name string) bool { return userfile.Squeeze(name) == word })

		if word != "" && !isName && !isIn(sumWords, word) && !r.IsCode(field) {
			return false
		}
	}

	return true
}

// skipSubtotal reports whether a row that names its parties is the sum of their other rows. Only an export's
// row that looks like a sum is skipped. Any other that has the amount gets an objection.
func (r *Reader) skipSubtotal(item *Item) bool {
	if r.policy.mergedSums[item.Line] {
		r.Reading.Skip(item.Line, totalReason)
		return true
	}

	g := r.groupOf(item)
	mayBeSum := !item.value.isZero() && (!invoicename.IsNumber(item.ownName) || hasTotalLabel(item.ownName))

	grade := notSubtotal
	if mayBeSum && len(g.last) > 0 {
		grade = r.checkSubtotal(item, g)
	}

	if r.policy.skips(grade) {
		*g = group{
			all: g.all.nextSection(), visible: g.visible.nextSection(), last: g.last,
			subtotals: g.subtotals + 1, hasLabel: g.hasLabel || grade == labelled,
		}
		r.hasSubtotals = true
		r.Reading.Skip(item.Line, totalReason)

		return true
	}

	if mayBeSum && g.rows == 0 {
		g.head = append(g.head, item.ownCells...)
		g.headLine = item.Line
		g.headValue = item.value
	}

	latest := r.balanceOf(item)
	r.checkCarried(g.balance, latest)
	g.balance = latest

	g.rows++
	g.all.add(item)

	if !r.options.Hidden[item.Line] {
		g.visible.add(item)
	}

	if grade == notSubtotal { // The next subtotal must be compared with a row that is clearly a debt.
		g.last = append(g.last[:0], item.ownCells...)
	}

	if g.headLine > 0 && g.all.section.minus(g.headValue) == g.headValue {
		r.checkHead(item, g)
	}

	return false
}

const sumRemedy = "leave it out with --where if it is a subtotal, or else give it a number"

// checkHead objects to the first row of a group, which has the sum of the others.
func (r *Reader) checkHead(item *Item, g *group) {
	const text = "its amount is the sum of its parties' rows below it; " + sumRemedy

	like := r.likenessOf(item, g.head, g.last)

	if isSuspect, isProof := r.weighSum(item, like, g.rows-1); like == likeSum {
		r.objectLate(g.headLine, isProof, text)
	} else if isSuspect {
		r.suspectLate(g.headLine, isProof, text)
	}
}

// checkSubtotal returns the grade of a row, and objects if it may be the sum of its group but is not skipped.
func (r *Reader) checkSubtotal(item *Item, g *group) grade {
	isSum := g.all.isNear(item) || (r.options.SkipHidden && g.visible.isNear(item))
	isExport := r.Side() != BothSides

	if !isSum && !isExport {
		return notSubtotal
	}

	like := r.likenessOf(item, item.ownCells, g.last)
	if !isSum {
		r.checkUnequalSubtotal(item, g, like)
		return notSubtotal
	}

	looksLikeSum := like >= likeBare || (like > likeDebt && r.amountCell(item).IsSum)

	grade := notSubtotal
	if isExport && looksLikeSum && !invoicename.IsNumber(item.ownName) {
		grade = r.gradeOf(item, like, g)
		r.noteSubtotal(grade, g)
	}

	const text = "its amount is the sum of its parties' rows above it; " + sumRemedy

	// The file's own total can clear a second rent. It cannot clear more, because it may include subtotals by mistake.
	isCleared := r.policy.isConfirmed && g.rows <= 1 && grade <= repeatsOne

	switch isSuspect, isProof := r.weighSum(item, like, g.rows); {
	case like == likeSum:
		item.add(isProof, text)
	case isSuspect:
		r.suspect(item, isProof && !isCleared, text)
	}

	return grade
}

// checkUnequalSubtotal objects to a row that looks like a subtotal, but does not have the sum of its group.
func (r *Reader) checkUnequalSubtotal(item *Item, g *group, like likeness) {
	if g.visible.isNear(item) && (like == likeSum || r.amountCell(item).IsSum) {
		r.refuseFilteredTotal(item)
		return
	}

	text := fmt.Sprintf("it looks like a subtotal, but its party's rows above it add up to %s; "+
		"look for a missing row, or give it a number if it is a debt", g.all.whole)

	switch like {
	case likeSum:
		item.add(r.hasSubtotals || slices.ContainsFunc(item.ownCells, isLabel), text)
	case likeBare:
		r.suspect(item, r.hasSubtotals, text)
	case likeLabelled:
		r.suspect(item, false, text)
	}
}

// weighSum tells what follows if a row has the sum of some others. Two equal amounts are common.
func (r *Reader) weighSum(item *Item, like likeness, rows int) (isSuspect, isProof bool) {
	switch {
	case like == likeDebt:
		return false, false
	case item.Part.IsInvoice:
		return true, like >= likeBare || rows > 1 || r.hasSubtotals
	}

	return like >= likeLabelled || rows > 1, like >= likeBare && rows > 1
}

// hasTotalLabel reports whether a cell begins or ends with a word for a total, as "Acme Total" does.
func hasTotalLabel(cell string) bool {
	if at := strings.LastIndexByte(cell, ' '); at >= 0 && beginsWithTotal(cell[at+1:]) {
		return true
	}

	return beginsWithTotal(cell)
}
