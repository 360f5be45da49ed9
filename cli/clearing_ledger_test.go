package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

func TestClearingALedger(t *testing.T) {
	t.Parallel()

	n := newPayingNetwork(t)
	run := func(name string, test func(*testing.T)) {
		t.Run(name, func(t *testing.T) {
			n.t = t
			test(t)
		})
	}

	run("an invoice that the home has paid is not paid by a round", n.testPaidOutsideTheRound)
	run("a plan counts a payment whose memo is the invoice's number", n.testNumberAsMemo)
	run("a fee that recurs is asked about", n.testRecurringFee)
	run("a guess leaves a debt on the plan until it is answered", n.testGuessAboutADebt)
	run("a doubt about a sheet is answered for its row", n.testGuessAboutARow)
	run("a sheet that is paid late counts against the next one", n.testLateSheet)
	run("a home without the record asks, and vouches for nothing", n.testHomeWithoutTheRecord)
	run("a reference does not pay another invoice number", n.testReferenceWithAnotherNumber)
	run("a single payment can follow a round on request", n.testPayAfterARound)
	run("no node hides a row that was paid singly", n.testHiddenRow)
	run("a single payment can pay a part of what a round has left", n.testInstalmentAfterARound)
	run("a sheet sees what an older plan of its list has paid", n.testSheetOfAnOlderPlan)
	run("a doubt that arises after the plan stops a payout", n.testLateDoubt)
	run("a paid row that a complete history lacks fails a payout", n.testUnlistedRow)
	run("a sheet's other columns hold back its rows", n.testSheetWithStates)
	run("a set-off follows an attempt in full, and the rest follows it", n.testSetOffAndRest)
}

// write writes a file of the test, and returns its path.
func (n *payingNetwork) write(name, format string, args ...any) string {
	path := filepath.Join(n.dir, name)
	n.good(os.WriteFile(path, fmt.Appendf(nil, format, args...), 0o600))

	return path
}

// planOf returns the command that plans a list into the directory of its name.
func planOf(list string, flags ...string) []string {
	return append([]string{"clearing", "plan", list, "--mint=TUSD", "--out", strings.TrimSuffix(list, ".csv")}, flags...)
}

// sheetOf returns the path of a debtor's sheet in the plan of a list.
func sheetOf(list string, debtor intent.Key) string {
	return filepath.Join(strings.TrimSuffix(list, ".csv"), debtor.String()+".csv")
}

func (n *payingNetwork) testPaidOutsideTheRound(t *testing.T) {
	to := payeeOf("outside")
	n.must("payout", n.write("early.csv", "to,amount,ref,memo\n%s,8,INV-88,thanks\n%[1]s,13,N-13,N-13", to),
		"--mint=TUSD", "--yes")
	n.must("pay", "7", "TUSD", to.String(), "--reference=INV-77", "--wait=settled", "--yes")

	list := n.write("outside.csv", "debtor,creditor,amount,reference,Invoice No\n%s,%s,7,INV-77,\n%[1]s,%[2]s,8,,INV-88\n"+
		"%[1]s,%[2]s,13,,N-13\n%[1]s,%[2]s,1,,N-1", n.treasury, to)
	n.says(t, 0, []string{`line 2, "INV-77", 7 TUSD: paid earlier`, `line 4, "N-13", 13 TUSD: paid earlier`},
		planOf(list)...)
	n.says(t, 0, []string{"1 paid;"}, "payout", sheetOf(list, n.treasury), "--yes")

	// The round has not published N-1, but the home knows it.
	n.says(t, 0, []string{"line 2 is not paid again"}, "payout", n.sheet("late.csv", to.String()+",1,N-1"), "--yes")

	// Two spellings that would stop one list also stop a later one.
	spelled := n.write("spelled.csv", "debtor,creditor,amount,reference\n%s,%s,6,Invoice 41", n.treasury, to)
	n.must("pay", "6", "TUSD", to.String(), "--memo=INV-0041", "--wait=settled", "--yes")
	n.must(planOf(spelled, "--allow-doubtful")...)
	n.says(t, 2, []string{"resembles the payment of 6 TUSD"}, "payout", sheetOf(spelled, n.treasury), "--yes")
	n.wantBalance(to, 35e6)
}

func (n *payingNetwork) testRecurringFee(t *testing.T) {
	to := payeeOf("fee")
	list := n.write("fee.csv", "debtor,creditor,amount,reference\n%s,%s,25,Management fee", n.treasury, to)
	n.must(planOf(list, "--round=november")...)
	n.must("payout", sheetOf(list, n.treasury), "--yes")

	n.says(t, 2, []string{"paid earlier, with 25 TUSD on 20", `--pay-again "Management fee"`},
		planOf(list, "--round=december")...)

	// Only both flags count the earlier payment.
	other := n.write("fee2.csv", "debtor,creditor,amount,reference\n%s,%s,25,Management fee", n.treasury, to)
	n.says(t, 2, []string{"that much is left out as paid"}, planOf(other, "--round=b", "--yes")...)
	n.says(t, 2, []string{`--pay-again "Management fee"`}, planOf(other, "--round=b", "--allow-doubtful")...)
	n.elsewhere().says(t, 0, []string{"1, of which 1 are settled"},
		planOf(other, "--round=b", "--yes", "--allow-doubtful")...)

	n.must(planOf(list, "--round=december", "--pay-again=Management fee")...)

	for _, want := range []string{"line 2 comes on top of the payment of 25 TUSD", "skipped  line 2: paid on 20"} {
		n.says(t, 0, []string{want}, "payout", sheetOf(list, n.treasury), "--yes")
	}

	n.wantBalance(to, 50e6)
}

func (n *payingNetwork) testSheetWithStates(t *testing.T) {
	const rows = "to,amount,invoice,Status\n%s,1,s1,%s\n%[1]s,2,s2,Void\n%[1]s,4,S-7,Open\n%[1]s,4,s 007,Open\nTotal,11,,"

	to := payeeOf("states")
	sheet := n.write("states.csv", rows, to, "Open")
	n.says(t, 1, []string{`"Status" says "Void"`, "lines 4 and 5 have", "line 6: a total", "1 paid, 3 invalid"},
		"payout", sheet, "--mint=TUSD", "--yes", "--skip-problems")

	// The treasurer marks the row that is paid.
	n.write("states.csv", rows, to, "Paid")
	n.says(t, 0, []string{"3 paid (2 paid now, 1 paid before on 20", "to pay a new month"},
		"payout", sheet, "--mint=TUSD", "--yes", "--where=Status!=Void", "--allow-similar")
	n.wantBalance(to, 9e6)
}

func (n *payingNetwork) testSetOffAndRest(t *testing.T) {
	a := n.company("short")
	b := n.company("other")
	n.fund("fees", map[intent.Key]uint64{a.address: 1e6, b.address: 1e6})

	list := n.write("short.csv", "debtor,creditor,amount,reference\n%s,%s,10,S1\n%[2]s,%[1]s,5,", a.address, b.address)
	n.must(planOf(list)...)

	attempt := n.sign(a, "short", "--deadline=2d")
	attempt.until("paid: ")
	n.good(attempt.cmd.Process.Kill())
	<-attempt.done
	n.endAll([]company{a}, "short", "--deadline=0s")

	n.says(t, 0, []string{"10 TUSD is discharged, and 5 TUSD stays open"}, planOf(list, "--set-off")...)

	for _, p := range n.endAll([]company{a, b}, "short", "--deadline=20m", "--retry-failed") {
		n.good(p.err)
	}

	receipts := filepath.Join(n.dir, "receipts")
	n.says(t, 0, []string{"paid in part, with 5 TUSD", "the rest is 5 TUSD"},
		"clearing", "status", list, "--mint=TUSD", "--receipts", receipts)
	n.must("receipt", "verify", filepath.Join(receipts, "line-2.json"))

	// The rest has the amount of the part, and must not be taken for it.
	next := filepath.Join(n.dir, "short", "next", "debts.csv")
	n.fund("rest", map[intent.Key]uint64{a.address: 5e6})
	n.must(planOf(next)...)
	n.says(t, 0, []string{"1 paid"}, "payout", sheetOf(next, a.address), "--key", a.key, "--yes")
	n.says(t, 0, []string{"2, of which 2 are settled"}, "clearing", "status", list, "--mint=TUSD")
	n.wantBalance(b.address, 6e6-intent.Fee(5e6, n.file.FeeBps))
}

func TestADeadlineCanBeDaysAway(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"2d": 48 * time.Hour, "1.5d": 36 * time.Hour, "1d12h": 36 * time.Hour, "90m": 90 * time.Minute,
		"d": 0, "2days": 0, "1h2d": 0, "999999d": 0,
	} {
		if got, err := parseDays(text); got != want || (err != nil) != (want == 0) {
			t.Errorf("%s: got %s, %v, want %s", text, got, err, want)
		}
	}
}
