package paid

import (
	"errors"
	"strconv"
	"strings"
)

// CreditWords returns what a sheet carries of a record with credit notes: their keys, Credited and Unpaid.
// A key has hyphens for its spaces. The figures come last, since a cell that is too long loses its first words.
func (r Record) CreditWords() []string {
	if r.Credited == 0 {
		return nil
	}

	keys := strings.Fields(strings.NewReplacer(" ", "-", ",", " ").Replace(r.Notes))

	return append(keys, strconv.FormatUint(r.Credited, 10), strconv.FormatUint(r.Unpaid, 10))
}

// ParseCredits returns the part of a record that a cell with its [Record.CreditWords] has.
func ParseCredits(cell string) (Record, error) {
	words := strings.Fields(cell)

	switch len(words) {
	case 0:
		return Record{}, nil
	case 1:
		return Record{}, errors.New("the cell lacks a figure")
	}

	keys := len(words) - 2
	credited, creditedErr := strconv.ParseUint(words[keys], 10, 64)
	unpaid, unpaidErr := strconv.ParseUint(words[keys+1], 10, 64)

	if err := errors.Join(creditedErr, unpaidErr); err != nil {
		return Record{}, err
	}

	notes := strings.ReplaceAll(strings.Join(words[:keys], ","), "-", " ")

	return Record{Notes: notes, Credited: credited, Unpaid: unpaid}, nil
}
