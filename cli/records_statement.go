package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/sheets/addressbook"
)

type statementCmd struct {
	Height      *uint64 `arg:"" optional:"" help:"A settled height; default: the newest."`
	Wallet      string  `arg:"" optional:"" help:"The wallet's address; default: your own."`
	recordFlags `embed:""`
	keyFlags    `embed:""`
}

func (statementCmd) Help() string {
	return `Shows, for each mint, the opening balance, deposits and withdrawals, payments in and out, and the closing
balance; then the items that came and went, and the intents. The node checks that balances and batch agree. To trust no
node, re-execute the batch with paradox batch verify. paradox intent show names the height of an intent.`
}

func (s statementCmd) Run(ctx context.Context, a *app, loaded *config.Loaded) error {
	if s.Height != nil && *s.Height == 0 {
		return badInput("the height is 0; the first one is 1")
	}

	who, err := s.address(ctx, a, loaded, s.Wallet)
	if err != nil {
		return err
	}

	c, err := s.connect(ctx, a)
	if err != nil {
		return err
	}
	defer c.Close()
	height, err := s.height(ctx, c)
	if err != nil {
		return s.explainUnreachable(err)
	}

	st, err := c.Statement(ctx, height, who)
	if err != nil {
		return s.explainUnreachable(err)
	}

	n, err := c.Network(ctx)
	if err != nil {
		return s.explainUnreachable(err)
	}

	book, err := addressbook.Read(loaded.Home)
	if err != nil {
		return err
	}

	return a.print(st, func(w io.Writer) { statementText(w, st, n.Mints, book) })
}

// height returns the given height, or the newest settled one.
func (s statementCmd) height(ctx context.Context, c *client.Client) (uint64, error) {
	if s.Height != nil {
		return *s.Height, nil
	}
	st, err := c.Status(ctx)
	if err != nil {
		return 0, err
	}
	if st.Chain.Height == 0 {
		return 0, errors.New("no height has settled yet")
	}
	return st.Chain.Height, nil
}

func statementText(w io.Writer, s *client.Statement, mints []intent.Mint, book contacts) {
	fmt.Fprintf(w, "wallet  %s\nheight  %d, %s\nbatch   %s\n", s.Wallet, s.Height, time.Unix(s.Time, 0).UTC().Format("2006-01-02 15:04:05 UTC"), sanitize.Line(s.Batch))
	units := inUnitsOf(mints)
	tw := tabwriter.NewWriter(w, 0, 0, 3, ' ', 0)
	for _, l := range s.Balances {
		fmt.Fprintf(tw, "\n%s\n", sanitize.Line(l.Symbol))
		rows := [][2]string{
			{"before", decimalOf(&l.Before)}, {"deposited", l.Deposited.String()}, {"withdrawn", l.Withdrawn.String()},
			{"opening", decimalOf(&l.Opening)}, {"in", l.In.String()}, {"out", l.Out.String()},
			{"closing", decimalOf(&l.Closing)},
		}
		if l.Landing != nil {
			rows = slices.Insert(rows, len(rows)-1, landingRow(l.Landing.String()))
		}
		for _, r := range rows {
			fmt.Fprintf(tw, "  %s\t%s\n", r[0], units(&l.Mint, r[1]))
		}
	}

	tw.Flush()
	if len(s.Balances) == 0 {
		fmt.Fprintln(w, "\nThe wallet has no entry in the vault.")
	}

	for _, list := range []struct {
		what  string
		items []string
	}{{"gained", s.Gained}, {"given", s.Given}} {
		for _, item := range list.items {
			fmt.Fprintf(w, "\n%s %s", list.what, sanitize.Line(item))
		}
	}

	if len(s.Gained)+len(s.Given) > 0 {
		fmt.Fprintln(w)
	}

	if len(s.Intents) == 0 {
		fmt.Fprintln(w, "\nNo intent of this height concerns it.")
		return
	}

	statementIntents(w, s.Intents, units, book)
}

// landingRow names the part of in that the wallet earned for landing the height before, or of the fee owner's out the part that settlers got.
func landingRow(sum string) [2]string {
	if paid, ok := strings.CutPrefix(sum, "-"); ok {
		return [2]string{"settlers", paid}
	}
	return [2]string{"earned", sum}
}

// statementIntents prints the intents as a table.
func statementIntents(w io.Writer, list []client.StatementIntent, units func(mint *intent.Key, base string) string, book contacts) {
	rows := make([]row, len(list))
	for i := range list {
		x := &list[i]
		item := x.Item
		if goods, err := intent.ParseKey(item); err == nil && x.Quantity != nil {
			item = units(&goods, decimalOf(x.Quantity))
		}

		amount, fee := units(x.Mint, decimalOf(x.Amount)), units(x.Mint, decimalOf(x.Fee))
		rows[i] = row{[]string{sanitize.Line(x.Direction), sanitize.Line(kindOfLeg(string(x.Kind), x.Leg)), amount, fee},
			[][2]string{{"with", book.Label(x.Counterparty)}, {"item", sanitize.Line(item)}, {"intent", x.ID.String()}}}
	}

	fmt.Fprintln(w)
	printRows(w, []string{"direction", "kind", "amount", "fee"}, rows)
}

// decimalOf returns the digits of an amount, or "" if there is none.
func decimalOf(n *uint64) string {
	if n == nil {
		return ""
	}

	return strconv.FormatUint(*n, 10)
}

// inUnitsOf returns a formatter of base units that also shows the mint's own unit.
func inUnitsOf(mints []intent.Mint) func(mint *intent.Key, base string) string {
	return func(mint *intent.Key, base string) string {
		if mint == nil || base == "" {
			return "-"
		}
		n, err := strconv.ParseUint(base, 10, 64)
		if m, known := (&intent.Network{Mints: mints}).MintOf(*mint); known && err == nil {
			return formatAmount(n, m)
		}
		return sanitize.Line(base)
	}
}
