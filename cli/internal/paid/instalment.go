package paid

import "slices"

// fitsRest reports whether payments have left room for a debt's amount, as one more instalment of its invoice.
func (d *Debt) fitsRest(payments []Payment) bool {
	last := lastRecord(payments)
	if last.Open == 0 { // The rest is not known, so only an amount that cannot be the whole invoice fits.
		return d.Amount < Sum(payments) && !slices.ContainsFunc(payments, d.hasAmountOf)
	}

	unbooked := slices.DeleteFunc(slices.Clone(payments), last.reflects)

	return d.Amount <= less(last.Open, last.Credited+Sum(unbooked))
}

func (d *Debt) hasAmountOf(p Payment) bool { return p.Amount == d.Amount }

// MayBeInstalment reports whether a sheet's row can be read like a single payment. A row with a public reference, a
// number or a total comes from the books, and shows what they have as open.
func (d Debt) MayBeInstalment(earlier []Payment) bool {
	return d.Memo != d.Reference && d.Number == "" && d.Total == 0 &&
		!slices.ContainsFunc(earlier, func(p Payment) bool { return p.Number != "" || d.hasAmountOf(p) })
}
