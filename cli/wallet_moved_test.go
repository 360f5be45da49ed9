package cli

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/networks"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// An emigrant is a home without a node, whose wallet has paid in a network that has a successor.
type emigrant struct {
	*payingNetwork

	bob company
	// next is the successor as the same home sees it, and nextFile the path of its network file.
	next     *payingNetwork
	nextFile string
	// unfinished is the reference of a command without one that has failed.
	unfinished string
}

func (e *emigrant) pay(amount, reference string, flags ...string) []string {
	args := []string{"pay", amount, "TUSD", e.bob.address.String(), "-y", "--reference", reference, "--memo", reference}

	return append(args, flags...)
}

// inNext returns a command with the flags for the successor.
func (e *emigrant) inNext(args ...string) []string {
	return slices.Concat(args, []string{"--network", e.next.node.Address(), "--hash", e.next.file.Hash().String()})
}

// payout returns the payout of 1 TUSD to Bob for each reference.
func (e *emigrant) payout(references ...string) []string {
	var rows []string
	for _, reference := range references {
		rows = append(rows, e.bob.address.String()+",1,"+reference)
	}

	return []string{"payout", e.sheet("rows.csv", rows...), "--mint=TUSD", "-y"}
}

// plan returns the plan of a round in which each row is a debt to Bob.
func (e *emigrant) plan(rows ...string) []string {
	text := "debtor,creditor,amount,reference\n"
	for _, row := range rows {
		debtor, rest, _ := strings.Cut(row, ",")
		text += debtor + "," + e.bob.address.String() + "," + rest + "\n"
	}

	path := filepath.Join(e.dir, "debts.csv")
	e.good(os.WriteFile(path, []byte(text), 0o600))

	return []string{"clearing", "plan", path, "--mint=TUSD", "--out", e.t.TempDir()}
}

// sheetOf runs a plan, and returns its only sheet.
func (e *emigrant) sheetOf(plan []string) string {
	e.must(plan...)

	sheets, err := filepath.Glob(filepath.Join(plan[len(plan)-1], "*"+e.treasury.String()[:8]+"*.csv"))
	e.good(err)

	at := slices.IndexFunc(sheets, func(path string) bool { return !strings.Contains(path, "statement") })
	if at < 0 {
		e.t.Fatalf("got the files %q, want the wallet's sheet", sheets)
	}

	return sheets[at]
}

func newEmigrant(t *testing.T) *emigrant {
	t.Helper()

	n := newPayingNetwork(t)
	e := &emigrant{payingNetwork: n, bob: n.company("bob")}
	p := &person{t: t, home: filepath.Dir(n.home)}
	n.fund("bob", map[intent.Key]uint64{e.bob.address: 1e6})

	var api string

	e.nextFile, api = p.succeed("successor")

	key, err := os.ReadFile(filepath.Join(n.home, "wallet.json"))
	n.good(err)

	n.home = filepath.Join(n.dir, "home")
	n.must("init", "--network", n.node.Address(), "--hash", n.file.Hash().String())
	n.must("config", "set", "api.listen", freeAddress(t))
	n.good(os.WriteFile(filepath.Join(n.home, "wallet.json"), key, 0o600))

	next := *n
	next.file, err = readNetwork(e.nextFile)
	n.good(err)

	next.node, err = client.New(api)
	n.good(err)
	t.Cleanup(next.node.Close)

	e.next = &next
	n.must("network", "successor", e.nextFile, "--url", next.node.Address()+"/network.json",
		"--home", filepath.Join(p.home, "nodes", n.file.Members[0].Name))

	return e
}

func TestAHomeKeepsItsReferencesInASuccessor(t *testing.T) {
	t.Parallel()

	e := newEmigrant(t)
	me := e.treasury.String()
	other := payeeOf("another debtor").String()

	e.must(e.pay("2", "INV-1001", "--wait=settled")...)
	e.must(e.payout("INV-2001", "INV-2002")...)

	sheet := e.sheetOf(e.plan(me + ",4,INV-3001"))
	e.must("payout", sheet, "-y")
	e.must(e.plan(other + ",5,INV-4001")...)

	lost := e.withFault("lose the answer")
	e.outputs(e.pay("1", "INV-1002", "--node", lost)...)
	_, said := e.outputs("pay", "7", "TUSD", e.bob.address.String(), "-y", "--node", lost)
	e.unfinished = namedReference(t, said)
	e.awaitQuiet(e.treasury)

	e.says(t, 0, []string{"successor succeeds testnet-local, into whose vault"}, "deposit", "1", "GEM", "-y")
	e.must(e.inNext("wallet", "open", e.bob.address.String(), "TUSD", "-y")...)
	e.says(t, 0, []string{"has moved", "paradox init --home"}, "wallet", "move", "-y")
	e.await("the successor counts the wallet", func() bool { return e.next.balance(e.treasury) > 0 })

	e.testStopsInTheOldNetwork(t)
	e.testUnrecordedMove(t)
	e.testInit(t)

	// The home now works in the successor.
	e.says(t, 0, []string{"is settled in testnet-local"}, e.pay("2", "INV-1001", "--wait=settled", "--pay-again")...)
	e.says(t, 2, []string{"needs another reference"}, e.pay("3", "INV-1001", "--pay-again")...)
	e.says(t, 2, []string{"may still settle"}, e.pay("1", "INV-1002", "--renew", "--pay-again")...)
	e.says(t, 2, []string{"may still settle"}, append(e.payout("INV-1002"), "--allow-similar")...)
	e.says(t, 2, []string{"is settled in testnet-local"}, e.pay("4", "INV-3001")...)
	e.says(t, 2, []string{"is settled in testnet-local"}, e.pay("2", "", "--memo=INV-1001")...)
	e.says(t, 2, []string{"an equal command", e.unfinished}, e.pay("7", "")...)
	e.says(t, 0, []string{"1 were paid before"}, "payout", sheet, "-y")
	e.says(t, 0, []string{"1, of which 1 are settled"}, e.plan(me+",4,INV-3001")...)
	e.must("clearing", "status", filepath.Join(e.dir, "debts.csv"), "--mint=TUSD", "--receipts", t.TempDir())
	e.says(t, 0, []string{"gross    6 TUSD"}, e.plan(me+",4,INV-3001", me+",6,INV-3002")...)
	e.says(t, 2, []string{"may be paid in testnet-local"}, e.plan(other+",5,INV-4001", me+",6,INV-3002")...)
	e.next.wantBalance(e.bob.address, 0)

	e.says(t, 0, []string{"2 were paid before", "3 paid"}, e.payout("INV-2001", "INV-2002", "INV-2003")...)
	e.must(e.pay("2", "INV-1003", "--wait=settled")...)

	old := []string{"--network", networks.FilePath(e.home, e.file.Hash()), "--node", e.node.Address()}
	e.says(t, 0, []string{"INV-1001"}, append([]string{"history"}, old...)...)
	e.must(append([]string{"intent", "forget", e.unfinished, "-y"}, old...)...)
	e.must(e.pay("7", "", "--wait=settled")...)

	// The old network can still show the outcome.
	e.must(e.pay("1", "INV-1002", old...)...)
	e.says(t, 0, []string{"is settled in testnet-local"}, e.pay("1", "INV-1002")...)
	e.next.wantBalance(e.bob.address, 10e6)
}

func (e *emigrant) testStopsInTheOldNetwork(t *testing.T) {
	way := []string{"has moved from testnet-local to successor", "--hash " + e.next.file.Hash().String()}

	for _, command := range [][]string{
		e.pay("3", "INV-1003"), e.pay("3", ""), e.payout("INV-2003"), e.plan(e.treasury.String() + ",6,INV-3002"),
		{"deposit", "1", "TUSD", "-y"}, {"deposit", "1", "TUSD", "-y", "--network", filepath.Join(e.home, "network.json")},
		{"session", "open", e.bob.address.String(), "1", "TUSD", "--action=pay", "-y"},
	} {
		e.says(t, 2, way, command...)
	}

	e.says(t, 0, way, "balance")
}

// testUnrecordedMove has the home as 0.11.0 leaves it.
func (e *emigrant) testUnrecordedMove(t *testing.T) {
	e.good(os.RemoveAll(filepath.Dir(networks.FilePath(e.home, e.file.Hash()))))
	e.await("the old entry is closed", func() bool {
		w, err := e.node.Wallet(t.Context(), e.treasury)
		return err == nil && len(w.Entries) == 0
	})

	record := []string{"successor succeeds", "paradox wallet move"}
	e.says(t, 2, record, "deposit", "1", "TUSD", "-y")
	e.says(t, 2, []string{"has left the vault of testnet-local"}, "deposit", "1", "TUSD", "-y", "--node", freeAddress(t))
	e.says(t, 1, record, e.pay("3", "INV-1009")...)
	e.says(t, 1, record, e.payout("INV-2009")...)
	e.says(t, 5, record, e.inNext("init")...)

	isPaid := []string{"is paid in testnet-local, which this network may succeed"}
	e.says(t, 2, isPaid, e.inNext(e.pay("2", "INV-1001", "--pay-again")...)...)
	e.says(t, 2, isPaid, e.inNext(e.payout("INV-2001")...)...)
	e.says(t, 2, []string{"was signed in testnet-local"}, e.inNext(e.pay("4", "INV-3001")...)...)
	e.says(t, 2, []string{"may be paid in testnet-local"}, e.inNext(e.plan(e.treasury.String()+",4,INV-3001")...)...)

	e.says(t, 0, []string{"nothing in the vault"}, "wallet", "move")
}

func (e *emigrant) testInit(t *testing.T) {
	withNode := e.elsewhere()
	mark := filepath.Join(withNode.home, "data", "NETWORK")
	e.good(os.Mkdir(filepath.Dir(mark), 0o700))
	e.good(os.WriteFile(mark, []byte(e.file.Hash().String()+"\n"), 0o600))
	e.good(networks.RecordMove(withNode.home, e.treasury, e.file, e.next.file))

	staysUntouched(t, withNode.home, func() {
		withNode.says(t, 5, []string{"its node belongs to testnet-local"}, e.inNext("init")...)
		withNode.says(t, 2, []string{"give each wallet command --network URL"}, e.pay("3", "INV-1003")...)
	})

	e.says(t, 0, []string{"is now a home for successor", "To reach testnet-local"}, e.inNext("init")...)
}

func TestWhatStaysBehindCanBeDeposited(t *testing.T) {
	t.Parallel()

	c := newCrossing(t)
	c.wallet(0, "has moved", "move", "--to", c.path, "-y", "--node", c.noNode())

	c.wallet(2, "has moved from counter-1 to counter-2", "deposit", "1", "TUSD", "-y")
	c.wallet(0, "does not accept this mint", "deposit", "1", "OLD", "-y")
	c.wallet(0, "deposited", "deposit", "1", "TUSD", "-y", "--old-vault")
	c.wallet(0, "deposited", "deposit", "1", "TUSD", "-y", "--network", c.path)

	c.good(c.client.CreateItem(t.Context(), c.payer, seeded('j'), solana.PublicKey(c.me)))
	c.wallet(2, "has moved from counter-1 to counter-2", "deposit", "--item", seeded('j').PublicKey().String(), "-y")
}

func TestATestnetThatIsFoundedAnewHasFreeReferences(t *testing.T) {
	t.Parallel()

	d := newScriptedNode(t)
	pay := []string{"pay", "1", "USD", intent.Key{10}.String(), "-y", "--reference=rent", "--pay-again"}
	d.says(0, "is pending", pay...)

	refound := func(change func(*network.File)) {
		f := *d.founder.file
		f.Signatures = nil
		change(&f)

		d.net = f.Intents()
		must(t, os.WriteFile(filepath.Join(d.home, "net.json"), f.JSON(), 0o600))
	}

	refound(func(f *network.File) { f.Time++ })
	d.says(exitUsage, "may still settle", pay...)

	refound(func(f *network.File) { f.Cluster[0]++ })
	d.says(0, "is pending", pay...)
}
