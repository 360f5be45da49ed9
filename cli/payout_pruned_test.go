package cli

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// prunedNow returns the flag of a node that has deleted all heights which are settled by now.
func (n *payingNetwork) prunedNow() string {
	w, err := n.node.Wallet(n.t.Context(), n.treasury)
	n.good(err)

	return "--node=" + n.reader(func(out http.ResponseWriter, r *http.Request, forward http.Handler) {
		if !strings.HasSuffix(r.URL.Path, "/history") {
			forward.ServeHTTP(out, r)
			return
		}

		whole := httptest.NewRecorder()

		r.Header.Del("Accept-Encoding")
		forward.ServeHTTP(whole, r)

		var page client.History
		if err := json.Unmarshal(whole.Body.Bytes(), &page); err != nil {
			http.Error(out, err.Error(), http.StatusBadGateway)
			return
		}

		page.History = slices.DeleteFunc(page.History, func(x client.Happening) bool { return x.Height <= w.Height })
		page.Missing = []client.Gap{{First: 1, Last: w.Height}}
		page.Notice = "Heights are missing."
		_ = json.NewEncoder(out).Encode(page)
	})
}

// An employer is a funded wallet that pays one employee.
type employer struct {
	company
	employee intent.Key
}

func (n *payingNetwork) employer(name string) employer {
	e := employer{n.company(name), payeeOf(name)}
	n.fund(name, map[intent.Key]uint64{e.address: 20e6, e.employee: 1e6})

	return e
}

// payroll returns the arguments of a payout of 1 TUSD.
func (e employer) payroll(n *payingNetwork, month string, flags ...string) []string {
	file := n.sheet("payroll.csv", e.employee.String()+",1,"+month)
	return append([]string{"payout", file, "--yes", "--key", e.key}, flags...)
}

func (e employer) openSession(n *payingNetwork, name string) {
	n.must("session", "open", payeeOf(name).String(), "1", "TUSD", "--action=pay", "--yes", "--wait=settled",
		"--key", e.key)
}

// remove deletes the files of the employer's outbox that match patterns.
func (e employer) remove(n *payingNetwork, patterns ...string) {
	for _, pattern := range patterns {
		files, err := filepath.Glob(filepath.Join(outboxDir(n.home, n.file.Intents(), e.address), pattern))
		n.good(err)

		for _, f := range files {
			n.good(os.Remove(f))
		}
	}
}

func (n *payingNetwork) testOwnHistoryPruned(t *testing.T) {
	e := n.employer("one home")
	e.openSession(n, "phone")
	n.must("intent", "pay", "1", "TUSD", e.employee.String(), "--memo=bonus", "--yes", "--wait=settled", "--key", e.key)
	e.remove(n, "*.sent")

	pruned := n.prunedNow()
	e.openSession(n.elsewhere(), "tablet") // the node still shows that this is not a payment
	n.says(t, 0, []string{"history  incomplete", "1 paid"}, e.payroll(n, "January", pruned)...)
	n.says(t, 1, []string{"--allow-incomplete"}, e.payroll(n, "bonus", pruned)...)
	n.wantBalance(e.employee, 3e6)
}

func (n *payingNetwork) testAskedOnce(t *testing.T) {
	e := n.employer("asked")
	n.elsewhere().must(e.payroll(n, "January")...)

	pruned := n.prunedNow()
	n.must(e.payroll(n, "February", pruned, "--allow-incomplete", "--dry-run")...)
	n.says(t, 1, []string{"--allow-incomplete"}, e.payroll(n, "February", pruned)...)
	n.must(e.payroll(n, "February", pruned, "--allow-incomplete")...)
	n.says(t, 0, []string{"1 paid"}, e.payroll(n, "March", n.prunedNow())...)

	// The answer does not cover what is paid elsewhere after it.
	n.elsewhere().must(e.payroll(n, "April")...)
	n.says(t, 1, []string{"--allow-incomplete"}, e.payroll(n, "April", n.prunedNow())...)
	n.wantBalance(e.employee, 5e6)
}

func (n *payingNetwork) testRememberedPayments(t *testing.T) {
	e := n.employer("two homes")
	n.elsewhere().must(e.payroll(n, "January")...)
	n.must(e.payroll(n, "February")...)

	pruned := n.prunedNow()
	n.says(t, 0, []string{"1 were paid before"}, e.payroll(n, "January", pruned, "--dry-run")...)
	n.says(t, 0, []string{"0 were paid before"}, e.payroll(n, "March", pruned, "--dry-run")...)
}

func (n *payingNetwork) testHomeWithoutJournal(t *testing.T) {
	e := n.employer("upgraded")
	e.openSession(n, "phone")
	n.must(e.payroll(n, "January")...)
	e.remove(n, "*.sent", "*.json", "*.jsonl")

	n.says(t, 0, []string{"history  incomplete"}, e.payroll(n, "February", n.prunedNow(), "--dry-run")...)
}

func (n *payingNetwork) testCancelledRowPruned(t *testing.T) {
	e := n.employer("employer who is short")
	file := n.sheet("short.csv", e.employee.String()+",1000,bonus")

	n.says(t, 1, []string{"1 failed"}, "payout", file, "--yes", "--key", e.key, "--wait-for-funds", "--deadline=2s")
	n.says(t, 0, []string{"1 paid"}, e.payroll(n, "January", n.prunedNow())...)
}
