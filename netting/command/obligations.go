package command

import (
	"bufio"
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
)

// runObligations nets a list of obligations.
func runObligations(ctx context.Context, a Args, stdin io.Reader, stdout, stderr io.Writer) error {
	in, size, err := open(ctx, a.Obligations, stdin, netting.MaxObligationBytes)
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }() // read only

	bar := newProgress(stderr, size)
	d, err := netting.ReadDebts(in, a.SVG != "", bar.show)
	bar.done(err == nil)
	if err != nil {
		return fmt.Errorf("%s: %w", name(a.Obligations), err)
	}
	for _, w := range d.Warnings {
		printf(stderr, "warning: %s: %s\n", name(a.Obligations), w)
	}

	if a.CSV && d.Unit != "" {
		printf(stderr, "note: the amounts are in %s\n", sanitize.Line(d.Unit))
	}

	if err := printDebts(stdout, d, a); err != nil {
		return fmt.Errorf("print the result: %w", err)
	}
	if a.SVG == "" {
		return nil
	}
	return draw(a.SVG, d.Flows, picture.Labels{Title: name(a.Obligations), Decimals: d.Decimals})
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
}

// printDebts prints the result in the form that the flags select.
func printDebts(stdout io.Writer, d *netting.Debts, a Args) error {
	f := d.Flows
	s := debtSummary{d.Rows, f.Wallets(), d.Format(f.Gross), d.Format(f.Net()), f.Saving(), d.Unit, nil}
	if a.Payments || a.CSV {
		transfers := f.Transfers()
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
