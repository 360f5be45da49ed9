package clearing

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/sheets/addressbook"
	"github.com/phantom-paradox/paradox/sheets/openitems"
	"github.com/phantom-paradox/paradox/sheets/payout"
	"github.com/phantom-paradox/paradox/sheets/workbook"
)

// These bound the debts of a round, which are all held in memory, and each of its files.
const (
	maxDebts = 1_000_000
	maxBytes = 256 << 20
)

// These are the indexes of the optional columns.
const (
	mintColumn = openitems.Amount + 1 + iota
	referenceColumn
	onTopOfColumn
)

// Options are what a list is read with.
type Options struct {
	Network  *intent.Network
	Contacts addressbook.Book
	// Mint is that of rows that name none, or empty.
	Mint string
	// Name tells rounds with equal debts apart, and may be empty.
	Name string
	// AllowSimilar takes rows that seem to repeat each other for different debts.
	AllowSimilar bool
	// SkipOutsiders leaves out the rows with a name that is not among the contacts.
	SkipOutsiders bool
}

// A File is one list of a round.
type File struct {
	Name string
	io.Reader
	openitems.Options
}

// A reader reads the lists of one round.
type reader struct {
	Options
	round   *Round
	parties map[string]intent.Key
	// rows are the debts and credit notes so far.
	rows []*Debt
	// skipped has the invoices that a file shows as paid, or that the user has left out of it.
	skipped map[invoice]skippedRow
	// books are those that the files are from, and outsiders has the first place of each unknown name.
	books     map[book]bool
	outsiders map[string]string
}

// Read reads a CSV file of debtors, creditors and amounts.
func Read(in io.Reader, o Options) (*Round, error) { return ReadAll([]File{{Reader: in}}, o) }

// ReadAll reads several files as one round.
func ReadAll(files []File, o Options) (*Round, error) {
	r := &Round{net: o.Network, isNamed: o.Name != ""}
	rd := &reader{
		Options: o, round: r, parties: map[string]intent.Key{}, skipped: map[invoice]skippedRow{},
		books: map[book]bool{}, outsiders: map[string]string{},
	}

	for _, f := range files {
		label := ""
		if len(files) > 1 {
			label = f.Name
			f.WithSkipped = true
		}

		if err := rd.readFile(f, label); err != nil && f.Name != "" {
			return nil, fmt.Errorf("%s: %w", f.Name, err)
		} else if err != nil {
			return nil, err
		}
	}

	if err := cmp.Or(openitems.CheckFlags(r.Readings...), rd.checkOutsiders()); err != nil {
		return nil, err
	}

	rows := rd.rows
	if len(files) > 1 || len(rd.books) > 1 {
		rows = rd.reconcile(rows)
	}

	if !o.AllowSimilar {
		checkRepeats(rows)
	}

	if !o.AllowSimilar && len(files) > 1 {
		rd.checkSkipped(rows)
		checkOverlaps(rows)
	}

	for _, d := range rows {
		d.doubt = cmp.Or(d.doubt, d.other.dispute)
	}

	err := r.applyCredits(rows)
	if err == nil {
		err = r.name(o.Name)
	}

	if err != nil {
		return nil, r.withSkipped(err)
	}

	return r, nil
}

// withSkipped adds the rows that were skipped to an error about the others, which they may explain.
func (r *Round) withSkipped(err error) error {
	for _, reading := range r.Readings {
		for _, skip := range reading.Skipped {
			err = fmt.Errorf("%w\n%s", err, strings.TrimSpace(reading.File+" skipped "+skip.String()))
		}
	}

	return err
}

// readFile adds the rows of a file. label is its name in messages, or empty.
func (rd *reader) readFile(f File, label string) error {
	f.Options.IsContact = rd.Contacts.Knows

	in, err := workbook.Open(f, &f.Options)
	if err != nil {
		return err
	}

	list, err := openitems.NewDebts(userfile.Limit(in, maxBytes), f.Options, payout.Tokens(rd.Network),
		userfile.Column{Names: []string{"mint", "currency", "asset", "token"}, Optional: true, ByTitle: true, Unit: true},
		userfile.Column{Names: []string{"reference", "ref", "invoice"}, Optional: true, ByTitle: true},
		userfile.Column{Names: []string{payout.OnTopOfTitle}, Optional: true, ByTitle: true})
	if err != nil {
		return err
	}

	list.Reading.File = label
	rd.round.Readings = append(rd.round.Readings, list.Reading)
	paidIn := map[intent.Key]bool{}

	var units payout.GuessedUnits

	for {
		item, err := list.Next()
		if err == nil {
			rd.noteBook(list.Side(), &item)
		}

		switch {
		case errors.Is(err, io.EOF):
			return rd.finishFile(list, paidIn, units)
		case err != nil:
			return err
		case len(rd.rows) == maxDebts || len(rd.skipped) >= maxDebts:
			return usererr.Input.Errorf("it has more than %d debts; split it", maxDebts)
		case item.Skipped != "":
			rd.keepSkipped(list.Reading, &item)
			continue
		case rd.skipOutsider(list, &item):
			continue
		}

		d, m, err := rd.debt(list, &item)
		if _, placed := errors.AsType[*userfile.Error](err); err != nil && !placed {
			err = &userfile.Error{Line: item.Line, Problem: err.Error()}
		}

		if err != nil {
			return err
		}

		rd.rows = append(rd.rows, d)
		paidIn[d.Mint] = true
		units.Add(rd.Network, m, list.Units(item.Amount), d.Line)

		if len(list.Reading.First) < openitems.ShownRows {
			list.Reading.Show(&item, rd.party(d.Debtor), rd.party(d.Creditor), intent.FormatUnits(d.Amount, m))
		}
	}
}

// finishFile warns of what is not plain about a file. It returns an error if a line that is not read names
// a unit in which no debt is.
func (rd *reader) finishFile(list *openitems.Debts, paidIn map[intent.Key]bool, units payout.GuessedUnits) error {
	inFile := func(text string) string { return strings.TrimSpace(list.Reading.File + " " + text) }

	for _, d := range rd.rows {
		if d.source == list.Reading {
			d.takeObjections(list.Late[d.Line])
		}
	}

	for _, text := range payout.Ambiguities(list.Table, units) {
		rd.round.ambiguities = append(rd.round.ambiguities, inFile(text))
	}

	for _, line := range list.Remarks() {
		text := fmt.Sprintf("line %d is not read: %s", line.Line, userfile.Quote(line.Text))
		rd.round.Warnings = append(rd.round.Warnings, inFile(text))

		if err := payout.CheckRemark(list.Table, rd.Network, line, paidIn); err != nil && len(paidIn) > 0 {
			return err
		}
	}

	return nil
}

// debt returns the debt or the credit note of a row, and its mint.
func (rd *reader) debt(list *openitems.Debts, item *openitems.Item) (_ *Debt, m intent.Mint, _ error) {
	debtor, badDebtor := rd.key(item.Cells[openitems.Debtor])
	creditor, badCreditor := rd.key(item.Cells[openitems.Creditor])

	if err := cmp.Or(badDebtor, badCreditor, item.BadAmount); err != nil {
		return nil, m, err
	}

	m, err := payout.MintOf(rd.Network, cmp.Or(item.Cells[mintColumn], rd.Mint), list.Units(item.Amount))
	if err != nil {
		return nil, m, err
	}

	base, err := item.Amount.BaseUnits(int(m.Decimals))
	if err != nil {
		return nil, m, item.Explain(err)
	}

	if base == 0 || debtor == creditor {
		return nil, m, errors.New("it moves nothing between two parties; remove it")
	}

	d := &Debt{
		File: list.Reading.File, Line: item.Line, Debtor: debtor, Creditor: creditor, Mint: m.Mint, Amount: base,
		Invoice: item.Reference, Number: item.Number, State: Unsigned,
		onTopOf: strings.Fields(item.Cells[onTopOfColumn]),
		source:  list.Reading, side: list.Side(), credit: item.Credit, part: item.Part,
	}
	d.total, d.unpaid = item.Figures(int(m.Decimals))
	d.takeObjections(item.Objections)

	return d, m, nil
}

func (d *Debt) takeObjections(o openitems.Objections) {
	if o.Doubt != "" {
		d.doubt = cmp.Or(d.doubt, d.Place()+": "+o.Doubt)
	}

	if o.Guess != "" {
		d.guess = cmp.Or(d.guess, d.Place()+": "+o.Guess)
	}
}

// noteBook records whose books a row is from.
func (rd *reader) noteBook(side openitems.Side, item *openitems.Item) {
	if side == openitems.BothSides {
		return
	}

	column := openitems.Debtor
	if side == openitems.CreditorSide {
		column = openitems.Creditor
	}

	if owner, err := rd.key(item.Cells[column]); err == nil {
		rd.books[book{owner: owner, side: side}] = true
	}
}

// key returns that of a party's name or address.
func (rd *reader) key(text string) (intent.Key, error) {
	if key, known := rd.parties[text]; known {
		return key, nil
	}

	key, err := rd.Contacts.Payee(text)
	if err == nil && !intent.OnCurve(key) {
		err = fmt.Errorf("no key can sign for %s; is a character missing?", key)
	}

	if err == nil {
		rd.parties[text] = key
	}

	return key, err
}

// party returns a party's name or address.
func (rd *reader) party(key intent.Key) string { return cmp.Or(rd.Contacts.Name(key), key.String()) }
