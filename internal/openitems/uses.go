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
func (r *Reader) findUses() {
	l := r.layout
	r.uses = make([]use, max(len(l.titles), len(r.form.Columns)))

	figures := deciding
	if l.isOpen && !l.isDue { // The amount is what is open, whatever has been paid.
		figures = confirming
	}

	r.addUse(figures, slices.Concat(l.open, l.rests, l.paid, l.payments)...)
	r.addUse(deciding, slices.Concat(l.states, l.flags, l.signs)...)
	r.addUse(confirming, slices.Concat(l.totals, l.credited, l.charges, l.parts, l.balance)...)
	r.addUse(confirming, l.line, l.gross, l.debit, l.credit)
	r.addUse(naming, l.reference)

	if l.hasInvoices {
		r.addUse(naming, l.numbers...)
	}

	for k := range l.titles {
		if r.NamesUnit(k) {
			r.addUse(deciding, k)
		}
	}

	for _, f := range slices.Concat(r.where, r.credit) {
		r.addUse(selecting, f.column)
	}

	for i, c := range r.form.Columns {
		switch {
		case i <= r.amount || c.Unit:
			r.addUse(paying, r.Index(i))
		case i == r.reference:
			r.addUse(naming, r.Index(i))
		default:
			r.addUse(labelling, r.Index(i))
		}
	}
}

// addUse records a use of some columns, and passes over those that are -1.
func (r *Reader) addUse(u use, columns ...int) {
	for _, k := range columns {
		if k >= 0 {
			r.uses[k] = max(r.uses[k], u)
		}
	}
}

func (r *Reader) useOf(column int) use {
	if column >= len(r.uses) {
		return unused
	}

	return r.uses[column]
}

// noteChecked records that a column has a bearing on the result, unless it is read anyway.
func (r *Reader) noteChecked(column int) {
	c := &r.Reading.Columns

	title := cellOf(r.layout.titles, column)
	if slices.Contains(c.Ignored, title) && !slices.Contains(c.Checked, title) {
		c.Checked = append(c.Checked, title)
	}
}
