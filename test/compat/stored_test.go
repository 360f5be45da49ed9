//go:build compat

package compat

import (
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/akash"
)

// movedMember is the home that has only its settings, and whose keys and state are in member2.move.
const movedMember = "net/nodes/member2"

func TestStoredDataOpenAndContinue(t *testing.T) {
	t.Parallel()

	records, err := filepath.Glob(filepath.Join("testdata", "*", recordName))
	if len(records) == 0 {
		t.Fatalf("got no frozen folder, want one for each format: %v", err)
	}

	for _, record := range records {
		folder := filepath.Dir(record)

		t.Run(filepath.Base(folder), func(t *testing.T) {
			t.Parallel()

			f := thaw(t, folder)
			if f.Online == nil {
				f.openVersion1(t, checkout(t))
				return
			}

			f.open(t, checkout(t))
		})
	}
}

// openVersion1 verifies the receipts of a network of version 1, whose homes do not run.
func (f *fixture) openVersion1(t *testing.T, current tree) {
	f.compare(t, current, f.Offline)

	must(t, os.Chmod(f.path(member), 0o700))

	_, err := output(command(t.Context(), f.dir, current.binary(), "run", "--home", member))
	if err == nil || !strings.Contains(err.Error(), "version is 1") {
		t.Errorf("running a home: got %v, want an error that names the version", err)
	}
}

// open opens everything that store has made, and continues its network.
func (f *fixture) open(t *testing.T, current tree) {
	f.openFiles(t, current)
	f.openDeployment(t)
	f.openMovedMember(t, current)

	database := ""
	if f.has(dumpName) {
		database = newDatabase(t, f.path(dumpName))
	}

	net := startNetwork(t, current, f.dir, "--intents 0")
	f.compare(t, current, f.onlineToday(t))
	f.openSales(t, current, net)
	f.openPurchases(t, current, net, database)
	f.openAgent(t, current, net)
	f.openBudget(t, current, net)
	f.openSubscriptions(t, current, net, database)
	f.openOutboxes(t, current, net, database)
	f.openUnfinished(t, current, net)

	// Both members must vote for this payment, so the one that has moved does.
	last := f.field(t, current, "intent pay 5 TUSD shop --yes --wait settled"+wallet, "id")
	f.paradox(t, current, "receipt verify "+last+wallet)
	f.paradox(t, current, "intent show "+last+" --wait settled --home net/nodes/observer1")

	if f.has("net/you/peers.json") {
		f.paradox(t, current, "intent show "+last+" --wait settled --node peers"+wallet)
	}

	f.startFromSnapshot(t, current, last)
	net.stop(t)
}

// onlineToday returns the answers that need a network. A home forgets its bids a day after they expire, so the line
// that lists frozen ones names their files.
func (f *fixture) onlineToday(t *testing.T) []exchange {
	bids, err := fs.Glob(os.DirFS(f.dir), "net/you/outbox/*/*/bids/*.bid")
	must(t, err)

	list := slices.Clone(f.Online)
	for i, e := range list {
		if !f.isLive && strings.HasPrefix(e.Line, "bid show ") {
			list[i].Line += " " + strings.Join(bids, " ")
		}
	}

	return list
}

// openFiles opens the files that need no running network.
func (f *fixture) openFiles(t *testing.T, current tree) {
	f.paradox(t, current, "move in member2.move --home "+movedMember+passphrase)
	f.compare(t, current, f.Offline)

	f.paradox(t, current, "keys restore backup.age --home restored"+passphrase)

	restored := f.ask(t, current, "keys show --home "+member)
	restored[0].Line = "keys show --home restored"
	f.compare(t, current, restored)

	if f.Stock == "" {
		return
	}

	if got := f.readStock(t, current); got != f.Stock {
		t.Errorf("stock.csv: got %q, want %q", got, f.Stock)
	}
}

func (f *fixture) readStock(t *testing.T, tr tree) string {
	out, err := output(program(t.Context(), t, tr, javaScript, "stock", job{Store: f.path("stock.csv")}))
	must(t, err)

	return out
}

// openDeployment checks that no field of an Akash record is lost in reading it.
func (f *fixture) openDeployment(t *testing.T) {
	if !f.has("cloud") {
		return
	}

	state, err := akash.LoadState(f.path("cloud"))
	must(t, err)

	got, err := json.Marshal(state)
	must(t, err)

	want, err := os.ReadFile(filepath.Join(f.path("cloud"), akash.StateFile))
	must(t, err)

	for _, d := range differences(akash.StateFile+" ", decode(t, string(got)), decode(t, string(want))) {
		t.Error(d)
	}
}

// startFromSnapshot starts a new node from the release's snapshot and catalogue, and waits until it has settled an
// intent.
func (f *fixture) startFromSnapshot(t *testing.T, current tree, id string) {
	f.paradox(t, current, "init --network net/network.json --home joined")
	f.paradox(t, current, "snapshot import snapshot --home joined")

	var flags []string
	if f.has("site") {
		flags = []string{"--api-catalogues", f.path("site")}
	}

	node := startNode(t, current, f.dir, "joined", flags...)
	node.await(t, "/api/intents/"+id, settled)

	if f.has("site") {
		node.await(t, "/api/cards?item="+f.address(t, current, "net/you/wallet")+"/cup-1", `"name":"Cup"`)
	}

	node.stop(t)
}
