package openitems

import (
	"errors"
	"io"
	"strings"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// maxFundsBytes bounds a funds file, which has a row for each of up to a million parties.
const maxFundsBytes = 128 << 20

// A Fund is the most that a party puts into a set-off.
type Fund struct {
	Line   int
	Party  string
	Amount userfile.Amount
	// Units are what the row says about its currency, the column mint included. They are valid during one call.
	Units []userfile.Unit
	// Hidden is a warning if a workbook hides the row or a part of it or strikes it through, and else empty.
	Hidden string
}

// ReadFunds calls take for each row of a file with the columns party, amount and, optionally, mint.
// Of the options, only the currencies, the contacts and those about workbooks apply.
func ReadFunds(in io.Reader, o Options, tokens []string, take func(Fund) error) error {
	r, err := NewReader(userfile.Limit(in, maxFundsBytes), Form{Payments: true, Columns: []userfile.Column{
		{Names: []string{"party"}, Others: []string{"company", "name", "wallet", "address", "debtor"}},
		{Names: []string{"amount"}, Others: []string{"funds"}, Amount: true, Tokens: tokens},
		{Names: []string{"mint", "currency", "asset", "token"}, Optional: true, ByTitle: true, Unit: true},
	}}, Options{
		Mapping: userfile.Mapping{Currencies: o.Currencies, IsWorkbook: o.IsWorkbook, Cells: o.Cells},
		Hidden:  o.Hidden, SkipHidden: o.SkipHidden, RoundAsShown: o.RoundAsShown, IsContact: o.IsContact,
	})

	for err == nil {
		err = takeFund(r, take)
	}

	if !errors.Is(err, io.EOF) {
		return err
	}

	for _, line := range r.Remarks() {
		for _, unit := range r.UnitsIn(line.Text) {
			if userfile.IsScale(unit) {
				return &userfile.Error{Line: line.Line, Problem: "it names " + userfile.Quote(unit) + "; give whole units"}
			}
		}
	}

	return nil
}

func takeFund(r *Reader, take func(Fund) error) error {
	item, err := r.Next()

	switch {
	case err != nil:
		return err
	case item.Err != nil:
		return item.Err
	case item.BadAmount != nil:
		return item.BadAmount
	case item.Cells[0] == "":
		return &userfile.Error{Line: item.Line, Problem: "it names no party"}
	case strings.HasPrefix(item.Doubt, hides):
		return &userfile.Error{Line: item.Line, Problem: item.Doubt}
	}

	fund := Fund{Line: item.Line, Party: item.Cells[0], Amount: item.Amount, Units: r.Units(item.Amount)}
	if strings.HasPrefix(item.Guess, hides) || strings.HasPrefix(item.Guess, struck) {
		fund.Hidden = item.Guess
	}

	if err := take(fund); err != nil {
		return &userfile.Error{Line: item.Line, Problem: item.Explain(err).Error()}
	}

	return nil
}
