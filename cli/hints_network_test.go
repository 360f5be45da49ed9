package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

// A hintedWallet is a wallet of a network, whose commands name their home and key by flags.
type hintedWallet struct {
	*testing.T

	net     *payingNetwork
	key     string
	address intent.Key
}

func newHintedWallet(t *testing.T, n *payingNetwork) *hintedWallet {
	t.Helper()

	w := &hintedWallet{T: t, net: n, key: filepath.Join(t.TempDir(), "my key.json")}

	var made struct{ Wallet intent.Key }

	must(t, json.Unmarshal([]byte(w.does(exitOK, "", "wallet", "new", "--json")), &made))
	w.address = made.Wallet
	n.must("testnet", "fund", w.address.String(), "--home", filepath.Dir(n.home))

	return w
}

// types runs a command at a terminal whose user agrees. Its environment names no home.
func (w *hintedWallet) types(args ...string) (code int, said string) {
	var out strings.Builder

	a := &app{in: strings.NewReader("y\ny\n"), out: &out, err: &out, userDir: w.TempDir(), now: time.Now}
	a.readSecret = func(string) (string, error) { return "", nil }

	ctx, cancel := context.WithTimeout(w.Context(), patience)
	defer cancel()

	code = execute(ctx, a, args)

	return code, out.String()
}

func (w *hintedWallet) own(args ...string) []string {
	return slices.Concat(args, []string{"--home", w.net.home, "--key", w.key})
}

func (w *hintedWallet) does(want int, says string, args ...string) string {
	w.Helper()

	code, said := w.types(w.own(args...)...)
	if code != want || !strings.Contains(said, says) {
		w.Fatalf("paradox %q: got exit %d and %q, want exit %d and %q", args, code, said, want, says)
	}

	return said
}

func (w *hintedWallet) deposit(amount string) {
	before := w.net.balance(w.address)
	w.does(exitOK, "", "deposit", amount, "TUSD")
	w.net.await("the deposit is counted", func() bool { return w.net.balance(w.address) > before })
}

func (w *hintedWallet) awaitRequest(amount uint64) {
	w.net.await("the request is counted", func() bool {
		has, err := w.net.node.Wallet(w.Context(), w.address)
		return err == nil && has.Entries[0].Requested == amount
	})
}

// paidTo returns the whole TUSD by which a payee's balance has grown, once the wallet has nothing pending.
func (w *hintedWallet) paidTo(payee *hintedWallet, before uint64) uint64 {
	w.net.awaitQuiet(w.address)
	return (w.net.balance(payee.address) - before) / 1e6
}

// faultUntilHealed returns a node that has a fault of the table until heal is called.
func faultUntilHealed(n *payingNetwork, fault string) (address string, heal func()) {
	var isHealed atomic.Bool

	target, err := url.Parse(n.withFault(fault))
	n.good(err)

	broken := httputil.NewSingleHostReverseProxy(target)
	broken.ErrorHandler = func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) }

	address = n.proxyOf(func(*http.Request) bool { return !isHealed.Load() },
		func(w http.ResponseWriter, r *http.Request, _ http.Handler) { broken.ServeHTTP(w, r) })

	return address, func() { isHealed.Store(true) }
}

func TestThePrintedCommandsOfPayPayAtMostOnce(t *testing.T) {
	t.Parallel()

	n := newPayingNetwork(t)
	payer := newHintedWallet(t, n)
	payee := newHintedWallet(t, n)

	// follow runs a payment of 1 TUSD that fails. It then runs each printed command twice, as an unsure user would.
	follow := func(says string, heal func(), want uint64, flags ...string) {
		t.Helper()

		before := n.balance(payee.address)
		pay := payer.own(slices.Concat([]string{"pay", "1", "TUSD", payee.address.String(), "--yes"}, flags)...)

		code, said := payer.types(pay...)
		commands := printedCommands(t, said)

		if code == exitOK || !strings.Contains(said, says) || len(commands) == 0 {
			t.Fatalf("got exit %d and %q, want an error with %q and a command", code, said, says)
		}

		heal()

		for _, command := range commands {
			for range 2 {
				_, answer := payer.types(command...)
				said += answer
			}
		}

		if got := payer.paidTo(payee, before); got != want {
			t.Errorf("after %q: got %d payments, want %d", said, got, want)
		}
	}

	payee.deposit("1")
	follow("deposit first", func() {}, 1, "--memo=no entry")

	payer.deposit("50")

	payee = newHintedWallet(t, n)
	follow("no_entry (to)", func() {}, 1, "--memo=it's new")

	for _, c := range []struct{ fault, says, reference string }{
		{"lose the answer", "may have", ""},
		{"lose the request", "may have", ""},
		{"answer 502", "502", ""},
		{"refuse as pool_full", "pool_full", ""},
		{"refuse as over_budget", "over_budget", ""},
		{"answer 502", "this very command is safe", "May's rent"},
	} {
		node, heal := faultUntilHealed(n, c.fault)
		follow(c.says, heal, 1, "--node", node, "--reference="+c.reference, "--memo="+cmp.Or(c.reference, c.fault))
	}

	// The first run has paid unseen, and the second stops at it.
	node, heal := faultUntilHealed(n, "lose the answer")
	payer.types(payer.own("pay", "1", "TUSD", payee.address.String(), "-y", "--node", node)...)
	n.awaitQuiet(payer.address)
	follow("an equal command", heal, 0, "--node", node)

	payer.does(exitOK, "", "wallet", "request", "all", "TUSD")
	payer.awaitRequest(n.balance(payer.address))
	follow("is requested for withdrawal", func() {}, 0, "--wait=settled", "--timeout=5s", "--memo=short")
}

func TestAReceiveOnlyEntrySignsNoNewDebit(t *testing.T) {
	t.Parallel()

	n := newPayingNetwork(t)
	w := newHintedWallet(t, n)
	other := n.treasury.String()
	w.deposit("10")

	paid := []string{"pay", "1", "TUSD", other, "--reference=before", "--wait=settled"}
	w.does(exitOK, "", paid...)
	w.does(exitOK, "", "intent", "issue", "sword", "--wait=settled")
	w.does(exitOK, "", "session", "open", other, "1", "TUSD", "--action=pay", "--wait=settled")
	n.must("intent", "issue", "shield", "--wait=settled", "--yes")

	var ask, own submitResult

	offer := n.must("intent", "ask", "shield", "1", "TUSD", "--yes", "--json")
	must(t, json.Unmarshal([]byte(offer), &ask))

	signed := filepath.Join(t.TempDir(), "signed.json")
	offline := w.does(exitOK, "", "pay", "2", "TUSD", other, "--offline", "--nonce=40", "--json", "--yes")
	must(t, os.WriteFile(signed, []byte(offline), 0o600))

	w.does(exitOK, "", "wallet", "receive-only", "TUSD")
	w.awaitRequest(vault.ReceiveOnly)

	const cause = "TUSD entry is receive-only, so it cannot pay"

	for _, args := range [][]string{
		{"pay", "25", "TUSD", other},
		{"pay", "1", "TUSD", other, "--nonce=30"},
		{"intent", "buy", ask.ID.String()},
		{"intent", "ask", "TUSD", "1", "GEM", "--quantity=1"},
		{"bid", "place", other + "/shield", "1", "TUSD"},
		{"payout", n.sheet("wages.csv", other+",3,wage")},
	} {
		w.does(exitFailed, cause, args...)
	}

	code, said := w.types("intent", "send", signed, "--home", n.home)
	if code != exitFailed || !strings.Contains(said, cause) {
		t.Errorf("intent send: got exit %d and %q, want exit 1 and %q", code, said, cause)
	}

	if has, err := n.node.Wallet(t.Context(), w.address); err != nil || len(has.Pending) > 0 {
		t.Errorf("got %+v and %v, want no pending intent", has, err)
	}

	w.does(exitOK, "is settled", paid...)
	w.does(exitOK, "", "session", "revoke", other, "--wait=settled")

	offer = w.does(exitOK, "", "intent", "ask", "sword", "1", "TUSD", "--json", "--yes")
	must(t, json.Unmarshal([]byte(offer), &own))
	w.does(exitOK, "", "intent", "cancel", own.ID.String(), "--wait=settled")
}
