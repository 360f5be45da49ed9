package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/sheets/clearing"
	"github.com/phantom-paradox/paradox/sheets/openitems"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

type clearingStatusCmd struct {
	roundFlags `embed:""`
	CSV        string `help:"Write each debt with its state and height to a file; - prints them." placeholder:"FILE"`
	Receipts   string `help:"Verify the receipts of settled debts, and save them here." placeholder:"DIR"`
	Out        string `help:"Write the statements with their receipts, and what is still open." placeholder:"DIR"`
}

func (c clearingStatusCmd) Run(ctx context.Context, a *app) error {
	if c.CSV == "-" && a.json {
		return badInput("--csv - and --json both print the answer; give one of them")
	}

	return c.withRound(ctx, a, func(ctx context.Context, r *followedRound) error {
		if err := r.decide(); err != nil {
			return err
		}

		r.Warnings = slices.Concat(r.Warnings, r.Doubts(), r.Problems())

		written, err := c.save(r)
		if err != nil {
			return err
		}

		lacking := c.saveReceipts(ctx, r) // One that is missing keeps nobody from the rest.

		if c.CSV == "-" {
			r.showHead(a.err)
			_, err := a.out.Write(r.Report(r.linkedNode(), r.contact))

			return cmp.Or(err, lacking)
		}

		answer := map[string]any{
			"round": r.ID, "parties": r.positions, "debts": r.Debts, "incomplete": r.view.Incomplete,
			"warnings": r.Warnings, "readings": r.Readings, "statements": written.Statements, "next": written.Next,
		}

		return cmp.Or(a.print(answer, func(w io.Writer) {
			c.show(w, r)
			written.show(w, c.Out)
		}), lacking)
	})
}

// save writes the files of --csv and --out.
func (c clearingStatusCmd) save(r *followedRound) (roundFiles, error) {
	if c.CSV != "" && c.CSV != "-" {
		err := r.checkOutput(c.CSV)
		if err == nil {
			err = atomicfile.Write(c.CSV, r.Report(r.linkedNode(), r.contact), 0o600)
		}

		if err != nil {
			return roundFiles{}, fmt.Errorf("--csv: %w", err)
		}
	}

	if c.Out == "" {
		return roundFiles{}, nil
	}

	return r.writeWithStatements(c.Out, map[string][]byte{}, r.Next(false, r.contact))
}

// saveReceipts writes one file for receipt verify per settled payment. It returns the first error.
func (c clearingStatusCmd) saveReceipts(ctx context.Context, r *followedRound) (first error) {
	if c.Receipts == "" {
		return nil
	}

	if err := os.MkdirAll(c.Receipts, 0o700); err != nil {
		return fmt.Errorf("--receipts: %w", err)
	}

	for _, d := range r.Debts {
		for k, p := range d.Payments() {
			if p.State != client.Settled || p.Network != "" { // Only that network's nodes have its receipt.
				continue
			}

			b, err := r.receipt(ctx, d, p)
			if err == nil {
				err = os.WriteFile(filepath.Join(c.Receipts, c.receiptName(d, k)), b, 0o600)
			}

			if err != nil && first == nil {
				first = fmt.Errorf("the receipt of %s: %w", d.Place(), err)
			}
		}
	}

	return first
}

// receiptName returns the file name for one of a debt's payments, of which the latest has the index 0.
func (c clearingStatusCmd) receiptName(d *clearing.Debt, index int) string {
	name := fmt.Sprintf("line-%d", d.Line)
	if d.File != "" {
		name = fmt.Sprintf("file-%d-%s", slices.Index(c.paths(), d.File)+1, name)
	}

	if index > 0 {
		name += fmt.Sprintf("-earlier-%d", index)
	}

	return name + ".json"
}

// receipt returns the node's proof of one of a debt's payments, after checking it.
func (r *followedRound) receipt(ctx context.Context, d *clearing.Debt, p paid.Payment) ([]byte, error) {
	s, err := r.node.Intent(ctx, p.ID)
	if err != nil {
		return nil, err
	}

	i, err := r.verifyIntent(s, p.ID)
	if err != nil {
		return nil, err
	}

	if s.ID != p.ID || !d.PaidBy(p, &i.Intent) {
		return nil, fmt.Errorf("%w: the node lists %s for it, which pays something else", errMismatch, p.ID)
	}
	if _, err := s.Verify(r.file); err != nil {
		return nil, err
	}
	return json.Marshal(s)
}

func (clearingStatusCmd) show(w io.Writer, r *followedRound) {
	for _, reading := range r.Readings {
		if len(reading.Skipped) > 0 {
			(&openitems.Reading{File: reading.File, Skipped: reading.Skipped}).Print(w)
		}
	}

	r.showHead(w)

	heights := map[uint64]int{}
	for _, d := range r.Debts {
		if d.State == client.Settled {
			heights[d.Height]++
		}
	}

	for _, height := range slices.Sorted(maps.Keys(heights)) {
		fmt.Fprintf(w, "settled  %s in height %d\n", count(heights[height], "debt"), height)
	}

	var rows []row
	for _, p := range r.positions {
		var lacks []string
		if p.Signed < p.Debts {
			lacks = append(lacks, "has not signed "+count(p.Debts-p.Signed, "debt"))
		}
		if p.Deposit > 0 {
			lacks = append(lacks, "is short by "+r.Format(p.Deposit, p.Mint))
		}

		m, _ := r.net.MintOf(p.Mint) // the round has only the network's mints
		rows = append(rows, r.partyRow(p.Party,
			m.Symbol, fmt.Sprintf("%d of %d", p.Signed, p.Debts), fmt.Sprint(p.Settled), strings.Join(lacks, ", and ")))
	}
	fmt.Fprintln(w)
	printRows(w, []string{"party", "mint", "signed", "settled", "missing"}, rows)
}
