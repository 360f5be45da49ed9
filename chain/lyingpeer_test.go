package chain_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/ledger"
)

// A lie turns the events that a watcher has asked for into a peer's answer.
type lie struct {
	name  string
	apply func(events []ledger.Event) []ledger.Event
}

// liesAboutEvents changes and omits each field of ledger.Event, and omits, repeats and cuts off events.
func liesAboutEvents(rng *rand.Rand) []lie {
	var out []lie
	for _, field := range reflect.VisibleFields(reflect.TypeFor[ledger.Event]()) {
		for how, change := range []func(reflect.Value){reflect.Value.SetZero, falsify} {
			name := fmt.Sprintf("%s %s", field.Name, []string{"omitted", "changed"}[how])
			out = append(out, lie{name, func(events []ledger.Event) []ledger.Event {
				for i := range events {
					change(reflect.ValueOf(&events[i]).Elem().FieldByIndex(field.Index))
				}
				return events
			}})
		}
	}

	choice := rng.Int()
	return append(out,
		lie{"an event omitted", func(e []ledger.Event) []ledger.Event {
			return slices.Delete(e, choice%len(e), choice%len(e)+1)
		}},
		lie{"an event repeated", func(e []ledger.Event) []ledger.Event {
			return slices.Insert(e, choice%len(e), e[choice%len(e)])
		}},
		lie{"cut off", func(e []ledger.Event) []ledger.Event { return e[:choice%len(e)] }},
		lie{"an invented event, then cut off", func(e []ledger.Event) []ledger.Event {
			return []ledger.Event{{Number: e[0].Number, Tag: ledger.EventOpen, Slot: 1, Owner: pub(keyStranger)}}
		}},
	)
}

// falsify gives a field another value.
func falsify(v reflect.Value) {
	other := solana.Signature{1}.String()
	switch v.Kind() {
	case reflect.Array:
		falsify(v.Index(0))
	case reflect.Struct:
		falsify(v.Field(0))
	case reflect.String:
		v.SetString(other)
	case reflect.Slice:
		v.Set(reflect.ValueOf([]string{other, other}))
	case reflect.Bool:
		v.SetBool(!v.Bool())
	default:
		v.SetUint(v.Uint() ^ 1)
	}
}

// A lyingPeer answers with the events of a watcher under a lie, one event per page, and claims success.
type lyingPeer struct {
	of    *watch.Watcher
	lie   lie
	asked atomic.Int32
}

func (p *lyingPeer) Events(_ context.Context, after, to uint64, take func([]ledger.Event) error) error {
	p.asked.Add(1)
	events, err := p.of.Events(after, to)
	if err != nil {
		return err
	}

	for page := range slices.Chunk(p.lie.apply(events), 1) {
		if err := take(page); err != nil {
			return err
		}
	}
	return nil
}

// thenHonest turns to an honest peer unless the liar's events were taken to the end.
type thenHonest struct{ *lyingPeer }

func (p thenHonest) Events(ctx context.Context, after, to uint64, take func([]ledger.Event) error) error {
	var last uint64
	err := p.lyingPeer.Events(ctx, after, to, func(page []ledger.Event) error {
		last = page[0].Number
		return take(page)
	})
	if err == nil && last == to {
		return nil
	}

	honest := &lyingPeer{of: p.of, lie: lie{apply: slices.Clone[[]ledger.Event]}}
	return honest.Events(ctx, after, to, take)
}

// copyOf returns a store with the same content.
func copyOf(t *testing.T, s *memStore) *memStore {
	t.Helper()
	out := &memStore{}
	must(t, s.Iterate(nil, func(k, v []byte) bool {
		must(t, out.Write([]ledger.Change{{Key: slices.Clone(k), Value: slices.Clone(v)}}))
		return true
	}))
	return out
}

// A stagingStore counts the events of peers that are staged on disk.
type stagingStore struct {
	*memStore
	staged *atomic.Int32
}

func (s stagingStore) Write(changes []ledger.Change) error {
	for _, c := range changes {
		if c.Value != nil && bytes.HasPrefix(c.Key, []byte("w/qp")) {
			s.staged.Add(1)
		}
	}
	return s.memStore.Write(changes)
}

// follow runs a watcher up to the head of another, and reports every way in which it differs.
func (w *world) follow(x, truth *watch.Watcher) error {
	w.t.Helper()
	want := headOf(truth)
	stop := w.run(x.Run)
	defer stop()

	var stuck error
	w.until(x, "it has the newest event", func() bool {
		if err := x.Err(); errors.Is(err, watch.ErrGap) || errors.Is(err, watch.ErrMismatch) {
			stuck = err
		}
		return stuck != nil || headOf(x) == want
	})
	return errors.Join(stuck, sameEvents(x, truth))
}

// sameEvents compares the hashed part of all events of a watcher with those of another.
func sameEvents(x, truth *watch.Watcher) error {
	got, err := x.Events(0, headOf(x).Number)
	want, failed := truth.Events(0, headOf(x).Number)
	if err != nil || failed != nil {
		return errors.Join(err, failed)
	}

	for i := range got {
		if !bytes.Equal(got[i].Encode(), want[i].Encode()) {
			return fmt.Errorf("got event %+v, want %+v", got[i], want[i])
		}
	}
	return nil
}

// settleInPieces settles the next height in several transactions.
func (w *world) settleInPieces(truth *watch.Watcher) {
	w.t.Helper()
	v, err := w.vaultNow()
	must(w.t, err)
	previous := v.LastDigest
	if v.Height == 0 {
		previous = w.file.Hash()
	}

	z := w.settler(&memStore{}, truth)
	chunks := w.transferInPieces(firstWallet, firstWallet+1, pieces)
	must(w.t, z.Submit(w.job(ledger.Instance{Height: v.Height + 1}, previous, headOf(truth), chunks, len(v.Members))))
	defer w.run(z.Run)()
	w.until(truth, "the height is settled", func() bool { _, ok := truth.Settled(v.Height + 1); return ok })
}

// request makes an event, and waits until a watcher has it.
func (w *world) request(x *watch.Watcher) {
	w.t.Helper()
	next := headOf(x).Number + 1
	w.more(next)
	w.seen(x, next)
}

// Whatever a peer makes of its answer, also in the middle of a long replay, the log has the chain's events
// and nothing else, and the watcher follows later heights from its endpoint after a restart.
func TestALyingPeerChangesNoEventAndStopsNoWatcher(t *testing.T) {
	virtual(aLyingPeerChangesNoEventAndStopsNoWatcher)(t)
}

func aLyingPeerChangesNoEventAndStopsNoWatcher(t *testing.T) {
	const seed, page = 1, 2
	w := newWorld(t, 4, 2)
	honest := &memStore{}
	truth := w.watcher(honest)
	w.run(truth.Run)
	w.seen(truth, 5)

	atRest := copyOf(t, honest)
	w.request(truth)
	for range 3 * page {
		w.stranger()
	}
	w.settleInPieces(truth)
	w.request(truth)

	// This watcher is killed after it has saved the first page of its replay.
	inReplay := copyOf(t, atRest)
	ctx, kill := context.WithCancel(t.Context())
	dying := &weary{Client: w.rpc, total: &atomic.Int32{}, die: kill}
	dying.left.Store(page)
	_ = w.watcherWith(watch.Config{Store: inReplay, RPC: dying, ReplayPage: page}).Run(ctx)
	if saved, _ := inReplay.Get([]byte("w/p")); saved == nil {
		t.Fatal("got no saved replay, want one")
	}

	pruned := w.sources(w.proxy(rpctest.Faults{Pruned: w.net.Slot() + 1}))[0].RPC

	stores := map[string]*memStore{}
	var staged atomic.Int32
	for _, l := range liesAboutEvents(rand.New(rand.NewPCG(seed, 0))) {
		for when, before := range map[string]*memStore{"at rest": atRest, "in a long replay": inReplay, "pruned": atRest} {
			name, store, peer := l.name+", "+when, copyOf(t, before), &lyingPeer{of: truth, lie: l}
			cfg := watch.Config{
				Store: stagingStore{store, &staged}, RPC: w.rpc, History: peer, ReplayPage: page, ReadBurst: page, ReadRate: 1e6,
			}
			if when == "pruned" {
				cfg.RPC, cfg.History = pruned, thenHonest{peer}
			}

			x := w.watcherWith(cfg)
			if err := w.follow(x, truth); err != nil || peer.asked.Load() == 0 {
				t.Errorf("%s: got %v after %d questions, want no error after one", name, err, peer.asked.Load())
			}
			if got, want := keysOf(t, store, "w/"), keysOf(t, honest, "w/"); !slices.Equal(got, want) {
				t.Errorf("%s: got the keys %q, want %q", name, got, want)
			}
			stores[name] = store
		}
	}

	if got := int(staged.Load()); got < len(stores) {
		t.Errorf("got %d events staged on disk in %d runs, want one for each run at least", got, len(stores))
	}

	w.settleInPieces(truth)
	for name, store := range stores {
		if err := w.follow(w.watcher(store), truth); err != nil {
			t.Errorf("%s, after a restart: got %v, want the next height", name, err)
		}
	}
}

func TestAPeersSignaturesAreMarkedAndBounded(t *testing.T) {
	virtual(aPeersSignaturesAreMarkedAndBounded)(t)
}

func aPeersSignaturesAreMarkedAndBounded(t *testing.T) {
	w := newWorld(t, 4, 2)
	truth := w.watcher(&memStore{})
	w.run(truth.Run)
	w.seen(truth, 5)
	w.settleInPieces(truth)

	padded := &lyingPeer{of: truth, lie: lie{apply: func(events []ledger.Event) []ledger.Event {
		settled := &events[len(events)-1]
		settled.Signatures = slices.Repeat([]string{settled.Signature}, 5000)
		return events
	}}}
	pruned := w.sources(w.proxy(rpctest.Faults{Pruned: w.net.Slot()}))
	x := w.watcherOf(&memStore{}, padded, pruned...)
	w.run(x.Run)
	w.seen(x, 6)
	w.request(x)

	events, err := x.Events(5, 7)
	must(t, err)
	if e := events[0]; !e.Unverified || len(e.Signatures) != 1 {
		t.Errorf("from a peer: got unverified %v and %d signatures, want true and 1", e.Unverified, len(e.Signatures))
	}
	if events[1].Unverified {
		t.Error("from the endpoint: got an unverified signature, want one that was read")
	}
}

// A peer's events end at the account that two endpoints have reached. If one of them is further, it
// proves the events only together with the transactions that follow.
func TestAPeersEventsAreProvedByAccountsOfDifferentSlots(t *testing.T) {
	virtual(aPeersEventsAreProvedByAccountsOfDifferentSlots)(t)
}

func aPeersEventsAreProvedByAccountsOfDifferentSlots(t *testing.T) {
	w := newWorld(t, 4, 2)
	truth := w.watcher(&memStore{})
	w.run(truth.Run)
	w.seen(truth, 5)

	must(t, w.net.Advance(1))
	faults := rpctest.Faults{Pruned: w.net.Slot()}
	current := w.proxy(faults)
	faults.Stale = true
	sources := w.sources(w.proxy(faults), current)
	_, _, err := chain.ReadVault(t.Context(), sources[0].RPC, w.addr.Vault, "finalized")
	must(t, err)
	w.request(truth)

	x := w.watcherOf(&memStore{}, &peers{of: truth}, sources...)
	w.run(x.Run)
	w.seen(x, 5)
	must(t, sameEvents(x, truth))
}

// One endpoint of two and a peer that agree on an invented event prove nothing.
func TestAPeerAndOneEndpointForgeNothingTogether(t *testing.T) {
	virtual(aPeerAndOneEndpointForgeNothingTogether)(t)
}

func aPeerAndOneEndpointForgeNothingTogether(t *testing.T) {
	w := newWorld(t, 4, 1)
	forger := w.proxy(rpctest.Faults{Forge: w.forgedDeposit()})
	fooled := w.watcherOf(&memStore{}, nil, w.sources(forger)...)
	stop := w.run(fooled.Run)
	w.seen(fooled, 4)
	stop()

	// The honest endpoint is further, so the forged account is the one at which the peer's events end.
	frozen := w.sources(forger)[0]
	forger.Set(rpctest.Faults{Forge: w.forgedDeposit(), Stale: true})
	_, _, err := chain.ReadVault(t.Context(), frozen.RPC, w.addr.Vault, "finalized")
	must(t, err)
	w.more(1)
	w.more(2)

	store := &memStore{}
	peer := &lyingPeer{of: fooled, lie: lie{apply: slices.Clone[[]ledger.Event]}}
	x := w.watcherOf(store, peer, frozen, chain.Source{Name: "honest", RPC: w.rpc})
	stop = w.run(x.Run)
	w.until(x, "it reports the contradiction", func() bool {
		return headOf(x).Number > 0 || peer.asked.Load() > 0 && !errors.Is(x.Err(), chain.ErrNotReady)
	})
	stop()

	w.onlyTrue(x)
	if keys := keysOf(t, store, "w/"); len(keys) > 0 {
		t.Errorf("got the keys %s, want none", strings.Join(keys, ", "))
	}
}
