package openitems

import "slices"

// A use is what the reader does with a column.
type use uint8

const (
	unused use = iota
	// confirming columns have figures or dates that the amount is compared with.
	confirming
	// deciding columns can show that a row is not owed as it stands.
	deciding
	// labelling columns, such as the memo, are read and passed on.
	labelling
	// selecting columns are those of --where and --credit.
	selecting
	// naming columns have the reference or the invoice number, by which a payment is recognised later.
	naming
	// paying columns have the parties, the amount and its unit.
	paying
)

// findUses sets the use of each column under the latest header. A column with several has the greatest.
func (v *view) findUses() {
	l := v.layout
	v.uses = make([]use, max(len(l.titles), len(v.form.Columns)))

	figures := deciding
	if l.isOpen && !l.isDue { // The amount is what is open, whatever has been paid.
		figures = confirming
	}

	v.addUse(figures, slices.Concat(l.open, l.rests, l.paid, l.payments)...)
	v.addUse(deciding, slices.Concat(l.states, l.flags, l.signs)...)
	v.addUse(confirming, slices.Concat(l.totals, l.credited, l.charges, l.parts, l.balance)...)
	v.addUse(confirming, l.line, l.gross, l.debit, l.credit)
	v.addUse(naming, l.reference)

	if l.hasInvoices {
		v.addUse(naming, l.numbers...)
	}

	for k := range l.titles {
		if v.NamesUnit(k) {
			v.addUse(deciding, k)
		}
	}

	for _, f := range slices.Concat(v.where, v.credit) {
		v.addUse(selecting, f.column)
	}

	for i, c := range v.form.Columns {
		switch {
		case i <= v.amount || c.Unit:
			v.addUse(paying, v.Index(i))
		case i == v.reference:
			v.addUse(naming, v.Index(i))
		default:
			v.addUse(labelling, v.Index(i))
		}
	}
}

// addUse records a use of some columns, and passes over those that are -1.
func (v *view) addUse(u use, columns ...int) {
	for _, k := range columns {
		if k >= 0 {
			v.uses[k] = max(v.uses[k], u)
		}
	}
}

func (v *view) useOf(column int) use {
	if column >= len(v.uses) {
		return unused
	}

	return v.uses[column]
}
