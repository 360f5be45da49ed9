package watch_test

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/ledger"
)

// A shortPast is too short for the first pass to store marks on its way, and a longPast is not.
const shortPast, longPast = 4*block + 10, 20 * block

// A countingDisk counts the values that are written to it.
type countingDisk struct {
	ledger.MemStore

	fails  func() bool // fails is optional.
	values atomic.Int64
}

func (d *countingDisk) Write(changes []ledger.Change) error {
	if d.fails != nil && d.fails() {
		return errors.New("no space left on device")
	}

	d.values.Add(int64(len(changes)))

	return d.Apply(changes)
}

// checkPast compares a watcher's log and its indexes with the true past.
func checkPast(t *testing.T, w *watch.Watcher, events uint64) {
	t.Helper()

	got, err := w.Events(0, events)
	if err != nil || uint64(len(got)) != events || w.Earlier() != (watch.EarlierProgress{}) {
		t.Fatalf("got %d events, %v and %+v, want %d and no more to fetch", len(got), err, w.Earlier(), events)
	}

	for i := range got {
		if want := pastEvent(uint64(i + 1)); !bytes.Equal(got[i].Encode(), want.Encode()) {
			t.Fatalf("got %+v, want %+v", got[i], want)
		}
	}

	if e, _ := w.Settled(secondChange); e.Number != secondChange {
		t.Errorf("got height %d settled by event %d, want the same number", secondChange, e.Number)
	}

	if list, err := w.Tenures(intent.Key{opening}); err != nil || len(list) != 1 {
		t.Errorf("got the entries %v, %v, want one", list, err)
	}
}

// failingEvery returns a peer that fails every nth page.
func failingEvery(n int) pastPeer {
	pages := 0

	return func([]ledger.Event) error {
		if pages++; pages%n == 0 {
			return errGone
		}

		return nil
	}
}

// leavingAfter returns a peer that sends so many pages.
func leavingAfter(pages int) pastPeer {
	return func([]ledger.Event) error {
		if pages--; pages < 0 {
			return errGone
		}

		return nil
	}
}

func hasFailed(w *watch.Watcher) bool { return w.Earlier().Err != nil }

func TestEarlierEventsAreWrittenOnceAlthoughPeersKeepFailing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := &countingDisk{}
		peers := &pastPeers{list: []pastPeer{failingEvery(7), failingEvery(7)}}
		checkPast(t, runUntil(t, beginAfter(t, longPast, disk, peers), hasJoined), longPast)

		if most := 2*longPast + 4*block; peers.sent > most {
			t.Errorf("got %d events from peers, want at most %d", peers.sent, most)
		}

		if got := disk.values.Load(); got > longPast+100 {
			t.Errorf("got %d writes of keys, want about %d", got, longPast)
		}
	})
}

func TestARestartContinuesEitherPass(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		peers := &pastPeers{list: []pastPeer{leavingAfter(16)}}
		cfg := beginAfter(t, longPast, &countingDisk{}, peers)

		w := runUntil(t, cfg, hasFailed)
		if got, start := w.EarlierChanges(); got != nil || start != 0 || w.Earlier().Checked != 16*block {
			t.Errorf("in the first pass: got %+v and the changes %v, want 16 blocks and nothing proved", w.Earlier(), got)
		}

		peers.list = []pastPeer{leavingAfter(4 + 5)}
		w = runUntil(t, cfg, hasFailed)

		if _, err := w.Events(0, 1); !errors.Is(err, chain.ErrEarlierEvents) || w.Earlier().Stored != 5*block {
			t.Errorf("in the second pass: got %+v and %v, want 5 blocks and no event yet", w.Earlier(), err)
		}

		got, start := w.EarlierChanges()
		if len(got) != 2 || got[0].Height != firstChange || got[1].Number != secondChange || start != longPast {
			t.Errorf("got the changes %+v up to %d, want both up to %d", got, start, longPast)
		}

		peers.list = []pastPeer{leavingAfter(15)}
		checkPast(t, runUntil(t, cfg, hasJoined), longPast)
		checkPast(t, runUntil(t, cfg, hasJoined), longPast)
	})
}

// liar returns a peer that alters the second event of a block, and has none after a later one.
func liar(alters, last uint64) pastPeer {
	return func(page []ledger.Event) error {
		switch at := page[0].Number / block; {
		case at > last:
			return errGone
		case at == alters:
			page[1].Epoch++
		}

		return nil
	}
}

func TestALiarsStoredMarksAreGivenUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		peers := &pastPeers{list: []pastPeer{liar(0, 17)}}
		cfg := beginAfter(t, longPast, &countingDisk{}, peers)
		runUntil(t, cfg, hasFailed)

		peers.list = []pastPeer{honest}
		checkPast(t, runUntil(t, cfg, hasJoined), longPast)
	})
}

func TestANodeJoinsAmongLiarsWithRestartsAndAFailingDisk(t *testing.T) {
	testseed.Each(t, 0, 16, func(t *testing.T, seed uint64) {
		synctest.Test(t, func(t *testing.T) { joinAmongLiars(t, rand.New(rand.NewPCG(seed, 0))) })
	})
}

func joinAmongLiars(t *testing.T, r *rand.Rand) {
	past := uint64(shortPast)
	if r.IntN(8) == 0 {
		past = longPast
	}

	blocks := past/block + 1
	all := []pastPeer{liar(r.Uint64N(blocks), r.Uint64N(blocks+1)), failingEvery(2 + r.IntN(6)), honest}
	r.Shuffle(2, func(i, j int) { all[i], all[j] = all[j], all[i] })

	peers := &pastPeers{}
	disk := &countingDisk{}
	cfg := beginAfter(t, past, disk, peers)
	period := 2 + r.Int64N(5)

	var writes atomic.Int64

	disk.fails = func() bool { return writes.Add(1)%period == 0 }

	for range r.IntN(4) {
		peers.list = all
		if r.IntN(2) == 0 { // The only peer leaves at any page of either pass.
			peers.list = []pastPeer{leavingAfter(r.IntN(2 * int(blocks)))}
		}

		runUntil(t, cfg, func(w *watch.Watcher) bool {
			checkChanges(t, w)
			return hasFailed(w) || hasJoined(w)
		})
	}

	peers.list = all
	w := runUntil(t, cfg, func(w *watch.Watcher) bool {
		checkChanges(t, w)
		return hasJoined(w)
	})

	checkPast(t, w, past)
}

// checkChanges compares the changes of members that a watcher calls proved with the true ones.
func checkChanges(t *testing.T, w *watch.Watcher) {
	got, start := w.EarlierChanges()
	if start > 0 && (len(got) != 2 || got[0].Number != firstChange || got[1].Number != secondChange) {
		t.Fatalf("got the changes %+v, want the two true ones", got)
	}
}

func TestEarlierSettlementsAreThinnedOnlyOnRequest(t *testing.T) {
	for _, thins := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			cfg := beginAfter(t, shortPast, &countingDisk{}, &pastPeers{list: []pastPeer{honest}})
			cfg.ThinsEarlier = func(events uint64) bool { return thins && events == shortPast }

			got, err := runUntil(t, cfg, hasJoined).Events(opening-1, opening+1)
			if err != nil || got[0].Signature == "" || (got[1].Signature == "") != thins {
				t.Errorf("got %+v, %v, want the wallet's transaction, and the settlement's: %t", got, err, !thins)
			}
		})
	}
}

// A heckler is asked after the other peers have failed, and sends one false event.
type heckler struct{ *pastPeers }

func (h heckler) Events(ctx context.Context, after, to uint64, add func([]ledger.Event) error) error {
	if err := h.pastPeers.Events(ctx, after, to, add); err == nil || ctx.Err() != nil {
		return err
	}

	return errors.Join(errGone, add([]ledger.Event{{Number: after + 1, Tag: ledger.EventSettled}}))
}

func TestAStrangerCannotKeepReplacingTheEventsOfAFailingPeer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pages := 0
		member := func([]ledger.Event) error { // It fails at first, and then before any run is complete.
			if pages++; pages%4 == 1 {
				return errGone
			}

			return nil
		}

		cfg := beginAfter(t, shortPast, &countingDisk{}, nil)
		cfg.History = heckler{&pastPeers{list: []pastPeer{member}}}
		checkPast(t, runUntil(t, cfg, hasJoined), shortPast)
	})
}
