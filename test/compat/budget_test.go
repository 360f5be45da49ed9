//go:build compat

package compat

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// budgetPayment returns the command line by which the key of the stored budget pays an amount of TUSD.
func (f *fixture) budgetPayment(t *testing.T, tr tree, amount string) string {
	return "intent pay " + amount + " TUSD shop --yes --wait settled --key budget/key.json --from " +
		f.address(t, tr, "budget/owner") + wallet
}

// listedBudgets returns the standing sessions of the budget's owner, as a node lists them.
func (f *fixture) listedBudgets(t *testing.T, tr tree, net *process) []json.RawMessage {
	type answer struct {
		Sessions []json.RawMessage `json:"standing_sessions"`
	}

	return get[answer](t, net, "/api/wallets/"+f.address(t, tr, "budget/owner")).Sessions
}

// storeBudget gives a key 5 TUSD for one payee, of which it spends 3. The budget has no period, so that what the key
// has spent stays the same until the budget ends.
func (f *fixture) storeBudget(t *testing.T, release tree, net *process) {
	must(t, os.Mkdir(f.path("budget"), 0o700))
	net.await(t, "/api/wallets/"+f.newWallet(t, release, "budget/owner"), funded)

	key := f.field(t, release, "wallet new --key budget/key.json", "wallet")
	f.paradox(t, release, "budget set "+key+" 5 TUSD --to shop --yes --wait settled --key budget/owner.json"+wallet)
	f.paradox(t, release, f.budgetPayment(t, release, "3"))

	f.Budget = f.listedBudgets(t, release, net)[0]
}

// openBudget checks that the key can spend only what is left of its budget. That is nothing once the budget has ended.
func (f *fixture) openBudget(t *testing.T, current tree, net *process) {
	if f.Budget == nil {
		return
	}

	var stored wire.StandingSession

	must(t, json.Unmarshal(f.Budget, &stored))

	left := time.Until(time.Unix(stored.Expires, 0))
	if left < time.Hour { // It has ended, or can end during this test.
		f.wantRefusedByBudget(t, current, intent.OverBudget, intent.SessionExpired, intent.UnknownSession)
		return
	}

	listed := f.listedBudgets(t, current, net)
	if len(listed) != 1 {
		t.Fatalf("got the budgets %s, want %s", listed, f.Budget)
	}

	for _, d := range differences("the budget ", decode(t, string(listed[0])), decode(t, string(f.Budget))) {
		t.Error(d)
	}

	f.wantRefusedByBudget(t, current, intent.OverBudget)
	f.paradox(t, current, f.budgetPayment(t, current, "1"))
}

// wantRefusedByBudget checks that a payment of more than is left fails with one of the codes.
func (f *fixture) wantRefusedByBudget(t *testing.T, current tree, codes ...intent.Code) {
	line := f.budgetPayment(t, current, "2.5") + " --json"
	_, err := output(command(t.Context(), f.dir, current.binary(), strings.Fields(line)...))

	for _, code := range codes {
		if strings.Contains(fmt.Sprint(err), string(code)) {
			return
		}
	}

	t.Errorf("a payment beyond the budget: got %v, want a refusal with one of the codes %v", err, codes)
}
