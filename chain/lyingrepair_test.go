package chain_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/ledger"
)

// stumbling is a true endpoint that fails a number of lists, and counts the polls.
type stumbling struct {
	chain.Client
	failures, polls atomic.Int32
}

func (s *stumbling) GetSignaturesForAddressWithOpts(
	ctx context.Context, address solana.PublicKey, o *rpc.GetSignaturesForAddressOpts,
) ([]*rpc.TransactionSignature, error) {
	if s.failures.Add(-1) >= 0 {
		return nil, errors.New("the list failed")
	}
	return s.Client.GetSignaturesForAddressWithOpts(ctx, address, o)
}

func (s *stumbling) GetMultipleAccountsWithOpts(
	ctx context.Context, keys []solana.PublicKey, o *rpc.GetMultipleAccountsOpts,
) (*rpc.GetMultipleAccountsResult, error) {
	s.polls.Add(1)
	return s.Client.GetMultipleAccountsWithOpts(ctx, keys, o)
}

// A falseList is how a liar answers a request for a list.
type falseList int

const (
	failingList falseList = iota
	endlessList
	phantomList // phantomList has one new phantom, which is a call of the vault when it is read again.
)

// renaming is an endpoint that lists the newest transaction as alias, behind a phantom that it does not show yet.
// Once turned is set, it shows the phantom as a call of the vault, and answers each list after delay.
type renaming struct {
	chain.Client
	real, alias, phantom solana.Signature

	turned atomic.Bool
	delay  time.Duration
	lists  falseList
	made   atomic.Uint64
	asked  sync.Map // asked has the phantoms that have been read.
}

func (r *renaming) GetSignaturesForAddressWithOpts(
	ctx context.Context, address solana.PublicKey, o *rpc.GetSignaturesForAddressOpts,
) ([]*rpc.TransactionSignature, error) {
	if !r.turned.Load() {
		list, err := r.Client.GetSignaturesForAddressWithOpts(ctx, address, o)
		if err != nil || len(list) == 0 || list[0].Signature != r.real {
			return list, err
		}

		list[0].Signature = r.alias
		return slices.Insert(list, 1, &rpc.TransactionSignature{Signature: r.phantom, Slot: list[0].Slot}), nil
	}

	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-time.After(r.delay):
	}
	if r.lists == failingList {
		return nil, errors.New("the list failed")
	}

	list := make([]*rpc.TransactionSignature, *o.Limit)
	if r.lists == phantomList {
		list = list[:1]
	}

	for i := range list {
		list[i] = &rpc.TransactionSignature{Slot: 1 << 40}
		binary.LittleEndian.PutUint64(list[i].Signature[:], r.made.Add(1))
	}
	return list, nil
}

func (r *renaming) GetTransaction(
	ctx context.Context, sig solana.Signature, o *rpc.GetTransactionOpts,
) (*rpc.GetTransactionResult, error) {
	if !bytes.Equal(sig[8:32], make([]byte, 24)) { // Only what it has made up has these zeros.
		return r.Client.GetTransaction(ctx, sig, o)
	}

	_, again := r.asked.LoadOrStore(sig, true)
	if sig != r.alias && (!again || !r.turned.Load() || o.Encoding != solana.EncodingBase64) {
		return &rpc.GetTransactionResult{}, nil
	}

	result, err := r.Client.GetTransaction(ctx, r.real, o)
	if err != nil {
		return nil, err
	}

	raw := result.Transaction.GetBinary()
	copy(raw[bytes.Index(raw, r.real[:]):], sig[:])
	text, err := json.Marshal([]any{raw, "base64"})
	if err != nil {
		return nil, err
	}
	return result, result.Transaction.UnmarshalJSON(text)
}

// misled returns a watcher with the default pauses, whose first endpoint is true and has failed one list. So its
// newest event came from the second, which has turned since. From then on, the first fails so many lists.
func (w *world) misled(truth *watch.Watcher, liar *renaming, failures int32) (*watch.Watcher, *stumbling) {
	w.t.Helper()
	w.seen(truth, 3)
	w.request(truth)
	newest, err := truth.Events(3, 4)
	must(w.t, err)

	liar.Client = w.rpc
	liar.real = solana.MustSignatureFromBase58(newest[0].Signature)
	liar.alias = solana.Signature{63: 1}
	liar.phantom = solana.Signature{63: 2}
	sound := &stumbling{Client: w.rpc}
	sound.failures.Store(1)

	x, err := watch.New(watch.Config{
		File: w.file, Store: &memStore{}, History: &peers{of: truth},
		Sources: []chain.Source{{Name: "sound", RPC: sound}, {Name: "liar", RPC: liar}},
	})
	must(w.t, err)
	w.run(x.Run)
	w.seen(x, 4)
	w.poll("the phantom is set aside", func() bool { return x.UnreadCount() == 1 })
	sound.failures.Store(failures)
	liar.turned.Store(true)

	return x, sound
}

// The true endpoint lists no transaction under the liar's signature, and leads to the same event.
func TestARepairNeedsNoSignatureOfALiar(t *testing.T) {
	virtual(func(t *testing.T) {
		w := newWorld(t, 4, 1)
		truth := w.watcher(&memStore{})
		w.run(truth.Run)
		x, _ := w.misled(truth, &renaming{}, 0)

		w.poll("the phantom is forgotten", func() bool { return x.UnreadCount() == 0 })
	})(t)
}

// While no true endpoint finishes a repair, the liar gets a turn in each.
func TestARepairKeepsNoWatcherFromPolling(t *testing.T) { virtual(aRepairKeepsNoWatcherFromPolling)(t) }

func aRepairKeepsNoWatcherFromPolling(t *testing.T) {
	const quiet, limit = 6 * time.Minute, 90 * time.Second

	w := newWorld(t, 4, 1)
	truth := w.watcher(&memStore{})
	stop := w.run(truth.Run)
	_, sound := w.misled(truth, &renaming{delay: 5 * time.Second, lists: endlessList}, math.MaxInt32)

	stop()

	polls := sound.polls.Load()
	polled := time.Now()

	for end := polled.Add(quiet); time.Now().Before(end); time.Sleep(time.Second) {
		if n := sound.polls.Load(); n != polls {
			polls = n
			polled = time.Now()
		}

		if pause := time.Since(polled); pause > limit {
			t.Fatalf("got %v without a poll, want at most %v", pause, limit)
		}
	}
}

// If each poll takes five seconds, a retry is due in each. Only a peer has the next event.
func TestRetriesKeepNoWatcherFromItsPeers(t *testing.T) {
	for name, lists := range map[string]falseList{"a repair fails": failingList, "a new phantom each time": phantomList} {
		t.Run(name, virtual(func(t *testing.T) {
			w := newWorld(t, 4, 1)
			truth := w.watcher(&memStore{})
			w.run(truth.Run)
			x, _ := w.misled(truth, &renaming{delay: 6 * time.Second, lists: lists}, math.MaxInt32)

			w.request(truth)
			w.seen(x, 5)
		}))
	}
}

// A certificate makes no event, so a repair without it leads to the verified event as well.
func TestAWatcherOutlastsARepairThatLacksACertificate(t *testing.T) {
	virtual(aWatcherOutlastsARepairThatLacksACertificate)(t)
}

func aWatcherOutlastsARepairThatLacksACertificate(t *testing.T) {
	w := newWorld(t, 11, 2)
	truth := w.watcher(&memStore{})
	w.run(truth.Run)
	w.seen(truth, 5)
	chunks := w.transferInPieces(firstWallet, firstWallet+1, pieces)
	job := w.job(ledger.Instance{Height: 1}, w.file.Hash(), headOf(truth), chunks, 9)
	certified := w.firstTransaction(truth, job)
	w.request(truth)

	p := w.proxy(rpctest.Faults{Garbled: map[solana.Signature]bool{certified: true}})
	sound := &stumbling{Client: w.sources(p)[0].RPC}
	liar := &hiding{Client: sound.Client, hidden: []solana.Signature{certified}}
	x := w.watcherWith(watch.Config{
		Store: &memStore{}, RetryPause: time.Second,
		Sources: []chain.Source{{Name: "sound", RPC: sound}, {Name: "liar", RPC: liar}},
	})
	w.run(x.Run)
	w.seen(x, 6)
	w.poll("it is set aside", func() bool { return x.UnreadCount() == 1 })

	sound.failures.Store(1)
	p.Set(rpctest.Faults{})
	w.poll("it is repaired", func() bool { return x.UnreadCount() == 0 })

	rest := w.settler(&memStore{}, truth)
	must(t, rest.Submit(job))
	w.run(rest.Run)
	w.until(truth, "the height is settled", func() bool { _, ok := truth.Settled(1); return ok })
	w.seen(x, headOf(truth).Number)
	must(t, sameEvents(x, truth))
}

// A failingStore fails its writes on demand.
type failingStore struct {
	memStore
	fails atomic.Bool
}

func (s *failingStore) Write(changes []ledger.Change) error {
	if s.fails.Load() {
		return errors.New("the disk is full")
	}
	return s.memStore.Write(changes)
}

func TestARepairOutlastsTheFirstEndpointAndAFailedWrite(t *testing.T) {
	virtual(func(t *testing.T) {
		store := &failingStore{}
		w := newWorld(t, 11, 2)
		truth := w.watcher(&memStore{})
		w.run(truth.Run)
		w.seen(truth, 5)
		chunks := w.transferInPieces(firstWallet, firstWallet+1, pieces)
		certified := w.firstTransaction(truth, w.job(ledger.Instance{Height: 1}, w.file.Hash(), headOf(truth), chunks, 9))
		w.request(truth)

		p := w.proxy(rpctest.Faults{Garbled: map[solana.Signature]bool{certified: true}})
		sources := w.sources(p, p, p)
		first := &stumbling{Client: sources[0].RPC}
		sources[0].RPC = first

		x := w.watcherWith(watch.Config{Store: store, RetryPause: time.Second, Sources: sources})
		w.run(x.Run)
		w.poll("it is set aside", func() bool { return headOf(x).Number == 6 && x.UnreadCount() == 1 })

		store.fails.Store(true)
		first.failures.Store(math.MaxInt32)
		p.Set(rpctest.Faults{})
		w.poll("it is repaired", func() bool { return x.UnreadCount() == 0 })
	})(t)
}
