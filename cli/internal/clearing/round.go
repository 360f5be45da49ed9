// Package clearing turns a list of debts into one payout sheet per debtor, and follows their payment.
//
// Each debt becomes one payment whose memo the list determines, so anyone with the list can find it in
// the network. The payments wait in the pool until they cover each other, and then settle together.
package clearing

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/cli/internal/addressbook"
	"github.com/phantom-paradox/paradox/cli/internal/payout"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/userfile"
)

// These bound a file, whose debts are all held in memory.
const (
	maxDebts = 1_000_000
	maxBytes = 256 << 20
)

// These are the indexes of the columns.
const (
	debtorColumn = iota
	creditorColumn
	amountColumn
	mintColumn
	referenceColumn
)

// Unsigned is the state of a debt for which no payment is settled or on its way.
const Unsigned client.State = "unsigned"

// A Debt is one row of a list.
type Debt struct {
	Line     int        `json:"line"`
	Debtor   intent.Key `json:"debtor"`
	Creditor intent.Key `json:"creditor"`
	Mint     intent.Key `json:"mint"`
	Amount   uint64     `json:"amount,string"` // Amount is in base units.
	// Invoice is the list's own reference, or empty. Reference is that of the debt's payment.
	Invoice   string `json:"invoice,omitempty"`
	Reference string `json:"reference"`

	State  client.State `json:"state"`
	ID     *intent.ID   `json:"id,omitempty"`
	Height uint64       `json:"height,omitempty"`
	// Earlier reports whether the payment is of another round that had the same invoice.
	Earlier bool `json:"earlier,omitempty"`
}

// PaidBy reports whether a valid intent is the payment of the debt.
func (d *Debt) PaidBy(i *intent.Intent) bool {
	return i.Kind == intent.Pay && i.From == d.Debtor && *i.To == d.Creditor && *i.Mint == d.Mint &&
		i.Amount == d.Amount && (d.Earlier || i.Memo == d.Reference)
}

// A Round is a list of debts.
type Round struct {
	// ID depends on the debts and the round's name, but not on their order or on how parties are spelled.
	ID    string
	Debts []*Debt
	// Warnings name what may have been meant otherwise.
	Warnings []string

	net *intent.Network
}

// Options are what a list is read with.
type Options struct {
	Network  *intent.Network
	Contacts addressbook.Book
	// Mint is that of rows that name none, or empty.
	Mint string
	// Name tells rounds with equal debts apart, and may be empty.
	Name string
	// Mapping is what the user says about the columns.
	Mapping userfile.Mapping
}

// A reader reads one list.
type reader struct {
	Options
	*userfile.Table
	parties map[string]intent.Key
}

// Read reads a CSV file of debtors, creditors and amounts.
func Read(in io.Reader, o Options) (*Round, error) {
	t, err := o.Mapping.NewTable(userfile.Limit(in, maxBytes),
		userfile.Column{Names: []string{"debtor", "from", "payer", "borrower", "sender"}},
		userfile.Column{Names: []string{"creditor", "to", "payee", "lender", "receiver", "recipient"}},
		userfile.Column{Names: []string{"amount", "sum", "value", "debt"}, Amount: true, Tokens: payout.Tokens(o.Network)},
		userfile.Column{Names: []string{"mint", "currency", "asset", "token"}, Optional: true, ByTitle: true, Unit: true},
		userfile.Column{Names: []string{"reference", "ref", "invoice"}, Optional: true, ByTitle: true})
	if err != nil {
		return nil, err
	}

	rd, r := &reader{o, t, map[string]intent.Key{}}, &Round{net: o.Network}
	for {
		row, err := t.Next()
		switch err = cmp.Or(err, row.Err); {
		case errors.Is(err, io.EOF):
			r.warn(t)
			return r, cmp.Or(r.name(o.Name), r.checkRemarks(t))
		case err != nil:
			return nil, err
		case len(r.Debts) == maxDebts:
			return nil, usererr.Input.Errorf("it has more than %d debts; split it", maxDebts)
		}

		d, err := rd.debt(row)
		if _, placed := errors.AsType[*userfile.Error](err); err != nil && !placed {
			err = &userfile.Error{Line: row.Line, Problem: err.Error()}
		}
		if err != nil {
			return nil, err
		}
		r.Debts = append(r.Debts, d)
	}
}

// warn notes how the table was read, if that is not plain.
func (r *Round) warn(t *userfile.Table) {
	if t.Warning() != "" {
		r.Warnings = append(r.Warnings, t.Warning())
	}
	for _, line := range t.Remarks() {
		r.Warnings = append(r.Warnings, fmt.Sprintf("line %d is not read: %s", line.Line, userfile.Quote(line.Text)))
	}
}

// checkRemarks returns an error if a line that is not read names a unit in which no debt is.
func (r *Round) checkRemarks(t *userfile.Table) error {
	if len(t.Remarks()) == 0 {
		return nil
	}
	paidIn := map[intent.Key]bool{}
	for _, d := range r.Debts {
		paidIn[d.Mint] = true
	}

	for _, line := range t.Remarks() {
		if err := payout.CheckRemark(t, r.net, line, paidIn); err != nil {
			return err
		}
	}
	return nil
}

func (rd *reader) debt(row userfile.Row) (*Debt, error) {
	debtor, badDebtor := rd.party(row.Cells[debtorColumn])
	creditor, badCreditor := rd.party(row.Cells[creditorColumn])
	amount, badAmount := rd.Amount(row, amountColumn)
	if err := cmp.Or(badDebtor, badCreditor, badAmount); err != nil {
		return nil, err
	}
	m, err := payout.MintOf(rd.Network, cmp.Or(row.Cells[mintColumn], rd.Mint), rd.Units(amount))
	if err != nil {
		return nil, err
	}

	base, err := amount.BaseUnits(int(m.Decimals))
	switch {
	case err != nil:
		return nil, err
	case base == 0 || debtor == creditor:
		return nil, errors.New("it moves nothing between two parties; remove it")
	}
	return &Debt{
		Line: row.Line, Debtor: debtor, Creditor: creditor, Mint: m.Mint, Amount: base,
		Invoice: row.Cells[referenceColumn], State: Unsigned,
	}, nil
}

func (rd *reader) party(text string) (intent.Key, error) {
	if key, known := rd.parties[text]; known {
		return key, nil
	}

	key, err := rd.Contacts.Payee(text)
	if err == nil && !intent.OnCurve(key) {
		err = fmt.Errorf("no key can sign for %s; is a character missing?", key)
	}
	rd.parties[text] = key
	return key, err
}

// name gives the round its id and each debt its reference, and checks the debts as a whole.
func (r *Round) name(name string) error {
	if len(r.Debts) == 0 {
		return usererr.Input.Errorf("it has no rows; each needs a debtor, a creditor and an amount")
	}
	sorted := slices.Clone(r.Debts)
	slices.SortFunc(sorted, func(a, b *Debt) int {
		switch {
		case a.Debtor != b.Debtor:
			return bytes.Compare(a.Debtor[:], b.Debtor[:])
		case a.Creditor != b.Creditor:
			return bytes.Compare(a.Creditor[:], b.Creditor[:])
		}
		return cmp.Or(strings.Compare(a.Invoice, b.Invoice), compareKeys(a.Mint, b.Mint),
			cmp.Compare(a.Amount, b.Amount), a.Line-b.Line)
	})

	hash, gross := sha256.New(), map[intent.Key]uint64{}
	fmt.Fprintf(hash, "paradox/clearing/1 %q\n", name)
	for k, d := range sorted {
		if last := sorted[max(k-1, 0)]; k > 0 && d.Invoice != "" && last.invoice() == d.invoice() {
			return usererr.Input.Errorf("lines %d and %d have the same parties and reference", last.Line, d.Line)
		}
		// Half the range leaves room for fees.
		if gross[d.Mint] += d.Amount; max(gross[d.Mint], d.Amount) > math.MaxInt64/2 {
			return usererr.Input.Errorf("line %d: the debts add up to more than a wallet can hold", d.Line)
		}
		fmt.Fprintf(hash, "%s%s%s%d %q\n", d.Debtor[:], d.Creditor[:], d.Mint[:], d.Amount, d.Invoice)
	}

	r.ID = fmt.Sprintf("%x", hash.Sum(nil)[:8])
	for k, d := range sorted {
		d.Reference = strings.TrimSpace(fmt.Sprintf("clr-%s-%d %s", r.ID, k+1, d.invoice().text))
	}
	return nil
}

func compareKeys(a, b intent.Key) int { return bytes.Compare(a[:], b[:]) }

// An invoice names a debt across rounds.
type invoice struct {
	debtor, creditor intent.Key
	text             string
}

// invoice returns the debt's invoice as a memo has it: itself, or its hash if it does not fit.
func (d *Debt) invoice() invoice {
	const room = intent.MaxMemo - len("clr-0123456789abcdef-1000000 ")
	text := d.Invoice
	if len(text) > room || strings.ContainsFunc(text, func(c rune) bool { return c < ' ' || c > '~' || c == ';' }) {
		sum := sha256.Sum256([]byte(text))
		text = fmt.Sprintf("#%x", sum[:12])
	}
	return invoice{d.Debtor, d.Creditor, text}
}

// Without returns the round without the debts from and to some parties. References stay as they are,
// so no debt can be paid both with and without them.
func (r *Round) Without(parties []intent.Key) (*Round, error) {
	rest := *r
	for _, party := range parties {
		concerns := func(d *Debt) bool { return d.Debtor == party || d.Creditor == party }
		if !slices.ContainsFunc(r.Debts, concerns) {
			return nil, usererr.Input.Errorf("%s is not a party of the round", party)
		}
		rest.Debts = slices.DeleteFunc(slices.Clone(rest.Debts), concerns)
	}
	return &rest, nil
}
