package openitems

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// These are the indexes of the first columns of a list of debts.
const (
	Debtor = iota
	Creditor
	Amount
)

// A Side tells whose books a list of debts is from.
type Side uint8

// These are the sides.
const (
	// BothSides means that the list names both parties, or neither.
	BothSides Side = iota
	// DebtorSide means that it has what one company owes.
	DebtorSide
	// CreditorSide means that it has what one company is owed.
	CreditorSide
)

// mappingHint ends the error about a file whose columns are not understood.
const mappingHint = "--column NAME=TITLE maps another title, and --debtor or --creditor names the company of an export"

// A Debts reads a list of debts.
type Debts struct {
	*Reader
	// checked is the line of the latest header whose parties are known.
	checked int
}

// NewDebts finds the header of a list of debts. tokens are the names of mints, and more are optional columns.
func NewDebts(in io.Reader, o Options, tokens []string, more ...userfile.Column) (*Debts, error) {
	debtor := userfile.Column{Names: []string{"debtor", "from", "payer", "borrower", "sender"}}
	creditor := userfile.Column{Names: []string{"creditor", "to", "payee", "lender", "receiver", "recipient"}}
	amount := userfile.Column{
		Names: []string{"amount", "sum", "value", "debt"}, Others: AmountTitles(), Amount: true, Tokens: tokens,
	}

	contacts := contactTitles
	if o.Debtor != "" && o.Creditor != "" {
		contacts = ""
	}

	if debtor.Given = o.Debtor != ""; debtor.Given {
		creditor.Others = strings.Fields(vendorTitles + " " + contacts)
	}

	if creditor.Given = o.Creditor != ""; creditor.Given {
		debtor.Others = strings.Fields(customerTitles + " " + contacts)
	}

	r, err := NewReader(in, Form{Columns: append([]userfile.Column{debtor, creditor, amount}, more...)}, o)
	if e, ok := errors.AsType[*userfile.Error](err); ok && strings.HasPrefix(e.Problem, "the header has no") {
		err = fmt.Errorf("%w; %s", err, mappingHint)
	}

	return &Debts{Reader: r, checked: -1}, err
}

// Side returns whose books the latest row is from.
func (v *view) Side() Side {
	switch {
	case v.form.Payments || v.Has(Debtor) == v.Has(Creditor):
		return BothSides
	case v.Has(Creditor):
		return DebtorSide
	}

	return CreditorSide
}

// Next returns the next debt or credit note with both its parties, or io.EOF. A row that cannot be read is
// an error, but a fault of its amount alone is left in the item.
func (d *Debts) Next() (Item, error) {
	item, err := d.Reader.Next()
	if err != nil {
		return item, err
	}

	if d.checked != d.header {
		d.checked = d.header
		if err := d.checkParties(&item); err != nil {
			return item, err
		}
	}

	if !d.Has(Debtor) {
		item.Cells[Debtor] = d.options.Debtor
	}

	if !d.Has(Creditor) {
		item.Cells[Creditor] = d.options.Creditor
	}

	return item, item.Err
}

// checkParties returns an error unless it is clear who owes whom below a header. first is the row after it.
func (d *Debts) checkParties(first *Item) error {
	if d.options.Debtor != "" {
		d.Reading.noteFlag("--debtor "+userfile.Quote(d.options.Debtor), !d.Has(Debtor))
	}

	if d.options.Creditor != "" {
		d.Reading.noteFlag("--creditor "+userfile.Quote(d.options.Creditor), !d.Has(Creditor))
	}

	isContact := func(title string) bool { return isIn(contactTitles, userfile.Squeeze(title)) }

	switch {
	case d.header == 0 && first.Err != nil:
		return fmt.Errorf("%w; no header was found: %s", first.Err, mappingHint)
	case d.header == 0 && first.BadAmount != nil && strings.ContainsFunc(first.Cells[Amount], unicode.IsLower):
		return fmt.Errorf("%w; no header was found: %s", first.BadAmount, mappingHint)
	case len(d.parties) == 0 && slices.ContainsFunc(d.layout.titles, isContact):
		return &userfile.Error{Line: d.header, Problem: "the header does not show whether the company owes or is owed; " +
			"write --debtor FILE=NAME or --creditor FILE=NAME"}
	}

	return nil
}

// NegativeDebtsHint ends a message about a list that has credit notes and no debts.
const NegativeDebtsHint = "write --column amount=-TITLE if the file has its debts as negative numbers"
