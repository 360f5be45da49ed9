package svm_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	sol "github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// weather is a network on one chain whose node sees it through endpoints of all kinds. What is true is read past them.
type weather struct {
	*run
	cluster  cluster
	ends     []*rpctest.Proxy
	previous intent.Hash
	height   uint64
	balance  [2]uint64 // what the two wallets must have
	events   uint64
	pays     bool   // the network pays its settlers, and each height changes an item's owner and a member too
	epoch    uint32 // of the members

	store *memStore
	stop  func()
}

const faultTime = 10 * time.Minute // of one chain's faults; what is waited for takes seconds, and on a busy machine many

// newWeather founds a network of seven members, two wallets with money in it.
func newWeather(ctx context.Context, t testing.TB, c cluster, program solana.PublicKey, endpoints int) *weather {
	t.Helper()
	return newWeatherOf(ctx, t, c, program, 7, 100_000, endpoints)
}

// eachHas is what the two wallets begin with: enough for a height at each step at which a settler is killed.
const eachHas = 1_000_000

func newWeatherOf(ctx context.Context, t testing.TB, c cluster, program solana.PublicKey, members, dropTime uint64, endpoints int, change ...func(*network.File)) *weather {
	t.Helper()
	r := &run{t: t, ctx: ctx, client: c.dial(), begin: time.Now().Unix()}
	t.Cleanup(func() { r.client.Close() })
	r.file = &network.File{
		Version: 2, Name: "weather", ProgramID: intent.Key(program), WithdrawDelay: 1000, DropTime: dropTime, Gap: 4, FeeOwner: pub(feesKey),
		Mints: []intent.Mint{{Mint: pub(mintKey), Symbol: "TST", Decimals: 6}}, Params: network.LocalParams(),
	}
	for i := range members {
		r.file.Members = append(r.file.Members, network.Member{Name: "m", Key: pub(memberKeys + i), Weight: 1})
	}
	for _, c := range change {
		c(r.file)
	}

	r.wallet = wallet.New(wallet.Config{SignAgain: true, RPC: r.client, Addresses: chain.Addresses(r.file)})
	w := &weather{run: r, cluster: c, previous: r.file.Hash(), store: &memStore{}}
	payer, mint := key(payerKey), pub(mintKey)
	must(t, r.wallet.Airdrop(ctx, 1000*solana.LAMPORTS_PER_SOL, payer.PublicKey()))
	must(t, r.wallet.CreateMintBy(ctx, payer, key(mintKey), 6))
	must(t, r.wallet.CreateVaultBy(ctx, payer, chain.Founding(r.file)))
	must(t, r.wallet.AddPurseBy(ctx, payer, mint))
	var grants []wallet.Grant
	var deposits []wallet.EntryAmount
	owners := []intent.Key{pub(walletKeys), pub(walletKeys + 1)}
	for i := range uint64(2) {
		grants = append(grants, wallet.Grant{Owner: key(walletKeys + i).PublicKey(), Amount: eachHas})
	}

	must(t, r.wallet.Mint(ctx, payer, mint, grants))
	var err error
	r.entry, err = r.wallet.OpenEntriesBy(ctx, payer, mint, owners)
	must(t, err)
	for i := range uint64(2) {
		deposits = append(deposits, wallet.EntryAmount{Owner: key(walletKeys + i), Entry: r.entry[pub(walletKeys+i)], Amount: eachHas})
	}

	must(t, r.wallet.Deposit(ctx, payer, mint, deposits))
	w.balance, w.events = [2]uint64{eachHas, eachHas}, 5
	if r.file.Params.SettlerBps > 0 {
		must(t, r.wallet.CreateItem(ctx, payer, key(itemKey), key(walletKeys).PublicKey()))
		must(t, r.wallet.DepositItemBy(ctx, payer, key(walletKeys), r.item(walletKeys)))
		w.pays, w.events = true, w.events+1
	}

	for range endpoints {
		p, err := rpctest.Start(c.url)
		must(t, err)
		t.Cleanup(func() { must(t, p.Close()) })
		w.ends = append(w.ends, p)
	}
	return w
}

// paysSettlers makes a network that pays its settlers.
func paysSettlers(f *network.File) { f.Params.SettlerBps = 5000 }

// traded returns the last chunks of a height in a network that pays its settlers: the item goes to the other wallet, and the last member makes room for
// another, who makes room again with the next height.
func (w *weather) traded() [][]byte {
	from, to := w.holder(w.epoch), w.holder(w.epoch+1)
	item := &vault.Chunk{Kind: vault.ChunkItems, Items: []vault.ItemMove{{Mint: pub(itemKey), Before: from, After: to}}}
	return [][]byte{item.Encode(), (&vault.Chunk{Kind: vault.ChunkMembers, Members: w.committee(w.epoch + 1)}).Encode()}
}

// holder returns the owner of the item in an epoch.
func (w *weather) holder(epoch uint32) intent.Key { return pub(walletKeys + uint64(epoch%2)) }

// committee returns the members of an epoch. Those who sign stay.
func (w *weather) committee(epoch uint32) (out []vault.Member) {
	for _, m := range w.file.Members {
		out = append(out, vault.Member{Key: m.Key, Weight: m.Weight})
	}
	if epoch%2 == 1 {
		out[len(out)-1].Key = pub(memberKeys + uint64(len(out)))
	}
	return out
}

// traces wants item and members to be those of the epoch.
func (w *weather) traces(how string) {
	w.t.Helper()
	if !w.pays {
		return
	}
	if i := w.item(walletKeys); i.Vault == nil || i.Vault.Owner != w.holder(w.epoch) {
		w.t.Fatalf("%s, %s: the item is %+v, want it with %s", w.cluster.name, how, i.Vault, w.holder(w.epoch))
	}
	if v := w.truth(); v.Epoch != w.epoch || !slices.Equal(v.Members, w.committee(w.epoch)) {
		w.t.Fatalf("%s, %s: got epoch %d with members %+v, want epoch %d with %+v", w.cluster.name, how, v.Epoch, v.Members, w.epoch, w.committee(w.epoch))
	}
}

// live starts watcher, settler, subscription and pool with what the store has. stop ends them as a killed process ends.
func (w *weather) live(payer solana.PrivateKey) {
	w.t.Helper()
	ctx, cancel := context.WithCancel(w.ctx)
	var urls []string
	for _, p := range w.ends {
		urls = append(urls, p.URL())
	}
	genesis, err := w.client.GetGenesisHash(ctx)
	must(w.t, err)
	pool, err := rpc.New(ctx, rpc.Config{Endpoints: urls, Genesis: genesis, Timeout: time.Second, Rest: 50 * time.Millisecond, Probe: 200 * time.Millisecond})
	must(w.t, err)
	var sources []chain.Source
	for _, e := range pool.Endpoints() {
		sources = append(sources, chain.Source{Name: e.Name, RPC: e})
	}

	wake := make(chan struct{}, 1)
	w.watch, err = watch.New(watch.Config{File: w.file, Sources: sources, Store: w.store, Wake: wake, Poll: slotTime})
	must(w.t, err)
	w.settle, err = settle.New(settle.Config{File: w.file, RPC: pool, Store: w.store, Payer: payer, Watcher: w.watch, Poll: slotTime})
	must(w.t, err)
	subscription := &watch.AccountSubscription{URLs: []string{w.ends[0].WebSocket()}, Account: chain.Addresses(w.file).Vault}
	var services sync.WaitGroup

	for _, f := range []func(context.Context) error{pool.Run, w.watch.Run, w.settle.Run, func(ctx context.Context) error { return subscription.Run(ctx, wake) }} {
		services.Go(func() {
			if err := f(ctx); !errors.Is(err, context.Canceled) && ctx.Err() == nil {
				w.t.Errorf("a service ended with %v, want %v", err, context.Canceled)
			}
		})
	}
	var once sync.Once
	w.stop = func() { once.Do(func() { cancel(); services.Wait(); _ = pool.Close() }) }
	w.t.Cleanup(w.stop)
}

// truth is the vault past all proxies.
func (w *weather) truth() *vault.Vault {
	w.t.Helper()
	v, _, err := chain.ReadVault(w.ctx, w.client, chain.Addresses(w.file).Vault, sol.CommitmentFinalized)
	must(w.t, err)
	return v
}

// await polls for what no update tells.
func (w *weather) await(what string, ok func() bool) {
	w.t.Helper()
	tick := time.NewTicker(slotTime)
	defer tick.Stop()
	for !ok() {
		select {
		case <-w.ctx.Done():
			st, _ := w.settle.Status(w.height)
			head, slot := w.watch.Head()
			w.t.Fatalf("%s: waited in vain until %s: head %d at slot %d, err %v, job %+v", w.cluster.name, what, head.Number, slot, w.watch.Err(), st)
		case <-tick.C:
		}
	}
}

// next submits a height that moves an amount from the first wallet to the second, a unit a chunk.
func (w *weather) next(amount uint64) {
	w.t.Helper()
	w.await("everything is seen", func() bool { c, _ := w.watch.Head(); return c.Number == w.events && w.watch.Err() == nil })
	cut, _ := w.watch.Head()
	unit := func(kind uint8, who uint64) []byte {
		return (&vault.Chunk{Kind: kind, Mint: pub(mintKey), Pairs: []vault.Pair{{Entry: w.entry[pub(who)], Amount: 1}}}).Encode()
	}
	chunks := slices.Repeat([][]byte{unit(vault.ChunkDebits, walletKeys)}, int(amount))
	chunks = append(chunks, slices.Repeat([][]byte{unit(vault.ChunkCredits, walletKeys+1)}, int(amount))...)
	w.height++
	at := ledger.Instance{Height: w.height, Epoch: w.epoch}
	if w.pays {
		chunks = append(chunks, w.traded()...)
		w.epoch, w.events = w.epoch+1, w.events+uint64(len(chunks))
	}

	j := w.certifyAt(at, w.previous, cut, chunks...)
	w.previous = j.Header.Digest()
	w.balance[0], w.balance[1], w.events = w.balance[0]-amount, w.balance[1]+amount, w.events+1
	must(w.t, w.settle.Submit(j))
}

// settledOnce waits until the height is settled, on chain and in the watcher, and holds both against what must be.
func (w *weather) settledOnce() {
	w.t.Helper()
	w.await("the height is settled", func() bool { return w.truth().Height == w.height })
	w.await("the watcher knows", func() bool {
		_, ok := w.watch.Settled(w.height)
		c, _ := w.watch.Head()
		return ok && c.Number == w.events
	})
	es, err := w.wallet.Entries(w.ctx, pub(mintKey))
	must(w.t, err)
	for i := range uint64(2) {
		if got := es[w.entry[pub(walletKeys+i)]].Available; got != w.balance[i] {
			w.t.Fatalf("%s: wallet %d has %d, not %d", w.cluster.name, i, got, w.balance[i])
		}
	}

	w.traces("a height")
	list, err := w.watch.Events(0, w.events)
	must(w.t, err)
	var hash intent.Hash
	settled := map[uint64]int{}
	for i := range list {
		hash = list[i].Next(hash)
		if list[i].Tag == ledger.EventSettled {
			settled[list[i].Height]++
		}
	}

	v := w.truth()
	if hash != v.EventHash || v.EventNumber != w.events {
		w.t.Fatalf("%s: the watcher has %d events with hash %s, want %d with %s", w.cluster.name, len(list), hash, v.EventNumber, v.EventHash)
	}
	if uint64(len(settled)) != w.height || settled[w.height] != 1 {
		w.t.Fatalf("%s: heights were settled %v times, want each of %d once", w.cluster.name, settled, w.height)
	}
	if w.onlyTrue(); w.watch.Err() != nil {
		w.await("it is well", func() bool { return w.watch.Err() == nil })
	}
}

const inventedAmount = 1_234_567 // no real deposit has this amount

func (w *weather) onlyTrue() {
	w.t.Helper()
	head, _ := w.watch.Head()
	list, err := w.watch.Events(0, head.Number)
	must(w.t, err)
	for _, e := range list {
		if e.Amount == inventedAmount {
			w.t.Fatalf("%s: an invented deposit is believed: %+v", w.cluster.name, e)
		}
	}
}

func (w *weather) forgedDeposit() *rpctest.ForgedDeposit {
	return &rpctest.ForgedDeposit{Vault: chain.Addresses(w.file), Mint: pub(mintKey), Entry: 1, Amount: inventedAmount, Owner: key(walletKeys)}
}

func (w *weather) set(f rpctest.Faults, ends ...int) {
	for _, i := range ends {
		w.ends[i].Set(f)
	}
}

// forSlots waits until so many slots have passed.
func (w *weather) forSlots(n uint64) {
	w.t.Helper()
	now := func() uint64 {
		s, err := w.client.GetSlot(w.ctx, sol.CommitmentProcessed)
		must(w.t, err)
		return s
	}
	for end := now() + n; now() < end; {
		w.await("slots pass", func() bool { return now() >= end })
	}
}

// TestFaultsAlone: each fault by itself, on both chains: the height settles once, nothing is missed, nothing is believed that is not so.
func TestFaultsAlone(t *testing.T) {
	t.Parallel()
	for _, c := range clustersOf(t) {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			ctx, cancel := context.WithTimeout(t.Context(), faultTime)
			defer cancel()
			w := newWeather(ctx, t, c, weatherProgram(), 3)
			w.live(key(payerKey))
			all := []int{0, 1, 2}

			for _, f := range []struct {
				name   string
				faults rpctest.Faults
				at     []int
				after  func() // while the fault lasts; then it ends
			}{
				{"429 with Retry-After", rpctest.Faults{Refuse: 0.2, RetryAfter: time.Second, Seed: 1}, []int{0}, nil},
				{"timeouts", rpctest.Faults{Hang: 0.2, Seed: 2}, []int{0}, nil},
				{"cut connections", rpctest.Faults{Cut: 0.3, Seed: 3}, all, nil},
				{"dropped sends", rpctest.Faults{Forget: 0.4, Seed: 4}, all, nil},
				{"doubled sends", rpctest.Faults{Double: 1, Seed: 5}, all, nil},
				{"sends out of order", rpctest.Faults{Swap: 0.7, Seed: 7}, all, nil},
				{"sends without an answer", rpctest.Faults{Answerless: 0.7, Seed: 6}, all, nil},
				{"a stale endpoint", rpctest.Faults{Stale: true}, []int{0}, nil},
				{"all stale", rpctest.Faults{Stale: true}, all, func() { w.forSlots(40) }},
				{"a silent WebSocket", rpctest.Faults{Silent: true}, all, nil},
				{"WebSockets that die", rpctest.Faults{}, all, func() { w.ends[0].CutSockets() }},
				{"finality lags for minutes", rpctest.Faults{Unfinal: true}, all, func() { w.forSlots(450) }}, // three minutes of Solana's slots
				{"blockhashes expire", rpctest.Faults{Forget: 1}, all, func() { w.forSlots(160) }},
				{"an endpoint invents a deposit", rpctest.Faults{Forge: w.forgedDeposit()}, []int{1}, nil},
			} {
				begin := time.Now()

				w.await("all is well before", func() bool { h, _ := w.watch.Head(); return h.Number == w.events && w.watch.Err() == nil })
				w.set(f.faults, f.at...)
				const chunks = 10 // more than are sent at once
				if f.after == nil || !f.faults.Stale && !f.faults.Unfinal {
					w.next(chunks / 2)
				} else { // the job comes before the view stands still
					w.set(rpctest.Faults{}, all...)
					w.next(chunks / 2)
					w.set(f.faults, f.at...)
				}

				if f.after != nil {
					f.after()
					w.set(rpctest.Faults{}, all...)
				}
				w.settledOnce()
				w.set(rpctest.Faults{}, all...)
				t.Logf("%s: %s", f.name, time.Since(begin).Round(time.Millisecond))
			}

			w.stop()
		})
	}
}

// TestPayerPrunedForeign: a payer without SOL, an endpoint that has pruned, one of another cluster, on both chains.
func TestPayerPrunedForeign(t *testing.T) {
	t.Parallel()
	for _, c := range clustersOf(t) {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			ctx, cancel := context.WithTimeout(t.Context(), faultTime)
			defer cancel()
			w := newWeather(ctx, t, c, weatherProgram(), 3)
			slot, err := w.client.GetSlot(ctx, sol.CommitmentFinalized)
			must(t, err)
			w.set(rpctest.Faults{Pruned: slot + 1}, 0, 1) // one that has everything is enough
			poor := key(4000)
			w.live(poor)
			w.next(1)

			w.await("it says that it has no SOL", func() bool { st, _ := w.settle.Status(1); return st.LastError != "" })
			must(t, w.wallet.Airdrop(ctx, solana.LAMPORTS_PER_SOL, poor.PublicKey()))
			w.settledOnce()
			w.stop()
			other := solana.Hash{9}
			w.set(rpctest.Faults{Genesis: &other}, 2)
			_, err = rpc.New(ctx, rpc.Config{Endpoints: []string{w.ends[0].URL(), w.ends[2].URL()}})
			if !errors.Is(err, rpc.ErrWrongCluster) {
				t.Fatalf("an endpoint of another cluster: got %v, want %v", err, rpc.ErrWrongCluster)
			}
		})
	}
}

// mixed are faults drawn from a seed: any of them on any endpoint, a liar on one at most, and time for two to agree.
func mixed(r *rand.Rand, w *weather) {
	liar := r.IntN(4) // 3: none
	for i, p := range w.ends {
		f := rpctest.Faults{Refuse: r.Float64() / 10, RetryAfter: 0, Cut: r.Float64() / 5, Forget: r.Float64() / 2, Double: r.Float64(),
			Answerless: r.Float64() / 3, Swap: r.Float64() / 3, Hang: r.Float64() / 50, Silent: r.IntN(3) == 0, Seed: r.Uint64()}
		f.AccountLag = time.Duration(f.Seed%3) * 100 * time.Millisecond

		switch {
		case i == liar:
			f.Forge = w.forgedDeposit()
		case liar == 3 && i == r.IntN(3):
			f.Stale = true
		}
		p.Set(f)
		if r.IntN(2) == 0 {
			p.CutSockets()
		}
	}
}

// TestFaultsMixedSeeded: heights settle through weather of all kinds at once, the node is killed at any moment, on both chains. A
// seed that fails is printed and replays the same faults: SEED=17 go test ./chain/svm -run Mixed.
func TestFaultsMixedSeeded(t *testing.T) {
	t.Parallel()
	first, count := testseed.Bounds(t, 0, 2)
	for seed := first; seed < first+count; seed++ {
		for _, c := range clustersOf(t) {
			t.Run(fmt.Sprintf("%s, seed %d", c.name, seed), func(t *testing.T) {
				testseed.ReplayOnFailure(t, seed)
				throughWeather(t, c, seed)
			})
		}
	}
}

func throughWeather(t *testing.T, c cluster, seed uint64) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), faultTime)
	defer cancel()

	r := rand.New(rand.NewPCG(seed, 99))
	w := newWeatherOf(ctx, t, c, weatherProgram(), 7, 100_000, 3, paysSettlers)
	w.live(key(payerKey))
	for range 4 {
		w.next(1 + r.Uint64N(5))
		mixed(r, w)
		for range r.IntN(3) {
			w.forSlots(r.Uint64N(20))
			w.set(rpctest.Faults{}, 0, 1, 2) // a node does not start without an endpoint that answers
			w.stop()
			w.live(key(payerKey))
			mixed(r, w)
		}

		w.forSlots(60)
		w.onlyTrue()
		w.set(rpctest.Faults{}, 0, 1, 2)
		w.settledOnce()
	}
	w.stop()
}

func weatherProgram() solana.PublicKey { return key(77).PublicKey() }

func clustersOf(t testing.TB) []cluster {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	list := clusters(t, ctx, weatherProgram())
	t.Cleanup(func() {
		for _, c := range list {
			must(t, c.close())
		}
		cancel()
	})
	return list
}
