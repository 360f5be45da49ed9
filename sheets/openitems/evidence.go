package openitems

import (
	"regexp"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// datePattern matches a date in figures or with the name of its month, and a time after it.
var datePattern = regexp.MustCompile(`^([-./\d]{6,}|\d{1,2}[-. ]+\pL{3,9}[-. ]+\d{2,4}|` +
	`\pL{3,9}\.? \d{1,2},? \d{4})([ T]\d\d?:.*)?$`)

// checkColumns adds what the columns that are not read have against a row's amount.
func (r *Reader) checkColumns(item *Item) {
	isOpen := r.layout.isOpen || r.checkOpen(item)
	r.noteOwed()

	for _, k := range r.layout.states {
		r.checkState(item, k, isOpen)
	}

	for _, k := range r.layout.signs {
		if !item.Credit && slices.Contains([]string{"-", "−", "–", "-1"}, r.cell(k)) {
			r.objectToCredit(item, k)
		}

		r.checkSide(item, k)
	}

	for _, k := range r.layout.flags {
		isCreditFlag := isIn(creditFlagTitles, r.layout.unread[k])
		if (isYes(r.cell(k)) || r.cell(k) == "1") && (!isCreditFlag || !item.Credit) && !r.isSelected(k) {
			r.objectToState(item, k, r.layout.unread[k])
		}
	}

	if !isOpen {
		r.checkPaid(item)
	}

	if !item.Credit && (isOpen || r.largest(r.layout.payments) >= 0) {
		r.checkOpenAmount(item)
	}
}

// objectToState objects to a row that a state or a flag calls not owed.
func (r *Reader) objectToState(item *Item, column int, state string) {
	remedy := "--where " + r.condition(column, "!=") + " leaves such rows out"

	switch {
	case item.Part.IsInvoice:
		r.object(item, true, column, remedy)
	case isIn(cancelled, state) && r.isRefund():
		r.object(item, false, column, remedy)
	case isIn(withdrawn, state) || (r.layout.isType(column) && isIn(notOwed, state)):
		r.objectByContrast(item, column, remedy)
	case isIn(creditFlagTitles, state):
		r.object(item, r.isAboutRow(item), column, remedy)
	default:
		r.object(item, !isIn(inactive, state), column, remedy)
	}
}

// condition returns the value of a flag that compares a column with its cell in the latest row.
func (r *Reader) condition(column int, operator string) string {
	return userfile.Quote(r.layout.titles[column] + operator + r.cell(column))
}

// checkOpen compares a row's amount with what other columns call open, and reports whether it is that.
func (r *Reader) checkOpen(item *Item) (isOpen bool) {
	before := item.Objections

	for _, k := range slices.Concat(r.layout.open, r.layout.balance) {
		open, ok := r.figureIn(r.cell(k))
		isOpenColumn := slices.Contains(r.layout.open, k) && !r.isOpenFlag(k)
		hasSameSign := open.top >= 0 || item.Credit || r.negates
		isLess := item.value.abs().exceeds(open.abs())
		isRest := slices.Contains(r.layout.rests, k) && isLess && hasSameSign && !item.Credit
		remedy := func() string { return "--column amount=" + userfile.Quote(r.layout.titles[k]) + " reads what is open" }

		switch {
		case !ok && isOpenColumn && !isYes(r.cell(k)):
			r.object(item, false, k, "that is not an amount, so the row counts in full")
		case !ok:
		case open.abs() == item.value.abs() && hasSameSign:
			item.Objections = before
			r.contrastOf(k).hasOwed = true

			return true
		case isRest || (isOpenColumn && (isLess || !hasSameSign)):
			r.objectToAmount(item, k, remedy())
		case isOpenColumn && !r.form.Payments: // Outside an export, the row may be an instalment.
			r.object(item, r.Side() != BothSides, k, remedy())
		default:
			r.noteOnce(item, k, "differs from the amount, and is not taken for what is open")
		}
	}

	return false
}

// isOpenFlag reports whether a cell says that the row is open, and not how much of it.
func (r *Reader) isOpenFlag(column int) bool {
	return r.cell(column) == "1" && isIn("open offen", r.layout.unread[column])
}

// checkState objects to a row for its state or its type.
func (r *Reader) checkState(item *Item, column int, isOpen bool) {
	state := stateOf(r.cell(column))
	isExport := r.Side() != BothSides

	switch {
	case !item.Credit && (isIn(creditNotes, state) || (isExport && isIn(exportCredits, state))):
		r.objectToCredit(item, column)
	case r.isSelected(column):
		return
	case state == "draft" && r.layout.isMethod(column): // A bank draft.
	case isIn(notOwed, state) || isIn(inactive, state) || (state == "submitted" && r.layout.isXero):
		r.objectToState(item, column, state)
	case !isOpen && isIn(partlyOwed, state):
		r.object(item, r.isAboutRow(item), column, "--column amount=TITLE reads what is open")
	case r.Side() == DebtorSide && isIn(receivables, state), r.Side() == CreditorSide && isIn(payables, state):
		r.object(item, true, column, "--debtor is for a company's bills and --creditor for its sales")
	case state != "" && !item.Credit && !isIn(owed, state) && !isIn(partlyOwed, state):
		r.objectToUnknown(item, column)
	}

	if !r.layout.isMethod(column) {
		r.checkSide(item, column)
	}
}

// objectToUnknown doubts a state that may mean anything, because no list has all the words of all languages.
// A method of payment says nothing about the debt, and only an export has types that are not owed.
func (r *Reader) objectToUnknown(item *Item, column int) {
	if r.layout.isMethod(column) || (r.layout.isType(column) && r.Side() == BothSides) {
		r.noteOnce(item, column, "is not taken for a state")

		return
	}

	r.object(item, false, column, "the row counts although that may mean anything; "+
		"--where "+r.condition(column, "!=")+" leaves such rows out")
}

func (r *Reader) objectToCredit(item *Item, column int) {
	remedy := "--credit " + r.condition(column, "=") + " counts such rows as credit notes"
	if r.form.Payments {
		remedy = "a payout cannot pay a credit, so take it off an invoice's amount"
	}

	r.objectToAmount(item, column, remedy)
}

// objectToAmount has proof against a debt. Beside another payment, the column may describe its cause, such as a loan.
func (r *Reader) objectToAmount(item *Item, column int, remedy string) {
	switch {
	case r.isDebt(item):
		r.object(item, true, column, remedy)
	case r.isRefund():
		r.object(item, false, column, remedy)
	default:
		r.objectByContrast(item, column, remedy)
	}
}

// checkSide objects if one debt is a debit and another a credit. Which of the two lowers the debt
// depends on whose books they are.
func (r *Reader) checkSide(item *Item, column int) {
	cell := userfile.Squeeze(r.cell(column))
	isAbbreviated := len(cell) == 1 && !slices.Contains(r.layout.signs, column)
	isCredit := isIn(credits, cell)

	if item.Credit || isAbbreviated || (!isCredit && !isIn(debits, cell) && !isIn(invoices, cell)) {
		return
	}

	first, known := r.sides[column]
	if !known {
		r.sides[column] = cell
	} else if isIn(credits, first) != isCredit {
		mayBeCard := r.layout.isType(column) && !isIn(invoices, first) && !isIn(invoices, cell)
		isProof := r.isDebt(item) || (!mayBeCard && !r.isRefund())
		r.object(item, isProof, column, "other rows are on the other side, so name the credit notes with "+
			"--credit "+userfile.Quote(r.layout.titles[column]+"=VALUE"))
	}
}

// checkPaid objects if a column says that all or a part of a row is paid.
func (r *Reader) checkPaid(item *Item) {
	for _, k := range r.layout.paid {
		cell := r.cell(k)
		if r.useOf(k) == naming { // Its cells have kept their stored text.
			cell = r.figureText(r.describe(item, k), cell)
		}

		paid, isNumber := r.figureIn(cell)
		isDate := !isNumber && datePattern.MatchString(cell)
		isTakenOff := item.value.abs().plus(paid.abs()) == r.size(r.largest(r.layout.totals))

		switch {
		case r.isSelected(k) || (isNumber && (paid.isZero() || isTakenOff)):
		case isYes(cell) || (isDate && !r.form.Payments):
			r.object(item, true, k, "--where "+userfile.Quote(r.layout.titles[k]+"=")+" keeps the rows where it is empty")
		case isNumber && !paid.abs().exceeds(item.value.abs()):
			meansYes := cell == "1"
			r.object(item, meansYes || r.isAboutRow(item), k, "--column amount=TITLE reads what is open")
		case isDate:
			r.object(item, false, k, "--where "+userfile.Quote(r.layout.titles[k]+"=")+" keeps the rows where it is empty")
		case isNumber:
			r.noteOnce(item, k, "is not taken for a payment of the row")
		}
	}
}

func isYes(cell string) bool {
	return isIn(yes, strings.ToLower(cell)) || cell == "✓" || cell == "✔"
}

// noteOnce notes the first cell of a column that may mean something, and is no evidence.
func (r *Reader) noteOnce(item *Item, column int, text string) {
	if title := r.layout.titles[column]; !r.noted[title] {
		r.noted[title] = true
		r.Reading.Notef("line %d: %s in the column %s %s", item.Line, userfile.Quote(r.cell(column)),
			userfile.Quote(title), text)
	}
}
