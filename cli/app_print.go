package cli

import (
	"fmt"
	"io"
	"os"
	"strings"
	"text/tabwriter"

	"golang.org/x/term"

	"github.com/phantom-paradox/paradox/chain"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/plural"
	"github.com/phantom-paradox/paradox/internal/timetext"
	"github.com/phantom-paradox/paradox/internal/wordwrap"
	"github.com/phantom-paradox/paradox/node/monitor/doctor"
)

// count returns a number with its noun, in the plural unless n is 1.
func count[N int | int64 | uint16 | uint32 | uint64](n N, singular string) string {
	return plural.Count(n, singular)
}

// formatAmount returns an amount of base units in the mint's own unit: "1.5 USDC". Base units are
// for programs (--json), and for the text of an intent, which is shown as it is signed.
func formatAmount(base uint64, m intent.Mint) string { return intent.FormatUnits(base, m) }

// formatDelay returns seconds as people write them: "1h30m".
func formatDelay(seconds uint64) string { return timetext.Seconds(seconds) }

// formatMoment returns Unix seconds as a date and time of day.
func formatMoment(unix int64) string { return timetext.Moment(unix) }

// formatSOL returns an amount of lamports in SOL.
func formatSOL(lamports uint64) string { return chain.FormatSOL(lamports) }

// A row is one line of a table, and below it what is too long for a column: keys, ids, addresses and texts.
type row struct {
	cells   []string
	details [][2]string // names and values; those without a value are left out
}

// printRows prints a table that fits a terminal of 100 columns.
func printRows(w io.Writer, head []string, rows []row) {
	var table strings.Builder
	tw := tabwriter.NewWriter(&table, 0, 0, 2, ' ', 0)
	fmt.Fprintln(tw, strings.Join(head, "\t"))
	for _, r := range rows {
		fmt.Fprintln(tw, strings.Join(r.cells, "\t"))
	}
	tw.Flush()

	lines := strings.Split(table.String(), "\n")
	fmt.Fprintln(w, strings.TrimRight(lines[0], " "))
	for i, r := range rows {
		fmt.Fprintln(w, strings.TrimRight(lines[i+1], " "))
		for _, detail := range r.details {
			if detail[1] != "" {
				fmt.Fprintf(w, "  %-6s  %s\n", detail[0], detail[1])
			}
		}
	}
}

// columns returns a terminal's current width, or wordwrap.DefaultColumns if it is unknown.
func columns(f *os.File) int {
	if w, _, err := term.GetSize(int(f.Fd())); err == nil && w > 0 {
		return w
	}
	return wordwrap.DefaultColumns
}

// findingOf returns a check of a running node as a finding.
func findingOf(c client.Check) doctor.Finding {
	f := doctor.Finding{Name: c.Name, Status: doctor.Fail, Detail: c.Detail, Remedy: c.Remedy}
	switch c.Status {
	case client.Healthy:
		f.Status = doctor.OK
	case client.Degraded:
		f.Status = doctor.Warn
	}
	return f
}

// printFinding prints the result of one check, with its remedy, wrapped to the terminal's width.
func (a *app) printFinding(w io.Writer, f doctor.Finding) {
	const indent = 19
	head := fmt.Sprintf("%-5s %-12s ", f.Status, f.Name)
	fmt.Fprintln(w, head+wordwrap.Wrap(f.Detail, a.width(), len(head), indent))
	if f.Remedy != "" {
		fmt.Fprintln(w, strings.Repeat(" ", indent-2)+"→ "+wordwrap.Wrap(f.Remedy, a.width(), indent, indent))
	}
}

// width returns the number of columns for output.
func (a *app) width() int {
	if a.columns == nil {
		return wordwrap.DefaultColumns
	}
	return a.columns()
}
