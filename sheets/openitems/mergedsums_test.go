package openitems

import (
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

func TestTheSumOfALongRunIsFound(t *testing.T) {
	const count = 5 * maxNeighbours

	for _, at := range []int{0, count} {
		var rows []mergedRow

		for line, amount := range slices.Insert(slices.Repeat([]uint64{7}, count), at, 7*count) {
			rows = append(rows, mergedRow{line: line, value: figureOf(userfile.Amount{Digits: amount}, false), isSelected: true})
		}

		if got := possibleSums(rows); len(got) != 1 || got[0].line != at {
			t.Errorf("got %v, want only line %d", got, at)
		}
	}
}
