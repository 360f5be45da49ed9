package testnet

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain/inspect"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/node"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/setup"
	"github.com/phantom-paradox/paradox/program"
	"github.com/phantom-paradox/paradox/testnet/sale"
	"github.com/phantom-paradox/paradox/testnet/tour"
)

// Bounds of the comparison: all runs together, which take 20 seconds, and minutes with the race detector in every node on a busy
// machine; and the traffic of each.
const (
	bothChains  = 10 * time.Minute
	bothIntents = 150
	againMore   = 20
)

// The same traffic ends the same on the model of Solana and on the Solana VM with the program's own bytes: the same intents
// settle, every wallet has the same money and the same items, and nothing was made or lost. The tour shows the same, too.
func TestTheSameOnBothChains(t *testing.T) {
	needs.SVM(t)
	t.Parallel()

	executable := asNodes(t)
	ctx, cancel := context.WithTimeout(t.Context(), bothChains)
	defer cancel()
	var ledgers []*ledgerSeen
	for _, on := range []Chain{Model, SVM} {
		o := upOptions(executable, filepath.Join(t.TempDir(), "home"), bothIntents)
		o.Chain = on
		ledgers = append(ledgers, up(ctx, t, o, nil))
		if on == SVM { // the chain is there again, and the traffic goes on
			o.Chain, o.Members, o.Observers, o.Intents = "", 0, -1, againMore
			if more := up(ctx, t, o, ledgers[1]); more.first <= ledgers[1].last || more.Signers != againMore {
				t.Errorf("the second run: got %d intents from height %d, want %d from above %d", more.Signers, more.first, againMore, ledgers[1].last)
			}
		}
	}

	equalLedgers(t, ledgers[0], ledgers[1], "the VM")
}

// equalLedgers wants that what a network has come to on a chain is what it comes to on the model.
func equalLedgers(t *testing.T, model, real *ledgerSeen, chain string) {
	t.Helper()
	for _, l := range []*ledgerSeen{model, real} {
		l.first, l.last = 0, 0 // where heights end is a matter of time
	}
	for name, w := range model.Wallets {
		if !reflect.DeepEqual(w, real.Wallets[name]) {
			t.Errorf("%s: got %+v on the model, want %+v, as on %s", name, w, real.Wallets[name], chain)
		}
	}

	for index, end := range model.Ends {
		if end != real.Ends[index] {
			t.Errorf("intent %d: got %s on the model, want %s, as on %s", index, end, real.Ends[index], chain)
		}
	}
	if !reflect.DeepEqual(model, real) {
		t.Errorf("got %+v on the model, want %+v, as on %s", model, real, chain)
	}
}

// The test binary is its own node: what it does then stands in this variable.
const role = "TESTNET_TEST_ROLE"

// asNodes returns this binary, which is a node when a launcher starts it.
func asNodes(t *testing.T) (executable string) {
	t.Helper()
	needs.Time(t)

	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return self
}

// runNode is `paradox run --home DIR`.
func runNode(home string) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	c, err := config.Load(config.Sources{Flags: map[string]any{"home": home}})
	if err != nil {
		return err
	}

	parts, err := setup.NodeConfig(&c.Config, "test", os.Stderr, nil)
	if err != nil {
		return err
	}
	n, err := node.New(ctx, parts)
	if err != nil {
		return err
	}
	defer n.Close()
	return n.Run(ctx)
}

func upOptions(executable, home string, intents int) Options {
	return Options{
		Home: home, Members: 4, Observers: 1, Intents: intents, Seed: 7, Once: true, Wait: bothChains,
		Executable: executable, InitNode: setup.InitVoteLog, Now: time.Now,
	}
}

// A ledgerSeen is what a network has come to, in words that are the same wherever it ran: names for keys.
type ledgerSeen struct {
	Signers     int            // intents signed
	Ends        map[int]string // by the intent's index
	Wallets     map[string]*walletSeen
	Deposited   map[string]uint64 // by the mint's symbol
	Tour        []string          // what people have seen of the item and the program-derived wallet
	first, last uint64            // heights
}

// add adds a wallet. Those of one name are seen as one.
func (l *ledgerSeen) add(name string, w *walletSeen) {
	had := l.Wallets[name]
	if had == nil {
		l.Wallets[name] = w
		return
	}
	for symbol := range w.Balance {
		had.Balance[symbol] += w.Balance[symbol]
		had.Requested[symbol] += w.Requested[symbol]
		had.Spendable[symbol] += w.Spendable[symbol]
	}
}

// feePayers returns the wallets that land the settlements.
func feePayers(r *running) (out []intent.Key, err error) {
	for n := range r.settings.Nodes {
		k, err := keys.Load(filepath.Join(r.nodeHome(&r.settings.Nodes[n]), "keys"), nil)
		if err != nil {
			return nil, err
		}
		out = append(out, keyOf(k.FeePayer))
	}
	return out, nil
}

type walletSeen struct {
	Balance, Requested, Spendable map[string]uint64 // by the mint's symbol
	Items                         []string
	Next, Floor                   uint64 // nonces
}

// up runs a network to its end and returns its ledger. Earlier is that of the run before in the same home.
func up(ctx context.Context, t *testing.T, o Options, earlier *ledgerSeen) *ledgerSeen {
	t.Helper()
	var out bytes.Buffer
	var seen *ledgerSeen
	var txs int
	o.Out = &out
	o.ended = func(ctx context.Context, r *running, d *driver) (err error) {
		seen, txs, err = look(ctx, r, d, earlier)
		return err
	}

	sum, err := Up(ctx, o)
	if err != nil {
		t.Fatalf("%q: %v\n%s", string(o.Chain), err, &out)
	}
	if i := sum.Intents; i.Settled+i.Dropped+i.Refused != o.Intents || len(sum.StateDigests) != 5 {
		t.Errorf("%q: got intents %+v and %d state digests, want an end of each of %d, and 5 digests", string(o.Chain), i, len(sum.StateDigests), o.Intents)
	}
	seen.Tour = shown(t, o, sum, out.String())

	seen.last, seen.first = sum.Chain.Height, sum.Chain.Height-uint64(sum.Heights)+1
	if o.Chain != "" && sum.Chain.Transactions != txs {
		t.Errorf("%s: the summary has %d transactions, the nodes show %d", o.Chain, sum.Chain.Transactions, txs)
	}
	return seen
}

// shown checks the tour of a run, and returns what it shows of the item and the program-derived wallet.
func shown(t *testing.T, o Options, sum *Summary, out string) []string {
	t.Helper()
	if len(sum.Tour) != 3 {
		t.Fatalf("%q: got the tour %+v, want three parts", string(o.Chain), sum.Tour)
	}
	for _, p := range sum.Tour {
		if p.Error != "" || !strings.Contains(out, "  "+p.Part+": "+p.Text+"\n") {
			t.Errorf("%q: got the part %+v, want one without an error, and its line in\n%s", string(o.Chain), p, out)
		}
	}
	return []string{sum.Tour[0].Text, sum.Tour[1].Text}
}

// drained waits until the node's pool is empty. Every node drops an expired intent by itself, once no proposal under way can hold
// it; until then the API counts the intent's nonce as used. Another node's answer that it was dropped, which ends a run, says nothing
// of this node.
func drained(ctx context.Context, c *client.Client) error {
	t := time.NewTicker(tick)
	defer t.Stop()
	for {
		s, err := c.Status(ctx)
		if err == nil && s.Pool == 0 {
			return nil
		}
		select {
		case <-t.C:
		case <-ctx.Done():
			return fmt.Errorf("the pool of %s does not empty: want 0 intents, got status %+v (%w)", c.Address(), s, errors.Join(err, ctx.Err()))
		}
	}
}

// caughtUp waits until the observer has seen all events of the vault: the last withdrawal may not be final yet.
func caughtUp(ctx context.Context, r *running) error {
	v, _, err := r.bank.client.Vault(ctx)
	if err != nil {
		return err
	}
	return sale.Until(ctx, "the observer has seen all events", func() (bool, error) {
		s, err := r.nodes[len(r.nodes)-1].Status(ctx)
		return err == nil && s.Chain.Events >= v.EventNumber, err
	})
}

// look reads what the network has come to, and checks what must hold on any chain.
func look(ctx context.Context, r *running, d *driver, earlier *ledgerSeen) (*ledgerSeen, int, error) {
	l := &ledgerSeen{Ends: map[int]string{}, Wallets: map[string]*walletSeen{}, Deposited: map[string]uint64{}}
	payers, err := feePayers(r)
	if err != nil {
		return nil, 0, err
	}
	n := newNames(r, payers)
	for _, m := range r.file.Mints {
		l.Deposited[m.Symbol] = openingUnits * uint64(len(r.settings.wallets().Funded()))
		if earlier != nil {
			l.Deposited[m.Symbol] = earlier.Deposited[m.Symbol]
		}
		l.Deposited[m.Symbol] += map[string]uint64{"TUSD": 2_000_000_000, "GEM": 250}[m.Symbol] // the tour leaves it in the vault
	}

	for index, j := range d.jobs {
		if x := j.step.Deposit; x != nil {
			l.Deposited[n.of[x.Mint]] += x.Amount
			continue
		}
		l.Signers++
		end := describe(j.end, j.code)
		if j.code == intent.Expired { // before it was handed in or after is a matter of time
			end = "expired"
		}
		l.Ends[index] = string(j.step.Scenario) + " " + string(j.signed.Kind) + " " + end
	}

	if err := errors.Join(drained(ctx, r.nodes[len(r.nodes)-1]), caughtUp(ctx, r)); err != nil {
		return nil, 0, err
	}

	earned := uint64(0)
	for key, name := range n.wallets {
		w, err := n.wallet(ctx, r, key)
		if err != nil {
			return nil, 0, fmt.Errorf("%s: %w", name, err)
		}
		if slices.Contains(payers, key) {
			earned += w.Balance["TUSD"]
		}
		if name == theRest {
			w.Next, w.Floor = 0, 0
		}
		l.add(name, w)
	}

	if earned == 0 {
		return nil, 0, errors.New("no node has earned anything for landing settlements")
	}
	txs, err := checkTransactions(ctx, r)
	return l, txs, errors.Join(err, checkCode(r), checkMoney(ctx, r, n, l))
}

// theRest is the name that the fee owner, the settlers and the people of the tours share. Who lands which height is a matter of time, and so is
// how often a tour's passer-by pays, but not what all of them have.
const theRest = "fees, settlers and tours"

// names turns keys, which are drawn for each network, into roles.
type names struct {
	of      map[intent.Key]string
	wallets map[intent.Key]string
}

func newNames(r *running, payers []intent.Key) *names {
	n := &names{of: map[intent.Key]string{}, wallets: map[intent.Key]string{}}
	count := map[string]int{}
	for _, w := range r.settings.wallets().Entries() {
		count[w.Name]++
		n.wallets[w.Public()] = w.Name + strconv.Itoa(count[w.Name])
	}
	for run := 1; run <= r.settings.Runs; run++ {
		for _, key := range tour.People(r.tourConfig(run)) {
			n.wallets[key] = theRest
		}
	}

	n.wallets[r.file.FeeOwner] = theRest
	for _, payer := range payers {
		n.wallets[payer] = theRest
	}
	for _, m := range r.file.Mints {
		n.of[m.Mint] = m.Symbol
	}
	return n
}

func (n *names) wallet(ctx context.Context, r *running, key intent.Key) (*walletSeen, error) {
	observer := r.nodes[len(r.nodes)-1]
	has, err := observer.Wallet(ctx, key)
	if err != nil {
		return nil, err
	}
	nonce, err := observer.Nonce(ctx, key, key)
	if err != nil {
		return nil, err
	}

	w := &walletSeen{Balance: map[string]uint64{}, Requested: map[string]uint64{}, Spendable: map[string]uint64{}, Next: nonce.Next, Floor: nonce.Floor}
	for _, e := range has.Entries {
		w.Balance[e.Symbol] += e.Balance
		w.Requested[e.Symbol] += e.Requested
		w.Spendable[e.Symbol] += e.Spendable
	}
	for _, item := range has.Items {
		issuer, name, ok := intent.ItemIssuer(item)
		if !ok {
			return nil, fmt.Errorf("the item %s has no issuer", item)
		}
		w.Items = append(w.Items, n.wallets[issuer]+"/"+name)
	}
	slices.Sort(w.Items)
	return w, nil
}

// checkMoney holds the nodes' ledger against the chain's accounts, and both against what was deposited.
func checkMoney(ctx context.Context, r *running, n *names, l *ledgerSeen) error {
	client := rpc.New(r.chain.URL())
	defer client.Close()
	report, err := inspect.CheckReserves(ctx, r.file, client, nil)
	if err != nil {
		return err
	}
	errs := []error{}
	for _, p := range report.Problems {
		errs = append(errs, fmt.Errorf("reserves: %s", p))
	}
	for _, p := range report.Purses {
		if want := l.Deposited[n.of[p.Mint]]; p.Tokens != want || p.Available != want || p.InFlight != 0 {
			errs = append(errs, fmt.Errorf("%s: %d were deposited, the vault holds %+v", n.of[p.Mint], want, p))
		}
	}

	for _, m := range r.file.Mints {
		list, err := r.bank.client.Entries(ctx, m.Mint)
		if err != nil {
			return err
		}
		onChain := map[string]uint64{}
		for _, e := range list {
			onChain[n.wallets[e.Owner]] += e.Available
		}

		for name, w := range l.Wallets {
			if w.Balance[m.Symbol] != onChain[name] {
				errs = append(errs, fmt.Errorf("%s has %d %s on chain, %d in the nodes' state", name, onChain[name], m.Symbol, w.Balance[m.Symbol]))
			}
		}
	}
	return errors.Join(errs...)
}

// checkTransactions: every node shows the same transactions for every height, and the chain knows them all.
func checkTransactions(ctx context.Context, r *running) (total int, err error) {
	client := rpc.New(r.chain.URL())
	defer client.Close()
	status, err := r.nodes[0].Status(ctx)
	if err != nil {
		return 0, err
	}

	for h := uint64(1); h <= status.Height; h++ {
		var first []string
		for at, one := range r.nodes {
			round, err := one.Round(ctx, h)
			if err != nil {
				return 0, err
			}
			if at == 0 {
				first = round.Settlement.Transactions
			}
			if got := round.Settlement.Transactions; !slices.Equal(got, first) || len(got) == 0 || len(got) > round.Settlement.Chunks+1 {
				return 0, fmt.Errorf("height %d with %d chunks: node %d shows the transactions %q, the first %q", h, round.Settlement.Chunks, at, got, first)
			}
		}

		total += len(first)
		var sigs []solana.Signature
		for _, text := range first {
			sig, err := solana.SignatureFromBase58(text)
			if err != nil {
				return 0, fmt.Errorf("height %d: %w", h, err)
			}
			sigs = append(sigs, sig)
		}

		known, err := client.GetSignatureStatuses(ctx, true, sigs...)
		if err != nil {
			return 0, err
		}
		for i, s := range known.Value {
			if s == nil || s.Err != nil {
				return 0, fmt.Errorf("height %d: the chain has no successful transaction %s", h, sigs[i])
			}
		}
	}
	return total, nil
}

// checkCode: the network file pins what runs.
func checkCode(r *running) error {
	if r.settings.Chain != Model && r.file.CodeHash != program.Hash() {
		return fmt.Errorf("the network file pins %s", r.file.CodeHash)
	}
	return r.checkCode()
}

func TestSVMIsNotThere(t *testing.T) {
	needs.SVM(t)

	empty, half := t.TempDir(), t.TempDir()
	if err := os.WriteFile(filepath.Join(half, "server.cjs"), nil, 0o600); err != nil {
		t.Fatal(err)
	}

	for dir, says := range map[string]string{empty: "program/svm", half: "make svm-deps"} {
		home := filepath.Join(t.TempDir(), "home")
		o := upOptions("/nowhere", home, 1)
		o.Chain, o.SVMDir, o.Out = SVM, dir, new(bytes.Buffer)
		_, err := Up(t.Context(), o)
		if _, ok := errors.AsType[*OptionError](err); !ok || !strings.Contains(err.Error(), says) {
			t.Errorf("want an error that says %q, have %v", says, err)
		}
		if _, err := os.Stat(filepath.Join(home, settingsFile)); err == nil {
			t.Error("a home was made that cannot be used")
		}
	}
}
