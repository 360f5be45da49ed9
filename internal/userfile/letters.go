package userfile

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// An unknown letter is a byte outside UTF-8, or the U+FFFD that an editor has saved in its place. Two names that differ
// only there would become one, so a table may have such letters only in cells that decide nothing.

// lostLetter is the problem of a text that was saved again after it had been read in the wrong code page.
const lostLetter = "a letter was lost, and U+FFFD stands in its place; export the list again, as CSV UTF-8 or .xlsx"

// unknownLetter returns an error at the first unknown letter of a text, or nil.
func unknownLetter(text string) *Error {
	at := strings.IndexRune(text, utf8.RuneError) // It also finds invalid bytes.

	switch {
	case at < 0:
		return nil
	case strings.HasPrefix(text[at:], string(utf8.RuneError)):
		return ErrorAt([]byte(text), at, "%s", lostLetter)
	}

	return ErrorAt([]byte(text), at, "%s", tableNotUTF8)
}

// CheckLetters returns an error if the latest row has an unknown letter in a cell whose index counts.
func (t *Table) CheckLetters(counts func(k int) bool) error {
	if t.rows.unknown == nil {
		return nil
	}

	isFirst := true

	for k, cell := range t.rows.cells {
		switch err := unknownLetter(cell); {
		case err == nil:
		case !counts(k):
			isFirst = false
		case isFirst:
			return t.rows.unknown
		default:
			return t.rows.errorf("cell %d: %s", k+1, err.Problem)
		}
	}

	return nil
}

// needsLetters reports whether the table itself depends on the letters of a cell in the latest row.
func (t *Table) needsLetters(k int) bool {
	cell := t.rows.cells[k]

	// In East Asian code pages, a bar can be the second byte of a letter. The first can pass for the end of a letter
	// of UTF-8, or have become U+FFFD.
	last, _ := utf8.DecodeLastRuneInString(cell)
	mayBeCut := t.rows.separator == '|' && k+1 < len(t.rows.cells) && last >= utf8.RuneSelf
	mayBeSign := utf8.RuneCountInString(cell) == 1

	switch {
	case mayBeCut || slices.Contains(t.at, k) || cellOrEmpty(t.titles, k) == "":
		return true
	case t.roles[k] == hidden:
		return false
	}

	return t.roles[k] != unrelated || mayBeSign
}
