// Package counted sorts a wallet's history for people.
//
// The API lists a history in the order of the vault's events. A deposit that arrives while a height settles is listed
// below that height, although the next one counts it, so the balances seem to jump.
package counted

import "slices"

// Sorted returns a copy of a history in the order of the heights that count its rows, newest first. Rows of one height
// keep their order. A row whose height is 0 keeps its place, and no other row passes it.
func Sorted[Row any](history []Row, height func(*Row) uint64) []Row {
	rows := slices.Clone(history)

	// Few rows are out of place, and each by one height, so an insertion sort is quick.
	for next := range rows {
		for i := next; i > 0; i-- {
			above := height(&rows[i-1])
			if above == 0 || above >= height(&rows[i]) {
				break
			}

			rows[i-1], rows[i] = rows[i], rows[i-1]
		}
	}

	return rows
}
