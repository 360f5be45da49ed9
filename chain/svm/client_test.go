package svm_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/binary"
	"errors"
	"path/filepath"
	"reflect"
	"sync"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/inspect"
	"github.com/phantom-paradox/paradox/chain/localnet"
	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/chain/svm"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

const (
	clientTimeout = 10 * time.Minute // only a stall takes so long
	slotTime      = 20 * time.Millisecond
	walletsInRun  = 20
	truncated     = 100 // bytes of log: next to nothing is left, and nothing may depend on it
)

// cluster is where the client's run takes place: the machine or the model.
type cluster struct {
	name, url, socket string
	close             func() error
	tick              func(slots uint64) error // of a chain whose clock does not move by itself
}

func clusters(t testing.TB, ctx context.Context, program solana.PublicKey) []cluster {
	return clustersAt(t, ctx, program, slotTime)
}

func clustersAt(t testing.TB, ctx context.Context, program solana.PublicKey, slotTime time.Duration) []cluster {
	t.Helper()
	needs.SVM(t)

	so, err := filepath.Abs("../../program/vault.so")
	must(t, err)
	machine, err := svm.Start(ctx, svm.Config{Dir: "../../program/svm", Programs: map[solana.PublicKey]string{program: so}, SlotTime: slotTime, LogBytes: truncated})
	must(t, err)
	model, err := localnet.Start(ctx, localnet.Config{SlotTime: slotTime, VaultPrograms: []solana.PublicKey{program}})
	must(t, err)
	return []cluster{
		{name: "machine", url: machine.URL(), socket: machine.WebSocket(), close: machine.Close},
		{name: "model", url: model.URL(), socket: model.WebSocket(), close: model.Close},
	}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func key(n uint64) solana.PrivateKey {
	var seed [32]byte
	binary.LittleEndian.PutUint64(seed[:], n)
	return solana.PrivateKey(ed25519.NewKeyFromSeed(seed[:]))
}

func pub(n uint64) intent.Key { return intent.Key(key(n).PublicKey()) }

type memStore struct {
	ledger.MemStore
	mu sync.Mutex
}

func (m *memStore) Write(c []ledger.Change) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.Apply(c)
	return nil
}

// An outcome is what must be the same wherever the run took place: slots and hashes over them are not.
type outcome struct {
	Events   []ledger.Event
	Entries  []vault.Entry
	Height   uint64
	Epoch    uint32
	Withdrew uint64
	Reserves inspect.ReserveReport
}

const (
	payerKey, mintKey, feesKey, itemKey = 1, 2, 3, 4
	memberKeys, walletKeys              = 100, 1000
)

// run is the client's side of a network: found, fund, watch, settle, withdraw, prove.
type run struct {
	t      testing.TB
	ctx    context.Context
	file   *network.File
	client *rpc.Client
	wallet *wallet.Client
	watch  *watch.Watcher
	settle *settle.Settler
	begin  int64 // unix seconds
	entry  map[intent.Key]uint32
}

// The same client does the same on the machine and on the model, with the same result.
func TestClientOnMachineAndModel(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(context.Background(), clientTimeout)
	defer cancel()
	program := key(77).PublicKey()
	var outcomes []outcome
	for _, c := range clusters(t, ctx, program) {
		outcomes = append(outcomes, through(ctx, t, c, program))
		must(t, c.close())
	}
	if !reflect.DeepEqual(outcomes[0], outcomes[1]) {
		t.Fatalf("the machine gives %+v, want %+v, as the model", outcomes[0], outcomes[1])
	}
}

func through(ctx context.Context, t *testing.T, c cluster, program solana.PublicKey) outcome {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	r := newRun(ctx, t, c.url, program)
	defer r.client.Close()
	r.found()
	store, wake := &memStore{}, make(chan struct{}, 1)
	subscription := &watch.AccountSubscription{URLs: []string{c.socket}, Account: chain.Addresses(r.file).Vault}
	var err error
	// The socket wakes the watcher; polling is for what happens before it listens.
	r.watch, err = watch.New(watch.Config{File: r.file, RPC: r.client, Store: store, Wake: wake, Poll: time.Second})
	must(t, err)
	r.settle, err = settle.New(settle.Config{File: r.file, RPC: r.client, Store: store, Payer: key(payerKey), Watcher: r.watch, Poll: slotTime})
	must(t, err)

	var services sync.WaitGroup
	for _, f := range []func(context.Context) error{r.watch.Run, r.settle.Run, func(ctx context.Context) error { return subscription.Run(ctx, wake) }} {
		services.Go(func() {
			if err := f(ctx); !errors.Is(err, context.Canceled) {
				t.Errorf("%s: a service ended with %v, want %v", c.name, err, context.Canceled)
			}
		})
	}
	defer services.Wait()
	defer cancel()
	return r.live()
}

// newRun is a client of a chain, with the file of a network of seven members that is not founded yet.
func newRun(ctx context.Context, t *testing.T, url string, program solana.PublicKey) *run {
	r := &run{t: t, ctx: ctx, client: rpc.New(url), begin: time.Now().Unix()}
	r.file = &network.File{
		Version: 2, Name: "both", ProgramID: intent.Key(program), WithdrawDelay: 1000, DropTime: 4000, Gap: 4, FeeOwner: pub(feesKey),
		Mints: []intent.Mint{{Mint: pub(mintKey), Symbol: "TST", Decimals: 6}}, Params: network.LocalParams(),
	}
	for i := range uint64(7) {
		r.file.Members = append(r.file.Members, network.Member{Name: "m", Key: pub(memberKeys + i), Weight: 1})
	}
	r.wallet = wallet.New(wallet.Config{SignAgain: true, RPC: r.client, Addresses: chain.Addresses(r.file)})
	return r
}

func (r *run) found() {
	payer, mint := key(payerKey), pub(mintKey)
	must(r.t, r.wallet.Airdrop(r.ctx, 1000*solana.LAMPORTS_PER_SOL, payer.PublicKey()))
	must(r.t, r.wallet.CreateMintBy(r.ctx, payer, key(mintKey), 6))
	must(r.t, r.wallet.CreateVaultBy(r.ctx, payer, chain.Founding(r.file)))
	must(r.t, r.wallet.AddPurseBy(r.ctx, payer, mint))
	var grants []wallet.Grant
	for i := range uint64(walletsInRun) {
		grants = append(grants, wallet.Grant{Owner: key(walletKeys + i).PublicKey(), Amount: 1000 + i})
	}

	must(r.t, r.wallet.Mint(r.ctx, payer, mint, grants))
	r.entry = map[intent.Key]uint32{}
	for i := range uint64(walletsInRun) { // one by one: the order of events must be the same in both runs
		owner := pub(walletKeys + i)
		of, err := r.wallet.OpenEntriesBy(r.ctx, payer, mint, []intent.Key{owner})
		must(r.t, err)
		r.entry[owner] = of[owner]
		deposit := []wallet.EntryAmount{{Owner: key(walletKeys + i), Entry: of[owner], Amount: 1000 + i}}
		must(r.t, r.wallet.Deposit(r.ctx, payer, mint, deposit))
	}
}

func (r *run) until(what string, ok func() bool) {
	r.t.Helper()
	for !ok() {
		select {
		case <-r.ctx.Done():
			head, slot := r.watch.Head()
			r.t.Fatalf("waiting until %s: head %d at slot %d, err %v", what, head.Number, slot, r.watch.Err())
		case <-r.watch.Updates():
		}
	}
}

func (r *run) seen(events uint64) ledger.Cut {
	r.t.Helper()
	r.until("events are seen", func() bool { c, _ := r.watch.Head(); return c.Number == events && r.watch.Err() == nil })
	if at := r.watch.Time(); at < r.begin || at > time.Now().Unix() {
		r.t.Fatalf("the view of the vault is of %d, not between %d and now", at, r.begin)
	}
	cut, _ := r.watch.Head()
	return cut
}

// live settles a height that moves funds between all wallets and an item from the first to the last, withdraws both, and deposits some of the
// funds again.
func (r *run) live() outcome {
	first, last := uint64(2+2*walletsInRun), uint64(walletKeys+walletsInRun-1)
	payer, mint := key(payerKey), pub(mintKey)
	must(r.t, r.wallet.CreateItem(r.ctx, payer, key(itemKey), key(walletKeys).PublicKey()))
	must(r.t, r.wallet.DepositItemBy(r.ctx, payer, key(walletKeys), r.item(walletKeys)))
	sold := &vault.Chunk{Kind: vault.ChunkItems, Items: []vault.ItemMove{{Mint: pub(itemKey), Before: pub(walletKeys), After: pub(last)}}}

	debits, credits := &vault.Chunk{Kind: vault.ChunkDebits, Mint: mint}, &vault.Chunk{Kind: vault.ChunkCredits, Mint: mint}
	for i := range uint32(walletsInRun / 2) {
		debits.Pairs = append(debits.Pairs, vault.Pair{Entry: 1 + i, Amount: uint64(i) + 1})
		credits.Pairs = append(credits.Pairs, vault.Pair{Entry: 1 + i + walletsInRun/2, Amount: uint64(i) + 1})
	}

	one := r.certify(1, r.file.Hash(), r.seen(first), debits.Encode(), credits.Encode(), sold.Encode())
	must(r.t, r.settle.Submit(one))
	r.until("height 1 is settled", func() bool { _, ok := r.watch.Settled(1); return ok })
	ask := wallet.EntryAmount{Owner: key(last), Entry: r.entry[pub(last)], Amount: 500}
	must(r.t, r.wallet.Request(r.ctx, payer, mint, []wallet.EntryAmount{ask}))
	must(r.t, r.wallet.RequestItemBy(r.ctx, payer, key(last), pub(itemKey)))
	must(r.t, r.settle.Submit(r.certify(2, one.Header.Digest(), r.seen(first+3))))
	r.until("height 2 is settled", func() bool { _, ok := r.watch.Settled(2); return ok })

	must(r.t, r.wallet.Withdraw(r.ctx, payer, mint, key(last), r.entry[pub(last)]))
	must(r.t, r.wallet.WithdrawItemBy(r.ctx, payer, key(last), r.item(last)))
	if i := r.item(last); i.Tokens != 1 || i.Vault != nil {
		r.t.Errorf("the item is %+v, want it with the last wallet, outside the vault", i)
	}
	r.seen(first + 6)
	r.deposit1(last, returned)
	r.seen(first + 7)
	return r.outcome(last)
}

// item is the run's item, as a wallet finds it.
func (r *run) item(who uint64) *wallet.Item {
	r.t.Helper()
	i, err := r.wallet.Item(r.ctx, pub(who), pub(itemKey))
	must(r.t, err)
	return i
}

// returned is how much of what was withdrawn is deposited again.
const returned = 40

// deposit1 deposits inside a version-1 transaction, which is larger than a packet.
func (r *run) deposit1(who, amount uint64) {
	r.t.Helper()
	owner, mint := key(who), pub(mintKey)
	source, _, err := solana.FindAssociatedTokenAddress(owner.PublicKey(), solana.PublicKey(mint))
	must(r.t, err)
	_, raw := version1(r.t, r.client, limits(), []solana.PrivateKey{key(payerKey), owner},
		solana.NewInstruction(solana.MemoProgramID, nil, bytes.Repeat([]byte("m"), 2500)),
		chain.Addresses(r.file).Deposit(owner.PublicKey(), source, mint, r.entry[pub(who)], amount))
	_, err = r.client.SendRawTransactionWithOpts(r.ctx, raw, rpc.TransactionOpts{})
	must(r.t, err)
}

func (r *run) certify(height uint64, previous intent.Hash, cut ledger.Cut, chunks ...[]byte) settle.Job {
	return r.certifyAt(ledger.Instance{Height: height}, previous, cut, chunks...)
}

// certifyAt is a header and what a quorum signs.
func (r *run) certifyAt(at ledger.Instance, previous intent.Hash, cut ledger.Cut, chunks ...[]byte) settle.Job {
	h := &ledger.Header{
		Network: r.file.Hash(), Instance: at, Time: 1, Leader: pub(memberKeys), Previous: previous, Batch: ledger.BlockCID([]byte("batch")), Cut: cut,
		SettlementHead: vault.Heads(chunks)[0],
	}
	c := &ledger.Certificate{Body: h.Body()}
	message := ledger.CommitMessage(h.Network, at, c.View, h.Digest())
	for i := range uint64(2*len(r.file.Members)/3 + 1) {
		sig := ed25519.Sign(ed25519.PrivateKey(key(memberKeys+i)), message)
		c.Signatures = append(c.Signatures, ledger.MemberSignature{Member: pub(memberKeys + i), Sig: intent.Signature(sig)})
	}
	return settle.Job{Header: h, Certificate: c, Chunks: chunks}
}

func (r *run) outcome(who uint64) (o outcome) {
	head, _ := r.watch.Head()
	var err error
	o.Events, err = r.watch.Events(0, head.Number)
	must(r.t, err)
	for i := range o.Events {
		o.Events[i].Slot, o.Events[i].Signature = 0, ""
		clear(o.Events[i].Signatures)      // as many
		o.Events[i].Digest = intent.Hash{} // the header names its cut, whose hash is over slots
	}

	o.Entries, err = r.wallet.Entries(r.ctx, pub(mintKey))
	must(r.t, err)
	v := r.watch.Vault()
	o.Height, o.Epoch = v.Height, v.Epoch
	o.Withdrew, err = r.wallet.TokenBalance(r.ctx, key(who).PublicKey(), pub(mintKey))
	must(r.t, err)
	report, err := inspect.CheckReserves(r.ctx, r.file, r.client, nil)
	must(r.t, err)

	if o.Withdrew != 500-returned || o.Height != 2 {
		r.t.Errorf("withdrew %d at height %d, want %d at height 2", o.Withdrew, o.Height, 500-returned)
	}
	if len(report.Problems) != 0 {
		r.t.Errorf("got problems %v of the reserves, want none", report.Problems)
	}
	o.Reserves = *report
	return o
}
