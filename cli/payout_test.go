package cli

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// says runs a command, and checks its exit code and texts in what it says.
func (n *payingNetwork) says(t *testing.T, code int, texts []string, args ...string) {
	t.Helper()
	cmd := n.command(args...)
	out, _ := cmd.CombinedOutput() // the exit code is the error
	for _, text := range texts {
		if cmd.ProcessState.ExitCode() != code || !strings.Contains(string(out), text) {
			t.Fatalf("%s: got exit %d and\n%s\nwant exit %d and %q", args, cmd.ProcessState.ExitCode(), out, code, text)
		}
	}
}

func TestPayingAndBeingPaid(t *testing.T) {
	t.Parallel()

	n := newPayingNetwork(t)
	run := func(name string, test func(*testing.T)) {
		t.Run(name, func(t *testing.T) { n.t = t; test(t) })
	}
	run("a payout pays nothing while something is in the way", n.testObstacles)
	run("a payout that is killed pays each row once", n.testKilledPayout)
	run("a failed row is paid anew only on request", n.testFailedRow)
	run("a signed row is not sent again once its file speaks against it", n.testRowGivenUp)
	run("pay doubts an instalment of an unknown rest", n.testUnknownRest)
	run("contacts that cannot be read are a doubt", n.testDamagedContacts)
	run("a row beside an unnamed payment names the ways on", n.testRowBesideAnUnnamedPayment)
	run("an unnamed payment stops others until its command succeeds", n.testFailedContinuation)
	run("a payout from another home pays no row again", n.testOtherHome)
	run("a payout notices a run elsewhere before it signs", n.testRunElsewhere)
	run("a payout says that the history is incomplete", n.testIncompleteHistory)
	run("a home that made all payouts is not asked", n.testOwnHistoryPruned)
	run("a row that the deadline has cancelled leaves no doubt", n.testCancelledRowPruned)
	run("a listed payment needs its receipt", n.testFalselyListedPayment)
	run("a home is asked once about what it has not seen", n.testAskedOnce)
	run("a home remembers the payouts of another", n.testRememberedPayments)
	run("a home without a journal goes on paying", n.testHomeWithoutJournal)
	run("an address without key and entry is paid only on request", n.testOffCurve)
	run("whoever opens an entry is told that an exchange gets nothing", n.testExchangeWarning)
	run("a payout opens a stranger's entry only on request", n.testEntryOfAStranger)
	run("the vault's own accounts get nothing", n.testVaultAsPayee)
	run("a multisig's settings get nothing, and its vault is named", n.testSquadAsPayee)
	run("a lagging endpoint gets one opening for each payee", n.testPayoutAtALaggingEndpoint)
	run("a contact's lookalike is not paid, unless it is signed for", n.testLookalike)
	run("an export between a payment and its retry changes nothing", n.testExportBeforeRetry)
	run("a deposit keeps its date", n.testDepositDate)

	run("a row that waits for funds outlives its lifetime", n.testRenewal)
	run("the deadline cancels rows that another home has signed", n.testDeadlineElsewhere)
	run("another home signs the rest while uncovered rows wait", n.testRestElsewhere)
	run("a request waits for amount, mint and reference", n.testRequest)
	run("a signing program that fails is asked no further, and pays once", n.testSigningProgram)
}

func payeeOf(name any) intent.Key { return publicOf(keyOfName(fmt.Sprint("payee ", name))) }

func (n *payingNetwork) testObstacles(t *testing.T) {
	good := payeeOf("good")
	file := n.sheet("problems.csv", good.String()+",100,a", "bob,1,b", n.treasury.String()+",1,c",
		n.file.Mints[0].Mint.String()+",1,d")
	fee := formatAmount(intent.Fee(100e6, n.file.FeeBps), n.file.Mints[0])
	n.says(t, 2, []string{
		"total    100 TUSD in 1 row", "fees     " + fee, "0.00197664 SOL; new entries: 1", `line 3: "bob" is not a valid`,
		"columns  address, amount, reference", "pays     100 TUSD to " + good.String() + `, memo "a" (line 2)`,
		"line 4: it pays the wallet itself", "is a mint", "problems in 3 rows",
	}, "payout", file, "--dry-run")
	n.says(t, 2, []string{"--skip-problems"}, "payout", file, "--yes")

	n.says(t, 1, []string{"the wallet can spend 1000 TUSD\nhint: deposit"},
		"payout", n.sheet("much.csv", good.String()+",1000.000001,much"), "--yes")
	n.says(t, 2, []string{"pass --yes"}, "payout", file, "--skip-problems")
	n.says(t, 2, []string{"is the file that is paid"}, "payout", file, "--skip-problems", "--yes", "--result", file)
	if got := n.balance(n.treasury); got != 1000e6 {
		t.Fatalf("got a balance of %d, want all of the deposit", got)
	}

	n.says(t, 1, []string{"1 paid, 3 invalid"}, "payout", file, "--skip-problems", "--yes")
	earlier := []string{"100 TUSD to " + good.String(), "which is settled"}
	n.says(t, 2, append(earlier, "line 2: "+client.ErrReferenceConflict.Error()),
		"payout", n.sheet("changed.csv", good.String()+",101,a"), "--yes")
	n.says(t, 2, append(earlier, "has the same reference"),
		"payout", n.sheet("twice.csv", good.String()+",100,a", good.String()+",1,a"), "--yes")
}

func (n *payingNetwork) testKilledPayout(t *testing.T) {
	const payees, each = 20, 55 // more rows than a key has nonces at once
	var rows []string
	for k := range payees * each {
		rows = append(rows, fmt.Sprintf("%s,0.01,row %d", payeeOf(k%payees), k))
	}
	file := n.sheet("many.csv", rows...)

	// The first list reaches the node. The process is killed before it gets the answer or sends the others.
	arrived := make(chan struct{})
	var lists atomic.Int32
	node := n.proxy(func(_ http.ResponseWriter, r *http.Request, forward http.Handler) {
		if forward.ServeHTTP(httptest.NewRecorder(), r); lists.Add(1) == 1 {
			close(arrived)
		}
		<-r.Context().Done()
	})

	n.must("payout", n.sheet("first.csv", rows[:payees]...), "--yes") // the node knows all payees after this
	first := begin(t, n.command("payout", file, "--yes", "--node", node))
	select {
	case <-arrived:
		n.good(first.cmd.Process.Kill())
	case <-first.done:
		t.Fatalf("it ended before it submitted anything:\n%s", first.said)
	}

	// It has signed as many rows as a key has nonces, and none of them may be on record as unsent.
	killed, err := os.ReadFile(filepath.Join(n.dir, "many.result.csv"))
	if got := strings.Count(string(killed), ",pending,"); err != nil || got != ledger.NonceWindow {
		t.Errorf("after the kill: got %d pending rows in the result, %v, want %d", got, err, ledger.NonceWindow)
	}

	n.says(t, 0, []string{"paid: 1100 of 1100", "1100 paid ("}, "payout", file, "--yes")
	n.says(t, 0, []string{"1100 were paid before"}, "payout", file)
	n.awaitQuiet(n.treasury)
	for k := range payees {
		if got := n.balance(payeeOf(k)); got != each*10_000 {
			t.Errorf("payee %d got %d base units, want %d", k, got, each*10_000)
		}
	}

	result, err := os.ReadFile(filepath.Join(n.dir, "many.result.csv"))
	if got := strings.Count(string(result), ",paid,bafkrei"); err != nil || got != len(rows) {
		t.Errorf("got %d paid rows in the result, %v, want %d", got, err, len(rows))
	}
}

func (n *payingNetwork) testFailedRow(t *testing.T) {
	payee := payeeOf("failed")
	n.must("payout", n.sheet("open.csv", payee.String()+",1,open"), "--yes")
	file := n.sheet("lost.csv", payee.String()+",2,lost")
	n.says(t, 3, []string{"1 pending", "run the same command again"},
		"payout", file, "--yes", "--timeout=1ms", "--node", n.withFault("lose the request"))

	// Another machine of the same wallet takes the nonce.
	next, err := n.node.Nonce(t.Context(), n.treasury, n.treasury)
	n.good(err)
	n.must("intent", "pay", "4", "TUSD", payee.String(), "--nonce", fmt.Sprint(next.Next), "--yes", "--wait=settled")

	n.says(t, 1, []string{"1 failed", "--retry-failed"}, "payout", file, "--yes")
	for range 2 {
		n.says(t, 0, []string{"1 paid"}, "payout", file, "--yes", "--retry-failed")
	}
	if got := n.balance(payee); got != 7e6 {
		t.Errorf("the payee got %d base units, want 7 TUSD", got)
	}
}

func (n *payingNetwork) testRequest(t *testing.T) {
	shop := payeeOf("shop")
	request, err := client.NewRequest(n.file.Intents(), shop, "20", "TUSD", "order 7")
	n.good(err)
	wrong := fmt.Sprintf("address,amount,reference,mint,memo\n%s,19.999999,w1,TUSD,order 7\n"+
		"%[1]s,20,w2,TUSD,order 70\n", shop)
	file := filepath.Join(n.dir, "wrong.csv")
	n.good(os.WriteFile(file, []byte(wrong), 0o600))
	n.must("payout", file, "--yes")

	gems := *request
	gems.Mint, gems.Amount = n.file.Mints[1].Mint, 1
	for _, r := range []*client.Request{request, &gems} {
		if got, err := n.node.FindPayment(t.Context(), n.file, r); got != nil || err != nil {
			t.Errorf("%+v: got %+v, %v, want no payment", r, got, err)
		}
	}

	n.must("intent", "pay", "20", "TUSD", shop.String(), "--memo=order 7", "--yes")
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	paid, err := n.node.AwaitPayment(ctx, n.file, request)
	if err != nil || paid.Intent.Amount != 20e6 {
		t.Fatalf("got %+v, %v, want the payment of 20 TUSD", paid, err)
	}

	// The hint of receipt verify names this output.
	n.good(os.WriteFile(file, []byte(n.must("intent", "show", paid.ID.String(), "--json")), 0o600))
	n.says(t, 0, []string{"the committee accepted this intent", "memo: order 7"}, "receipt", "verify", file)
}
