package cli

import (
	"crypto/rand"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/addressbook"
)

func (n *payingNetwork) testLateDoubt(t *testing.T) {
	const memo = "clr-00000000000000aa-1"

	to := payeeOf("late doubt")
	n.fund("late doubt", map[intent.Key]uint64{to: 1e6})

	other := n.elsewhere()
	payRound := sync.OnceFunc(func() {
		sheet := n.sheet("round.csv", to.String()+",2,"+memo)
		if out, err := other.command("payout", sheet, "--yes").CombinedOutput(); err != nil {
			t.Errorf("the other home: got %v and\n%s\nwant it paid", err, out)
		}
	})

	// The plan asks for the nonces first, and the outbox second. In between, a round pays the same payee.
	var asked atomic.Int32

	node := n.reader(func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if strings.HasSuffix(r.URL.Path, "/nonce") {
			asked.Add(1)
		}

		if asked.Load() >= 2 {
			payRound()
		}

		forward.ServeHTTP(w, r)
	})

	sheet := n.write("doubted.csv", "to,amount,mint,ref,Invoice No\n%s,5,TUSD,doubted,LD-1", to)
	n.says(t, 1, []string{"since the plan may be for a row"}, "payout", sheet, "--yes", "--node", node)
	n.says(t, 2, []string{"no record names the invoice", "--allow-doubtful"}, "payout", sheet, "--yes")
	n.says(t, 0, []string{"1 paid"}, "payout", sheet, "--yes", "--pay-again=doubted")
	n.wantBalance(to, 8e6)
}

func (n *payingNetwork) testUnlistedRow(t *testing.T) {
	to := payeeOf("unlisted")
	first := to.String() + ",1,unlisted"
	home := n.elsewhere()
	home.must("payout", n.sheet("unlisted.csv", first), "--yes")

	sheet := n.sheet("unlisted.csv", first, to.String()+",2,after the unlisted")
	home.says(t, 4, []string{"1 were paid before", "the node's history lacks 1 row"},
		"payout", sheet, "--yes", "--allow-doubtful", "--allow-incomplete", n.hidingPayments())
	n.wantBalance(to, 1e6)

	home.says(t, 0, []string{"2 paid (1 paid now"}, "payout", sheet, "--yes")
}

func (n *payingNetwork) testRowGivenUp(t *testing.T) {
	e := n.employer("given up")
	payout := func(state string, flags ...string) []string {
		sheet := n.write("given-up.csv", "to,amount,mint,ref,status\n%s,5,TUSD,given up,%s", e.employee, state)

		return append([]string{"payout", sheet, "--yes", "--key", e.key}, flags...)
	}

	n.says(t, 3, []string{"1 pending"}, payout("open", "--timeout=1ms", "--node", n.withFault("lose the request"))...)
	n.says(t, 2, []string{`says "cancelled"`, "may still settle", "--allow-doubtful"}, payout("cancelled")...)
	n.says(t, 2, []string{`says "paid"`, "may still settle"}, payout("paid", "--allow-doubtful")...)
	n.wantBalance(e.employee, 1e6)

	n.says(t, 0, []string{"1 paid"}, payout("open")...)
	n.says(t, 0, []string{"1 were paid before"}, payout("paid")...)
}

func (n *payingNetwork) testUnknownRest(t *testing.T) {
	e := n.employer("unknown rest")
	sheet := n.sheet("rest.csv", e.employee.String()+",6,clr-00000000000000bb-1 UR-1")
	n.elsewhere().must("payout", sheet, "--yes", "--key", e.key)

	pay := []string{"pay", "2", "TUSD", e.employee.String(), "--reference=UR-1", "--wait=settled", "--yes", "--key", e.key}
	n.says(t, 2, []string{"no figure shows that it is still owed", "--pay-again"}, pay...)
	n.must(append(pay, "--pay-again")...)
	n.must(pay...)
	n.wantBalance(e.employee, 9e6)
}

func (n *payingNetwork) testDamagedContacts(t *testing.T) {
	e := n.employer("damaged contacts")
	home := n.elsewhere()
	n.good(os.WriteFile(filepath.Join(home.home, addressbook.File), []byte("{"), 0o600))

	home.says(t, 2, []string{"not compared with the contacts", "--allow-doubtful"}, e.payroll(n, "May")...)
	home.says(t, 0, []string{"1 paid"}, e.payroll(n, "May", "--allow-doubtful")...)
}

func (n *payingNetwork) testRowBesideAnUnnamedPayment(t *testing.T) {
	e := n.employer("unnamed")
	pay := []string{"pay", "1", "TUSD", e.employee.String(), "--memo=May", "--yes", "--key", e.key}
	reference := n.loseUnnamed(t, e, pay)

	n.says(t, 2, []string{"paradox pay", "paradox intent forget " + reference}, e.payroll(n, "May")...)
	n.must(append(pay, "--reference="+reference, "--wait=settled")...)
	n.says(t, 0, []string{"1 were paid before"}, e.payroll(n, "May")...)
	n.wantBalance(e.employee, 2e6)
}

// loseUnnamed loses the request of a payment, and stores that as 0.10.0 does. It returns its generated reference.
func (n *payingNetwork) loseUnnamed(t *testing.T, e employer, pay []string) string {
	n.says(t, 3, []string{"may have arrived"}, append(pay, "--node", n.withFault("lose the request"))...)

	dir := outboxDir(n.home, n.file.Intents(), e.address)
	files, _ := filepath.Glob(filepath.Join(dir, "*.intent"))
	name := rand.Text()
	n.good(os.Rename(files[0], filepath.Join(dir, name+".open")))

	return "unnamed-" + name
}

func (n *payingNetwork) testFailedContinuation(t *testing.T) {
	e := n.employer("continued")
	uncovered := []string{"pay", "25", "TUSD", e.employee.String(), "--yes", "--key", e.key}
	reference := n.loseUnnamed(t, e, uncovered)
	stop := []string{"add --reference " + reference}

	n.says(t, 2, stop, append(uncovered, "--reference=job")...)
	n.says(t, 1, []string{"pending"}, append(uncovered, "--reference", reference, "--wait=settled", "--timeout=2s")...)
	n.says(t, 2, stop, append(uncovered, "--reference=job")...)

	n.must(append(uncovered, "--reference", reference)...)
	n.must(append(uncovered, "--reference=second job")...)
}
