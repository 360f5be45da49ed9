package cli

import (
	"cmp"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"math/big"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/phantom-paradox/paradox/cli/internal/totals"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/internal/spreadsheet"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/wire"
)

// A totalsLine is one line of totals, as --json prints it. Amounts are base units.
type totalsLine struct {
	Key      *intent.Key `json:"key,omitempty"`
	Contact  string      `json:"contact,omitempty"`
	Mint     intent.Key  `json:"mint"`
	Symbol   string      `json:"symbol"`
	Decimals uint8       `json:"decimals"`
	Count    uint64      `json:"count"`

	Received        string `json:"received"`
	Paid            string `json:"paid"`
	RefundsReceived string `json:"refunds_received"`
	RefundsPaid     string `json:"refunds_paid"`
	Fees            string `json:"fees"`
	Net             string `json:"net"`
	SharesReceived  string `json:"shares_received"`
	SharesPaid      string `json:"shares_paid"`

	// figures has the count and the amounts in the mint's own unit, in the order of figureTitles.
	figures []string
}

// shareColumns is the number of the last figures, which are those of shares.
const shareColumns = 2

// figureTitles returns the titles of the figures. Scripts read the CSV by position, so new columns come last.
func figureTitles() []string {
	return []string{
		"count", "received", "paid", "refunds received", "refunds paid", "fees", "net", "shares received", "shares paid",
	}
}

// totalsLines returns the lines of some groups: first those of contacts by name, and then the others by key.
func totalsLines(groups []totals.Group, mints []intent.Mint, book contacts) []totalsLine {
	lines := make([]totalsLine, len(groups))

	for k, g := range groups {
		m := mintOf(mints, &g.Mint)
		line := totalsLine{
			Key: g.Key, Mint: g.Mint, Symbol: m.Symbol, Decimals: m.Decimals, Count: g.Count,
			Received: g.Received.String(), Paid: g.Paid.String(), Fees: g.Fees.String(), Net: g.Net().String(),
			RefundsReceived: g.RefundsReceived.String(), RefundsPaid: g.RefundsPaid.String(),
			SharesReceived: g.SharesReceived.String(), SharesPaid: g.SharesPaid.String(),
			figures: []string{strconv.FormatUint(g.Count, 10)},
		}

		for _, sum := range []*big.Int{
			&g.Received, &g.Paid, &g.RefundsReceived, &g.RefundsPaid, &g.Fees, g.Net(), &g.SharesReceived, &g.SharesPaid,
		} {
			line.figures = append(line.figures, totals.Units(sum, m.Decimals))
		}

		if g.Key != nil {
			line.Contact = book.Name(*g.Key)
		}

		lines[k] = line
	}

	slices.SortStableFunc(lines, func(a, b totalsLine) int {
		if a.Contact == "" || b.Contact == "" {
			return cmp.Compare(b.Contact, a.Contact)
		}

		return cmp.Compare(a.Contact, b.Contact)
	})

	return lines
}

// checkTotals returns an error for a selection whose totals would be empty whatever has happened.
func (h historyCmd) checkTotals(filter url.Values) error {
	since, _ := strconv.ParseInt(filter.Get("since"), 10, 64) // Without the flag, it is 0.
	until, _ := strconv.ParseInt(filter.Get("until"), 10, 64)
	kinds := []string{"", string(intent.Pay), string(intent.Buy), wire.FeesEvent, wire.LandingEvent}

	switch {
	case h.Until != "" && until <= since:
		return badInput("--until %s leaves no time to add up; it names the first day that does not count", h.Until)
	case h.Direction == client.Neither, !slices.Contains(kinds, h.Kind):
		return badInput("--totals adds up payments, sales, fees and rewards, and --kind or --direction selects none of them")
	}

	return nil
}

// printTotals is the command with --totals.
func (h historyCmd) printTotals(
	ctx context.Context, a *app, node *client.Client, who intent.Key, filter url.Values, n *client.Network,
	book contacts,
) error {
	if err := h.checkTotals(filter); err != nil {
		return err
	}

	t, err := totals.Read(ctx, node, who, n.FeeOwner, filter, totals.Grouping(h.Totals))
	if errors.Is(err, totals.ErrNotWhole) {
		return usererr.Mark(err, fmt.Errorf("%s; --node URL asks another node", strings.TrimSuffix(err.Error(), ".")))
	} else if err != nil {
		return h.explainUnreachable(err)
	}

	if t.HasUnsettled {
		defer a.note("Some payments or sales have not settled yet, and are not counted.\n")
	}

	perKey := totalsLines(t.PerKey(), n.Mints, book)
	perMint := totalsLines(t.PerMint(), n.Mints, book)
	income := incomeLines(t.Income(), n.Mints)
	answer := map[string]any{"wallet": who, "by": h.Totals, "unsettled": t.HasUnsettled}

	if t.LacksFees {
		answer["fees_missing"] = true

		defer fmt.Fprint(a.err, "\nwarning: the node is too old to list the fees that this wallet has earned, "+
			"so they are not counted\n--node URL asks another node.\n")
	}

	covered := datesOf(filter)
	covered.addTo(answer)

	if h.CSV != "" {
		if a.json && h.CSV == "-" { // --json silences notes, and no JSON is printed that could have the range.
			fmt.Fprintf(a.err, "Totals %s.\n", covered)
		} else {
			a.note("Totals %s.\n", covered)
		}

		records := withIncome(totalsRecords(h.Totals, perKey), income)

		return h.writeCSV(a, len(records)-1, answer, func(w io.Writer) error { return csv.NewWriter(w).WriteAll(records) })
	}

	answer["totals"] = perKey
	answer["mints"] = perMint
	answer["income"] = income

	return a.print(answer, func(w io.Writer) {
		fmt.Fprintf(w, "Totals %s.\n\n", covered)
		totalsTable(w, who, h.Totals, slices.Concat(perKey, perMint))
		incomeTable(w, income)
	})
}

// totalsRecords returns lines as the records of a CSV, under their titles. by is the title of their keys.
func totalsRecords(by string, lines []totalsLine) [][]string {
	records := [][]string{append([]string{by, "contact", "mint"}, figureTitles()...)}

	for _, line := range lines {
		texts := []string{line.Key.String(), spreadsheet.Cell(line.Contact), spreadsheet.Cell(line.Symbol)}
		records = append(records, append(texts, line.figures...))
	}

	return records
}

func totalsTable(w io.Writer, who intent.Key, by string, lines []totalsLine) {
	if len(lines) == 0 {
		fmt.Fprintf(w, "%s has no settled payments or sales, or none that the flags select.\n", who)
		return
	}

	titles := figureTitles()
	if !slices.ContainsFunc(lines, func(l totalsLine) bool { return l.SharesReceived != "0" || l.SharesPaid != "0" }) {
		titles = titles[:len(titles)-shareColumns]
	}

	rows := make([]row, len(lines))

	for k, line := range lines {
		name := "(all)"
		if line.Key != nil {
			name = cmp.Or(line.Contact, "-")
		}

		rows[k] = row{
			cells:   append([]string{name, sanitize.Line(line.Symbol)}, line.figures[:len(titles)]...),
			details: [][2]string{{"key", keyText(line.Key)}},
		}
	}

	printRows(w, append([]string{by, "mint"}, titles...), rows)
}
