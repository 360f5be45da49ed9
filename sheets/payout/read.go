package payout

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/sheets/addressbook"
	"github.com/phantom-paradox/paradox/sheets/openitems"
	"github.com/phantom-paradox/paradox/sheets/paid"
	"github.com/phantom-paradox/paradox/sheets/workbook"
)

// These bound a file, whose rows are all held in memory.
const (
	maxRows  = 100_000
	maxBytes = 64 << 20
)

// These are the indexes of the columns.
const (
	addressColumn = iota
	amountColumn
	referenceColumn
	mintColumn
	memoColumn
	intentColumn
	debtorColumn
	creditorNameColumn
	debtorNameColumn
	onTopOfColumn
	aliasesColumn
	checkedColumn
	takenOffColumn
	owedColumn
	creditsColumn
)

// A reader reads the rows of one file.
type reader struct {
	*openitems.Reader
	net      *intent.Network
	contacts addressbook.Book
	alike    addressbook.Lookalikes
	// mint is that of rows that name none, or empty.
	mint string
	// texts are the rows that have only words, such as a row of units below the header.
	texts []userfile.Remark
	units GuessedUnits
}

// Read reads a CSV file of addresses, amounts and references. mint is that of rows that name none, or
// empty. A row with a problem is [Invalid]; an error is a problem of the whole file.
func Read(r io.Reader, n *intent.Network, mint string) (*Sheet, error) {
	return ReadMapped(r, n, mint, openitems.Options{}, nil)
}

// ReadMapped is [Read] for a file whose columns the user has explained, and whose payees may be contacts.
func ReadMapped(
	r io.Reader, n *intent.Network, mint string, o openitems.Options, contacts addressbook.Book,
) (_ *Sheet, err error) {
	rd := &reader{net: n, mint: mint, contacts: contacts, alike: contacts.Lookalikes()}
	form := openitems.Form{Payments: true, Columns: []userfile.Column{
		{Names: []string{"address", "wallet", "to", "payee", "recipient"}},
		{Names: []string{"amount"}, Amount: true, Tokens: Tokens(n)},
		{Names: []string{"reference", "ref", "invoice"}},
		{Names: []string{"mint", "token", "currency"}, Optional: true, ByTitle: true, Unit: true},
		{Names: []string{"memo"}, Optional: true, ByTitle: true},
		{Names: []string{"intent"}, Optional: true, ByTitle: true},
		{Names: []string{"debtor"}, Optional: true, ByTitle: true},
		{Names: []string{CreditorNameTitle}, Optional: true, ByTitle: true},
		{Names: []string{DebtorNameTitle}, Optional: true, ByTitle: true},
		{Names: []string{OnTopOfTitle}, Optional: true, ByTitle: true},
		{Names: []string{AliasesTitle}, Optional: true, ByTitle: true},
		{Names: []string{CheckedTitle}, Optional: true, ByTitle: true},
		{Names: []string{TakenOffTitle}, Optional: true, ByTitle: true},
		{Names: []string{OwedTitle}, Optional: true, ByTitle: true},
		{Names: []string{CreditsTitle}, Optional: true, ByTitle: true},
	}}
	if r, err = workbook.Open(r, &o); err != nil {
		return nil, err
	}
	if rd.Reader, err = openitems.NewReader(userfile.Limit(r, maxBytes), form, o); err != nil {
		return nil, err
	}

	s := &Sheet{Reading: rd.Reading}
	for {
		cells, err := rd.Next()
		switch {
		case errors.Is(err, io.EOF):
			s.Ambiguities = Ambiguities(rd.Table, rd.units)
			s.Skipped = rd.Remarks()
			s.takeObjections(rd.Late)
			return s, cmp.Or(openitems.CheckFlags(s.Reading), s.check(), rd.checkSkipped(s))
		case err != nil:
			return nil, err
		case len(s.Rows) == maxRows:
			return nil, usererr.Input.Errorf("it has more than %d rows; split it", maxRows)
		}
		if err := cmp.Or(rd.checkHeader(cells.Row, s), rd.checkTitleUnit()); err != nil {
			return nil, err
		}

		row := &Row{Line: cells.Line, State: Unpaid}
		if err := rd.read(row, &cells); err != nil {
			row.invalid(err)
			rd.noteText(cells.Row)
		}
		s.Rows = append(s.Rows, row)
	}
}

// checkHeader returns an error if a file begins with a header whose titles are all unknown.
func (rd *reader) checkHeader(row userfile.Row, s *Sheet) error {
	const lastTitleRow = 50
	if titles, _ := rd.Titles(); titles != nil || len(s.Rows) > lastTitleRow || row.Cells[amountColumn] == "" {
		return nil
	}
	if slices.ContainsFunc(s.Rows, func(r *Row) bool { return r.To != intent.Key{} }) {
		return nil
	}

	_, notAmount := rd.Amount(row, amountColumn)
	if _, notAddress := intent.ParseKey(row.Cells[addressColumn]); notAddress == nil || notAmount == nil {
		return nil
	}
	return usererr.Input.Errorf("line %d is neither a payment nor a header with known titles; "+
		"name the columns address,amount,reference, or map them with --column", row.Line)
}

// checkTitleUnit returns an error if the header names a unit in which no row below it can be paid.
func (rd *reader) checkTitleUnit() error {
	unit := rd.TitleUnit()
	if unit == "" {
		return nil
	}

	m, known := mintNamed(rd.net, unit)
	other, _ := mintNamed(rd.net, rd.mint)
	switch {
	case !known:
		return usererr.Input.Errorf("the header has the amounts in %s, which is not a mint of %s; give them in whole "+
			"units of a mint, and name that or nothing in the title", userfile.Quote(unit), rd.net.Name)
	case rd.mint != "" && !rd.Has(mintColumn) && m.Mint != other.Mint:
		return usererr.Input.Errorf("the header has the amounts in %s, and they would be paid in %s; give --mint %[1]s",
			m.Symbol, other.Symbol)
	}
	return nil
}

// noteText keeps a row without any digit.
func (rd *reader) noteText(row userfile.Row) {
	if text := strings.Join(row.Cells, " "); !strings.ContainsAny(text, "0123456789") {
		rd.texts = append(rd.texts, userfile.Remark{Line: row.Line, Text: text})
	}
}

// checkSkipped returns an error if a line of text names a unit in which no row is paid, or
// is a payment itself.
func (rd *reader) checkSkipped(s *Sheet) error {
	paidIn := map[intent.Key]bool{}
	for _, r := range s.Rows {
		paidIn[r.Mint.Mint] = true
	}

	for _, line := range slices.Concat(s.Skipped, rd.texts) {
		cells := strings.FieldsFunc(line.Text, func(r rune) bool { return strings.ContainsRune(",;|\t", r) })
		if _, err := intent.ParseKey(append(cells, "")[0]); err == nil && len(cells) > referenceColumn {
			return usererr.Input.Errorf("line %d is a payment above the header; move the header to the top", line.Line)
		}

		if err := CheckRemark(rd.Table, rd.net, line, paidIn); err != nil {
			return err
		}
	}
	return nil
}

// CheckRemark returns an error if a line of text names a unit that is none of the mints in paidIn.
func CheckRemark(t *userfile.Table, n *intent.Network, line userfile.Remark, paidIn map[intent.Key]bool) error {
	for _, unit := range t.UnitsIn(line.Text) {
		if m, known := mintNamed(n, unit); !known || !paidIn[m.Mint] {
			return usererr.Input.Errorf("line %d names the unit %s, in which no row would be paid; "+
				"remove it if the amounts are in whole units of their mint", line.Line, userfile.Quote(unit))
		}
	}
	return nil
}

// read fills in a row from its cells.
func (rd *reader) read(r *Row, row *openitems.Item) error {
	to, notAddress := rd.contacts.Key(row.Cells[addressColumn])
	if notAddress == nil {
		r.To = to
		r.lookalike = rd.alike.Check(to)
	}
	if row.Err != nil {
		return row.Err
	}
	if r.Reference = row.Cells[referenceColumn]; r.Reference == "" {
		return errors.New("it has no reference, by which a second run would know that it is paid")
	}
	if notAddress != nil {
		return fmt.Errorf("%s is not a valid address", userfile.Quote(row.Cells[addressColumn]))
	}

	amount, err := row.Amount, row.BadAmount
	if row.Credit {
		err = errors.New("it is a credit note, which a payout cannot pay; take it off an invoice's amount")
	}
	if err != nil {
		return err
	}
	if r.Mint, err = MintOf(rd.net, cmp.Or(row.Cells[mintColumn], rd.mint), rd.Units(amount)); err != nil {
		return err
	}
	rd.units.Add(rd.net, r.Mint, rd.Units(amount), row.Line)
	if r.Amount, err = amount.BaseUnits(int(r.Mint.Decimals)); err != nil {
		return row.Explain(err)
	}

	if id, err := intent.ParseID(row.Cells[intentColumn]); err == nil {
		r.recorded = &id
	}
	if debtor, err := intent.ParseKey(row.Cells[debtorColumn]); err == nil {
		r.debtor = &debtor
	}
	r.Name = row.Cells[creditorNameColumn]
	r.number = row.Number
	r.doubt = row.Doubt
	r.guess = row.Guess
	r.part = row.Part
	rd.readEarlier(r, row)
	if r.Memo = r.Reference; rd.Has(memoColumn) {
		r.Memo = row.Cells[memoColumn]
	}
	if len(r.Memo) > intent.MaxMemo || strings.ContainsFunc(r.Memo, func(c rune) bool { return c < ' ' || c > '~' }) {
		return fmt.Errorf("%s cannot be a memo, which has at most %d ASCII characters; a column memo can give another",
			userfile.Quote(r.Memo), intent.MaxMemo)
	}
	return nil
}

// readEarlier reads what a row says about earlier payments. A cell that cannot be read excuses none.
func (rd *reader) readEarlier(r *Row, row *openitems.Item) {
	r.onTopOf = slices.Collect(strings.FieldsSeq(row.Cells[onTopOfColumn]))
	r.aliases = slices.Collect(strings.FieldsSeq(row.Cells[aliasesColumn]))
	r.total, r.unpaid = row.Figures(int(r.Mint.Decimals))

	if height, err := strconv.ParseUint(row.Cells[checkedColumn], 10, 64); err == nil {
		r.checked = height
	}
	if _, base, err := draft.Price(rd.net, row.Cells[takenOffColumn], r.Mint.Symbol); err == nil {
		r.total = r.Amount + base
	}
	if owed, isNegative, err := rd.Peek(row.Cells[owedColumn]); err == nil && !isNegative {
		r.owed, _ = owed.BaseUnits(int(r.Mint.Decimals))
	}

	origin, err := paid.ParseCredits(row.Cells[creditsColumn])
	r.origin = origin
	r.isOriginUnreadable = err != nil
}

// Tokens returns the symbols and addresses of a network's mints.
func Tokens(n *intent.Network) (names []string) {
	for _, m := range n.Mints {
		names = append(names, m.Symbol, m.Mint.String())
	}
	return names
}

// MintOf returns the mint of a row: that of a name or, without one, of its first unit. Every unit that
// the row names must be that mint, unless it is a guess.
func MintOf(n *intent.Network, name string, units []userfile.Unit) (intent.Mint, error) {
	if name == "" && len(units) > 0 {
		if _, known := mintNamed(n, units[0].Name); known || !units[0].Guess {
			name = units[0].Name
		}
	}
	if name == "" {
		return intent.Mint{}, errors.New("it names no mint; add a column mint, or give --mint")
	}
	m, known := mintNamed(n, name)
	if !known {
		return m, usererr.Advise(fmt.Errorf("%s is not a mint of %s", userfile.Quote(name), n.Name),
			usererr.Command("if the network has added it, update the file", "network", "update"))
	}

	for _, u := range units {
		if named, _ := mintNamed(n, u.Name); named.Mint == m.Mint || u.Guess {
			continue
		}
		if u.Column == "" {
			return m, fmt.Errorf("its amount is in %s, and it would be paid in %s", userfile.Quote(u.Name), m.Symbol)
		}
		return m, fmt.Errorf("the column %s names %s, and it would be paid in %s; correct the mint, "+
			"or pass --ignore-column %[1]s", userfile.Quote(u.Column), userfile.Quote(u.Name), m.Symbol)
	}
	return m, nil
}

// mintNamed returns the mint with a symbol or an address. A symbol may be in another case, unless
// several mints would fit.
func mintNamed(n *intent.Network, name string) (intent.Mint, bool) {
	var alike []intent.Mint
	for _, m := range n.Mints {
		if m.Symbol == name || len(name) >= len(m.Mint) && m.Mint.String() == name {
			return m, true
		}
		if strings.EqualFold(m.Symbol, name) {
			alike = append(alike, m)
		}
	}

	if len(alike) != 1 {
		return intent.Mint{}, false
	}
	return alike[0], true
}

// check refuses an empty file, and marks all rows that share a reference.
func (s *Sheet) check() error {
	if len(s.Rows) == 0 && len(s.Reading.Skipped) == 0 {
		return usererr.Input.Errorf("it has no rows; each needs an address, an amount and a reference")
	}

	const shared = "line %d has the same reference; each payment needs its own"
	first := map[string]*Row{}
	for _, r := range s.Rows {
		if other := first[r.Reference]; other == nil {
			first[r.Reference] = r
		} else if r.Reference != "" {
			r.invalid(fmt.Errorf(shared, other.Line))
			other.invalid(fmt.Errorf(shared, r.Line))
		}
	}
	return nil
}
