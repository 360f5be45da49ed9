package cli

import (
	"fmt"
	"io"
	"math/big"
	"slices"

	"github.com/phantom-paradox/paradox/cli/internal/totals"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/internal/spreadsheet"
)

// An incomeLine is what the network has paid a wallet in one mint, as --json prints it. Amounts are base units.
type incomeLine struct {
	Mint     intent.Key `json:"mint"`
	Symbol   string     `json:"symbol"`
	Decimals uint8      `json:"decimals"`

	FeesEarned     string `json:"fees_earned"`
	PaidToSettlers string `json:"paid_to_settlers"`
	Rewards        string `json:"rewards"`

	// figures has the amounts in the mint's own unit, in the order of incomeTitles.
	figures []string
}

func incomeTitles() []string { return []string{"fees earned", "paid to settlers", "rewards"} }

func incomeLines(list []*totals.Income, mints []intent.Mint) []incomeLine {
	lines := make([]incomeLine, len(list))

	for k, in := range list {
		m := mintOf(mints, &in.Mint)
		lines[k] = incomeLine{
			Mint: in.Mint, Symbol: m.Symbol, Decimals: m.Decimals,
			FeesEarned: in.FeesEarned.String(), PaidToSettlers: in.PaidToSettlers.String(), Rewards: in.Rewards.String(),
		}

		for _, sum := range []*big.Int{&in.FeesEarned, &in.PaidToSettlers, &in.Rewards} {
			lines[k].figures = append(lines[k].figures, totals.Units(sum, m.Decimals))
		}
	}

	return lines
}

// withIncome returns the records of a CSV of totals, with one more for each line of income. Income has columns of its
// own, so the sums of the other columns stay as they are.
func withIncome(records [][]string, lines []incomeLine) [][]string {
	if len(lines) == 0 {
		return records
	}

	zeros := func(titles []string) []string { return slices.Repeat([]string{"0"}, len(titles)) }
	out := [][]string{slices.Concat(records[0], incomeTitles())}

	for _, record := range records[1:] {
		out = append(out, slices.Concat(record, zeros(incomeTitles())))
	}

	for _, line := range lines {
		texts := []string{"", "", spreadsheet.Cell(line.Symbol)}
		out = append(out, slices.Concat(texts, zeros(figureTitles()), line.figures))
	}

	return out
}

// incomeTable prints a line for each sum of income that is not zero.
func incomeTable(w io.Writer, lines []incomeLine) {
	var rows []row

	for _, line := range lines {
		for k, title := range incomeTitles() {
			if line.figures[k] != "0" {
				rows = append(rows, row{cells: []string{title, sanitize.Line(line.Symbol), line.figures[k]}})
			}
		}
	}

	if len(rows) > 0 {
		fmt.Fprintln(w)
		printRows(w, []string{"income", "mint", "amount"}, rows)
	}
}
