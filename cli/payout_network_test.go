package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/gagliardetto/solana-go"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// elsewhere returns the network as a second machine of the treasury has it: with the key and an empty outbox.
func (n *payingNetwork) elsewhere() *payingNetwork {
	other := *n
	other.home = n.t.TempDir()
	files, err := os.ReadDir(n.home)
	n.good(err)
	for _, f := range files {
		if !f.IsDir() {
			b, err := os.ReadFile(filepath.Join(n.home, f.Name()))
			n.good(err)
			n.good(os.WriteFile(filepath.Join(other.home, f.Name()), b, 0o600))
		}
	}
	return &other
}

// reader returns the address of a proxy that passes each request to see, with the handler that forwards it.
func (n *payingNetwork) reader(see func(w http.ResponseWriter, r *http.Request, forward http.Handler)) string {
	target, _ := url.Parse(n.node.Address()) // the client has parsed it
	forward := httputil.NewSingleHostReverseProxy(target)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { see(w, r, forward) }))
	n.t.Cleanup(s.Close)
	return s.URL
}

func (n *payingNetwork) wantBalance(wallet intent.Key, want uint64) {
	n.t.Helper()
	n.awaitQuiet(n.treasury)
	if got := n.balance(wallet); got != want {
		n.t.Errorf("the payee has %d base units, want %d", got, want)
	}
}

func (n *payingNetwork) testOtherHome(t *testing.T) {
	payee := payeeOf("other home")
	to := payee.String()
	n.must("payout", n.sheet("home.csv", to+",1,007", to+",2,-h"), "--yes")

	other := n.elsewhere()
	other.says(t, 0, []string{"2 were paid before", "3 paid"},
		"payout", n.sheet("home.csv", to+",1,007", to+",2,-h", to+",3,new"), "--yes")
	n.says(t, 0, []string{"3 were paid before"}, "payout", filepath.Join(n.dir, "home.csv"))
	other.says(t, 2, []string{"line 2: the reference belongs to another intent: 1 TUSD to " + to, "which is settled"},
		"payout", n.sheet("more.csv", to+",9,007"), "--yes", "--allow-similar")

	damaged := n.sheet("damaged.csv", to+",1,7")
	for _, home := range []*payingNetwork{n, other} {
		home.says(t, 2, []string{`resembles the payment of 1 TUSD`, `memo "007"`}, "payout", damaged, "--yes")
		home.says(t, 2, []string{`line 3: it resembles`}, "payout", filepath.Join(n.dir, "home.result.csv"), "--yes")
	}
	n.wantBalance(payee, 6e6)
	n.says(t, 0, []string{"1 paid"}, "payout", damaged, "--yes", "--allow-similar")
	n.wantBalance(payee, 7e6)

	// Behind an uncovered payment, more rows wait than a page of the history shows.
	var blocker struct{ ID intent.ID }
	n.good(json.Unmarshal([]byte(n.must("intent", "pay", "5000", "TUSD", to, "--yes", "--json")), &blocker))
	var rows []string
	for k := range 250 {
		rows = append(rows, fmt.Sprintf("%s,0.01,waits %d", to, k))
	}
	waiting := n.sheet("waiting.csv", rows...)
	n.says(t, 1, []string{"250 pending"}, "payout", waiting, "--yes", "--timeout=1ms")
	other.says(t, 1, []string{"250 pending", "signed elsewhere"}, "payout", waiting, "--yes", "--timeout=1ms")

	n.must("intent", "cancel", blocker.ID.String(), "--yes")
	other.says(t, 0, []string{"250 paid"}, "payout", waiting, "--yes")
	n.wantBalance(payee, 9_500_000)
}

func (n *payingNetwork) testRunElsewhere(t *testing.T) {
	payee := payeeOf("elsewhere")
	n.must("payout", n.sheet("known.csv", payee.String()+",1,known"), "--yes")
	file := n.sheet("both.csv", payee.String()+",2,both")

	// The plan asks for the nonces first, and the outbox second. In between, the other home pays the file.
	other := n.elsewhere()
	var asked atomic.Int32
	paid := make(chan struct{})
	node := n.reader(func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if strings.HasSuffix(r.URL.Path, "/nonce") && asked.Add(1) == 2 {
			defer close(paid)
			if out, err := other.command("payout", file, "--yes").CombinedOutput(); err != nil {
				t.Errorf("the other home: %v\n%s", err, out)
			}
			http.Error(w, "it took long", http.StatusBadGateway)
			return
		}
		if asked.Load() >= 2 { // the command may give up on that request, and its next must not overtake the other home
			<-paid
		}
		forward.ServeHTTP(w, r)
	})
	n.says(t, 1, []string{"from elsewhere", "1 paid"}, "payout", file, "--yes", "--node", node)
	n.wantBalance(payee, 3e6)
}

func (n *payingNetwork) testIncompleteHistory(t *testing.T) {
	pruned := n.reader(func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if !strings.HasSuffix(r.URL.Path, "/history") {
			forward.ServeHTTP(w, r)
			return
		}
		page := client.History{Missing: []client.Gap{{First: 1, Last: 9}}, Notice: "Heights 1 to 9 are missing."}
		_ = json.NewEncoder(w).Encode(page)
	})

	// The treasury has paid what the other home cannot see.
	key := keyOfName("payer on a pruned node")
	file := n.sheet("pruned.csv", publicOf(key).String()+",5,pruned")
	n.elsewhere().says(t, 1, []string{"history  incomplete: Heights 1 to 9", "--allow-incomplete"},
		"payout", file, "--yes", "--node", pruned)
	n.says(t, 0, []string{"1 paid"}, "payout", file, "--yes", "--node", pruned, "--allow-incomplete")

	// A wallet that has only ever paid from this home needs no history.
	numbers, _ := json.Marshal([64]byte(key)) // an array of bytes is a list of numbers
	keyFile := filepath.Join(n.dir, "pruned.json")
	n.good(os.WriteFile(keyFile, numbers, 0o600))
	for _, reference := range []string{"one", "two"} {
		n.says(t, 0, []string{"history  incomplete", "1 paid"},
			"payout", n.sheet("own.csv", n.treasury.String()+",1,"+reference), "--yes", "--node", pruned, "--key", keyFile)
	}
}

func (n *payingNetwork) testOffCurve(t *testing.T) {
	derived, _, err := solana.FindProgramAddress([][]byte{[]byte("closed")}, solana.TokenProgramID)
	n.good(err)
	to, refusal := derived.String(), []string{"off the curve and has no account", "--allow-off-curve", "not a multisig"}

	n.says(t, 2, refusal, "payout", n.sheet("keyless.csv", to+",1,keyless"), "--yes")
	n.says(t, 2, refusal, "wallet", "open", to, "TUSD", "--yes")
	n.says(t, 0, []string{"1 paid"}, "payout", filepath.Join(n.dir, "keyless.csv"), "--yes", "--allow-off-curve")

	// The entry that it now has shows that the address is meant, also for other mints and for items.
	n.says(t, 0, []string{"1 paid"}, "payout", n.sheet("keyless.csv", to+",1,again"), "--yes")
	n.must("intent", "pay", "1", "TUSD", to, "--yes")
	n.must("intent", "issue", "sword", "--to", to, "--yes")
	n.must("wallet", "open", to, n.file.Mints[1].Symbol, "--yes")
	n.wantBalance(intent.Key(derived), 3e6)

	other, _, err := solana.FindProgramAddress([][]byte{[]byte("mistyped")}, solana.TokenProgramID)
	n.good(err)
	to = other.String()
	n.says(t, 2, refusal, "intent", "pay", "1", "TUSD", to, "--yes")
	n.says(t, 2, refusal, "intent", "issue", "shield", "--to", to, "--yes")

	n.says(t, 2, []string{"the cluster has not confirmed", "--allow-off-curve"},
		"intent", "issue", "shield", "--to", to, "--yes", "--offline", "--nonce=9000")

	signed, warning := n.outputs("intent", "pay", "1", "TUSD", to, "--yes", "--offline", "--nonce=9000")
	if !strings.Contains(warning, "No key can sign for "+to) {
		t.Errorf("--offline: got %s, want a warning", warning)
	}

	file := filepath.Join(n.dir, "signed.json")
	n.good(os.WriteFile(file, []byte(signed), 0o600))
	n.says(t, 2, refusal, "intent", "send", file, "--yes")
	n.must("intent", "issue", "shield", "--to", to, "--yes", "--allow-off-curve")
}

func (n *payingNetwork) testExportBeforeRetry(t *testing.T) {
	e := n.employer("weekly")
	weekly := []string{"intent", "pay", "1", "TUSD", e.employee.String(), "--yes", "--key", e.key}
	_, said := n.outputs(append(weekly, "--node", n.withFault("lose the answer"))...)
	n.awaitQuiet(e.address)

	n.must("history", "--key", e.key, "--csv", filepath.Join(n.dir, "books.csv"))
	n.must("statement", "--key", e.key)
	n.says(t, 2, []string{"an equal command"}, weekly...)
	n.must(append(weekly, "--wait=settled", "--reference", namedReference(t, said))...)
	if got := n.balance(e.employee); got != 2e6 {
		t.Errorf("the payee has %d base units, want 2 TUSD", got)
	}
}

func (n *payingNetwork) testDepositDate(t *testing.T) {
	var deposit client.Happening
	listed := func() bool {
		h, err := n.node.History(t.Context(), n.treasury, url.Values{"kind": {"deposit"}}, 1, "")
		n.good(err)
		if len(h.History) > 0 { // a page can end among the payments that the filter leaves out
			deposit = h.History[0]
		}
		return deposit.Amount != nil && *deposit.Amount == 3e6
	}

	n.must("testnet", "fund", n.treasury.String(), "--home", filepath.Dir(n.home))
	n.must("wallet", "deposit", "3", "TUSD", "--yes")
	n.await("the history has the deposit", listed)
	before := deposit

	n.await("the cluster's clock has moved on", func() bool {
		s, err := n.node.Status(t.Context())
		return err == nil && s.Chain.Time > before.Time+1
	})
	n.must("intent", "pay", "1", "TUSD", payeeOf("good").String(), "--yes", "--wait=settled")
	if !listed() || deposit.Height == 0 || deposit.Time != before.Time {
		t.Errorf("got the time %d in height %d, want %d in a height", deposit.Time, deposit.Height, before.Time)
	}
}
