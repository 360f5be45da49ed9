//go:build compat

package compat

import (
	"crypto/sha256"
	"fmt"
	"net/url"
	"os"
	"strings"
	"testing"
)

// An outbox is a client's store of payments. Its key is in outboxes/NAME.json.
type outbox struct {
	Name string `json:"name"`
	// Language is empty for the outbox of the commands.
	Language string `json:"language,omitempty"`
	// Store is a path within the fixture, or empty for PostgreSQL.
	Store string `json:"store,omitempty"`
	// IsKilled reports whether each process that wrote to the store was killed before it could close the store.
	IsKilled bool      `json:"is_killed,omitempty"`
	Payments []payment `json:"payments"`
}

// A payment is a call that a program has made. No two of an outbox have the same amount.
type payment struct {
	Reference string  `json:"reference"`
	To        string  `json:"to"`
	Amount    int     `json:"amount"`
	Outcome   outcome `json:"outcome"`
	ID        string  `json:"id"`
}

// An outcome is what the caller of a payment was told.
type outcome string

const (
	paid      outcome = "paid"
	refused   outcome = "refused"
	uncertain outcome = "uncertain" // It never reached the node.
)

// dumpName is the fixture's dump of the database that has two outboxes and a payer's purchases.
const dumpName = "outboxes/postgres.sql"

func (o outbox) key() string { return "outboxes/" + o.Name + ".json" }

// job returns the job of a program that makes a payment through a node.
func (f *fixture) job(o outbox, node, database string, p payment) job {
	j := job{Node: node, Network: f.path("net/network.json"), Key: f.path(o.key()), Store: f.path(o.Store)}
	j.To = p.To
	j.Amount = fmt.Sprint(p.Amount)
	j.Reference = p.Reference

	if o.Store == "" {
		j.Store = database
	}

	return j
}

// pay makes a payment with a tree's client or command, and returns its id.
func (f *fixture) pay(t *testing.T, tr tree, o outbox, j job) (string, error) {
	t.Helper()

	if o.Language != "" {
		return output(program(t.Context(), t, tr, o.Language, "outbox", j))
	}

	line := "intent pay " + j.Amount + " TUSD " + j.To + " --yes --json --key " + o.key() + " --node " + j.Node + wallet
	if j.Reference != "" {
		line += " --reference " + j.Reference
	}

	out, err := output(command(t.Context(), f.dir, tr.binary(), strings.Fields(line)...))
	if err != nil {
		return "", err
	}

	return fmt.Sprint(decode(t, out).(map[string]any)["id"]), nil
}

// storeOutboxes lets each client of a release store a payment with each outcome.
func (f *fixture) storeOutboxes(t *testing.T, release tree, net *process, database string) {
	must(t, os.Mkdir(f.path("outboxes"), 0o700))

	list := []outbox{
		{Name: "go", Language: goLanguage, Store: "outboxes/go"},
		{Name: "js", Language: javaScript, Store: "outboxes/js"},
		{Name: "js-killed", Language: javaScript, Store: "outboxes/js-killed", IsKilled: true},
		{Name: "python", Language: python, Store: "outboxes/python.db"},
		{Name: "command"},
		{Name: "js-postgres", Language: javaScript},
		{Name: "python-postgres", Language: python},
	}

	// A node refuses a payment to a wallet without an entry.
	stranger := f.field(t, release, "wallet new --key outboxes/stranger.json", "wallet")
	payees := map[outcome]string{paid: f.address(t, release, "payee"), refused: stranger}
	payees[uncertain] = payees[paid]

	for _, o := range list {
		address := f.newWallet(t, release, "outboxes/"+o.Name)
		net.await(t, "/api/wallets/"+address, funded)

		if o.Language == "" {
			o.Store = "net/you/outbox/" + f.network(t).Intents().Hash.String() + "/" + address
		}

		for _, result := range []outcome{paid, refused, uncertain} {
			p := payment{Reference: o.Name + "-" + string(result), To: payees[result], Outcome: result}
			p.Amount = len(o.Payments) + 1
			p.ID = f.storePayment(t, release, o, net, database, p)
			o.Payments = append(o.Payments, p)
		}

		f.Outboxes = append(f.Outboxes, o)
	}

	// From now on, a refused payment that is sent again would settle.
	f.paradox(t, release, "wallet open "+stranger+" TUSD --yes"+wallet)
}

// storePayment brings a payment to its outcome, and returns its id.
func (f *fixture) storePayment(t *testing.T, release tree, o outbox, net *process, database string, p payment) string {
	fr := f.front(t, net.api, map[outcome]mode{paid: forwarding, refused: forwarding, uncertain: losing}[p.Outcome])

	// A killed program always fails, so its output shows whether it has paid.
	pay := func(node string) {
		j := f.job(o, node, database, p)
		j.Crash = o.IsKilled

		if id, err := f.pay(t, release, o, j); (err == nil || o.IsKilled && id != "") != (p.Outcome == paid) {
			t.Fatalf("%s: got the error %v, want a payment that is %s", o.Name, err, p.Outcome)
		}
	}

	pay(fr.url)

	for id, signed := range fr.submitted {
		if signed.Amount != uint64(p.Amount)*unit {
			continue // A client may send an earlier call's payment along.
		}

		if p.Outcome == paid {
			net.await(t, "/api/intents/"+id, settled)

			pay(net.api) // The repeat lets the outbox keep the receipt.
		}

		return id
	}

	t.Fatalf("%s: got no submission of %+v, want one", o.Name, p)

	return ""
}

// newDatabase runs a file of SQL in a new database of .ci/postgres, and returns its URL.
func newDatabase(t *testing.T, file string) string {
	t.Helper()

	server, err := url.Parse(os.Getenv("PARADOX_TEST_POSTGRES"))
	if err != nil || server.Host == "" {
		t.Fatal("got no PARADOX_TEST_POSTGRES, want to run under .ci/postgres, as `make compat` does")
	}

	name := fmt.Sprintf("compat_%x", sha256.Sum224([]byte(t.Name()+file)))
	run(t, ".", "psql", "--no-psqlrc", "--command", "CREATE DATABASE "+name, server.String())

	server.Path = "/" + name
	run(t, ".", "psql", "--no-psqlrc", "--set", "ON_ERROR_STOP=1", "--file", file, server.String())

	return server.String()
}

// storeSales lets an x402 payer in each language crash after its seller has stored the answer.
func (f *fixture) storeSales(t *testing.T, release tree, net *process) {
	f.Sales = map[string]string{}
	f.SellerHost = "seller.test"

	for _, language := range []string{javaScript, python} {
		must(t, os.MkdirAll(f.path("x402/"+language), 0o700))
		net.await(t, "/api/wallets/"+f.newWallet(t, release, "x402/"+language), funded)

		j := f.saleJob(t, release, language, net.api)
		j.Crash = true

		id, err := output(program(t.Context(), t, release, language, "sale", j))
		must(t, err)
		net.await(t, "/api/intents/"+id, settled)

		f.Sales[language] = id
	}
}

func (f *fixture) saleJob(t *testing.T, tr tree, language, node string) job {
	store := f.path("x402/" + language)

	return job{
		Node: node, Network: f.path("net/network.json"), Key: store + ".json", Store: store,
		To: f.address(t, tr, "payee"), Host: f.SellerHost,
	}
}
