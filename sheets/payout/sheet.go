// Package payout pays the rows of a spreadsheet, each exactly once.
//
// [Read] checks the file, [Payout.Plan] finds what is left to do and what it costs, and [Payout.Run] does
// it. A row's reference is its key in the outbox and, as its memo, in the wallet's history on the network.
// Both are asked before anything is signed, so the file can be reordered, extended, renamed, or paid
// from another home.
package payout

import (
	"encoding/csv"
	"errors"
	"io"
	"strconv"
	"strings"

	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/spreadsheet"
	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/sheets/openitems"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// These are the titles of the columns that a round of clearing can add to a sheet.
const (
	CreditorNameTitle = "creditor name"
	DebtorNameTitle   = "debtor name"
	// OnTopOfTitle, AliasesTitle and CheckedTitle name the columns with those fields of a [paid.Debt].
	OnTopOfTitle = "on top of"
	AliasesTitle = "also planned as"
	CheckedTitle = "checked to height"
	// TakenOffTitle names the column with what was paid of an invoice before the round.
	TakenOffTitle = "taken off"
	// OwedTitle names the column with what was owed of an invoice before the round.
	OwedTitle = "owed before"
	// CreditsTitle names the column with the [paid.Record.CreditWords] of the row.
	CreditsTitle = "planned with"
)

// A State is how far a row has come.
type State string

// These are the states of a row.
const (
	// Invalid means that the row has a problem, and is not sent as it stands. If an earlier payment may
	// be its own, Detail names that.
	Invalid State = "invalid"
	// Unpaid means that nothing is signed for the row.
	Unpaid State = "unpaid"
	// Pending means that the row is signed or about to be, and may settle or may have. It is not a failure.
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
	// Name is what the file calls the payee, or empty. Only the address counts.
	Name string `json:"name,omitempty"`

	State State `json:"state"`
	// ID is that of the row's payment or, of an invalid row, of the earlier payment that Detail names.
	ID *intent.ID `json:"id,omitempty"`
	// Detail is the reason why the row is not paid.
	Detail string `json:"detail,omitempty"`
	// Note continues a sentence about the row with what an earlier payment means for it, or is empty.
	Note string `json:"note,omitempty"`
	// PaidBefore is the date of the row's payment if that was made before this run, and otherwise empty.
	PaidBefore string `json:"paid_before,omitempty"`
	// Network names the other network of the home in which the row was paid, or is empty.
	Network string `json:"network,omitempty"`

	// signedFee is the fee of the row's stored payment if that is still valid, and otherwise nil.
	signedFee *uint64
	// debtor is the wallet that the file expects to pay the row, or nil.
	debtor *intent.Key
	// number is the invoice's number in a column that is not published, or empty.
	number string
	// doubt is what another column has against the row, or empty.
	doubt string
	// lookalike is the reason why the address only looks like a contact's, or nil.
	lookalike error
	// guess is what the file may have against the row, or empty.
	guess string
	part  openitems.Part
	// assumption is the row's Note if that rests on a guess about an earlier payment, and otherwise empty.
	assumption string
	// onTopOf, aliases, checked, total and unpaid are those of the row's [paid.Debt].
	onTopOf, aliases       []string
	checked, total, unpaid uint64
	// owed is what a round's sheet says was owed of the invoice, or 0. It reflects the payments onTopOf and booked.
	owed   uint64
	booked []paid.Payment
	// origin is the record of the round that has planned the row, or else what the sheet has of it.
	origin paid.Record
	// isOriginUnreadable reports whether that record or its cell is damaged.
	isOriginUnreadable bool
	// cause is the earlier payment on which the decision about the row rests, or nil.
	cause *paid.Payment
	// answer is what the user has said about the row when asked.
	answer paid.Answer
	// replaces reports whether the outbox has a failed payment of another part of the row's debt.
	replaces bool
	// nonce is that of the row's intent, once a run has sent it or learnt it, and otherwise 0.
	nonce uint64
	// recorded is the payment that the file itself names for the row, as a result file does.
	recorded *intent.ID
	// adopted reports whether ID is a payment that the outbox does not have for the row.
	adopted bool
	// other is the row's payment in another network, or nil. The row is then either paid or not sent.
	other *paid.Payment
	// taken reports whether the plan has found the row's payment in a height.
	taken bool
	// uncovered reports whether the node last said that the row's payment waits for funds.
	uncovered bool
	// held reports whether the row is signed, and has a problem for which it is not sent again.
	held bool
}

func (r *Row) invalid(err error) {
	if e, ok := errors.AsType[*userfile.Error](err); ok {
		err = errors.New(e.Problem) // the row has the line
	}
	r.State, r.Detail = Invalid, err.Error()
}

// draft returns a row's payment.
func (p *Payout) draft(r *Row, nonce uint64) (*intent.Intent, error) {
	from := p.Wallet()
	b := draft.Builder{From: from, Signer: from, Nonce: nonce, Now: p.Now(), Lifetime: p.lifetime(), Memo: r.Memo}
	return b.Pay(p.Network, r.units(), r.Mint.Symbol, r.To.String())
}

// units returns the amount in the mint's own unit.
func (r *Row) units() string {
	return strings.TrimSuffix(intent.FormatUnits(r.Amount, r.Mint), " "+r.Mint.Symbol)
}

// A Sheet has the rows of a file.
type Sheet struct {
	Rows []*Row
	// Ambiguities tell how the file was read where it can be read in two ways.
	Ambiguities []string
	Reading     *openitems.Reading
	// Skipped are the lines with text that are not rows: titles and comments.
	Skipped []userfile.Remark
}

// Problems returns the rows that are not sent until the user corrects or allows them.
func (s *Sheet) Problems() (rows []*Row) {
	for _, r := range s.Rows {
		if r.State == Invalid || r.held {
			rows = append(rows, r)
		}
	}
	return rows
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
