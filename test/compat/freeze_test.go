//go:build compat

package compat

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/testnet"
)

var version = flag.String("freeze", "", "the version under which to freeze the names and the data of -release")

const (
	// unit is the number of base units in one TUSD.
	unit = 1_000_000

	// These are parts of a node's answers about an intent, and about a wallet that newWallet has made.
	settled = `"state":"settled"`
	funded  = `"balance":"50000000"`
)

func TestFreezeData(t *testing.T) {
	if *version == "" {
		t.Fatal("got no -freeze, want the version that `make freeze` passes")
	}

	f := &fixture{record: record{Version: *version}, dir: t.TempDir()}
	f.store(t, lastRelease(t), true)
	f.freeze(t, filepath.Join("testdata", *version))
}

// store lets a release found a network, use it, stop it, and write every kind of file that users keep. The stores of
// x402 need a window.
func (f *fixture) store(t *testing.T, release tree, hasWindow bool) {
	flags := "--members 2 --observers 1 --intents 30"
	if hasWindow {
		flags += " --window 1s"
	}

	f.paradox(t, release, "testnet up --home net --once "+flags)
	f.ShowsRefusals = true

	service := f.addWebhook(t, release)
	database := newDatabase(t, release.path("clients", "python", "paradox", "postgres", "schema.sql"))

	net := startNetwork(t, release, f.dir, "--intents 0")
	for _, name := range []string{"net/you/wallet", "payee", "unused"} {
		net.await(t, "/api/wallets/"+f.newWallet(t, release, name), funded)
	}

	questions := slices.Concat(f.storePayments(t, release, net), f.storePayout(t, release),
		f.storeRound(t, release, net), f.storeAmendment(t, release), f.storeTrades(t, release))
	f.storeDeployment(t, release, net)

	if hasWindow {
		f.storeSales(t, release, net)
		f.storePurchases(t, release, net, database)
		f.storeAgent(t, release, net)
	}

	f.storeBudget(t, release, net)
	f.storeSubscriptions(t, release, net, database)
	f.storeOutboxes(t, release, net, database)
	f.write(t, dumpName, run(t, f.dir, "pg_dump", "--no-owner", "--inserts", database)+"\n")

	f.storeUnfinished(t, release, net)
	f.storeWebhookProgress(t, release, net, service)
	f.settleAll(t, release, net)

	f.paradox(t, release, "batch export --all --out exports"+wallet)

	questions = append(questions, "batch verify --from exports"+wallet)

	f.Online = f.ask(t, release, questions...)
	f.Time = time.Now().Unix()

	net.stop(t)

	f.storeFiles(t, release)
}

// storePayments settles a payment, and stores its proofs. Like the methods below, it returns command lines whose
// answers depend on what it has stored.
func (f *fixture) storePayments(t *testing.T, release tree, net *process) []string {
	payee := f.address(t, release, "payee")
	f.paradox(t, release, "contacts add shop "+payee+wallet)

	id := f.field(t, release, "intent pay 1 TUSD shop --yes --wait settled"+wallet, "id")
	batch := f.field(t, release, "intent show "+id+wallet, "batch")

	f.write(t, "receipt.json", net.await(t, "/api/intents/"+id, settled))
	f.paradox(t, release, "batch export --out batch.car "+batch+wallet)

	// The home keeps the addresses of the peers.
	f.paradox(t, release, "intent pay 2 TUSD shop --yes --wait settled --node peers"+wallet)

	return []string{
		"intent show " + id + wallet, "intent list" + wallet, "history" + wallet, "history " + payee + wallet,
		"statement" + wallet, "wallet balance" + wallet, "network members" + wallet, "batch show " + batch + wallet,
		"batch show " + batch + " --home net/nodes/observer1",
	}
}

// storePayout pays a sheet whose references are private, so that only the home knows that its rows are paid.
func (f *fixture) storePayout(t *testing.T, release tree) []string {
	f.write(t, "march.csv", fmt.Sprintf("address,amount,reference,memo\n%s,3,march-1,wages\n%[1]s,4,march-2,wages\n",
		f.address(t, release, "payee")))

	const line = "payout march.csv --mint TUSD --yes" + wallet

	f.paradox(t, release, line)

	return []string{line}
}

// storeRound plans and pays a round, in which a credit note covers a part of one invoice, and the funds a part of
// another. Its invoice numbers are private, so the next plan needs the round's record.
func (f *fixture) storeRound(t *testing.T, release tree, net *process) []string {
	for _, name := range []string{"Anna", "Ben"} {
		address := f.newWallet(t, release, name)
		f.paradox(t, release, "contacts add "+name+" "+address+wallet)
		net.await(t, "/api/wallets/"+address, funded)
	}

	const (
		debts = "debtor,creditor,owed,invoice no\nAnna,Ben,20,MAR-1\nBen,Anna,6,MAR-2\nAnna,Ben,-2,CN-1\n"
		read  = " --mapping mapping.txt --mint TUSD" + wallet
		march = " debts.csv --round march --funds funds.csv" + read
	)

	f.write(t, "mapping.txt", "--column amount=owed\n")
	f.write(t, "funds.csv", "party,amount\nAnna,5\n")
	f.write(t, "debts.csv", debts)
	f.paradox(t, release, "clearing plan --out round"+march)

	questions := []string{"clearing status" + march}

	for _, name := range []string{"Anna", "Ben"} {
		line := "payout round/" + name + ".csv --yes --key " + name + ".json" + wallet
		f.paradox(t, release, line)

		questions = append(questions, line)
	}

	f.write(t, "april.csv", debts+"Ben,Anna,3,APR-1\n")

	return append(questions, "clearing plan april.csv --round april --out april"+read)
}

// storeAmendment adds a mint, raises a limit and the fee, and pays in the new mint. That amends the homes of the nodes
// and the network file, so founders.json keeps the file of the first day.
func (f *fixture) storeAmendment(t *testing.T, release tree) []string {
	f.write(t, "founders.json", string(f.read(t, "net/network.json")))
	f.paradox(t, release, fmt.Sprint("testnet amend --home net --test-mint EURC --fee-bps 20 --max-items ",
		f.network(t).Params.MaxItems+1))

	payer := f.address(t, release, "net/you/wallet")
	f.paradox(t, release, "testnet fund --home net "+payer)
	f.paradox(t, release, "wallet deposit 9 EURC --yes"+wallet)
	f.paradox(t, release, "wallet open "+f.address(t, release, "payee")+" EURC --yes"+wallet)

	id := f.field(t, release, "intent pay 4 EURC shop --yes --wait settled"+wallet, "id")

	return []string{"intent show " + id + wallet, "receipt verify " + id + wallet}
}

// storeTrades sells an item to a bidder and revokes a session. Each of the two leaves a cutoff in the nodes' homes.
func (f *fixture) storeTrades(t *testing.T, release tree) []string {
	const (
		now    = " --yes --wait settled" + wallet
		bidder = " --key payee.json" + wallet
	)

	seller := f.address(t, release, "net/you/wallet")
	f.paradox(t, release, "intent issue cup-1"+now)
	f.write(t, "bid.txt", f.paradox(t, release, "bid place "+seller+"/cup-1 2 TUSD --yes"+bidder)+"\n")
	f.paradox(t, release, "bid accept bid.txt --yes"+wallet)

	session := f.field(t, release, "wallet new --key session.json", "wallet")
	f.paradox(t, release, "session open "+session+" 5 TUSD --action pay"+now)
	f.paradox(t, release, "session revoke "+session+now)

	f.write(t, "assets/cup-.json", `{"name": "Cup"}`)
	f.paradox(t, release, "catalogue build assets --domain studio.example --out site"+wallet)

	return []string{"bid show" + bidder, "items " + f.address(t, release, "payee") + wallet}
}

// storeDeployment deploys a node to the practice server of Akash, and keeps the deploying home.
func (f *fixture) storeDeployment(t *testing.T, release tree, net *process) {
	ports, err := testnet.FreePorts(t.Context(), 1)
	must(t, err)

	address := fmt.Sprint("127.0.0.1:", ports[0])
	practice := start(t, release, t.TempDir(), "akash practice --listen "+address)
	practice.until(t, "its address", func() bool { return strings.Contains(practice.said(), address) })

	f.write(t, "cloud/akash.key", "practice-key\n")
	f.write(t, "cloud/node.yaml", f.paradox(t, release, "akash sdl --image registry.example.com/paradox:"+f.Version+
		" --home cloud --network "+net.api+" --hash "+f.network(t).Intents().Hash.String())+"\n")

	line := "akash deploy cloud/node.yaml --window 2s --wait 1m --yes --home cloud"
	deploy := command(t.Context(), f.dir, release.binary(), strings.Fields(line)...)
	deploy.Env = append(deploy.Env, "PARADOX_AKASH_API=http://"+address, "PARADOX_AKASH_KEY_FILE=cloud/akash.key")

	_, err = output(deploy)
	must(t, err)
	practice.stop(t)
}

// settleAll settles one more payment, and with it all events of the vault, so that no later height changes an answer.
func (f *fixture) settleAll(t *testing.T, release tree, net *process) {
	net.await(t, "/api/wallets/"+f.newWallet(t, release, "last"), funded)

	id := f.field(t, release, "intent pay 1 TUSD shop --yes --wait settled --key last.json"+wallet, "id")
	for _, node := range []string{"member2", "observer1"} {
		f.paradox(t, release, "intent show "+id+" --wait settled --home net/nodes/"+node)
	}
}

// storeFiles writes what needs no running network. The second member stays behind as a move file.
func (f *fixture) storeFiles(t *testing.T, release tree) {
	f.write(t, "passphrase", "a passphrase of a test\n")
	f.write(t, "backup.age", f.paradox(t, release, "keys backup --seal passphrase --home "+member)+"\n")
	f.paradox(t, release, "snapshot export snapshot --home "+member)
	f.paradox(t, release, "wallet new --key sealed.json")
	f.paradox(t, release, "keys seal sealed.json"+passphrase)

	f.Offline = f.ask(t, release,
		"network show net/network.json", "keys show --home "+member, "keys show --home "+movedMember,
		"contacts list"+wallet, "wallet address --key sealed.json"+passphrase,
		"receipt verify receipt.json --network net/network.json", "receipt verify receipt.json --network founders.json",
		"receipt verify batch.car --network net/network.json")

	f.write(t, "stock.csv", "\ufeffname;count;price\r\nsword-;100;0,5\r\ncrown;1;250\r\nmedal-;300;\r\n")
	f.Stock = f.readStock(t, release)

	f.paradox(t, release, "move out member2.move --seal passphrase --yes --home "+movedMember)

	for _, name := range []string{"data", "keys"} {
		must(t, os.RemoveAll(f.path(movedMember+"/"+name)))
	}
}
