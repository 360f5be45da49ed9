package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// atTerminal returns a shell in the network's home, at whose terminal the user types some lines.
func (n *payingNetwork) atTerminal(lines string) *shell {
	s := newShell(n.t)
	s.env = []string{"PARADOX_HOME=" + n.home}
	s.in = lines
	s.now = time.Now().Unix()
	s.secret = func(string) (string, error) { return "", nil }

	return s
}

func (n *payingNetwork) testGuessAboutADebt(t *testing.T) {
	to := payeeOf("rent")
	n.fund("landlord", map[intent.Key]uint64{to: 1e6})
	n.must("pay", "20", "TUSD", to.String(), "--memo=Rent unit 4", "--wait=settled", "--yes")

	list := n.write("rent.csv", "debtor,creditor,amount,reference\n%s,%s,20,Rent unit 4\n%[1]s,%[2]s,5,W", n.treasury, to)
	n.says(t, 2, []string{"it stays on the plan", "--allow-doubtful"}, planOf(list, "--yes")...)
	n.says(t, 0, []string{"gross    25 TUSD", "it stays on the plan"}, planOf(list, "--yes", "--allow-doubtful")...)
	n.says(t, 2, []string{"resembles the payment of 20 TUSD"},
		"payout", sheetOf(list, n.treasury), "--yes", "--allow-doubtful")
	n.says(t, 2, []string{`no debt has the reference or the number "Rent"`}, planOf(list, "--paid=Rent")...)
	n.says(t, 2, []string{"both name"}, planOf(list, "--paid=W", "--pay-again=w")...)

	n.atTerminal("y\n").expect(0, "gross    5 TUSD", planOf(list)...)
	n.says(t, 0, []string{"20 TUSD: paid earlier"}, "clearing", "status", list, "--mint=TUSD")

	// The answer was wrong. A mapping file corrects it, and may name rows that this month lacks.
	mapping := n.write("rent.txt", "--paid F-9\n[rent.csv]\n--pay-again \"Rent unit 4\"")
	n.says(t, 0, []string{"gross    25 TUSD"}, planOf(list, "--mapping", mapping)...)
	n.elsewhere().must("payout", sheetOf(list, n.treasury), "--yes")
	n.wantBalance(to, 46e6)
}

func (n *payingNetwork) testGuessAboutARow(t *testing.T) {
	to := payeeOf("zeros")
	n.must("payout", n.sheet("zeros.csv", to.String()+",1,0031", to.String()+",2,0032", to.String()+",4,0033"), "--yes")

	sheet := n.sheet("saved.csv", to.String()+",1,31", to.String()+",2,32", to.String()+",4,33")
	args := []string{"payout", sheet, "--paid=31", "--pay-again=line 3"}
	n.says(t, 2, []string{"line 4: it resembles", "problems in 1 row"}, append(args, "--yes")...)
	n.atTerminal("y\ny\n").expect(0, "3 paid", args...)
	n.wantBalance(to, 9e6)
}

func (n *payingNetwork) testLateSheet(t *testing.T) {
	const rows = "debtor,creditor,amount,Invoice No\n%s,%s,10,L-1"

	to := payeeOf("late")
	first := n.write("first.csv", rows, n.treasury, to)
	second := n.write("second.csv", rows, n.treasury, to)
	n.must(planOf(first, "--round=first", "--funds", n.write("six.csv", "party,amount\n%s,6", n.treasury))...)
	n.must(planOf(second, "--round=second")...)

	n.elsewhere().must("payout", sheetOf(first, n.treasury), "--yes")
	n.elsewhere().says(t, 2, []string{"the payment of 6 TUSD"}, "payout", sheetOf(second, n.treasury), "--yes")

	other := n.elsewhere()
	other.says(t, 2, []string{"no record names the invoice", "--earlier"}, planOf(second, "--round=second", "--yes")...)
	other.says(t, 0, []string{"gross    10 TUSD"}, planOf(second, "--round=second", "--allow-doubtful")...)
	other.says(t, 2, []string{"is not a round's record"}, planOf(second, "--earlier", first)...)
	other.must(planOf(second, "--round=second", "--earlier", filepath.Join(n.dir, "first", recordFile))...)
	other.says(t, 0, []string{"gross    4 TUSD"}, planOf(second, "--round=second")...)

	n.elsewhere().must("payout", sheetOf(second, n.treasury), "--yes")
	n.wantBalance(to, 10e6)
}

func (n *payingNetwork) testReferenceWithAnotherNumber(t *testing.T) {
	const rows = "to,amount,mint,reference,Invoice No\n%s,1,TUSD,hosting,%s"

	to := payeeOf("hosting")
	n.must("payout", n.write("hosting.csv", rows, to, "H-1"), "--yes")
	n.says(t, 2, []string{`that was for the invoice "h 1"`}, "payout", n.write("hosting.csv", rows, to, "H-2"), "--yes")
}

func (n *payingNetwork) testPayAfterARound(t *testing.T) {
	to := payeeOf("single")
	byRound("reference")(n, to, "P-1", "single")

	args := []string{"pay", "1", "TUSD", to.String(), "--reference=P-1", "--wait=settled", "--yes"}
	n.elsewhere().says(t, 2, []string{"its invoice is paid"}, args...)
	n.says(t, 2, []string{"its invoice is paid"}, append(args, n.prunedNow())...)
	n.must(append(args, "--pay-again")...)
	n.says(t, 0, []string{"continues an earlier call"}, args...)
	n.wantBalance(to, 2e6)

	n.elsewhere().says(t, 2, []string{"may have paid it unseen"}, append(args, n.prunedNow())...)
}

func (n *payingNetwork) testSheetOfAnOlderPlan(t *testing.T) {
	to := payeeOf("older")

	// Older releases name a round as if the list had no numbers.
	older := n.write("older.csv", "debtor,creditor,amount\n%s,%s,10", n.treasury, to)
	newer := n.write("newer.csv", "debtor,creditor,amount,Invoice No\n%s,%s,10,O-1", n.treasury, to)
	n.elsewhere().must(planOf(older, "--funds", n.write("part.csv", "party,amount\n%s,6", n.treasury))...)
	n.must(planOf(newer)...)

	n.elsewhere().must("payout", sheetOf(older, n.treasury), "--yes")
	n.says(t, 2, []string{"belongs to another intent: 6 TUSD"}, "payout", sheetOf(newer, n.treasury), "--yes")
	n.wantBalance(to, 6e6)
}

func (n *payingNetwork) testHomeWithoutTheRecord(t *testing.T) {
	list := func(name, title, cells string) string {
		return n.write(name+".csv", "debtor,creditor,amount,%s\n%s,%s,%s", title, n.treasury, payeeOf(title), cells)
	}
	settle := func(list string, flags ...string) {
		n.must(planOf(list, flags...)...)
		n.must("payout", sheetOf(list, n.treasury), "--yes")
	}

	settle(list("fee", "Invoice No", "2,W-1"))
	settle(list("whole", "reference", "4,W-3"), "--funds", n.write("two.csv", "party,amount\n%s,2", n.treasury))

	equal := list("equal", "Invoice No", "2,W-2")
	half := list("half", "reference", "2,W-3")

	for _, path := range []string{equal, half, list("larger", "Invoice No", "3,W-1")} {
		n.elsewhere().atTerminal("\n").expect(1, "?", planOf(path)...)
	}

	unrecorded := n.write("unrecorded.csv", "to,amount,ref,Invoice No\n%s,3,W of May,W-1", payeeOf("Invoice No"))
	n.elsewhere().says(t, 2, []string{"line 2 counts as a new debt, although no record", "--allow-doubtful"},
		"payout", unrecorded, "--mint=TUSD", "--yes")

	n.elsewhere().atTerminal("n\n").expect(0, "gross    2 TUSD", planOf(half)...)

	for path, want := range map[string]string{equal: ",presumably settled,", half: "is the rest after this payment"} {
		n.elsewhere().says(t, 2, []string{"--allow-doubtful"}, planOf(path, "--yes")...)
		n.elsewhere().must(planOf(path, "--allow-doubtful")...)

		got, err := os.ReadFile(filepath.Join(strings.TrimSuffix(path, ".csv"), statementsDir, n.treasury.String()+".csv"))
		if err != nil || !strings.Contains(string(got), want) {
			t.Errorf("got %v and\n%s\nwant %q in it", err, got, want)
		}
	}
}

func (n *payingNetwork) testNumberAsMemo(t *testing.T) {
	const rows = "debtor,creditor,amount,reference\n%s,%s,%d,M-7\n%[1]s,%[2]s,2,M-8"

	to := payeeOf("memo")
	n.fund("memo", map[intent.Key]uint64{to: 1e6})
	n.must("pay", "10", "TUSD", to.String(), "--memo=M-7", "--wait=settled", "--yes")

	larger := n.write("more.csv", rows, n.treasury, to, 15)
	n.says(t, 2, []string{`pass --paid "M-7"`}, planOf(larger)...)
	n.says(t, 0, []string{"gross    17 TUSD"}, planOf(larger, "--pay-again=M-7")...)

	list := n.write("quoted.csv", rows, n.treasury, to, 10)
	n.says(t, 2, []string{"that much is left out as paid", `pass --paid "M-7"`}, planOf(list, "--yes")...)
	n.must(planOf(list, "--paid=M-7")...)
	n.must("payout", sheetOf(list, n.treasury), "--allow-similar", "--yes")
	n.wantBalance(to, 13e6)
}

func (n *payingNetwork) testInstalmentAfterARound(t *testing.T) {
	to := payeeOf("instalment")
	list := n.write("parts.csv", "debtor,creditor,amount,reference\n%s,%s,10,I-1", n.treasury, to)
	n.must(planOf(list, "--funds", n.write("some.csv", "party,amount\n%s,6", n.treasury))...)
	n.must("payout", sheetOf(list, n.treasury), "--yes")

	args := []string{"TUSD", to.String(), "--reference=I-1", "--wait=settled", "--yes"}
	n.says(t, 2, []string{"--pay-again"}, append([]string{"pay", "4.01"}, args...)...)
	n.says(t, 0, []string{"on top of the payment of 6 TUSD"}, append([]string{"pay", "2.5"}, args...)...)
	n.says(t, 0, []string{"gross    1.5 TUSD"}, planOf(list, "--round=rest")...)
	n.wantBalance(to, 8.5e6)
}
