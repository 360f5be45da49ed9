package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/localnet"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
)

// newFundedCounter returns a counter whose wallet has SOL and 100 TUSD outside the vault.
func newFundedCounter(t *testing.T) *counter {
	t.Helper()
	t.Parallel()

	c := newCounter(t)
	c.found()
	c.tokens(100e6)
	c.lamports()

	return c
}

func proxyOf(t testing.TB, target string, f rpctest.Faults) *rpctest.Proxy {
	t.Helper()

	p, err := rpctest.Start(target)
	if err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { _ = p.Close() })
	p.Set(f)

	return p
}

// wantAccount checks what the cluster has of the wallet, in whole tokens.
func (c *counter) wantAccount(inside, requested uint64) {
	c.t.Helper()
	c.net.SetFaults(localnet.Faults{})

	a, err := c.client.Account(c.t.Context(), c.me, c.file.Mints[0].Mint)
	c.good(err)

	if a.Entry.Available != inside*1e6 || a.Entry.Requested != requested*1e6 || len(a.Others) > 0 {
		c.t.Errorf("got %+v, want one entry with %d TUSD, of which %d are requested", a, inside, requested)
	}
}

// Each command meets another lag, so it can see less than the one before it did.
func TestCommandsDoWhatTheyReportAtADrawnLagOfAccounts(t *testing.T) {
	t.Parallel()

	for seed := range testseed.Range(t, 0, 2) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			testseed.ReplayOnFailure(t, seed)

			c := newFundedCounter(t)
			dice := rand.New(rand.NewPCG(seed, 0))

			for _, step := range []struct {
				command, says     string
				inside, requested uint64
			}{
				{"deposit 50 TUSD", "deposited 50 TUSD into entry 1", 50, 0},
				{"withdraw 10 TUSD", "withdrew 10 TUSD", 40, 0},
				{"request 10 TUSD", "requested 10 TUSD", 40, 10},
				{"cancel TUSD", "cancelled the request of 10 TUSD", 40, 0},
				{"request 10 TUSD", "requested 10 TUSD", 40, 10},
				{"withdraw TUSD --wait", "withdrew 10 TUSD", 30, 0},
				{"close TUSD --wait", "closed entry 1", 0, 0},
				{"deposit 5 TUSD", "deposited 5 TUSD into entry 2", 5, 0},
			} {
				c.net.SetFaults(localnet.Faults{StaleAccounts: 30 + dice.Uint64N(120)})
				c.wallet(0, step.says, strings.Fields(step.command+" -y")...)
				c.wantAccount(step.inside, step.requested)
			}
		})
	}
}

func TestARequestThatAnotherHomeHasTakenIsMadeAgain(t *testing.T) {
	c := newFundedCounter(t)
	c.wallet(0, "", "deposit", "50", "TUSD", "-y")
	c.wallet(0, "", "request", "10", "TUSD", "-y")

	other := proxyOf(t, c.net.URL(), rpctest.Faults{}) // Another endpoint has notes of its own.
	c.wallet(0, "withdrew 10 TUSD", "withdraw", "TUSD", "--wait", "-y", "--rpc", other.URL())

	c.net.SetFaults(localnet.Faults{Stale: 150})
	c.wallet(0, "transaction ", "request", "10", "TUSD", "-y")
	c.wantAccount(40, 10)
}

// failingAfter returns an endpoint that fails some reads once it has shown so many transactions as landed.
func (c *counter) failingAfter(transactions int32, reads int32) string {
	var sends, landed, failed atomic.Int32

	return proxyOf(c.t, c.net.URL(), rpctest.Faults{Rewrite: func(method string, answer []byte) []byte {
		switch {
		case landed.Load() >= transactions && failed.Add(1) <= reads:
			return nil
		case method == "sendTransaction":
			sends.Add(1)
		case bytes.Contains(answer, []byte(`Status":"confirmed"`)), bytes.Contains(answer, []byte(`Status":"finalized"`)):
			landed.Store(sends.Load())
		}

		return answer
	}}).URL()
}

func TestNoReadFailsACommandWhoseLastStepHasLanded(t *testing.T) {
	t.Parallel()

	const all = 1 << 30

	for name, step := range map[string]struct {
		command             string
		transactions, reads int32
		amount              string
	}{
		"a withdrawal loses one answer": {"withdraw 10 TUSD", 2, 1, "10000000"},
		"a withdrawal loses all":        {"withdraw 10 TUSD", 2, all, ""},
		"a request":                     {"request 10 TUSD", 1, all, "10000000"},
		"the request of a closing":      {"close TUSD", 1, all, ""},
		"an opening":                    {"open " + seeded('b').PublicKey().String() + " TUSD", 1, all, ""},
	} {
		t.Run(name, func(t *testing.T) {
			c := newFundedCounter(t)
			c.wallet(0, "", "deposit", "50", "TUSD", "-y")

			var got transferView

			args := append(strings.Fields(step.command), "-y", "--json", "--rpc", c.failingAfter(step.transactions, step.reads))
			c.good(json.Unmarshal([]byte(c.wallet(0, "", args...)), &got))

			if got.Amount != step.amount || len(got.Transactions) != int(step.transactions) {
				t.Errorf("got %+v, want the amount %q and %d transactions", got, step.amount, step.transactions)
			}
		})
	}
}

func TestACommandWithAStepLeftSaysWhatHasLanded(t *testing.T) {
	c := newFundedCounter(t)

	c.wallet(3, "(open entry)", "deposit", "50", "TUSD", "-y", "--rpc", c.failingAfter(1, 1<<30))
	c.wallet(0, "deposited 50 TUSD into entry 1", "deposit", "50", "TUSD", "-y")
	c.wallet(3, "(request withdrawal)", "withdraw", "10", "TUSD", "-y", "--rpc", c.failingAfter(1, 1<<30))
	c.wantAccount(50, 10)
}

func (n *payingNetwork) testPayoutAtALaggingEndpoint(t *testing.T) {
	cluster := n.clusterWallet(t)
	mint := n.file.Mints[0].Mint
	payees := map[intent.Key]int{}

	var rows []string

	for i := range 10 {
		payee := payeeOf(fmt.Sprint("lagging ", i))
		payees[payee] = 0
		rows = append(rows, fmt.Sprintf("%s,1,lagging-%d", payee, i))
	}

	proxy := proxyOf(t, n.file.RPC[0], rpctest.Faults{AccountLag: time.Second})
	n.says(t, 0, []string{"10 paid"}, "payout", n.sheet("lagging.csv", rows...), "--yes", "--rpc", proxy.URL())

	entries, err := cluster.Entries(t.Context(), mint)
	n.good(err)

	for _, e := range entries {
		if seen, ok := payees[e.Owner]; ok {
			payees[e.Owner] = seen + 1
		}
	}

	for payee, got := range payees {
		if got != 1 {
			t.Errorf("%s: got %d entries, want 1", payee, got)
		}
	}
}
