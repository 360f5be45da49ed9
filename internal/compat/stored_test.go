//go:build compat

package compat

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A fixture is what a release has stored in a directory, and what it said about it. It is made anew for
// each run, because pending intents expire within an hour.
type fixture struct {
	dir     string
	payee   string
	settled string // settled is the id of a payment that the release has settled, in batch.
	batch   string
	pending string // pending is the id of a payment that waits for a deposit.

	outboxes map[string]string // outboxes has, by language, the id of the payment in a client's outbox.
	online   map[string]string // online has the release's answers by command line, while its network ran.
	offline  map[string]string // offline has those for which no network ran.
}

const (
	member     = "net/nodes/member1"
	wallet     = " --home net/you"
	passphrase = " --passphrase-file passphrase"

	// waitsForFunds is in the status of an uncovered payment once the node has tried to select it.
	waitsForFunds = `"next":"funds"`
)

func TestStoredDataOpenAndContinue(t *testing.T) {
	t.Parallel()

	eachRelease(t, func(t *testing.T, release, current tree) {
		f := store(t, release)
		f.openFiles(t, current)

		net := startNetwork(t, current, f.dir, "--intents 0")
		net.await(t, "/api/intents/"+f.pending, waitsForFunds)
		f.compare(t, current, f.online)
		for language, want := range f.outboxes {
			for _, client := range []tree{current, release} {
				if got := f.payOnce(t, client, language, net.api); got != want {
					t.Errorf("the %s outbox, opened by %s: got intent %s, want %s", language, client.name, got, want)
				}
			}
		}

		// The release's wallet and its network's old homes go on with the nodes of the checkout.
		f.paradox(t, release, "wallet deposit 100 TUSD --yes"+wallet)
		f.paradox(t, release, "intent show "+f.pending+" --wait settled"+wallet)
		last := f.field(t, current, "intent pay 2 TUSD "+f.payee+" --yes --wait settled"+wallet, "id")
		f.paradox(t, release, "receipt verify "+last+wallet)
		f.startFromSnapshot(t, current, last)
		net.stop(t)

		if strings.Contains(f.paradox(t, release, "testnet up --help"), "--window") {
			t.Run("window", func(t *testing.T) { continueWindow(t, release, current) })
		}
	})
}

// store lets a release found a network, use it, stop it, and write every kind of file that users keep.
func store(t *testing.T, release tree) *fixture {
	f := &fixture{dir: t.TempDir(), outboxes: map[string]string{}}
	net := startNetwork(t, release, f.dir, "--members 2 --observers 1 --intents 30")

	f.payee = f.paradox(t, release, "wallet address --key net/wallets/fees.json")
	for _, name := range []string{"net/you/wallet", "Go", "JavaScript"} {
		f.newWallet(t, release, name)
	}

	pay := "intent pay %d TUSD " + f.payee + " --yes" + wallet
	f.settled = f.field(t, release, fmt.Sprintf(pay, 1)+" --wait settled", "id")
	f.batch = f.field(t, release, "intent show "+f.settled+wallet, "batch")
	for _, language := range []string{"Go", "JavaScript"} {
		f.outboxes[language] = f.payOnce(t, release, language, net.api)
		f.paradox(t, release, "intent show "+f.outboxes[language]+" --wait settled"+wallet)
	}
	f.pending = f.field(t, release, fmt.Sprintf(pay, 100), "id")
	net.await(t, "/api/intents/"+f.pending, waitsForFunds)

	f.write(t, "receipt.json", net.await(t, "/api/intents/"+f.settled, `"state":"settled"`))
	f.paradox(t, release, "batch export --out batch.car "+f.batch+wallet)
	f.paradox(t, release, "contacts add fees "+f.payee+wallet)
	f.online = f.ask(t, release,
		"intent show "+f.settled+wallet, "intent show "+f.pending+wallet, "intent list"+wallet,
		"history"+wallet, "history "+f.payee+wallet, "statement"+wallet, "wallet balance"+wallet,
		"batch show "+f.batch+wallet, "asks"+wallet, "network members"+wallet,
		"batch show "+f.batch+" --home net/nodes/member2", "batch show "+f.batch+" --home net/nodes/observer1")
	net.stop(t)

	f.storeFiles(t, release)
	return f
}

// newWallet makes the key file name.json, deposits 50 TUSD for it, and returns its address.
func (f *fixture) newWallet(t *testing.T, release tree, name string) string {
	t.Helper()
	key := " --key " + name + ".json" + wallet
	address := f.field(t, release, "wallet new"+key, "wallet")
	f.paradox(t, release, "testnet fund --home net "+address)
	f.paradox(t, release, "wallet deposit 50 TUSD --yes"+key)
	return address
}

// storeFiles writes what needs no running network.
func (f *fixture) storeFiles(t *testing.T, release tree) {
	f.write(t, "passphrase", "a passphrase of a test\n")
	f.write(t, "backup.age", f.paradox(t, release, "keys backup --seal passphrase --home "+member)+"\n")
	f.paradox(t, release, "snapshot export snapshot --home "+member)
	f.paradox(t, release, "wallet new --key sealed.json")
	f.paradox(t, release, "keys seal sealed.json"+passphrase)

	f.offline = f.ask(t, release,
		"network show net/network.json", "keys show --home "+member, "contacts list"+wallet,
		"wallet address --key sealed.json"+passphrase,
		"receipt verify receipt.json --network net/network.json",
		"receipt verify batch.car --network net/network.json")
}

// openFiles opens the files that need no running network.
func (f *fixture) openFiles(t *testing.T, current tree) {
	f.compare(t, current, f.offline)

	f.paradox(t, current, "keys restore backup.age --home restored"+passphrase)
	f.compare(t, current, map[string]string{"keys show --home restored": f.offline["keys show --home "+member]})
}

// startFromSnapshot starts a new node from the release's snapshot, and waits until it has settled an intent.
func (f *fixture) startFromSnapshot(t *testing.T, current tree, id string) {
	f.paradox(t, current, "init --network net/network.json --home joined")
	f.paradox(t, current, "snapshot import snapshot --home joined")

	node := startNode(t, current, f.dir, "joined")
	node.await(t, "/api/intents/"+id, `"state":"settled"`)
	node.stop(t)
}

// payOnce runs a user's program against the client of a tree, and returns the id of its payment.
func (f *fixture) payOnce(t *testing.T, client tree, language, node string) string {
	t.Helper()
	in := func(name string) string { return filepath.Join(f.dir, name) }
	args := []string{node, in("net/network.json"), in(language + ".json"), f.payee, in(language + ".outbox")}

	if language == "Go" {
		source, err := filepath.Abs("testdata/outbox/main.go")
		must(t, err)
		return client.runGo(t, "run", append([]string{source}, args...)...)
	}

	source, err := os.ReadFile("testdata/outbox.mjs")
	must(t, err)
	args = append([]string{"--input-type=module", "--eval", string(source)}, args...)
	return run(t, client.path("clients", "js"), "node", args...)
}

// paradox runs a command line of a tree's binary in the fixture's directory.
func (f *fixture) paradox(t *testing.T, tr tree, line string) string {
	t.Helper()
	return run(t, f.dir, tr.binary(), strings.Fields(line)...)
}

func (f *fixture) write(t *testing.T, name, text string) {
	t.Helper()
	must(t, os.WriteFile(filepath.Join(f.dir, name), []byte(text), 0o600))
}
