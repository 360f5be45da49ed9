package openitems

import (
	"math/bits"
	"slices"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// Rows that share a merged cell can be the lines of one invoice, such as Net, VAT and Gross. Their labels can be
// any words, so only the figures show which row sums up others. This file judges those, and reads no cell.

// maxNeighbours bounds the rows around one whose combinations are tried. Beyond them, only consecutive rows are
// added up, so that the work stays linear.
const maxNeighbours = 8

// A mergedRow is one of the rows that have the same parties and share a merged cell.
type mergedRow struct {
	line  int
	value figure
	// cell names that of the amount.
	cell string
	// name is the row's invoice number or reference, and number has its digits.
	name, number string
	// hasOwnNumber reports whether no other name has these digits, as 41-net has those of 41-gross.
	hasOwnNumber bool
	// isSelected reports whether the row counts, and holdsName whether a reference or a number would be lost without it.
	isSelected, holdsName bool
}

// mayInclude reports whether a row can be a sum of which another is a part.
func (m mergedRow) mayInclude(other mergedRow) bool {
	return other.line != m.line && (!m.hasOwnNumber || other.number == "" || other.number == m.number)
}

// compareNames completes each row with what the names of the others show.
func compareNames(rows []mergedRow) {
	withName := map[string]int{}
	withNumber := map[string]int{}

	for _, row := range rows {
		withName[row.name]++
		withNumber[row.number]++
	}

	for k, row := range rows {
		rows[k].hasOwnNumber = row.number != "" && withNumber[row.number] == withName[row.name]
		rows[k].holdsName = row.holdsName || (row.name != "" && withName[row.name] == 1)
	}
}

// possibleSums returns the selected rows that have the sum of two or more others which they may include.
func possibleSums(rows []mergedRow) (found []mergedRow) {
	const fewest = 3

	if len(rows) < fewest {
		return nil
	}

	compareNames(rows)

	sumsRun := sumsOfRuns(rows)
	isSum := map[int]bool{}

	for k, row := range slices.Backward(rows) { // Of 100, 0 and 100, only the last is the sum.
		if !row.isSelected || row.value.isZero() {
			continue
		}

		from := max(min(k-maxNeighbours/2, len(rows)-maxNeighbours-1), 0)
		around := slices.Clone(rows[from:min(from+maxNeighbours+1, len(rows))])
		others := slices.DeleteFunc(around, func(other mergedRow) bool { return !row.mayInclude(other) || isSum[other.line] })

		if sumsRun[row.line] || isSumOfSome(row.value, others) {
			isSum[row.line] = true
			found = append(found, row)
		}
	}

	return found
}

// isSumOfSome reports whether two or more of a few rows add up to a value. One of them must be selected, because
// nothing would be paid twice otherwise.
func isSumOfSome(value figure, rows []mergedRow) bool {
	var (
		// sums has the sum of each set of rows. A set has one bit per row.
		sums     [1 << maxNeighbours]figure
		selected uint
	)

	for k, row := range rows {
		if row.isSelected {
			selected |= 1 << k
		}
	}

	mayBeRounded := toleratesRounding(value)

	for set := uint(1); set < 1<<len(rows); set++ {
		first := bits.TrailingZeros(set)
		rest := set &^ (1 << first)
		sums[set] = sums[rest].plus(rows[first].value)
		matches := sums[set] == value || (mayBeRounded && sums[set].isNear(value))

		if matches && rest != 0 && set&selected != 0 {
			return true
		}
	}

	return false
}

// toleratesRounding reports whether a value is large enough to differ from its parts by rounded cents.
func toleratesRounding(value figure) bool {
	return value.abs().exceeds(figureOf(userfile.Amount{Digits: 1}, false))
}

// startOfRun returns the index since which a sum has grown by a value, apart from rounding.
func startOfRun(starts map[figure]int, sum, value figure) (start int, found bool) {
	cent := figureOf(userfile.Amount{Digits: 1, Places: 2}, false)
	twoCents := cent.plus(cent)

	for _, rounding := range []figure{{}, cent, cent.negated(), twoCents, twoCents.negated()} {
		if start, found = starts[sum.minus(value).plus(rounding)]; found || !toleratesRounding(value) {
			break
		}
	}

	return start, found
}

// sumsOfRuns returns the lines whose value is the sum of a longer run of selected rows right above or below them.
func sumsOfRuns(rows []mergedRow) map[int]bool {
	lines := map[int]bool{}
	rows = slices.DeleteFunc(slices.Clone(rows), func(row mergedRow) bool { return !row.isSelected })

	for range 2 {
		var (
			sum figure
			// latest is the index of the latest row with a number, and from follows the last row with another.
			latest, from int
		)

		// starts has, for each sum so far, the index of the first row that has it above itself.
		starts := map[figure]int{}

		for k, row := range rows {
			if row.number != "" {
				if before := rows[latest].number; before != "" && before != row.number {
					from = latest + 1
				}

				latest = k
			}

			start, found := startOfRun(starts, sum, row.value)
			if found && k-start > maxNeighbours/2 && (!row.hasOwnNumber || start >= from) {
				lines[row.line] = true
			}

			if _, found := starts[sum]; !found {
				starts[sum] = k
			}

			sum = sum.plus(row.value)
		}

		slices.Reverse(rows)
	}

	return lines
}
