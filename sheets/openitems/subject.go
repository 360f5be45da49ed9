package openitems

import (
	"maps"
	"regexp"
	"slices"
	"strings"
)

// A column can describe the row itself, or only its cause, such as the cancelled order that a row refunds.
// Only the former is proof. This file tells the two apart.

// refundPattern matches a text about money that is paid back. "Refunded" is a state, and does not match.
var refundPattern = regexp.MustCompile(`(?i)refund([^e]|$)|reimbursement|erstattung`)

// isDebt reports whether a row is an invoice or stands in a list of debts, so that its columns say what is owed.
func (r *Reader) isDebt(item *Item) bool { return item.Part.IsInvoice || !r.form.Payments }

// isRefund reports whether the latest row or its header speaks of a refund.
func (r *Reader) isRefund() bool {
	return slices.ContainsFunc(slices.Concat(r.Cells(), r.layout.titles), refundPattern.MatchString)
}

// isAboutRow reports whether a payment or a credit in another column applies to the row's own amount.
func (r *Reader) isAboutRow(item *Item) bool { return r.isDebt(item) || !r.isRefund() }

// A contrast has what one column says about different rows. "Rejected" may describe the cause of a payment,
// but beside "Approved" it describes the payment.
type contrast struct {
	// hasOwed reports whether the column calls any row owed.
	hasOwed bool
	// objections are by line. They are proof if hasOwed is true.
	objections map[int]string
}

func (r *Reader) contrastOf(column int) *contrast {
	title := r.layout.unread[column]
	if r.contrasts[title] == nil {
		r.contrasts[title] = &contrast{objections: map[int]string{}}
	}

	return r.contrasts[title]
}

// noteOwed records the columns that call the latest row owed.
func (r *Reader) noteOwed() {
	for _, k := range slices.Concat(r.layout.states, r.layout.signs, r.layout.flags) {
		if c := r.contrastOf(k); !c.hasOwed {
			c.hasOwed = r.callsOwed(k)
		}
	}
}

// callsOwed reports whether a state, a sign or a flag calls the latest row owed.
func (r *Reader) callsOwed(column int) bool {
	switch cell := strings.ToLower(r.cell(column)); {
	case slices.Contains(r.layout.flags, column):
		return !isYes(cell) && cell != "1"
	case r.layout.isType(column) && (cell == "" || cell == "unpaid"): // The latter is a type of leave.
		return false
	default: // Many sheets mark only the exceptions.
		return cell == "" || cell == "+" || isIn(owed, stateOf(cell))
	}
}

// objectByContrast adds a guess, which becomes proof if the same column calls another row owed.
func (r *Reader) objectByContrast(item *Item, column int, remedy string) {
	text := r.objection(column, remedy)
	item.add(false, text)

	if c := r.contrastOf(column); len(c.objections) < maxSeen {
		c.objections[item.Line] = text
	}
}

// checkContrasts adds the proof that the whole list has shown.
func (r *Reader) checkContrasts() {
	for _, title := range slices.Sorted(maps.Keys(r.contrasts)) {
		if c := r.contrasts[title]; c.hasOwed {
			for line, text := range c.objections {
				r.objectLate(line, true, text)
			}
		}
	}
}
