//go:build linux

package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"
)

func TestOrdinaryFiles(t *testing.T) {
	t.Parallel()

	n := newPayingNetwork(t)
	run := func(name string, test func(*testing.T)) {
		t.Run(name, func(t *testing.T) {
			n.t = t
			test(t)
		})
	}

	run("debts, funds and payments are sheets of a workbook", n.testWorkbook)
	run("a guess asks at a terminal, and stops a script", n.testGuess)
	run("a script accepts the doubts of a workbook only with their flag", n.testDoubtfulWorkbook)
	run("a sheet that an earlier plan has left behind is a doubt", n.testStaleSheet)
	run("a filtered workbook pays what it shows", n.testFilteredWorkbook)
	run("credit notes can cover a whole round", n.testRoundOfCredits)
}

func (n *payingNetwork) testWorkbook(t *testing.T) {
	to := payeeOf("workbook")
	path := filepath.Join(n.dir, "books.xlsx")
	f := excelize.NewFile()

	for name, rows := range map[string][][]any{
		"Bills": {{"Vendor", "Open Balance"}, {to.String(), 57.699999999999996}, {"Post Office", 2}},
		"Funds": {{"party", "amount"}, {n.treasury.String(), 7.125}},
		"Wages": {{"address", "amount", "reference"}, {to.String(), 5.699999999999999, 202611}},
	} {
		_, err := f.NewSheet(name)
		n.good(err)

		for k, row := range rows {
			cell, err := excelize.JoinCellName("A", k+1)
			n.good(err)
			n.good(f.SetSheetRow(name, cell, &row))
		}
	}

	n.good(f.SaveAs(path))

	for _, command := range [][]string{
		{"netting", "run", "--obligations", path},
		{"clearing", "plan", path, "--mint=TUSD", "--skip-outsiders", "--out", t.TempDir()},
	} {
		n.says(t, 0, []string{"set-off  7.125 ", "add up to 59.7"}, append(command, "--sheet=Bills",
			"--debtor", n.treasury.String(), "--funds", path, "--funds-sheet=Funds", "--expect-total=59.70")...)
	}

	pay := []string{"payout", path, "--sheet=Wages", "--mint=TUSD", "--yes", "--skip-problems"}
	n.says(t, 2, []string{"a difference of 0.3"}, append(pay, "--expect-total=6")...)
	n.says(t, 0, []string{`memo "202611"`}, append(pay, "--expect-total=5.7")...)
	n.wantBalance(to, 5.7e6)
}

func (n *payingNetwork) testGuess(t *testing.T) {
	const warning = `line 2: the column "status" says "cancelled"`

	to := payeeOf("guess")
	list := n.write("refunds.csv", "from,to,amount,ref,status\n%s,%s,5,refund-1,cancelled", n.treasury, to)

	for _, answer := range []string{"n\n", "y\n"} {
		screen, tty := terminal(t)
		_, err := screen.WriteString(answer)
		n.good(err)

		cmd := n.command(planOf(list)...)
		cmd.Stdin = tty
		out, _ := cmd.CombinedOutput() // The sheet shows the result.

		_, err = os.Stat(sheetOf(list, n.treasury))
		if (err == nil) != (answer == "y\n") || !strings.Contains(string(out), "Go on?") {
			t.Errorf("%q: got %v and\n%s\nwant a question, and a sheet only after yes", answer, err, out)
		}
	}

	for _, command := range [][]string{planOf(list), {"payout", list, "--mint=TUSD", "--yes"}} {
		n.says(t, 2, []string{warning, "--allow-doubtful"}, command...)
		n.says(t, 0, []string{warning}, append(command, "--allow-doubtful")...)
	}

	for _, month := range []string{"01", "02"} {
		wages := n.write("wages.csv", "to,amount,ref,document number\n%s,6,wages-2027-%s,X1234567", to, month)
		n.must("payout", wages, "--mint=TUSD", "--yes")
	}

	sums := n.write("sums.csv", "to,amount,invoice\n%s,3,Total\n%[1]s,1,N1\n%[1]s,2,N2", to)
	n.says(t, 2, []string{"line 2: its amount is the sum"}, "payout", sums, "--mint=TUSD", "--yes")
	n.wantBalance(to, 17e6)
}

func (n *payingNetwork) testDoubtfulWorkbook(t *testing.T) {
	const rows = 30 // Each doubt must be listed, however many there are.

	to := payeeOf("doubtful")
	path := filepath.Join(n.dir, "doubtful.xlsx")
	out := filepath.Join(n.dir, "doubtful")
	f := excelize.NewFile()

	struck, err := f.NewStyle(&excelize.Style{Font: &excelize.Font{Strike: true}})
	n.good(err)
	n.good(f.SetSheetRow("Sheet1", "A1", &[]any{"from", "to", "amount", "reference"}))

	doubts := []string{"because of 29 doubts", "line 3: this row is struck through"}

	for line := 2; line < 2+rows; line++ {
		cells := []any{n.treasury.String(), to.String(), float64(line) / 100, fmt.Sprint("D-", line)}
		n.good(f.SetSheetRow("Sheet1", fmt.Sprint("A", line), &cells))

		if line > 3 {
			n.good(f.SetRowVisible("Sheet1", line, false))
			doubts = append(doubts, fmt.Sprintf("\nline %d: the workbook hides this row", line))
		}
	}

	n.good(f.SetCellStyle("Sheet1", "A3", "D3", struck))
	n.good(f.SaveAs(path))

	pay := []string{"payout", path, "--mint=TUSD"}
	plan := []string{"clearing", "plan", path, "--mint=TUSD", "--out", out}

	for _, args := range [][]string{
		plan, append(plan, "--yes"), append(pay, "--yes"), append(pay, "--dry-run"),
		append(pay, "--yes", "--skip-problems", "--allow-similar"),
	} {
		n.says(t, 2, doubts, args...)
	}

	n.atTerminal("y\n").expect(2, "--allow-doubtful", append(pay, "--yes")...)

	if written, _ := filepath.Glob(out + "*"); len(written) != 1 {
		t.Errorf("got the files %q, want only the workbook", written)
	}

	n.must(append(plan, "--allow-doubtful")...)
	n.must("clearing", "status", path, "--mint=TUSD", "--allow-doubtful")
	n.must(append(pay, "--dry-run", "--allow-doubtful")...)
	n.says(t, 0, []string{"30 paid;"}, append(pay, "--yes", "--allow-doubtful")...)

	// A row that is paid has no doubt.
	n.says(t, 0, []string{"30 were paid before"}, append(pay, "--yes")...)
	n.wantBalance(to, 4.95e6)
}

func (n *payingNetwork) testStaleSheet(t *testing.T) {
	const row = "from,to,amount,ref\n%s,%s,5,%s"

	other := payeeOf("stale")
	list := n.write("stale.csv", row, n.treasury, other, "S-1")
	n.must(planOf(list)...)

	n.write("stale.csv", row, other, n.treasury, "S-2")
	n.says(t, 2, []string{sheetOf(list, n.treasury) + " is not a sheet of this plan"}, planOf(list)...)

	n.good(os.Remove(sheetOf(list, n.treasury)))
	n.must(planOf(list)...)
}

func (n *payingNetwork) testFilteredWorkbook(t *testing.T) {
	to := payeeOf("filtered")
	path := filepath.Join(n.dir, "week.xlsx")
	f := excelize.NewFile()

	cents, err := f.NewStyle(&excelize.Style{CustomNumFmt: new("0.00")})
	n.good(err)
	n.good(f.SetSheetRow("Sheet1", "A1", &[]any{"from", "to", "amount", "reference"}))
	n.good(f.SetSheetRow("Sheet1", "A2", &[]any{n.treasury.String(), to.String(), 10.0 / 3, "this week"}))
	n.good(f.SetSheetRow("Sheet1", "A3", &[]any{n.treasury.String(), to.String(), 20, "next week"}))
	n.good(f.SetCellStyle("Sheet1", "C2", "C3", cents))
	n.good(f.SetRowVisible("Sheet1", 3, false))
	n.good(f.SaveAs(path))

	pay := []string{"payout", path, "--mint=TUSD"}

	for _, command := range [][]string{pay, {"clearing", "plan", path, "--mint=TUSD", "--out", t.TempDir()}} {
		n.says(t, 2, []string{"--round-as-shown counts cell C2"}, command...)

		screen, tty := terminal(t)
		_, err = screen.WriteString("n\n")
		n.good(err)

		cmd := n.command(append(command, "--round-as-shown")...)
		cmd.Stdin = tty
		out, err := cmd.CombinedOutput()

		shown, _, asks := strings.Cut(string(out), "Go on?")
		if err == nil || !asks || !strings.Contains(shown, "line 3: the workbook hides this row") {
			t.Errorf("%s: got %v and\n%s\nwant a question about the hidden row", command[0], err, out)
		}
	}

	n.must(append(pay, "--round-as-shown", "--skip-hidden", "--yes")...)
	n.wantBalance(to, 3.33e6)
}

func (n *payingNetwork) testRoundOfCredits(t *testing.T) {
	list := n.write("credits.csv", "from,to,amount,ref\n%s,%s,5,N1\n%[1]s,%[2]s,-8,CN1", n.treasury, payeeOf("credits"))
	n.says(t, 0, []string{"3 TUSD is unused", "the list of the next round"}, planOf(list)...)
	n.must("clearing", "status", list, "--mint=TUSD")
}
