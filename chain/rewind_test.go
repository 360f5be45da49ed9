package chain_test

import (
	"context"
	"encoding/binary"
	"slices"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/ledger"
)

// settledWorld returns a world with two settled heights, a running watcher and its store.
func settledWorld(t *testing.T) (*world, *watch.Watcher, *memStore) {
	t.Helper()
	w, store := newWorld(t, 4, 2), &memStore{}
	truth := w.watcher(store)
	w.run(truth.Run)
	w.seen(truth, 5)

	w.settleInPieces(truth)
	w.settleInPieces(truth)
	return w, truth, store
}

// A release can have stored a peer's signature as the place from which it reads on. Without peers, and
// with an endpoint that has pruned everything before the newest event, the watcher finds its place again.
func TestAWrongReadingPositionIsRepaired(t *testing.T) { virtual(aWrongReadingPositionIsRepaired)(t) }

func aWrongReadingPositionIsRepaired(t *testing.T) {
	w, truth, honest := settledWorld(t)
	pruned := w.sources(w.proxy(rpctest.Faults{Pruned: w.net.Slot()}))
	w.request(truth)
	before := copyOf(t, honest)

	w.request(truth)
	skipped, err := truth.Events(headOf(truth).Number-1, headOf(truth).Number)
	must(t, err)
	later := solana.MustSignatureFromBase58(skipped[0].Signature)
	w.request(truth)

	// The state begins with the signature and the slot of the last transaction.
	const slotAt = solana.SignatureLength
	for name, damage := range map[string]func(state []byte){
		"no signature":        func(state []byte) { clear(state[:slotAt]) },
		"an unknown one":      func(state []byte) { state[0]++ },
		"a later transaction": func(state []byte) { copy(state, later[:]) },
		"a future slot":       func(state []byte) { binary.LittleEndian.PutUint64(state[slotAt:], 1<<40) },
	} {
		func() {
			t.Log(name) // A test in virtual time can have no subtests.
			store := copyOf(t, before)
			state, _ := store.Get([]byte("w/s"))
			damage(state)
			must(t, store.Write([]ledger.Change{{Key: []byte("w/s"), Value: state}}))

			x := w.watcherOf(store, nil, pruned...)
			defer w.run(x.Run)()
			w.seen(x, headOf(truth).Number)
			must(t, sameEvents(x, truth))
		}()
	}
}

// hiding is an endpoint that leaves transactions out of its lists.
type hiding struct {
	chain.Client
	hidden []solana.Signature
}

func (h *hiding) GetSignaturesForAddressWithOpts(
	ctx context.Context, address solana.PublicKey, o *rpc.GetSignaturesForAddressOpts,
) ([]*rpc.TransactionSignature, error) {
	list, err := h.Client.GetSignaturesForAddressWithOpts(ctx, address, o)
	isHidden := func(s *rpc.TransactionSignature) bool { return slices.Contains(h.hidden, s.Signature) }
	return slices.DeleteFunc(list, isHidden), err
}

// A certificate makes no event, so an endpoint can hide it, and the events after it still meet the account.
func TestAHiddenCertificateIsFoundAgain(t *testing.T) { virtual(aHiddenCertificateIsFoundAgain)(t) }

func aHiddenCertificateIsFoundAgain(t *testing.T) {
	w, truth, honest := settledWorld(t)
	store := copyOf(t, honest)

	v, err := w.vaultNow()
	must(t, err)
	chunks := w.transferInPieces(firstWallet, firstWallet+1, pieces)
	job := w.job(ledger.Instance{Height: v.Height + 1}, v.LastDigest, headOf(truth), chunks, len(v.Members))
	once := &few{Client: w.rpc}
	once.left.Store(1)
	z, err := settle.New(settle.Config{
		File: w.file, RPC: once, Store: &memStore{}, Payer: key(keyPayer), Watcher: truth, Poll: time.Millisecond,
	})
	must(t, err)
	must(t, z.Submit(job))
	stop := w.run(z.Run)
	w.poll("the height is pending", func() bool { v, err := w.vaultNow(); return err == nil && v.Pending != nil })
	stop()

	newest, err := w.rpc.GetSignaturesForAddress(t.Context(), w.addr.Vault)
	must(t, err)
	w.request(truth)
	liar := &hiding{Client: w.rpc, hidden: []solana.Signature{newest[0].Signature}}
	must(t, w.follow(w.watcherWith(watch.Config{Store: store, RPC: liar}), truth))

	rest := w.settler(&memStore{}, truth)
	must(t, rest.Submit(job))
	w.run(rest.Run)
	w.until(truth, "the height is settled", func() bool { _, ok := truth.Settled(job.Header.Height); return ok })

	x := w.watcher(store)
	w.run(x.Run)
	w.seen(x, headOf(truth).Number)
	must(t, sameEvents(x, truth))
}

// A release can have stored a peer's invention in place of an event. The watcher repairs that without peers.
// If it came after the node's settled state, the endpoint needs only the transactions of the last heights.
func TestAnInventedEventInTheLogIsRepaired(t *testing.T) {
	virtual(anInventedEventInTheLogIsRepaired)(t)
}

func anInventedEventInTheLogIsRepaired(t *testing.T) {
	w, truth, honest := settledWorld(t)
	w.request(truth)
	settledCut := headOf(truth).Number
	w.request(truth)
	w.request(truth)
	second, _ := truth.Settled(2)

	for name, c := range map[string]struct{ event, pruned uint64 }{
		"after the settled state":  {settledCut + 1, second.Slot},
		"before the settled state": {2, 0},
	} {
		func() {
			t.Log(name) // A test in virtual time can have no subtests.
			store := copyOf(t, honest)
			invented := (&ledger.Event{Tag: ledger.EventDeposit, Slot: 1, Mint: w.mint, Entry: 1, Amount: 1_000_000}).Encode()
			key := binary.BigEndian.AppendUint64([]byte("w/e"), c.event)
			must(t, store.Write([]ledger.Change{{Key: key, Value: append([]byte{byte(len(invented))}, invented...)}}))

			endpoint := w.sources(w.proxy(rpctest.Faults{Pruned: c.pruned}))
			x := w.watcherWith(watch.Config{Store: store, Sources: endpoint, SettledCut: settledCut})
			must(t, w.follow(x, truth))
			if got, want := keysOf(t, store, "w/"), keysOf(t, honest, "w/"); !slices.Equal(got, want) {
				t.Errorf("got the keys %q, want %q", got, want)
			}
		}()
	}
}

// What is kept of a damaged log is tried with every endpoint, since the first can have pruned too much.
func TestADamagedLogIsRepairedFromTheSecondEndpoint(t *testing.T) {
	virtual(aDamagedLogIsRepairedFromTheSecondEndpoint)(t)
}

func aDamagedLogIsRepairedFromTheSecondEndpoint(t *testing.T) {
	w, truth, honest := settledWorld(t)
	w.request(truth)
	settledCut := headOf(truth).Number
	w.request(truth)
	second, _ := truth.Settled(2)

	store := copyOf(t, honest)
	must(t, store.Write([]ledger.Change{{Key: binary.BigEndian.AppendUint64([]byte("w/e"), settledCut+1)}}))
	sources := w.sources(w.proxy(rpctest.Faults{Pruned: w.net.Slot() + 1}), w.proxy(rpctest.Faults{Pruned: second.Slot}))
	x := w.watcherWith(watch.Config{Store: store, Sources: sources, SettledCut: settledCut})
	w.run(x.Run)
	w.seen(x, headOf(truth).Number)
	must(t, sameEvents(x, truth))
}
