package obligations

import (
	"cmp"
	"fmt"
	"io"

	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/sheets/openitems"
)

// maxFundWarnings bounds the warnings about funds. Further ones would only repeat them.
const maxFundWarnings = 100

// ReadFunds reads a CSV of party and amount for [netting.Flows.SetOff]. If an amount has more decimal places than
// the list, the list's sums get them too. Rows in another currency are skipped with a warning.
func (d *Debts) ReadFunds(r io.Reader, o ListOptions) (map[string]netting.Int128, error) {
	amounts := map[string]userfile.Amount{}
	unit := d.Unit

	err := openitems.ReadFunds(r, o.File, nil, func(f openitems.Fund) error {
		for _, u := range f.Units {
			if u.Guess {
				continue
			}

			unit = cmp.Or(unit, u.Name)

			switch {
			case userfile.SameUnit(unit, u.Name) && (d.Unit != "" || !userfile.IsScale(unit)):
			case d.Unit == "" || userfile.IsScale(u.Name):
				return fmt.Errorf("the funds are in %s, and the list does not say that its debts are", userfile.Quote(u.Name))
			default:
				d.warnOfFunds(f, "is in "+userfile.Quote(u.Name))
				return nil
			}
		}

		return d.addFund(amounts, f)
	})
	if err != nil {
		return nil, err
	}

	funds := make(map[string]netting.Int128, len(amounts))
	for party, amount := range amounts {
		funds[party] = d.scaled(amount)
	}

	return funds, nil
}

// addFund adds the funds of a party of the list, and gives the list as many decimal places.
func (d *Debts) addFund(amounts map[string]userfile.Amount, f openitems.Fund) error {
	party := plainName(f.Party)
	if _, isTwice := amounts[party]; isTwice {
		return fmt.Errorf("%s has a row already; add up its funds", userfile.Quote(party))
	}

	if !d.Flows.Has(party) {
		d.warnOfFunds(f, "names "+userfile.Quote(party)+", which is not in the list")
		return nil
	}

	for f.Amount.Places > d.Decimals && f.Amount.Digits%10 == 0 {
		f.Amount.Digits /= 10
		f.Amount.Places--
	}

	for ; d.Decimals < f.Amount.Places; d.Decimals++ {
		if d.Flows.TimesTen(); isTooLarge(d.Flows) {
			return errTooManyDigits
		}
	}

	amounts[party] = f.Amount

	if f.Hidden != "" && len(d.Warnings) < maxFundWarnings {
		d.Warnings = append(d.Warnings, fmt.Sprintf("line %d of the funds: %s", f.Line, f.Hidden))
	}

	return nil
}

func (d *Debts) warnOfFunds(f openitems.Fund, why string) {
	if len(d.Warnings) < maxFundWarnings {
		d.Warnings = append(d.Warnings, fmt.Sprintf("line %d of the funds does not count: it %s", f.Line, why))
	}
}
