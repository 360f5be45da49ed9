package openitems

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// datePattern matches a date in figures or with the name of its month, and a time after it.
var datePattern = regexp.MustCompile(`^([-./\d]{6,}|\d{1,2}[-. ]+\pL{3,9}[-. ]+\d{2,4}|` +
	`\pL{3,9}\.? \d{1,2},? \d{4})([ T]\d\d?:.*)?$`)

// doubt returns what the columns that are not read have against a row's amount, or "".
func (r *Reader) doubt(item *Item) string {
	if item.Amount.Digits == 0 {
		return ""
	}

	isOpen, doubt := r.checkOpen(item)
	if doubt != "" {
		return doubt
	}

	for _, k := range r.layout.states {
		if doubt := r.checkState(item, k, isOpen); doubt != "" {
			return doubt
		}
	}

	for _, k := range r.layout.signs {
		if doubt := r.checkSign(item, k); doubt != "" {
			return doubt
		}
	}

	for _, k := range r.layout.flags {
		isCreditFlag := isIn("iscreditnote creditnote isreturn", userfile.Squeeze(r.layout.titles[k]))
		if (isYes(r.cell(k)) || r.cell(k) == "1") && (!isCreditFlag || !item.Credit) && !r.isSelected(k) {
			return r.objection(k, "--where "+r.condition(k, "!=")+" leaves such rows out")
		}
	}

	if isOpen {
		return ""
	}

	return r.checkPaid(item)
}

// objection returns a doubt that a cell causes.
func (r *Reader) objection(column int, remedy string) string {
	title := userfile.Quote(r.layout.titles[column])

	return fmt.Sprintf("the column %s says %s; %s, and --ignore-column %[1]s passes over the column",
		title, userfile.Quote(r.cell(column)), remedy)
}

// condition returns the value of a flag that compares a column with its cell in the latest row.
func (r *Reader) condition(column int, operator string) string {
	return userfile.Quote(r.layout.titles[column] + operator + r.cell(column))
}

// checkOpen compares a row's amount with what other columns call open, and reports whether it is that.
func (r *Reader) checkOpen(item *Item) (isOpen bool, doubt string) {
	if r.layout.isOpen {
		return true, ""
	}

	for _, k := range slices.Concat(r.layout.open, r.layout.balance) {
		open, negative, ok := r.number(r.cell(k))
		isOpenColumn := slices.Contains(r.layout.open, k)
		isFlag := r.cell(k) == "1" && isIn("open offen", userfile.Squeeze(r.layout.titles[k]))

		if !ok && isOpenColumn && !isYes(r.cell(k)) {
			r.noteOnce(item, k, "is not an amount, so the row counts in full")
		}

		if !ok {
			continue
		}

		order := compare(open, item.Amount)
		hasSameSign := !negative || item.Credit || r.negates
		isRest := slices.Contains(r.layout.rests, k) && order < 0 && hasSameSign && !item.Credit
		isEvidence := isRest || (isOpenColumn && !isFlag && (order < 0 || negative || !r.form.Payments))

		switch {
		case order == 0 && hasSameSign:
			return true, ""
		case isEvidence && doubt == "":
			doubt = r.objection(k, "--column amount="+userfile.Quote(r.layout.titles[k])+" reads what is open")
		case !isEvidence:
			r.noteOnce(item, k, "differs from the amount, and is not taken for what is open")
		}
	}

	return false, doubt
}

// checkState returns the doubt that the state or the type of a row causes, or "".
func (r *Reader) checkState(item *Item, column int, isOpen bool) string {
	state := stateOf(r.cell(column))
	isExport := r.Side() != BothSides

	switch {
	case !item.Credit && (isIn(creditNotes, state) || (isExport && isIn(exportCredits, state))):
		return r.creditObjection(column)
	case r.isSelected(column):
		return ""
	case isIn(notOwed, state):
		return r.objection(column, "--where "+r.condition(column, "!=")+" leaves such rows out")
	case !isOpen && isIn(partlyOwed, state):
		return r.objection(column, "--column amount=TITLE reads what is open")
	case r.Side() == DebtorSide && isIn(receivables, state), r.Side() == CreditorSide && isIn(payables, state):
		return r.objection(column, "--debtor is for a company's bills and --creditor for its sales")
	case state != "" && !item.Credit && !isIn(owed, state) && !isIn(partlyOwed, state):
		r.noteState(item, column, state)
	}

	return r.checkSide(item, column)
}

func (r *Reader) creditObjection(column int) string {
	if r.form.Payments {
		return r.objection(column, "a payout cannot pay a credit, so take it off an invoice's amount")
	}

	return r.objection(column, "--credit "+r.condition(column, "=")+" counts such rows as credit notes")
}

// checkSign returns the doubt that a column of signs causes, or "".
func (r *Reader) checkSign(item *Item, column int) string {
	if cell := r.cell(column); !item.Credit && slices.Contains([]string{"-", "−", "–", "-1"}, cell) {
		return r.creditObjection(column)
	}

	return r.checkSide(item, column)
}

// checkSide returns a doubt if one debt is a debit and another a credit. Which of the two lowers the debt
// depends on whose books they are.
func (r *Reader) checkSide(item *Item, column int) string {
	cell := userfile.Squeeze(r.cell(column))

	isAbbreviated := len(cell) == 1 && !slices.Contains(r.layout.signs, column)
	if item.Credit || isAbbreviated {
		return ""
	}

	isMethod := strings.HasPrefix(userfile.Squeeze(r.layout.titles[column]), "pay") // One pays by invoice or on credit.
	isDebit := isIn(debits, cell) || (isIn(invoices, cell) && !isMethod)

	isCredit := isIn(credits, cell)
	if !isCredit && !isDebit {
		return ""
	}

	first, known := r.sides[column]
	if !known {
		r.sides[column] = cell
	} else if isIn(credits, first) != isCredit {
		return r.objection(column, "other rows are on the other side, so name the credit notes with --credit "+
			userfile.Quote(r.layout.titles[column]+"=VALUE"))
	}

	return ""
}

// checkPaid returns a doubt if a column says that all or a part of a row is paid.
func (r *Reader) checkPaid(item *Item) string {
	for _, k := range r.layout.paid {
		cell := r.cell(k)
		paid, _, isNumber := r.number(cell)
		isDate := !isNumber && datePattern.MatchString(cell)

		switch {
		case r.isSelected(k):
		case isYes(cell) || (isDate && !r.form.Payments):
			return r.objection(k, "--where "+userfile.Quote(r.layout.titles[k]+"=")+" keeps the rows where it is empty")
		case isNumber && paid.Digits > 0 && compare(paid, item.Amount) <= 0:
			return r.objection(k, "--column amount=TITLE reads what is open")
		case isDate || (isNumber && paid.Digits > 0):
			r.noteOnce(item, k, "is not taken for a payment of the row")
		}
	}

	return ""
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

// number reads a cell of a column that is not read. A dash is zero, as in accounting formats.
func (r *Reader) number(cell string) (_ userfile.Amount, negative, ok bool) {
	if cell == "" {
		return userfile.Amount{}, false, false
	}

	if strings.Trim(cell, "$€£ -–") == "" {
		return userfile.Amount{}, false, true
	}

	a, negative, err := r.Peek(cell)
	if err != nil && strings.Count(cell, ",")+strings.Count(cell, ".") == 1 { // The amounts do not show the mark.
		a, negative, err = r.Peek(strings.NewReplacer(",", "", ".", "").Replace(cell))
	}

	return a, negative, err == nil
}
