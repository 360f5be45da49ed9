package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

func TestTheEndOfAMonth(t *testing.T) {
	t.Parallel()

	n := newPayingNetwork(t)
	buyer := n.company("buyer")
	n.fund("buyer", map[intent.Key]uint64{buyer.address: 100e6})
	n.must("contacts", "add", "Ann; =1+1", buyer.address.String())

	sell := func(amount string) string {
		var sold submitResult

		out, _ := n.outputs("pay", amount, "TUSD", n.treasury.String(), "--key", buyer.key, "--wait=settled", "-y", "--json")
		n.good(json.Unmarshal([]byte(out), &sold))

		return sold.ID.String()
	}

	till := n.sessionKey("till")
	n.must(till.opens("50", "--wait=settled")...)

	n.testWholeRefund(t, sell("10"), buyer)
	n.testPartialRefunds(t, sell("20"), till)
	n.testTotals(t, buyer, till)
}

func (n *payingNetwork) testWholeRefund(t *testing.T, id string, buyer company) {
	n.says(t, 2, []string{"an amount needs --reference"}, "refund", id, "4", "--reference= ", "-y")
	n.says(t, 2, []string{"is not an amount"}, "refund", id, "", "--reference=unset variable", "-y")
	n.says(t, 2, []string{"an amount of zero"}, "refund", id, "0", "--reference=nothing", "-y")
	n.says(t, 2, []string{"more than the 10 TUSD that it paid"}, "refund", id, "11", "--reference=more", "-y")
	n.says(t, 2, []string{"was paid to " + n.treasury.String()}, "refund", id, "--key", buyer.key, "-y")
	n.says(t, 2, []string{"10 TUSD from Ann", "memo: refund ", "pass --yes"}, "refund", id)
	n.says(t, 1, []string{"Heights are missing.", "--node URL"}, "refund", id, n.prunedNow(), "-y")
	n.atTerminal("n\n").expect(1, "Go on?", "refund", id)

	// The node takes the refund, and its answer is lost.
	lost := n.proxy(func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		forward.ServeHTTP(httptest.NewRecorder(), r)
		http.Error(w, "<html>Bad Gateway</html>", http.StatusBadGateway)
	})
	n.outputs("refund", id, "--node", lost, "--timeout=3s", "-y")
	n.says(t, 0, []string{"is settled"}, "refund", id, "--wait=settled", "-y")

	for _, home := range []*payingNetwork{n, n.elsewhere()} { // A repeat signs nothing, so it needs no --yes.
		home.says(t, 0, []string{"is settled", "this one has made no other"}, "refund", id, "--wait=settled")
		home.says(t, 2, []string{"the 0 TUSD that its other refunds leave"}, "refund", id, "1", "--reference=a", "-y")
	}

	n.wantBalance(buyer.address, 100e6-10_000)
}

func (n *payingNetwork) testPartialRefunds(t *testing.T, id string, till sessionKey) {
	n.atTerminal("y\n").expect(0, "is settled", "refund", id, "4", "--reference=return 1", "--wait=settled")
	n.says(t, 0, []string{"this one has made no other"}, "refund", id, "4", "--reference=return 1", "-y")
	n.says(t, 2, []string{"belongs to another intent"}, "refund", id, "5", "--reference=return 1", "-y")

	second := []string{"refund", id, "4", "--reference=return 2", "--key", till.file, "--wait=settled", "-y"}
	n.says(t, 2, []string{"with --from"}, second...)
	n.says(t, 0, []string{"signer: " + till.address, "is settled"}, append(second, "--from", n.treasury.String())...)
	n.says(t, 2, []string{"the 12 TUSD that its other refunds leave"}, "refund", id, "-y")
}

func (n *payingNetwork) testTotals(t *testing.T, buyer company, till sessionKey) {
	const titles = ",contact,mint,count,received,paid,refunds received,refunds paid,fees,net," +
		"shares received,shares paid\n"

	day := func(offset int) string { return time.Now().UTC().AddDate(0, 0, offset).Format(time.DateOnly) }
	history := func(by string, more ...string) []string {
		return append([]string{"history", "--since", day(-1), "--until", day(2), "--totals", by}, more...)
	}

	want := "counterparty" + titles + buyer.address.String() + ",Ann;' =1+1,TUSD,6,30,100,0,18,0.118,-88.118,0,0\n"
	if got, said := n.outputs(history("counterparty", "--csv=-")...); got != want {
		t.Errorf("got %s%s, want %s", got, said, want)
	}

	n.wantBalance(n.treasury, 1000e6-88_118_000)
	n.says(t, 0, []string{"Ann; =1+1", "(all)", "-88.118"}, history("counterparty")...)
	n.says(t, 0, []string{"signer" + titles, till.address + ",,TUSD,1,0,0,0,4,0.004,-4.004,0,0\n"},
		history("signer", "--csv=-")...)
	n.says(t, 0, []string{fmt.Sprintf(`{"key":"%s","contact":"Ann; =1+1"`, buyer.address), `"net":"-88118000"`},
		history("signer", "--json")...)
	n.says(t, 0, []string{`"totals":[]`}, "history", "--totals=signer", "--since", day(2), "--json")
	n.says(t, 0, []string{`"totals":[]`}, "history", "--totals=signer", "--until", day(-1), "--json")

	n.testStatedRange(t)
	n.says(t, 2, []string{"no --limit"}, history("signer", "--limit=5")...)
	n.says(t, 2, []string{"selects none"}, history("signer", "--kind=deposit")...)
	n.says(t, 2, []string{"leaves no time"}, "history", "--totals=signer", "--since=2026-12-01", "--until=2026-12-01")

	file := filepath.Join(n.dir, "totals.csv")
	n.says(t, 4, []string{"not whole", "Heights are missing"}, history("signer", "--csv", file, n.prunedNow())...)

	if _, err := os.Stat(file); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("got %v, want no file of totals that are not whole", err)
	}

	n.says(t, 0, []string{"3 rows"}, history("signer", "--csv", file)...)
}

func (n *payingNetwork) testStatedRange(t *testing.T) {
	const (
		january = "from 2020-01-01 up to, but not including, 2020-01-31, in UTC"
		totals  = "--totals=signer"
	)

	for _, form := range [][]string{
		{totals}, {totals, "--json"}, {totals, "--csv=-"}, {totals, "--csv=-", "--json"},
		{totals, "--csv", filepath.Join(n.dir, "january.csv")},
		{totals, "--csv", filepath.Join(n.dir, "january-json.csv"), "--json"},
		{}, {"--json"}, {"--csv=-"}, {"--csv=-", "--json"},
	} {
		args := append([]string{"history", "--since=2020-01-01", "--until=2020-01-31"}, form...)
		n.says(t, 0, []string{january}, args...)
	}

	n.says(t, 0, []string{"Totals from the beginning up to now, in UTC.", "(all)"}, "history", totals)
	n.says(t, 0, []string{`"since":null`, `"until":"2020-01-30T22:00:00Z"`, "including, 2020-01-30 22:00:00, in UTC"},
		"history", totals, "--until=2020-01-31T00:00:00+02:00", "--json")
}
