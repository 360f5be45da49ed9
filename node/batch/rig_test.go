package batch_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/node/monitor/metrics"
)

type fundsGate struct{ *ledger.Opening }

func (g fundsGate) Funded(w intent.Key) bool {
	list, _ := g.Accounts(w)
	return slices.ContainsFunc(list, func(e ledger.Entry) bool { return e.Balance > 0 })
}

func (g fundsGate) Spendable(w, mint intent.Key) uint64 {
	e, _, _ := g.Account(w, mint)
	return e.Spendable()
}

// A rig is one node's pool and executor over the ledger, driven as node/consensus drives them.
// Intents have no signatures.
type rig struct {
	t       testing.TB
	file    *network.File
	store   *ledger.MemStore
	cache   *ledger.Cache
	state   *ledger.State
	events  []ledger.Event
	op      *ledger.Opening
	pool    *mempool.Pool
	x       *batch.Executor
	now     int64 // ms
	nonces  map[[2]intent.Key]uint64
	entries uint32
	added   int
	dirty   bool
	recheck int64
	gen     uint32
}

func walletKey(n int) intent.Key { return sha256.Sum256(fmt.Appendf(nil, "wallet %d", n)) }

func newRig(t testing.TB, change func(*network.File)) *rig {
	return newRigWith(t, mempool.Options{}, change)
}

func newRigWith(t testing.TB, options mempool.Options, change func(*network.File)) *rig {
	w := &rig{t: t, now: 1_000_000, nonces: map[[2]intent.Key]uint64{}, store: &ledger.MemStore{}}
	w.file = &network.File{Version: network.Version, Name: "rig", Time: 1000, Params: network.DefaultParams(),
		FeeOwner: walletKey(0), FeeBps: 10,
		MaxAge: intent.MaxAge{Default: 3600, Ask: 604800, Session: 2592000},
		Mints:  []intent.Mint{{Mint: intent.Key{7}, Symbol: "A"}, {Mint: intent.Key{8}, Symbol: "B"}}}
	w.file.Params.BundleAge = 0
	if change != nil {
		change(w.file)
	}

	var err error
	w.cache, err = ledger.NewCache(w.store, 16) // small, so that it evicts
	w.must(err)
	w.state, err = ledger.Load(w.file, w.cache)
	w.must(err)
	w.pool, err = mempool.NewWith(w.file.Intents(), noDisk{}, nil, options)
	w.must(err)
	w.x = batch.New(batch.Config{File: w.file, Pool: w.pool, Metrics: rigMetrics,
		Clock: func() time.Time { return time.UnixMilli(w.now) }})
	w.wallet(0)
	return w
}

var rigMetrics = metrics.New().Batch

func (w *rig) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *rig) mint(n int) *intent.Key { return &w.file.Mints[n].Mint }

func (w *rig) emit(list ...ledger.Event) {
	before := w.state.Cut().Number + uint64(len(w.events))
	for _, e := range list {
		e.Number = w.state.Cut().Number + uint64(len(w.events)) + 1
		w.events = append(w.events, e)
	}
	var err error
	w.op, err = w.state.Open(w.events)
	w.must(err)
	w.pool.SetGate(fundsGate{w.op})
	w.pool.Unpark(w.op.ChangedWallets(before))
	w.dirty = true
}

// wallets opens n wallets with a balance of the first mint, and returns the number of the first.
func (w *rig) wallets(n int, funds uint64) int {
	first := int(w.entries)
	var list []ledger.Event
	for range n {
		for k := range w.file.Mints {
			list = append(list, ledger.Event{Tag: ledger.EventOpen, Mint: *w.mint(k), Entry: w.entries,
				Owner: walletKey(int(w.entries))})
		}
		if funds > 0 {
			list = append(list, ledger.Event{Tag: ledger.EventDeposit, Mint: *w.mint(0), Entry: w.entries, Amount: funds})
		}
		w.entries++
	}
	w.emit(list...)
	return first
}

func (w *rig) wallet(funds uint64) int { return w.wallets(1, funds) }

// add hands in an intent; a zero nonce is the next.
func (w *rig) add(from int, i intent.Intent) (intent.ID, error) {
	i.From, i.Network = walletKey(from), w.file.Hash()
	if k := [2]intent.Key{i.From, i.SigningKey()}; i.Nonce == 0 {
		w.nonces[k]++
		i.Nonce = w.nonces[k]
	}
	if i.Created == 0 {
		i.Created = w.now / 1000
	}
	if i.Expires == 0 {
		i.Expires = i.Created + 3600
	}

	if i.Kind == intent.Pay || i.Kind == intent.Buy {
		i.Fee = intent.Fee(i.Amount, w.file.FeeBps)
	}
	s := &intent.Signed{Intent: i}
	wire := s.Encode()
	id := intent.ID(sha256.Sum256(wire))
	ref := &mempool.Ref{Bundle: ledger.BlockCID(fmt.Append(nil, w.added/256)), Index: w.added % 256, Received: w.now}
	w.added++
	err := w.pool.Add(context.Background(), []mempool.Candidate{{ID: id, Signed: s, Wire: wire, Ref: ref}}, w.now)[0]
	w.dirty = w.dirty || err == nil
	return id, err
}

func (w *rig) take(from int, i intent.Intent) intent.ID {
	w.t.Helper()
	id, err := w.add(from, i)
	w.must(err)
	return id
}

func (w *rig) payment(to int, amount uint64) intent.Intent {
	k := walletKey(to)
	return intent.Intent{Kind: intent.Pay, To: &k, Mint: w.mint(0), Amount: amount}
}

// explain does what the engine does with a selection's verdicts.
func (w *rig) explain(pending []ledger.Skipped, taken []ledger.BatchIntent) {
	w.pool.MarkSelected(taken)
	why := map[intent.ID]*intent.Error{}
	var drops []intent.ID
	for _, p := range pending {
		if p.RecheckAt != 0 && (w.recheck == 0 || p.RecheckAt < w.recheck) {
			w.recheck = p.RecheckAt
		}

		if e, ok := w.pool.Get(p.ID); ok && e.ReservedBy == 0 && p.Permanent && p.Code != intent.Expired {
			drops = append(drops, p.ID)
		} else if p.Code != intent.Expired {
			why[p.ID] = &intent.Error{Code: p.Code, Detail: p.Detail}
		}
	}
	w.pool.SetReasons(why)
	w.pool.Forget(drops)
	w.dirty = w.dirty || len(drops) > 0
}

func (w *rig) seed(n int) intent.Hash {
	return sha256.Sum256(fmt.Append(nil, w.op.Instance(), n))
}

// lead selects as the leader, and has another member execute the batch from the start, without a cache.
func (w *rig) lead() (*ledger.Selection, *ledger.Result) {
	w.t.Helper()
	version := w.pool.Version()
	sel, err := w.x.Select(w.op, w.now/1000, w.seed(0), "")
	w.must(err)
	w.explain(sel.Pending, sel.Intents)
	w.pool.Park(sel.Pending, version)
	if len(sel.Taken) == 0 {
		return sel, nil
	}
	return sel, w.both(sel)
}

func (w *rig) both(sel *ledger.Selection) *ledger.Result {
	w.t.Helper()
	res, err := sel.Execute(&ledger.Input{Time: w.now / 1000})
	w.must(err)
	plain, err := ledger.Load(w.file, w.store)
	w.must(err)
	op, err := plain.Open(w.events)
	w.must(err)
	other, err := op.Execute(&ledger.Input{Intents: sel.Intents, Time: w.now / 1000})
	w.must(err)
	if other.StateDigest != res.StateDigest || other.OutcomeRoot != res.OutcomeRoot ||
		other.SettlementHead != res.SettlementHead {
		w.t.Fatal("got another header from a member than from the leader, want the same")
	}
	return res
}

func (w *rig) settle(sel *ledger.Selection, res *ledger.Result) {
	w.now++
	w.pool.Reserve(res.Accepted, res.Height(), w.now)
	changes := res.Changes(intent.Hash{1})
	w.must(w.store.Apply(changes))
	w.cache.Update(changes)
	var err error
	w.state, err = ledger.Load(w.file, w.cache)
	w.must(err)
	gone := slices.Clone(res.Accepted)

	for _, b := range sel.Intents {
		if rival, ok := w.pool.ByNonce(b.Signed.From, b.Signed.SigningKey(), b.Signed.Nonce); ok &&
			b.Signed.Kind == intent.Cancel {
			gone = append(gone, rival.ID)
		}
	}
	w.pool.Unpark(res.RevisedWallets())
	w.pool.UnparkAfter(sel.Intents, res.ChangedWallets())
	w.events = nil
	w.emit(ledger.Event{Tag: ledger.EventSettled, Height: res.Height(), Digest: intent.Hash{1}})
	w.pool.Forget(gone)
}

// item gives a wallet an item, in a height of its own.
func (w *rig) item(owner int) string {
	k := walletKey(owner)
	name := k.String() + "/sword"
	w.take(owner, intent.Intent{Kind: intent.Issue, To: &k, Item: name})
	w.settle(w.lead())
	return name
}
