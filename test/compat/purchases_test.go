//go:build compat

package compat

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

// A purchase is a call by x402 with a reference. Its payer's key is Payer.json, and its stores are in Payer.
type purchase struct {
	Payer      string `json:"payer"`
	Language   string `json:"language"`
	InPostgres bool   `json:"in_postgres,omitempty"`
	Metered    bool   `json:"metered,omitempty"`

	Reference string `json:"reference"`
	ID        string `json:"id"`
}

// The references of each payer. The answer of lost has not arrived, so its purchase is stored as open.
const (
	received = "received"
	lost     = "lost"
)

func (f *fixture) purchaseJob(t *testing.T, tr tree, p purchase, node, database string) job {
	j := f.saleJob(t, tr, p.Language, node)
	j.Store = f.path(p.Payer)
	j.Key = j.Store + ".json"
	j.Reference = p.Reference
	j.Metered = p.Metered

	if p.InPostgres {
		j.Database = database
	}

	return j
}

// storePurchases lets each kind of purchase store keep a paid purchase and an open one.
func (f *fixture) storePurchases(t *testing.T, release tree, net *process, database string) {
	for _, p := range []purchase{
		{Payer: "x402/metered-js", Language: javaScript, Metered: true},
		{Payer: "x402/metered-python", Language: python, Metered: true},
		{Payer: "x402/postgres", Language: javaScript, InPostgres: true},
	} {
		must(t, os.Mkdir(f.path(p.Payer), 0o700))
		net.await(t, "/api/wallets/"+f.newWallet(t, release, p.Payer), funded)

		for _, p.Reference = range []string{received, lost} {
			j := f.purchaseJob(t, release, p, net.api, database)
			j.Crash = p.Reference == lost

			out, err := output(program(t.Context(), t, release, p.Language, "sale", j))
			must(t, err)

			words := strings.Fields(out)
			p.ID = words[len(words)-1]
			net.await(t, "/api/intents/"+p.ID, settled)

			f.Purchases = append(f.Purchases, p)
		}
	}
}

// openPurchases repeats each purchase, which must get its stored answer for its stored payment.
func (f *fixture) openPurchases(t *testing.T, current tree, net *process, database string) {
	for _, p := range f.Purchases {
		j := f.purchaseJob(t, current, p, f.front(t, net.api, rewinding).url, database)
		j.Clock = f.Time

		price := unit / 2
		if p.Metered {
			price /= 2
		}

		want := []string{"stored", fmt.Sprintf("paid %d %s", price, p.ID)}

		out, err := output(program(t.Context(), t, current, p.Language, "sale", j))
		if got := lines(out); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s, repeating %s: got %q, %v, want %q", p.Payer, p.Reference, got, err, want)
		}
	}
}

func (f *fixture) agentJob(t *testing.T, tr tree, node string) job {
	return job{
		Node: node, Network: f.path("net/network.json"), Key: f.path("agent/key.json"), Store: f.path("agent"),
		To: f.address(t, tr, "payee"), Wallet: f.address(t, tr, "agent/owner"),
	}
}

// storeAgent leaves an unreceived and an open purchase in the journal of an agent's wallet. It then revokes the
// session, so that the journal opens in the same way on every later day.
func (f *fixture) storeAgent(t *testing.T, release tree, net *process) {
	const asOwner = " --yes --wait settled --key agent/owner.json" + wallet

	must(t, os.Mkdir(f.path("agent"), 0o700))
	net.await(t, "/api/wallets/"+f.newWallet(t, release, "agent/owner"), funded)

	key := f.field(t, release, "wallet new --key agent/key.json", "wallet")
	f.paradox(t, release, "session open "+key+" 5 TUSD --action pay,cancel"+asOwner)

	j := f.agentJob(t, release, net.api)
	j.Crash = true

	out, err := output(program(t.Context(), t, release, javaScript, "agent", j))
	must(t, err)

	f.Agent = lines(out)
	for _, id := range f.Agent {
		net.await(t, "/api/intents/"+id, settled)
	}

	f.paradox(t, release, "session revoke "+key+asOwner)
}

// openAgent repeats the agent's two calls, which must lead to the stored answers for the stored payments.
func (f *fixture) openAgent(t *testing.T, current tree, net *process) {
	if f.Agent == nil {
		return
	}

	j := f.agentJob(t, current, f.front(t, net.api, rewinding).url)
	j.Clock = f.Time
	want := []string{"stored unreceived " + f.Agent[0], "stored open " + f.Agent[1]}

	out, err := output(program(t.Context(), t, current, javaScript, "agent", j))
	if got := lines(out); err != nil || !slices.Equal(got, want) {
		t.Errorf("the agent's wallet: got %q, %v, want %q", got, err, want)
	}
}
