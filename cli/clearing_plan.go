package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/networks"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/clearing"
	"github.com/phantom-paradox/paradox/sheets/openitems"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

type clearingPlanCmd struct {
	roundFlags `embed:""`

	Out string `required:"" help:"The directory for the sheets, the statements and the picture." placeholder:"DIR"`
	Yes bool   `short:"y" help:"Do not ask. With --allow-doubtful, count payments that have a debt's exact name."`
}

// Help returns the text that --help adds.
func (clearingPlanCmd) Help() string {
	return `Parties are addresses or contacts. It needs no key. Each debtor deposits what the plan says, and pays its
sheet with paradox payout SHEET --wait-for-funds --deadline TIME. The sums leave out what is settled.`
}

func (c clearingPlanCmd) Run(ctx context.Context, a *app) error {
	return c.withRound(ctx, a, func(ctx context.Context, r *followedRound) error {
		r.IsPlan = true

		if err := r.checkPartiesStay(); err != nil {
			return err
		}

		doubts, unanswered := c.ask(ctx, a, r)
		if errors.Is(unanswered, errDeclined) || errors.Is(unanswered, errInterrupted) {
			return unanswered
		}

		if err := r.decide(); err != nil {
			return err
		}

		doubts = slices.Concat(doubts, r.Doubts(), r.staleSheets(c.Out))
		r.Warnings = append(r.Warnings, doubts...)

		var written roundFiles

		err := errors.Join(unanswered, r.Check(r.file.Params))
		if err == nil {
			err = c.accept(ctx, a, doubts)
		}

		if err == nil {
			written, err = r.writePlan(c.Out)
		}

		answer := map[string]any{
			"round": r.ID, "parties": r.positions, "files": written.Sheets, "incomplete": r.view.Incomplete,
			"warnings": r.Warnings, "statements": written.Statements, "next": written.Next, "totals": r.totals(),
			"readings": r.Readings, "covered": r.covered(), "record": written.Record,
		}

		return cmp.Or(a.print(answer, func(w io.Writer) { c.show(w, r, written) }), err)
	})
}

// checkPartiesStay returns an error if a party of an open debt has moved from this home to another network.
func (r *followedRound) checkPartiesStay() error {
	moves, err := networks.ReadMoves(r.config.Home)
	if err != nil {
		return err
	}

	for _, m := range moves {
		for _, mint := range r.net.Mints {
			concerns := func(d *clearing.Debt) bool {
				return d.Rest > 0 && d.Mint == mint.Mint && (d.Debtor == m.Wallet || d.Creditor == m.Wallet)
			}

			if slices.ContainsFunc(r.Debts, concerns) {
				err = cmp.Or(err, r.a.checkStays(r.config, r.file, m.Wallet, &mint.Mint))
			}
		}
	}

	return err
}

// asks reports whether the command puts its questions to the user.
func (c clearingPlanCmd) asks(a *app) bool { return a.readSecret != nil && !c.Yes }

// ask puts the questions about earlier payments. Where nobody is asked, it returns those with a decision that the user
// can accept as doubts, and the others as an error.
func (c clearingPlanCmd) ask(ctx context.Context, a *app, r *followedRound) (doubts []string, _ error) {
	var errs []error

	r.Decide(c.Yes, c.asks(a))

	for _, q := range r.Questions() {
		remedy := fmt.Sprintf("pass --paid %q if that was for this debt, or else --pay-again %[1]q", q.Handle)

		switch {
		case q.Decision.Action == paid.Ask:
			answer, err := a.askAboutPayment(ctx, r.describe(q.Debt))
			if err != nil {
				return nil, err
			}

			q.Answer(answer)

			flag := map[paid.Answer]string{paid.SameDebt: "--paid", paid.OtherDebt: "--pay-again"}[answer]
			r.Warnings = append(r.Warnings, fmt.Sprintf("for the same plan, others pass %s %q", flag, q.Handle))
		case q.MustAsk:
			errs = append(errs, badInput("%s; %s", r.describe(q.Debt), remedy))
		case q.Decision.Reason == paid.Resembles:
			doubts = append(doubts, fmt.Sprintf("%s; it stays on the plan; %s", r.describe(q.Debt), remedy))
		default:
			doubts = append(doubts, fmt.Sprintf("%s; that much is left out as paid; %s", r.describe(q.Debt), remedy))
		}
	}

	return doubts, errors.Join(errs[:min(len(errs), shownProblems)]...)
}

// accept returns an error unless the user accepts the doubts, with the flag or at the terminal.
func (c clearingPlanCmd) accept(ctx context.Context, a *app, doubts []string) error {
	err := c.refuse(doubts)
	if err == nil || !c.asks(a) {
		return err
	}

	reading := openitems.Reading{Warnings: doubts}

	return a.confirm(ctx, false, reading.Print)
}

// covered returns the debts for which something is settled or signed.
func (r *followedRound) covered() []*clearing.Debt {
	return slices.DeleteFunc(slices.Clone(r.Debts), func(d *clearing.Debt) bool { return d.State == clearing.Unsigned })
}

// A roundTotal has what a round is about in one mint, in base units and without what is settled.
type roundTotal struct {
	Mint       intent.Key `json:"mint"`
	Gross      uint64     `json:"gross,string"`
	Discharged uint64     `json:"discharged,string"`
	Open       uint64     `json:"open,string"`
}

func (r *followedRound) totals() (list []roundTotal) {
	for _, m := range r.net.Mints {
		t := roundTotal{Mint: m.Mint}

		for _, p := range r.positions {
			if p.Mint == m.Mint {
				t.Discharged += p.Owes
				t.Open += p.StaysOpen
			}
		}

		if t.Gross = t.Discharged + t.Open; t.Gross > 0 {
			list = append(list, t)
		}
	}

	return list
}

func (c clearingPlanCmd) show(w io.Writer, r *followedRound, written roundFiles) {
	for _, reading := range r.Readings {
		reading.Print(w)
		fmt.Fprintln(w)
	}

	r.showHead(w)
	r.showSettled(w)

	for _, t := range r.totals() {
		m, _ := r.net.MintOf(t.Mint) // The round has only the network's mints.
		fmt.Fprintf(w, "gross    %s\n", formatAmount(t.Gross, m))

		if t.Open > 0 || c.isSetOff() {
			fmt.Fprintf(w, "set-off  %s is discharged, and %s stays open\n",
				formatAmount(t.Discharged, m), formatAmount(t.Open, m))
		}

		f := r.Flows(m, r.name) // Read has bounded the sums to 64 bits.
		fmt.Fprintf(w, "net      %s\nsaving   %s\n", formatAmount(f.Net().Lo, m), f.Saving())
	}

	fmt.Fprintln(w)
	c.showPositions(w, r)
	written.show(w, c.Out)
}

// showSettled prints the lines of the debts that the round has settled, by date.
func (r *followedRound) showSettled(w io.Writer) {
	var lines openitems.Reading

	for _, d := range r.Debts {
		if d.State == client.Settled {
			lines.Skip(d.Line, strings.TrimSpace(d.File+" settled on "+d.Date))
		}
	}

	lines.Print(w)
}

func (c clearingPlanCmd) showPositions(w io.Writer, r *followedRound) {
	head := []string{"party", "owes", "is owed", "fees", "must deposit"}
	if c.isSetOff() {
		head = []string{"party", "pays", "receives", "fees", "must deposit", "still owes"}
	}

	var rows []row

	for _, p := range r.positions {
		var cells []string
		for _, base := range []uint64{p.Owes, p.Owed, p.Fees, p.Deposit, p.StaysOpen}[:len(head)-1] {
			cells = append(cells, r.Format(base, p.Mint))
		}

		rows = append(rows, r.partyRow(p.Party, cells...))
	}

	printRows(w, head, rows)
}
