package openitems

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// A Form describes a kind of list.
type Form struct {
	// Columns begin with the parties, and then have the amount.
	Columns []userfile.Column
	// Payments means that the rows are payments to one party each, not debts between two. A payment may
	// be a part of what is open, and is never negative.
	Payments bool
}

// An Item is a row that counts.
type Item struct {
	userfile.Row
	// Amount has no sign, and Credit means that it lowers a debt. BadAmount is an error in the amount alone.
	Amount    userfile.Amount
	Credit    bool
	BadAmount error
	// Invoiced is the amount before any payment, if the list has that beside what is open.
	Invoiced userfile.Amount

	// Reference is the cell of that name. Number is the invoice's number in a column that is not read.
	Reference, Number string
	Part              Part

	Objections
	// Skipped is why the row does not count. It is empty without [Options.WithSkipped].
	Skipped string

	// value is the amount, which is negative for a credit note.
	value  figure
	booked bookings
	// In a workbook, amountCell names the amount's cell and stored is its number before any rounding. rounded is
	// what --round-as-shown would change it to, or empty.
	amountCell, rounded string
	stored              figure
	// ownName and ownCells lack the labels that are merged into the row, which a subtotal gets as well as a debt.
	ownName  string
	ownCells []string
	// aside has, by column, the texts that a workbook has to the right of its table.
	aside map[int]string
}

// Name returns what the list calls the row, or "".
func (i *Item) Name() string { return cmp.Or(i.Number, i.Reference) }

// A Reader judges the rows that its view shows, and gives the items of one file.
type Reader struct {
	view

	Reading *Reading
	// Late has, by line, the objections that only later rows have shown. It is complete at the end of the list.
	Late map[int]Objections

	// sides has, by column, the first side of an account that a row below the latest header has named.
	sides map[int]string

	// visible are the sums of the rows that a workbook does not hide, and hiddenLines has the others that count.
	all, selected, visible sums
	hiddenLines            []int
	noted                  map[string]bool

	// contrasts are by the title of their column.
	contrasts map[string]*contrast

	// These have what the checks across rows remember. groups are by the party of an export.
	bill         bill
	run          run
	signs        signs
	group        group
	groups       map[string]*group
	hasSubtotals bool
	first        firstRow
	block        block
	// merged has, by column, the sum of the rows so far that share a merged open amount.
	merged map[int]mergedSum
	policy policy
	survey survey
}

// NewReader finds the header of a list. The caller bounds the size of in.
func NewReader(in io.Reader, form Form, o Options) (*Reader, error) {
	if !o.needsSurvey() && !o.IsWorkbook {
		return newReader(in, form, o, policy{})
	}

	head, err := io.ReadAll(io.LimitReader(in, maxSurveyed))
	if err != nil {
		return nil, err
	}

	return newReader(io.MultiReader(bytes.NewReader(head), in), form, o, choosePolicy(head, form, o))
}

func newReader(in io.Reader, form Form, o Options, p policy) (*Reader, error) {
	r := &Reader{
		Reading: &Reading{Columns: Columns{Ignored: []string{}}, applied: map[string]bool{}},
		view:    view{form: form, options: o, header: -1},
		noted:   map[string]bool{},
		Late:    map[int]Objections{}, groups: map[string]*group{}, contrasts: map[string]*contrast{}, policy: p,
		merged: map[int]mergedSum{}, survey: survey{mergedSums: map[int]bool{}},
	}
	r.amount = slices.IndexFunc(form.Columns, func(c userfile.Column) bool { return c.Amount })
	r.reference = slices.IndexFunc(form.Columns, func(c userfile.Column) bool { return c.Names[0] == "reference" })

	o.DecimalMark = p.decimalMark
	if p.decimalMark != 0 {
		r.Reading.Notef("the total shows that the amounts have the decimal mark %q", p.decimalMark)
	}

	var err error

	r.Table, err = o.NewTable(in, form.Columns...)

	return r, err
}

// Next returns the next item, or io.EOF. Any other error ends the list too.
func (r *Reader) Next() (Item, error) {
	for {
		row, err := r.Table.Next()
		if errors.Is(err, io.EOF) {
			err = cmp.Or(r.finish(), err)
		}

		if err != nil {
			return Item{}, err
		}

		if r.header != r.HeaderLine() {
			r.takeHeader()
		}

		err = cmp.Or(
			r.options.checkGuessed(r.header, r.Header()), r.options.checkGuessed(row.Line, r.Cells()),
			r.CheckLetters(r.needsLetters),
		)
		if err != nil {
			return Item{}, err
		}

		r.line = row.Line

		item := Item{Row: row}
		if r.fill(&item) {
			return item, nil
		}
	}
}

// needsLetters reports whether a cell of the latest row is checked. In a row that lacks a party, any cell can be the
// label of a total or a heading.
func (r *Reader) needsLetters(k int) bool {
	lacksParty := slices.ContainsFunc(r.parties, func(i int) bool { return isBlank(r.cell(r.Index(i))) })

	return lacksParty || k >= len(r.uses) || r.uses[k] != unused
}

// finish makes the checks that need the whole list.
func (r *Reader) finish() error {
	r.closeBill()
	r.closeBlock()
	r.checkSigns()
	r.checkContrasts()

	for _, total := range r.options.ExpectTotal {
		if err := r.checkExpected(total); err != nil {
			return err
		}
	}

	return nil
}

// takeHeader finds the columns that the options and the checks need.
func (r *Reader) takeHeader() {
	r.header = r.HeaderLine()
	r.Reading.noteColumns(r.Table, r.form.Columns)

	r.parties = r.parties[:0]
	for i := range r.amount {
		if r.Has(i) {
			r.parties = append(r.parties, i)
		}
	}

	r.layout = newLayout(r.Table, r.title(r.amount), r.Side() != BothSides, r.form.Payments)
	r.layout.referencesAreInvoices = r.reference >= 0 && isCalledInvoice(r.title(r.reference))
	r.sides = map[int]string{}
	r.where = r.filters("--where", r.options.Where)
	r.credit = r.filters("--credit", r.options.Credit)
	r.takeChoices()
	r.findUses()

	for k, use := range r.uses {
		if use != unused {
			r.noteChecked(k)
		}
	}

	if len(r.layout.numbers) == 0 || r.noted[""] {
		return
	}

	r.noted[""] = true

	if title := userfile.Quote(r.layout.titles[r.layout.numbers[0]]); r.layout.hasInvoices {
		r.Reading.Notef("the numbers in the column %s tell invoices apart, and are not published", title)
	} else {
		r.Reading.Notef("if the column %s has the numbers of invoices, pass --column number=%[1]s", title)
	}
}

// takeChoices applies the choices of columns that the table does not read itself, and notes which fit.
func (r *Reader) takeChoices() {
	r.isMapped = false
	r.negates = false

	for _, c := range slices.Backward(r.options.Columns) { // The first wins.
		at := r.layout.index(c.Title)
		column := slices.IndexFunc(r.form.Columns, func(k userfile.Column) bool { return slices.Contains(k.Names, c.Name) })
		isKnown := column >= 0 || c.Name == "number" || c.Name == "reference"
		r.Reading.noteFlag("--column "+c.Name+"="+userfile.Quote(c.Title), at >= 0 && isKnown)

		switch {
		case at < 0:
		case column == r.amount:
			r.isMapped = true
			r.negates = c.Negate
		case c.Name == "number":
			r.layout.numbers = []int{at}
			r.layout.hasInvoices = true
		case c.Name == "reference":
			r.layout.reference = at
		}
	}
}

// fill completes an item, and reports whether the caller gets it.
func (r *Reader) fill(item *Item) bool {
	isWorkbook := r.options.Cells != nil
	if isWorkbook {
		r.takeDisplays(item)
	}

	r.name(item)
	item.ownName = item.Name()
	item.ownCells = r.Cells()

	if r.skipTotal(item) || r.skipHeading(item) || r.skipUnfilled(item) {
		return false
	}

	if isWorkbook && item.Err == nil {
		r.spreadMerges(item)
	}

	if item.Err != nil && r.skipsAsHidden(item) {
		r.Reading.Skip(item.Line, hiddenReason)
		return false
	}

	if item.Err != nil {
		return true
	}

	r.readAmount(item)
	r.survey.endsInTotal = false

	if isWorkbook && r.skipMergedAmount(item) {
		return false
	}

	return item.Err != nil || r.count(item)
}

// count adds a row with an amount to the sums and checks it, and reports whether the caller gets it.
func (r *Reader) count(item *Item) bool {
	if r.skipLine(item) {
		r.checkHiddenLine(item)
		return item.Err != nil
	}

	if r.skipSubtotal(item) {
		return false
	}

	r.all.add(item)
	r.checkColumnSums(item)

	if !r.options.Hidden[item.Line] {
		r.visible.add(item)
	}

	item.Skipped = r.exclusion(item)
	if (r.layout.isOpen || r.isMapped) && item.BadAmount == nil && item.Amount.Digits == 0 {
		item.Skipped = cmp.Or(item.Skipped, "nothing is open")
	}

	if r.options.Cells != nil {
		r.addToBlock(item)
	}

	if item.Skipped != "" {
		r.Reading.Skip(item.Line, item.Skipped)
		return r.options.WithSkipped && item.Name() != ""
	}

	r.checkHidden(item)

	if r.options.Cells != nil {
		r.checkCells(item)
		r.checkMerges(item)
		r.checkUntitled(item)
	}

	r.selected.add(item)
	r.countSign(item)

	if r.layout.line >= 0 {
		r.bill.line = item.Line
	}

	if !item.value.isZero() {
		r.checkColumns(item)
	}

	return true
}

func (r *Reader) readAmount(item *Item) {
	if r.form.Payments && !r.negates {
		item.Amount, item.BadAmount = r.Amount(item.Row, r.amount)
	} else {
		item.Amount, item.Credit, item.BadAmount = r.SignedAmount(item.Row, r.amount)
	}

	if r.layout.isOpen {
		item.Invoiced, _, _ = r.number(r.cell(r.grossColumn(item)))
		item.booked = r.readBookings()

		if cell := item.Cells[r.amount]; cell != "" && strings.Trim(cell, "$€£ -–") == "" {
			item.BadAmount = nil // A dash is zero.
		}
	}

	if r.options.Cells != nil {
		r.checkAmountCell(item)
	}

	item.Credit = (item.Credit != r.negates || r.isMarkedAsCredit()) && item.Amount.Digits > 0
	item.value = figureOf(item.Amount, item.Credit)

	if total := r.size(r.largest(r.layout.totals)); !total.isZero() {
		isOpen := r.layout.isOpen || r.largest(r.layout.payments) >= 0
		item.Part.share = &share{amount: item.value.abs(), total: total, isOpen: isOpen}
	}
}

// filters returns the conditions of a flag that fit the latest header, and notes which do.
func (r *Reader) filters(flag string, conditions []Condition) (list []filter) {
	for _, c := range conditions {
		column := r.layout.index(c.Title)
		r.Reading.noteFlag(flag+" "+userfile.Quote(c.Title), column >= 0)

		if column < 0 {
			continue
		}

		at := slices.IndexFunc(list, func(f filter) bool { return f.column == column })
		if at < 0 {
			at = len(list)
			list = append(list, filter{column: column, is: map[string]bool{}, isNot: map[string]bool{}})
		}

		if c.Not {
			list[at].isNot[fold(c.Value)] = true
		} else {
			list[at].is[fold(c.Value)] = true
		}
	}

	return list
}
