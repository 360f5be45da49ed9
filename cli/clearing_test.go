package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	chainrpc "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/clearing"
	"github.com/phantom-paradox/paradox/sheets/paid"
	"github.com/phantom-paradox/paradox/sheets/paymenthistory"
	"github.com/phantom-paradox/paradox/sheets/payout"
)

func TestTheClearingGuide(t *testing.T) {
	t.Parallel()

	page{"clearing.md", "demo/you", nil, 5, []string{
		"gross    390 TUSD", "net      70 TUSD", "In the worst case",
		"0.12 TUSD  50.12 TUSD", "deposited 50.12 TUSD", "0.12 TUSD  20.12 TUSD", "deposited 20.12 TUSD",
		"6, of which 6 are settled", "the committee accepted this intent", "withdrew 39.93 TUSD",
		"280 is discharged, and 110 stays open", "330 TUSD is discharged, and 60 TUSD stays open",
		",march-1,paid,", ",march-2,paid,",
	}, nil}.run(t)
}

// A company is a party with a key file of its own.
type company struct {
	address intent.Key
	key     string
}

func (n *payingNetwork) company(name string) company {
	key := keyOfName("company " + name)
	c := company{publicOf(key), filepath.Join(n.dir, name+".json")}
	numbers, _ := json.Marshal([64]byte(key)) // an array of bytes is a list of numbers
	n.good(os.WriteFile(c.key, numbers, 0o600))
	return c
}

// fund gives wallets base units out of the treasury, which is as good as their own deposits.
func (n *payingNetwork) fund(name string, amounts map[intent.Key]uint64) {
	var rows []string
	for to, base := range amounts {
		rows = append(rows, fmt.Sprintf("%s,%s,%s %.8s", to, formatAmount(base, n.file.Mints[0]), name, to.String()))
	}
	if len(rows) > 0 {
		n.must("payout", n.sheet(name+".csv", rows...), "--yes")
	}
}

type roundAnswer struct {
	Parties []clearing.Position
	Debts   []clearing.Debt
}

func (n *payingNetwork) round(args ...string) (r roundAnswer) {
	args = append(append([]string{"clearing"}, args...), filepath.Join(n.dir, "debts.csv"), "--mint=TUSD", "--json")
	n.good(json.Unmarshal([]byte(n.must(args...)), &r))
	return r
}

// planAndFund plans a round, and gives each party just what the plan says.
func (n *payingNetwork) planAndFund(out string, flags ...string) {
	deposits := map[intent.Key]uint64{}
	for _, p := range n.round(append([]string{"plan", "--out", filepath.Join(n.dir, out)}, flags...)...).Parties {
		if p.Deposit > 0 {
			deposits[p.Party] = p.Deposit
		}
	}
	n.fund(out, deposits)
}

func (n *payingNetwork) sign(c company, out string, flags ...string) *process {
	sheet := filepath.Join(n.dir, out, c.address.String()+".csv")
	args := []string{"payout", sheet, "--key", c.key, "--wait-for-funds", "--yes"}
	return begin(n.t, n.command(append(args, flags...)...))
}

// CLEARING_PARTIES=50 runs this with 5,000 invoices.
func TestARoundSettlesEachDebtOnce(t *testing.T) {
	t.Parallel()

	parties, err := strconv.Atoi(cmp.Or(os.Getenv("CLEARING_PARTIES"), "4"))
	must(t, err)
	t.Run("without a window", func(t *testing.T) { newPayingNetwork(t).testRound(t, parties) })
	t.Run("with a window", func(t *testing.T) { newPayingNetwork(t, "--window=2s").testRound(t, parties) })
}

// CLEARING_PARTIES=50 runs this with 5,000 invoices.
func TestARoundThatAllSignSettlesAtOnce(t *testing.T) {
	t.Parallel()

	parties, err := strconv.Atoi(cmp.Or(os.Getenv("CLEARING_PARTIES"), "4"))
	must(t, err)
	t.Run("without a window", func(t *testing.T) { newPayingNetwork(t).testWholeRound(t, parties) })
	t.Run("with a window", func(t *testing.T) { newPayingNetwork(t, "--window=2s").testWholeRound(t, parties) })
}

func (n *payingNetwork) testWholeRound(t *testing.T, parties int) {
	all := n.indebted(parties)
	rand.New(rand.NewPCG(5, 9)).Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })

	killed := n.sign(all[0], "first", "--deadline=20m")
	killed.until("paid: ")
	_ = killed.cmd.Process.Kill() // It may have paid all its rows.
	<-killed.done

	for _, p := range n.endAll(all, "first", "--deadline=20m") {
		if p.err != nil {
			t.Errorf("got %v, want every row paid\n%s", p.err, p.said)
		}
	}
	n.wantPaidOnce(all, n.round("status").Debts)
}

// debtsEach is more than a node keeps of a wallet without a balance, and than one list of cancels.
const debtsEach = 100

// indebted returns companies that owe each other, have the sheets of a round, and hold its deposits.
func (n *payingNetwork) indebted(parties int) []company {
	random, list, entries := rand.New(rand.NewPCG(4, 9)), "debtor,creditor,amount,reference\n", map[intent.Key]uint64{}
	var all []company
	for k := range parties {
		all = append(all, n.company(fmt.Sprint(k)))
		entries[all[k].address] = 1
	}
	for k := range parties * debtsEach {
		to := all[(k+1+random.IntN(parties-1))%parties]
		list += fmt.Sprintf("%s,%s,0.%02d,invoice %d\n", all[k%parties].address, to.address, 1+random.IntN(99), k)
	}
	n.good(os.WriteFile(filepath.Join(n.dir, "debts.csv"), []byte(list), 0o600))
	n.fund("entries", entries)
	n.planAndFund("first")
	return all
}

func (n *payingNetwork) testRound(t *testing.T, parties int) {
	all := n.indebted(parties)

	// All but one sign, and are killed while they wait. The second run finds the deadline passed.
	absent, present := all[0], all[1:]
	n.says(t, 2, []string{"it is a debt of " + absent.address.String()},
		"payout", filepath.Join(n.dir, "first", absent.address.String()+".csv"), "--key", present[0].key, "--dry-run")
	for _, c := range present {
		p := n.sign(c, "first", "--deadline=20m")
		p.until("paid: ")
		_ = p.cmd.Process.Kill() // it may have paid all its rows
		<-p.done
	}
	n.says(t, 0, []string{"has not signed 100 debts"},
		"clearing", "status", filepath.Join(n.dir, "debts.csv"), "--mint=TUSD")

	n.endAll(present, "first", "--deadline=0s")
	settled := 0
	for _, d := range n.round("status").Debts {
		if d.State == client.Settled {
			settled++
		} else if d.State != clearing.Unsigned {
			t.Fatalf("after the deadline: line %d is %s, want it settled or cancelled", d.Line, d.State)
		}
	}
	if settled == len(present)*debtsEach {
		t.Fatalf("got all %d signed debts settled, want some that the absent party has held up", settled)
	}

	without := "--without=" + absent.address.String()
	n.planAndFund("second", without)
	for _, p := range n.endAll(present, "second", "--deadline=20m", "--retry-failed") {
		if p.err != nil {
			t.Errorf("the second attempt: got %v, want every row paid\n%s", p.err, p.said)
		}
	}
	n.wantPaidOnce(present, n.round("status", without).Debts)
}

// endAll lets one company after the other sign its sheet, and returns the processes when they have ended.
func (n *payingNetwork) endAll(companies []company, out string, flags ...string) (all []*process) {
	for _, c := range companies {
		p := n.sign(c, out, flags...)
		p.until("paid: ")
		all = append(all, p)
	}

	signed := time.Now()
	for _, p := range all {
		p.until("the result is in")
		<-p.done
	}
	n.t.Logf("%s: all had ended %s after the last had signed", out, time.Since(signed).Round(100*time.Millisecond))
	return all
}

// paymentsOf returns what the node lists of a wallet's payments.
func (n *payingNetwork) paymentsOf(wallet intent.Key) []*paid.Payment {
	s := paymenthistory.Sources{Node: n.node, Wallet: wallet, Dir: n.dir,
		Rounds: paymenthistory.NewRounds(n.dir, n.file.Intents())}
	known, err := s.Read(n.t.Context())
	n.good(err)
	payments, err := known.Payments(n.t.Context(), nil)
	n.good(err)
	return payments
}

func (n *payingNetwork) wantPaidOnce(debtors []company, debts []clearing.Debt) {
	times := map[string]int{}
	for _, c := range debtors {
		for _, p := range n.paymentsOf(c.address) {
			times[p.Memo]++
		}
	}

	for _, d := range debts {
		if d.State != client.Settled || d.Height == 0 || times[d.Reference] != 1 {
			n.t.Errorf("line %d: got %s in height %d with %d payments, want it settled by one",
				d.Line, d.State, d.Height, times[d.Reference])
		}
	}
}

// The network's max_age is an hour, so this runs a payout that believes in three seconds.
// shortLivedPayout returns the payout of one row that waits for funds, and whose payments expire after three seconds.
func (n *payingNetwork) shortLivedPayout(t *testing.T, key solana.PrivateKey, row string) *payout.Payout {
	t.Helper()

	net := n.file.Intents()
	net.MaxAge.Default = 3

	pool, err := chainrpc.New(t.Context(), chainrpc.Config{Endpoints: n.file.RPC, Genesis: solana.Hash(n.file.Cluster)})
	n.good(err)
	t.Cleanup(func() { _ = pool.Close() })

	box, err := n.node.OpenOutboxWith(t.TempDir(), client.OutboxOptions{Exempt: true})
	n.good(err)
	t.Cleanup(func() { _ = box.Close() })

	sheet, err := payout.Read(strings.NewReader(row), net, "TUSD")
	n.good(err)

	return &payout.Payout{
		Sheet: sheet, Network: net, Node: n.node, Outbox: box, Key: key, RentPayer: key, Timeout: patience, Now: time.Now,
		Chain:    wallet.New(wallet.Config{RPC: pool, Addresses: chain.Addresses(n.file)}),
		Wait:     &payout.Wait{Deadline: time.Now().Add(patience), Grace: time.Minute},
		Progress: func(string, int, int) {}, Save: func() error { return nil }, Dir: t.TempDir(),
		Rounds: paymenthistory.NewRounds(t.TempDir(), net),
	}
}

func TestAWaitingRowIsNotSignedAnewFromAReceiveOnlyEntry(t *testing.T) {
	t.Parallel()

	n := newPayingNetwork(t)
	w := newHintedWallet(t, n)
	w.deposit("1")

	key, err := solana.PrivateKeyFromSolanaKeygenFile(w.key)
	n.good(err)

	p := n.shortLivedPayout(t, key, n.treasury.String()+",2,uncovered")
	row := p.Sheet.Rows[0]

	var signed intent.ID

	p.Wait.Reason = func(error) {
		if signed == (intent.ID{}) {
			signed = *row.ID

			w.does(exitOK, "", "wallet", "receive-only", "TUSD")
			w.awaitRequest(vault.ReceiveOnly)
		} else if *row.ID != signed {
			t.Fatalf("got the new payment %s, want none after %s", row.ID, signed)
		}
	}

	for range 2 { // The second run finds the expired row in the outbox.
		plan, err := p.Plan(t.Context())
		n.good(err)
		n.good(p.Run(t.Context(), plan))

		if row.State != payout.Pending || *row.ID != signed || !strings.Contains(row.Detail, "is receive-only") {
			t.Errorf("got %s as %s, %q, want %s pending, and the cause", row.ID, row.State, row.Detail, signed)
		}
	}
}

func (n *payingNetwork) testRenewal(t *testing.T) {
	debtor, creditor := n.company("waits"), payeeOf("waits")
	n.fund("renewal", map[intent.Key]uint64{debtor.address: 1, creditor: 1})

	p := n.shortLivedPayout(t, solana.PrivateKey(keyOfName("company waits")), creditor.String()+",2,renewed")
	sheet := p.Sheet

	// The funds arrive once the row has been signed a second time.
	ids := map[intent.ID]bool{}
	p.Wait.Reason = func(error) {
		if id := *sheet.Rows[0].ID; !ids[id] {
			if ids[id] = true; len(ids) == 2 {
				n.fund("late", map[intent.Key]uint64{debtor.address: 10e6})
			}
		}
	}

	plan, err := p.Plan(t.Context())
	n.good(err)
	n.good(p.Run(t.Context(), plan))

	if row := sheet.Rows[0]; row.State != payout.Paid || len(ids) < 2 {
		t.Errorf("got %s, %q after %d signatures, want it paid after a renewal", row.State, row.Detail, len(ids))
	}
	n.wantBalance(creditor, 2e6+1)
}

func (n *payingNetwork) testDeadlineElsewhere(t *testing.T) {
	debtor, creditor := n.company("moves"), payeeOf("moves")
	n.fund("moving", map[intent.Key]uint64{debtor.address: 1, creditor: 1})
	sheet := n.sheet("moved.csv", creditor.String()+",2,first", creditor.String()+",3,second")
	args := []string{"payout", sheet, "--key", debtor.key, "--wait-for-funds", "--yes"}

	p := begin(t, n.command(append(args, "--deadline=20m")...))
	p.until("paid: ")
	n.good(p.cmd.Process.Kill())
	<-p.done

	n.elsewhere().says(t, 1, []string{"2 failed"}, append(args, "--deadline=0s")...)
	n.fund("too late", map[intent.Key]uint64{debtor.address: 10e6})
	n.awaitQuiet(debtor.address)
	n.wantBalance(creditor, 1)
}

func (n *payingNetwork) testRestElsewhere(t *testing.T) {
	debtor, creditor := n.company("goes on"), payeeOf("goes on")
	n.fund("going on", map[intent.Key]uint64{debtor.address: 1, creditor: 1})
	rows := []string{creditor.String() + ",2,early", creditor.String() + ",3,late"}
	flags := []string{"--key", debtor.key, "--wait-for-funds", "--yes", "--deadline=20m"}

	p := begin(t, n.command(append([]string{"payout", n.sheet("part.csv", rows[0])}, flags...)...))
	p.until("paid: ")
	n.good(p.cmd.Process.Kill())
	<-p.done

	p = begin(t, n.elsewhere().command(append([]string{"payout", n.sheet("whole.csv", rows...)}, flags...)...))
	n.await("both rows are signed", func() bool {
		h, err := n.node.History(t.Context(), debtor.address, nil, 10, "")
		return err == nil && len(h.Unsettled) == len(rows)
	})
	n.fund("incoming", map[intent.Key]uint64{debtor.address: 20e6})
	p.until("2 paid")
	p.awaitEnd()
	n.wantBalance(creditor, 5e6+1)
}
