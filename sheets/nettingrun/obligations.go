package nettingrun

import (
	"bufio"
	"cmp"
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/internal/spreadsheet"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/netting/picture"
	"github.com/phantom-paradox/paradox/sheets/obligations"
	"github.com/phantom-paradox/paradox/sheets/openitems"
	"github.com/phantom-paradox/paradox/sheets/workbook"
)

// runObligations nets a list of obligations.
func runObligations(ctx context.Context, a Args, stdin io.Reader, stdout, stderr io.Writer) error {
	in, size, err := open(ctx, a.Obligations, stdin, obligations.MaxObligationBytes)
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }() // read only

	bar := newProgress(stderr, size)
	list := *cmp.Or(a.List, new(ListArgs))
	list.SetOff = list.SetOff || list.Funds != ""
	list.Pairs = a.SVG != "" || list.SetOff
	list.Progress = bar.show
	d, err := readList(in, list.ListOptions)
	bar.done(err == nil)
	if err != nil {
		return fmt.Errorf("%s: %w", name(a.Obligations), err)
	}

	paid := d.Flows
	if list.SetOff {
		if paid, err = setOff(ctx, d, list, stdin); err != nil {
			return err
		}
	}
	if a.CSV && !d.Reading.IsPlain() {
		d.Reading.Print(stderr)
	}
	for _, w := range d.Warnings {
		printf(stderr, "warning: %s: %s\n", name(a.Obligations), w)
	}

	if a.CSV && d.Unit != "" {
		printf(stderr, "note: the amounts are in %s\n", sanitize.Line(d.Unit))
	}

	if err := printDebts(stdout, d, paid, a); err != nil {
		return fmt.Errorf("print the result: %w", err)
	}
	if a.SVG == "" {
		return nil
	}
	return draw(a.SVG, paid, picture.Labels{Title: name(a.Obligations), Decimals: d.Decimals, NoFees: true})
}

// readList reads debts from CSV or a workbook.
func readList(in io.Reader, o obligations.ListOptions) (*obligations.Debts, error) {
	text, err := workbook.Open(in, &o.File)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", obligations.ErrObligations, err)
	}

	if o.File.IsWorkbook {
		o.Progress = nil // It would count the bytes of the text, not of the file.
	}

	return obligations.ReadList(text, o)
}

// readFunds reads funds from CSV or a workbook.
func readFunds(d *obligations.Debts, in io.Reader, list ListArgs) (map[string]netting.Int128, error) {
	list.File.Sheet = list.FundsSheet

	text, err := workbook.Open(in, &list.File)
	if err != nil {
		return nil, err
	}

	return d.ReadFunds(text, list.ListOptions)
}

// setOff returns the part of the debts that the funds can discharge.
func setOff(ctx context.Context, d *obligations.Debts, list ListArgs, stdin io.Reader) (*netting.Flows, error) {
	var funds map[string]netting.Int128
	if list.Funds != "" {
		in, _, err := open(ctx, list.Funds, stdin, obligations.MaxObligationBytes)
		if err != nil {
			return nil, fmt.Errorf("--funds: %w", err)
		}
		defer func() { _ = in.Close() }() // read only

		if funds, err = readFunds(d, in, list); err != nil {
			return nil, fmt.Errorf("%s: %w", name(list.Funds), err)
		}
	}
	return d.Flows.SetOff(funds)
}

// A payment is a transfer as it is printed.
type payment struct {
	From   string `json:"from"`
	To     string `json:"to"`
	Amount string `json:"amount"`
}

// A debtSummary is the result of a list of obligations as it is printed.
type debtSummary struct {
	Rows     int64     `json:"rows"`
	Wallets  int       `json:"wallets"`
	Gross    string    `json:"gross"`
	Net      string    `json:"net"`
	Saving   string    `json:"saving"`
	Unit     string    `json:"unit,omitempty"`
	Payments []payment `json:"payments,omitzero"`

	// Discharged and Open are the two parts of the gross in a set-off.
	Discharged string `json:"discharged,omitempty"`
	Open       string `json:"open,omitempty"`
	// Reading is nil if the list is plain.
	Reading *openitems.Reading `json:"reading,omitempty"`
}

// printDebts prints the result in the form that the flags select. paid is d.Flows, or a set-off of them.
func printDebts(stdout io.Writer, d *obligations.Debts, paid *netting.Flows, a Args) error {
	f := d.Flows
	s := debtSummary{
		Rows: d.Rows, Wallets: f.Wallets(), Gross: d.Format(f.Gross), Net: d.Format(f.Net()), Saving: f.Saving(),
		Unit: d.Unit,
	}
	if paid != f {
		s.Discharged = d.Format(paid.Gross)
		s.Open = d.Format(f.Gross.Sub(paid.Gross))
	}
	if !d.Reading.IsPlain() {
		s.Reading = d.Reading
	}
	if a.Payments || a.CSV {
		transfers := paid.Transfers()
		s.Payments = make([]payment, len(transfers))
		for i, t := range transfers {
			s.Payments[i] = payment{t.From, t.To, d.Format(t.Amount)}
		}
	}

	w := bufio.NewWriter(stdout)
	var err error
	switch {
	case a.JSON:
		err = json.NewEncoder(w).Encode(s)
	case a.CSV:
		err = s.writeCSV(w)
	default:
		s.writeText(w)
	}
	return errors.Join(err, w.Flush())
}

// writeCSV writes the payments so that they can be read as obligations again.
func (s *debtSummary) writeCSV(w io.Writer) error {
	out := csv.NewWriter(w)
	_ = out.Write([]string{"debtor", "creditor", "amount"}) // out keeps the first error.
	for _, p := range s.Payments {
		_ = out.Write([]string{spreadsheet.Cell(p.From), spreadsheet.Cell(p.To), p.Amount})
	}
	out.Flush()
	return out.Error()
}

// writeText writes the totals and a table of the payments.
func (s *debtSummary) writeText(w io.Writer) {
	printf(w, "rows     %d\nwallets  %d\ngross    %s\nnet      %s\nsaving   %s\n",
		s.Rows, s.Wallets, s.Gross, s.Net, s.Saving)
	if s.Unit != "" {
		printf(w, "unit     %s\n", sanitize.Line(s.Unit))
	}
	if s.Discharged != "" {
		printf(w, "set-off  %s is discharged, and %s stays open\n", s.Discharged, s.Open)
	}
	if s.Reading != nil {
		s.Reading.Print(w)
	}
	if len(s.Payments) > 0 {
		printf(w, "\n")
	}

	var from, to, amount int
	for _, p := range s.Payments {
		from, to = max(from, utf8.RuneCountInString(p.From)), max(to, utf8.RuneCountInString(p.To))
		amount = max(amount, len(p.Amount))
	}
	for _, p := range s.Payments {
		printf(w, "%-*s pays %-*s %*s\n", from, sanitize.Line(p.From), to, sanitize.Line(p.To), amount, p.Amount)
	}
}
