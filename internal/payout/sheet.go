// Package payout pays the rows of a spreadsheet, each exactly once.
//
// [Read] checks the file, [Payout.Plan] finds what is left to do and what it costs, and [Payout.Run] does
// it. The outbox is the only memory between runs, and a row's reference is its key there, so the file
// can be reordered, extended or renamed.
package payout

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/spreadsheet"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/userfile"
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
)

// A State is how far a row has come.
type State string

// These are the states of a row.
const (
	// Invalid means that the row has a problem, and is not paid.
	Invalid State = "invalid"
	// Unpaid means that nothing is signed for the row.
	Unpaid State = "unpaid"
	// Pending means that the row is signed, and may settle or may have. It is not a failure.
	Pending State = "pending"
	// Paid means that the row is settled.
	Paid State = "paid"
	// Failed means that the row was signed, and that the network has not paid it and never will.
	Failed State = "failed"
)

// A Row is one payment of a file.
type Row struct {
	Line      int         `json:"line"`
	To        intent.Key  `json:"address,omitzero"`
	Mint      intent.Mint `json:"-"`
	Amount    uint64      `json:"amount,string,omitempty"` // Amount is in base units.
	Reference string      `json:"reference,omitempty"`
	Memo      string      `json:"-"`

	State State      `json:"state"`
	ID    *intent.ID `json:"id,omitempty"`
	// Detail is the reason why the row is not paid.
	Detail string `json:"detail,omitempty"`
}

func (r *Row) invalid(err error) {
	if e, ok := errors.AsType[*userfile.Error](err); ok {
		err = errors.New(e.Problem) // the row has the line
	}
	r.State, r.Detail = Invalid, err.Error()
}

// draft returns the row's payment.
func (r *Row) draft(n *intent.Network, from intent.Key, nonce uint64, now time.Time) (*intent.Intent, error) {
	b := draft.Builder{From: from, Signer: from, Nonce: nonce, Now: now, Memo: r.Memo}
	return b.Pay(n, r.units(), r.Mint.Symbol, r.To.String())
}

// units returns the amount in the mint's own unit.
func (r *Row) units() string {
	return strings.TrimSuffix(intent.FormatUnits(r.Amount, r.Mint), " "+r.Mint.Symbol)
}

// A Sheet has the rows of a file.
type Sheet struct {
	Rows []*Row
	// Warning tells how an ambiguous file was read, or is empty.
	Warning string
}

// Read reads a CSV file of addresses, amounts and references. mint is that of rows that name none, or
// empty. A row with a problem is [Invalid]; an error is a problem of the whole file.
func Read(r io.Reader, n *intent.Network, mint string) (*Sheet, error) {
	t, err := userfile.NewTable(userfile.Limit(r, maxBytes),
		userfile.Column{Names: []string{"address", "wallet", "to", "payee", "recipient"}},
		userfile.Column{Names: []string{"amount"}, Amount: true},
		userfile.Column{Names: []string{"reference", "ref", "invoice"}},
		userfile.Column{Names: []string{"mint", "token", "currency"}, Optional: true, ByTitle: true},
		userfile.Column{Names: []string{"memo"}, Optional: true, ByTitle: true})
	if err != nil {
		return nil, err
	}

	s := new(Sheet)
	for {
		cells, err := t.Next()
		switch {
		case errors.Is(err, io.EOF):
			s.Warning = t.Warning()
			return s, s.check()
		case err != nil:
			return nil, err
		case len(s.Rows) == maxRows:
			return nil, usererr.Input.Errorf("it has more than %d rows; split it", maxRows)
		}

		row := &Row{Line: cells.Line, State: Unpaid}
		if err := row.read(t, cells, n, mint); err != nil {
			row.invalid(err)
		}
		s.Rows = append(s.Rows, row)
	}
}

// read fills in a row from its cells.
func (r *Row) read(t *userfile.Table, row userfile.Row, n *intent.Network, mint string) error {
	if row.Err != nil {
		return row.Err
	}
	if r.Reference = row.Cells[referenceColumn]; r.Reference == "" {
		return errors.New("it has no reference, by which a second run would know that it is paid")
	}
	to, err := intent.ParseKey(row.Cells[addressColumn])
	if err != nil {
		return fmt.Errorf("%s is not a valid address", userfile.Quote(row.Cells[addressColumn]))
	}
	r.To = to

	amount, err := t.Amount(row, amountColumn)
	if err != nil {
		return err
	}
	if r.Mint, err = mintOf(n, cmp.Or(row.Cells[mintColumn], mint, amount.Unit), amount.Unit); err != nil {
		return err
	}
	if r.Amount, err = amount.BaseUnits(int(r.Mint.Decimals)); err != nil {
		return err
	}

	if r.Memo = r.Reference; t.Has(memoColumn) {
		r.Memo = row.Cells[memoColumn]
	}
	if len(r.Memo) > intent.MaxMemo || strings.ContainsFunc(r.Memo, func(c rune) bool { return c < ' ' || c > '~' }) {
		return fmt.Errorf("%s cannot be a memo, which has at most %d ASCII characters; a column memo can give another",
			userfile.Quote(r.Memo), intent.MaxMemo)
	}
	return nil
}

// mintOf returns the mint of a name, which must agree with the unit beside the amount, if there is one.
func mintOf(n *intent.Network, name, unit string) (intent.Mint, error) {
	if name == "" {
		return intent.Mint{}, errors.New("it names no mint; add a column mint, or give --mint")
	}

	m, err := draft.Mint(n, name)
	switch {
	case err != nil:
		return m, fmt.Errorf("%s is not a mint of %s", userfile.Quote(name), n.Name)
	case unit != "" && unit != m.Symbol:
		return m, fmt.Errorf("its amount is in %s, and it would be paid in %s", userfile.Quote(unit), m.Symbol)
	}
	return m, nil
}

// check refuses an empty file, and marks all rows that share a reference.
func (s *Sheet) check() error {
	if len(s.Rows) == 0 {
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

// In returns the rows that are in a state.
func (s *Sheet) In(state State) (rows []*Row) {
	for _, r := range s.Rows {
		if r.State == state {
			rows = append(rows, r)
		}
	}
	return rows
}

// WriteResult writes the rows and their states as CSV. No cell can become a formula.
func (s *Sheet) WriteResult(w io.Writer) error {
	lines := [][]string{{"line", "address", "amount", "mint", "reference", "state", "intent", "detail"}}
	for _, r := range s.Rows {
		var to, amount, id string
		if r.To != (intent.Key{}) {
			to = r.To.String()
		}
		if r.Amount > 0 {
			amount = r.units()
		}
		if r.ID != nil {
			id = r.ID.String()
		}

		lines = append(lines, []string{
			strconv.Itoa(r.Line), to, amount, r.Mint.Symbol, spreadsheet.Cell(r.Reference), string(r.State), id,
			spreadsheet.Cell(r.Detail),
		})
	}
	return csv.NewWriter(w).WriteAll(lines)
}
