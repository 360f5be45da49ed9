package openitems

import (
	"fmt"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// checkOpenAmount checks an amount that a title calls open against the row's other figures. Programs
// disagree about such titles: Stripe's "Amount Due" is that of the whole invoice.
func (r *Reader) checkOpenAmount(item *Item) {
	amount := item.value.abs()
	totalAt := r.largest(r.layout.totals)
	paidAt := r.largest(r.layout.payments)
	total := r.size(totalAt)
	paid := r.size(paidAt).plus(r.size(r.largest(r.layout.credited)))
	rest := total.minus(paid)

	switch {
	case totalAt >= 0 && !paid.isZero() && amount.isNear(rest):
		return
	case totalAt >= 0 && amount.exceeds(rest) && !amount.isNear(rest) && !r.hasCharge(amount.minus(rest)):
		r.objectToExcess(item, totalAt, paid)
	}

	if !r.checkOtherOpen(item, paid) && totalAt < 0 && paidAt >= 0 && r.layout.isDue && !paid.exceeds(amount) {
		r.object(item, false, paidAt, "nothing shows whether that is taken off the amount already")
	}
}

// objectToExcess objects to an open amount that exceeds the row's total less what is paid.
func (r *Reader) objectToExcess(item *Item, totalAt int, paid figure) {
	amount := item.value.abs()
	rest := r.size(totalAt).minus(paid)
	excess := amount.minus(rest)
	text := r.objection(totalAt, fmt.Sprintf("%s of that is paid, so %s cannot be open without a further charge; "+
		"--column amount=TITLE reads what is", paid, amount))

	omitsBooking := slices.ContainsFunc(slices.Concat(r.layout.payments, r.layout.credited), func(k int) bool {
		return r.size(k).isNear(excess)
	})
	if omitsBooking || (!paid.isZero() && !paid.exceeds(excess)) {
		item.add(r.isDebt(item), text)
		return
	}

	// Interest, or a tax that the file lacks, adds up to a quarter.
	twice := excess.plus(excess)
	mayBeCharge := !twice.plus(twice).exceeds(rest)
	r.suspect(item, r.isDebt(item) && !mayBeCharge, text)
}

// A balance is a row's open amount, and by how much that exceeds what the row's other figures leave open.
type balance struct {
	line         int
	open, excess figure
}

// balanceOf returns the balance of the latest row.
func (r *Reader) balanceOf(item *Item) balance {
	b := balance{line: item.Line, open: item.value.abs()}

	if totalAt := r.largest(r.layout.totals); totalAt >= 0 && r.isDebt(item) && !item.Credit {
		paid := r.size(r.largest(r.layout.payments)).plus(r.size(r.largest(r.layout.credited)))
		if excess := b.open.plus(paid).minus(r.size(totalAt)); r.layout.isOpen && !r.hasCharge(excess) {
			b.excess = excess
		}
	}

	return b
}

// checkCarried objects to either of two neighbouring rows whose excess is the other's amount, and so not a charge.
func (r *Reader) checkCarried(a, b balance) {
	for _, pair := range [][2]balance{{a, b}, {b, a}} {
		row := pair[0]
		other := pair[1]

		if !row.excess.isNear(figure{}) && row.excess == other.open {
			r.suspectLate(row.line, true, fmt.Sprintf("its amount includes that of line %d, so it is a running balance; "+
				"--column amount=TITLE reads the row's own", other.line))
		}
	}
}

// checkOtherOpen objects if another column calls less open, and reports whether one confirms the amount.
func (r *Reader) checkOtherOpen(item *Item, paid figure) (isConfirmed bool) {
	amount := item.value.abs()

	for _, k := range slices.Concat(r.layout.open, r.layout.rests) {
		other, ok := r.figureIn(r.cell(k))
		isConfirmed = isConfirmed || other.abs() == amount

		if !ok || !amount.exceeds(other.abs()) || !r.layout.hasUnitOfAmount(k) || r.isOpenFlag(k) {
			continue
		}

		// What is due can be a part of what is open, and a credit note can bring a running balance below it.
		title := r.layout.unread[k]
		mayBeLess := (strings.Contains(title, "due") && !r.layout.isDue) ||
			(isIn(ledgerBalanceTitles, title) && r.signs.credits > 0)

		if isRest := other.abs().plus(paid) == amount; isRest || (!mayBeLess && !r.isMapped) {
			r.object(item, r.isDebt(item), k,
				"--column amount="+userfile.Quote(r.layout.titles[k])+" reads what is open")
		}
	}

	return isConfirmed
}

// hasCharge reports whether one or all of the row's taxes and other charges make up a difference.
func (r *Reader) hasCharge(difference figure) bool {
	var all figure

	for _, k := range r.layout.charges {
		all = all.plus(r.size(k))
		if r.size(k).isNear(difference) || all.isNear(difference) {
			return true
		}
	}

	return false
}

// A run has consecutive rows between the same parties.
type run struct {
	// cells, parties, name and value are those of its latest row.
	cells, parties []string
	name           string
	value          figure
	balance        balance
	// repeated has, by column, the sums of the latest rows that have the same amount. first is the line of
	// the first such row.
	repeated map[int]figure
	first    int
	// steps has the columns by whose number the latest amount has changed, or which have that amount.
	steps []int
}

// continuesRun reports whether a row has the parties of the one before it.
func (r *Reader) continuesRun(item *Item) bool {
	return slices.Equal(r.run.parties, item.Cells[:r.amount])
}

// checkColumnSums objects to an amount that is a sum of another column, whatever that is called.
func (r *Reader) checkColumnSums(item *Item) {
	if r.layout.isBalance {
		r.checkRunningBalance(item)
	}

	if r.continuesRun(item) && item.value == r.run.value && r.layout.line < 0 {
		r.checkRepeatedSum(item)
	} else {
		r.run.repeated = nil
		r.run.first = item.Line
	}

	latest := r.balanceOf(item)
	r.checkCarried(r.run.balance, latest)
	r.run.balance = latest

	r.run.cells = append(r.run.cells[:0], r.Cells()...)
	r.run.parties = append(r.run.parties[:0], item.Cells[:r.amount]...)
	r.run.name = item.Name()
	r.run.value = item.value
}

// checkRunningBalance objects to an amount that is the one above it plus the row's own.
func (r *Reader) checkRunningBalance(item *Item) {
	before := r.run.steps
	step := item.value.minus(r.run.value).abs()
	column := -1
	isOwn := item.Invoiced.Digits > 0 // checkOpenAmount compares the two.
	r.run.steps = nil

	for _, k := range r.layout.others {
		size := r.size(k)
		if size.isZero() || (size != step && size != item.value.abs()) {
			continue
		}

		r.run.steps = append(r.run.steps, k)
		isOwn = isOwn || size == item.value.abs()

		if len(before) > 0 && !codePattern.MatchString(r.layout.unread[k]) {
			column = k
		}
	}

	if column >= 0 && !isOwn && !r.sumOfBuckets().abs().isNear(item.value.abs()) {
		r.suspect(item, true, r.objection(column, "the amount changes by that much, so it is a running balance; "+
			"--column amount=TITLE reads the row's own"))
	}
}

// checkRepeatedSum objects to rows that all have the same amount, to which another column adds up.
func (r *Reader) checkRepeatedSum(item *Item) {
	if r.run.repeated == nil {
		r.run.repeated = map[int]figure{}

		for _, k := range r.layout.others {
			if f, _ := r.figureIn(cellOf(r.run.cells, k)); !f.isZero() {
				r.run.repeated[k] = f
			}
		}
	}

	for _, k := range r.layout.others {
		f, _ := r.figureIn(r.cell(k))

		sum, isNumeric := r.run.repeated[k]
		if !isNumeric || f.isZero() || f.abs() == item.value.abs() {
			continue
		}

		sum = sum.plus(f)
		r.run.repeated[k] = sum

		if whole := r.whole(item); sum.abs() == whole || r.hasCharge(whole.minus(sum.abs())) {
			stops := r.seemsRepeatedSum(item, k)
			r.suspect(item, stops, r.objection(k, fmt.Sprintf("from line %d on it adds up to the amount, which each "+
				"row repeats; --column amount=TITLE reads the row's own", r.run.first)))

			for line := r.run.first; line < item.Line; line++ {
				r.suspectLate(line, stops, fmt.Sprintf("its amount is a sum of several rows; see line %d", item.Line))
			}

			r.run.first = item.Line
		}
	}
}

// seemsRepeatedSum reports whether it is more than a guess that a column has the own amounts of equal rows. Rows
// with different names are different debts, so the column must then hold money.
func (r *Reader) seemsRepeatedSum(item *Item, column int) bool {
	switch {
	case !item.Part.IsInvoice:
		return false
	case item.Name() == r.run.name:
		return true
	case !r.layout.isWhole || item.Invoiced.Digits > 0:
		return false
	case item.Name() == "" || r.run.name == "" || slices.Contains(r.layout.totals, column):
		return true
	}

	own, _, _ := r.number(r.cell(column))
	varies := r.cell(column) != cellOf(r.run.cells, column)

	return varies && (own.Places == 2 || own.Unit != "" || moneyPattern.MatchString(r.layout.unread[column]))
}

// signs counts a file's debts and credit notes.
type signs struct {
	debts, credits int
	// firstDebt is a line. isNamed reports whether a credit note is called one, and hasInvoice whether
	// one is called an invoice.
	firstDebt           int
	isNamed, hasInvoice bool
}

func (r *Reader) countSign(item *Item) {
	if item.Credit {
		r.signs.credits++
		r.signs.hasInvoice = r.signs.hasInvoice || isCalledInvoice(item.Name())
		r.signs.isNamed = r.signs.isNamed || slices.ContainsFunc(r.Cells(), func(cell string) bool {
			return isIn(creditNotes, stateOf(cell))
		})

		return
	}

	if r.signs.debts == 0 {
		r.signs.firstDebt = item.Line
	}

	r.signs.debts++
}

// checkSigns objects to an export that is mostly negative. Its positive rows would be the credit notes.
func (r *Reader) checkSigns() {
	seemsInverted := r.signs.credits > r.signs.debts || r.signs.hasInvoice
	if seemsInverted && r.selected.whole.top < 0 && !r.isMapped && !r.signs.isNamed {
		r.objectLate(r.signs.firstDebt, r.Side() != BothSides, fmt.Sprintf("most of the file is negative; write "+
			"--column amount=%s if those rows are the debts, and the same without the minus if they are credit notes",
			userfile.Quote("-"+r.title(r.amount))))
	}
}
