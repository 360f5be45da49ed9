// Package nettingrun is what `paradox netting run` does: it reads files, shows progress, and writes pictures and
// tables. The flags are in package cli, and the rules in package netting.
package nettingrun

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/netting/picture"
	"github.com/phantom-paradox/paradox/sheets/obligations"
)

// ErrInput marks what is wrong with what a command was given, beside what netting finds wrong with a file's text.
var ErrInput = usererr.Input.Errorf("bad input")

// Args are the flags of `paradox netting run`.
type Args struct {
	File        string // a case file; empty or "-": standard input
	Obligations string // a CSV of debtor,creditor,amount instead of a case; "-": standard input
	Explain     bool   // say why each move was not taken
	Wallet      string // also print this wallet's statement
	SVG         string // draw gross against net into this file
	Asset       string // the mint to draw; default: the one with the largest gross volume
	JSON        bool   // of obligations: print one JSON line
	Payments    bool   // Payments adds who pays whom to the result of obligations.
	CSV         bool   // CSV prints only who pays whom, as CSV.

	// List says how the obligations are read and set off, and may be nil.
	List *ListArgs
}

// ListArgs are the flags for a list of obligations.
type ListArgs struct {
	obligations.ListOptions
	// SetOff discharges only what the file Funds allows or, without one, what needs no money.
	SetOff bool
	Funds  string
	// FundsSheet names the sheet to read if Funds is a workbook.
	FundsSheet string
}

// Validate refuses flags that contradict each other.
func (a *Args) Validate() error {
	switch {
	case a.File != "" && a.Obligations != "":
		return errors.New("--obligations FILE takes the place of the case file; give one of the two")
	case a.Obligations != "" && (a.Explain || a.Wallet != "" || a.Asset != ""):
		return errors.New("--explain, --wallet and --asset are about a case; --obligations has nothing to refuse and one mint")
	case a.CSV && (a.Obligations == "" || a.JSON):
		return errors.New("--csv prints the payments of --obligations FILE, and excludes --json")
	case a.List != nil && a.Obligations == "":
		return errors.New("--funds, --set-off and the flags about columns and rows need --obligations FILE")
	case a.List != nil && a.List.Funds == "-" && a.Obligations == "-":
		return errors.New("--funds and --obligations cannot both be standard input")
	case a.Asset != "" && a.SVG == "":
		return errors.New("--asset selects what --svg draws: give --svg FILE as well")
	}
	return nil
}

// Run does what the flags say. The outcome goes to stdout, all that is for people beside it to stderr.
func Run(ctx context.Context, a Args, stdin io.Reader, stdout, stderr io.Writer) error {
	if err := a.Validate(); err != nil {
		return err
	}
	if a.Obligations != "" {
		return runObligations(ctx, a, stdin, stdout, stderr)
	}
	return runCase(ctx, a, stdin, stdout, stderr)
}

func runCase(ctx context.Context, a Args, stdin io.Reader, stdout, stderr io.Writer) error {
	in, _, err := open(ctx, a.File, stdin, netting.MaxCaseBytes)
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }() // read only
	c, err := netting.ReadCase(in)
	if err != nil {
		return fmt.Errorf("%s: %w", name(a.File), err)
	}

	engine := netting.Engine{NoExplanations: !a.Explain}
	o := engine.Net(c)
	if a.Explain {
		explain(stderr, c, o)
	}

	if err := o.WriteJSON(stdout); err != nil {
		return fmt.Errorf("print the outcome: %w", err)
	}
	if a.Wallet != "" {
		statement(stderr, c, o, a.Wallet)
	}
	if a.SVG == "" {
		return nil
	}

	asset := a.Asset
	switch {
	case asset == "":
		asset = largest(o)
	case !slices.ContainsFunc(o.Gross, func(v netting.Volume) bool { return v.Asset == asset }):
		return usererr.Mark(ErrInput, fmt.Errorf("--asset: no move of the case pays in %q", asset))
	}
	return draw(a.SVG, netting.FlowsOf(c, o, asset), picture.Labels{Title: name(a.File)})
}

// largest is the mint with the largest gross volume.
func largest(o *netting.Outcome) string {
	best := netting.Volume{}
	for _, v := range o.Gross {
		if v.Amount.Cmp(best.Amount) > 0 {
			best = v
		}
	}
	return best.Asset
}

func explain(w io.Writer, c *netting.Case, o *netting.Outcome) {
	printf(w, "accepted %d, rejected %d\n", len(o.Accepted), len(o.Rejected))
	for i := range o.Rejected {
		r := &o.Rejected[i]
		printf(w, "  %s  %s  %s\n", printable(r.ID), r.Reason, printable(r.Explanation.Text(r.Reason)))
	}
	for _, l := range netting.Loops(c, o) {
		if l.Cancelled.Sign() > 0 {
			printf(w, "loop of %d wallets in %s: %s of %s cancelled\n", len(l.Wallets), printable(l.Asset), l.Cancelled, l.Gross)
		}
	}
}

func statement(w io.Writer, c *netting.Case, o *netting.Outcome, wallet string) {
	printf(w, "statement of %s\n  %-24s %20s %20s %20s %20s\n", printable(wallet), "asset", "opening", "in", "out", "closing")
	lines := netting.Statement(c, o, wallet)
	if len(lines) == 0 {
		printf(w, "  nothing: the case has no balance, item or accepted move of this wallet\n")
	}
	for _, l := range lines {
		printf(w, "  %-24s %20s %20s %20s %20s\n", printable(l.Asset), l.Opening, l.In, l.Out, l.Closing)
	}
}

// say writes for people; a closed terminal is no reason to fail.
func printf(w io.Writer, format string, args ...any) { _, _ = fmt.Fprintf(w, format, args...) }

// printable keeps what a file says from steering a terminal.
func printable(s string) string {
	q := strconv.QuoteToGraphic(s)
	if q[1:len(q)-1] == s {
		return s
	}
	return q
}

func draw(file string, f *netting.Flows, labels picture.Labels) error {
	if err := os.WriteFile(file, picture.SVG(f, labels), 0o644); err != nil {
		return fmt.Errorf("--svg: %w", err)
	}
	return nil
}

func name(file string) string {
	if file == "" || file == "-" {
		return "standard input"
	}
	return filepath.Base(file)
}

// open opens a file, or takes standard input. size is 0 where it is not known. What is too large fails before it is read.
func open(ctx context.Context, file string, stdin io.Reader, most int64) (in io.ReadCloser, size int64, err error) {
	if file == "" || file == "-" {
		return io.NopCloser(contextReader{ctx, stdin}), 0, nil
	}
	f, err := os.Open(file)
	if err != nil {
		return nil, 0, err // names the file
	}

	info, err := f.Stat()
	switch {
	case err != nil:
		err = fmt.Errorf("open: %w", err)
	case info.IsDir():
		err = usererr.Mark(ErrInput, fmt.Errorf("%s is a directory; give a file", file))
	case info.Size() > most:
		err = usererr.Mark(ErrInput, fmt.Errorf("%s has %d MiB, at most %d are read; split it",
			file, info.Size()>>20, most>>20))
	}

	if err != nil {
		_ = f.Close() // the error before it is the one to tell
		return nil, 0, err
	}
	return struct {
		io.Reader
		io.Closer
	}{contextReader{ctx, f}, f}, info.Size(), nil
}

// cancelled stops reading when the context ends.
type contextReader struct {
	ctx context.Context
	r   io.Reader
}

func (c contextReader) Read(b []byte) (int, error) {
	if err := c.ctx.Err(); err != nil {
		return 0, err
	}
	return c.r.Read(b)
}
