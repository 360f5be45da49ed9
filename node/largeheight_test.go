//go:build large

package node

import (
	"context"
	"errors"
	"flag"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/svm"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/program"
)

var largeBalances = flag.Int("balances", 20_000, "the balances that the large height changes, an even number")

const (
	// paymentsPerFunder stays within a wallet's nonce window, and with grant within its opening funds.
	paymentsPerFunder = 1000
	grant             = 900
	// largeWait bounds each wait of the test. Four members share the machine.
	largeWait = 8 * time.Minute
)

// onSVM founds a network of four members on the Solana VM. Its heights wait for a number of payments.
func onSVM(t *testing.T, payments int) *onChain {
	t.Helper()

	w := &onChain{payer: solana.PrivateKey(seedKey("bank", 0))}
	w.cluster = newClusterWith(t, 4, func(f *network.File) {
		f.FeeBps = 0
		f.DropTime = shortDelay
		f.CodeHash = program.Hash()
		f.Params.MaxWallets = 2 * payments
		f.Params.MinIntents = payments
		f.Params.MaxIntents = payments
		f.Params.MaxBatchBytes = network.MaxBatchBytes
		f.Params.MaxWait = network.MaxMillis
		f.Params.ViewTimeout = network.DefaultParams().ViewTimeout
		f.Params.ViewTimeoutMax = network.DefaultParams().ViewTimeoutMax
	})
	w.longWait = largeWait

	so, err := filepath.Abs("../program/vault.so")
	w.must(err)

	server, err := svm.Start(context.WithoutCancel(t.Context()), svm.Config{
		Dir: "../program/svm", Programs: map[solana.PublicKey]string{solana.PublicKey(w.file.ProgramID): so},
		SlotTime: 200 * time.Millisecond, Finality: 1,
	})
	w.must(err)

	w.file.Cluster = intent.Hash(server.GenesisHash())
	w.net = w.file.Intents()
	w.mint = w.file.Mints[0].Mint
	w.addr = chain.Addresses(w.file)
	w.rpc = server.URL()
	w.raw = rpc.New(w.rpc)
	w.client = wallet.New(wallet.Config{SignAgain: true, RPC: w.raw, Addresses: w.addr})

	t.Cleanup(func() { // It runs before the cluster's own, which would find the chain gone.
		w.haltAll()
		w.must(errors.Join(w.raw.Close(), server.Close()))
	})
	w.found()

	return w
}

func (w *onChain) haltAll() {
	for i := range w.nodes {
		w.halt(i)
	}
}

// restartAll starts all members anew, with or without their settlers.
func (w *onChain) restartAll(settles bool) {
	w.haltAll()
	w.settles = settles

	for i := range w.nodes {
		w.start(i)
	}

	w.seenChain()
	w.t.Logf("%s: the members have started; they settle: %t", time.Now().Format(time.TimeOnly), settles)
}

// openWallets opens entries for the next wallets.
func (w *onChain) openWallets(count int) (list []*testWallet) {
	var owners []intent.Key

	for range count {
		x := consensustest.NewWallet(len(w.entry) + len(list))
		list = append(list, x)
		owners = append(owners, x.Public)
	}

	numbers, err := w.client.OpenEntriesBy(w.t.Context(), w.payer, w.mint, owners)
	w.must(err)

	for _, owner := range owners {
		w.entry[owner] = numbers[owner]
	}

	return list
}

// addFunders adds people with the opening funds.
func (w *onChain) addFunders(count int) {
	var (
		grants   []wallet.Grant
		deposits []wallet.EntryAmount
	)

	for _, x := range w.openWallets(count) {
		w.people = append(w.people, x)
		grants = append(grants, wallet.Grant{Owner: solana.PublicKey(x.Public), Amount: openingFunds})
		deposits = append(deposits,
			wallet.EntryAmount{Owner: solana.PrivateKey(x.Key), Entry: w.entry[x.Public], Amount: openingFunds})
	}

	w.must(w.client.Mint(w.t.Context(), w.payer, w.mint, grants))
	w.must(w.client.Deposit(w.t.Context(), w.payer, w.mint, deposits))
}

// payEach submits one payment to each wallet, through all members in turn.
func (w *onChain) payEach(payees []*testWallet, amount uint64, payer func(k int) *testWallet) (ids []intent.ID) {
	for some := range slices.Chunk(payees, intent.MaxListLen) {
		var list []*intent.Signed

		for k, payee := range some {
			list = append(list, w.pay(payer(len(ids)+k), payee, amount))
		}

		ids = append(ids, w.take(len(ids)/intent.MaxListLen%len(w.nodes), list...)...)
	}

	return ids
}

// abandon does what a settler does that stops before the last chunk, and begins the drop once that is allowed.
func (w *onChain) abandon(rec *records.Round) {
	ctx := w.t.Context()
	heads := vault.Heads(rec.Chunks)

	w.certify(rec)

	for i := 1; i < len(rec.Chunks)-1; i++ {
		ix, err := w.addr.Apply(rec.Chunks[i], heads[i+1])
		w.must(err)
		w.must(w.client.SendSigned(ctx, w.payer, nil, ix))
	}

	w.wait("the drop time is over", func() bool {
		v, now := w.account()

		return now.Time > int64(v.Pending.Since)+shortDelay
	})
	w.send(w.addr.Drop())
}

// The members' settlers take the height back from their journals, and then settle it in the next generation.
func TestALargeHeightIsDroppedAndSettledOnTheSolanaVM(t *testing.T) {
	payments := *largeBalances / 2
	w := onSVM(t, payments)
	w.addFunders(payments/paymentsPerFunder + 1)
	payers := w.openWallets(payments)
	payees := w.openWallets(payments)

	w.restartAll(true)
	ids := w.payEach(payers, grant, func(k int) *testWallet { return w.people[k/paymentsPerFunder] })
	w.agreed(1)

	w.restartAll(false)
	ids = append(ids, w.payEach(payees, grant/2, func(k int) *testWallet { return payers[k] })...)
	w.abandon(w.decided(2))

	w.restartAll(true)
	last := w.agreed(2)
	w.even(ids, 0)

	round, err := w.nodes[0].backend.Round(t.Context(), 2)
	w.must(err)

	if got := round.Outcome.Changes; got != *largeBalances || last.Generation != 1 {
		t.Errorf("got %d balances in generation %d, want %d in 1", got, last.Generation, *largeBalances)
	}

	if got := w.state(0, ids[len(ids)-1]); got.Settled == nil || got.Accepted.Proof == nil {
		t.Errorf("the last payment: got %+v, want it settled, with a proof", got)
	}

	t.Logf("%d balances: %d chunks in %d transactions, settled %d ms after the decision", round.Outcome.Changes,
		round.Settlement.Chunks, len(round.Settlement.Transactions), round.Settlement.Milliseconds)
}
