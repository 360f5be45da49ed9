package ledger

import (
	"runtime"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
)

// ring are payments in a loop: every wallet pays, no balance changes.
func (w *world) ring(n int) []BatchIntent {
	var out []BatchIntent
	for k := range n {
		w.fund(keyOf("ring", k), 0, 1)
	}
	for k := range n {
		out = append(out, w.pay(keyOf("ring", k), keyOf("ring", (k+1)%n), 900)) // far more than any wallet has
	}
	return out
}

func TestLoopsNeedNoMoney(t *testing.T) {
	w := newWorld(t, testFile())
	r := w.run(w.ring(30)...)
	if len(r.Deltas) != 0 || len(r.Chunks) != 0 || len(r.Accepted) != 30 || r.Legs != 30 {
		t.Fatalf("got %d chunks and outcome %+v, want 30 accepted transfers without deltas or chunks", len(r.Chunks), r.Outcome)
	}
	if len(r.Volumes) != 1 {
		t.Fatalf("the volumes are %+v, want only that of the ring's mint", r.Volumes)
	}
	if gross, _ := r.Volumes[0].Gross.Uint64(); gross != 30*900 || r.Volumes[0].Net.Sign() != 0 {
		t.Fatalf("the volumes are %+v, want gross %d and net 0", r.Volumes, 30*900)
	}
}

func TestSelectCountsChangesNotWallets(t *testing.T) {
	w := funded(t)
	pool := w.ring(20)
	pool = append(pool, w.pay(alice, bob, 500))
	if s := w.choose(pool, SelectParams{MaxDeltas: 2}); len(s.Taken) != 21 {
		t.Fatalf("%d taken, want 21", len(s.Taken))
	}
	pool = append(pool, w.pay(alice, carol, 500))
	s := w.choose(pool, SelectParams{MaxDeltas: 2})
	if len(s.Taken) != 21 || s.Pending[len(s.Pending)-1].Code != intent.Deferred {
		t.Fatalf("%d taken and %+v pending, want 21 taken and the last %s", len(s.Taken), s.Pending, intent.Deferred)
	}
}

func TestSelectGivesRoomInOrder(t *testing.T) {
	w := funded(t)
	var pool []BatchIntent
	for k := range 40 {
		pool = append(pool, w.pay(alice, bob, uint64(k+1)))
	}
	s := w.choose(pool, SelectParams{MaxIntents: 10})
	if len(s.Taken) != 10 {
		t.Fatalf("%d taken, want 10", len(s.Taken))
	}

	for k, p := range s.Pending {
		if p.Place != k+10 || p.Code != intent.Deferred {
			t.Fatalf("got %+v, want place %d with %s", p, k+10, intent.Deferred)
		}
	}
	if s = w.choose(pool, SelectParams{MaxBatchBytes: 2000}); s.Bytes > 2000 || len(s.Taken) < 3 {
		t.Fatalf("%d taken with %d bytes, want at least 3 with at most 2000", len(s.Taken), s.Bytes)
	}
}

func TestSelectReportsFinalRejections(t *testing.T) {
	w := funded(t)
	used := w.pay(alice, bob, 1)
	w.run(used)
	old := w.pay(alice, bob, 2).Signed.Intent
	old.Created, old.Expires = w.state.Time()-50, w.state.Time()
	rest := w.intent(intent.Intent{Kind: intent.Ask, From: alice, Mint: &w.file.Mints[0].Mint, Item: w.file.Mints[1].Mint.String(), Quantity: 1, Amount: 5})
	early := w.pay(alice, bob, 2).Signed.Intent

	early.Created, early.Expires = w.state.Time()+100, w.state.Time()+200
	s := w.choose([]BatchIntent{used, w.intent(old), rest, w.intent(early)}, SelectParams{})
	for k, want := range []Skipped{
		{Code: intent.NonceUsed, Permanent: true}, {Code: intent.Expired, Permanent: true}, {}, {Code: intent.NotYetValid},
	} {
		if p := s.Pending[k]; p.Code != want.Code || p.Permanent != want.Permanent {
			t.Errorf("candidate %d: got %q, final %t; want %q, final %t", k, p.Code, p.Permanent, want.Code, want.Permanent)
		}
	}
}

// TestLargeHeightSettlesInChunks settles a height of many wallets on several pages. The vault's model applies every chunk.
func TestLargeHeightSettlesInChunks(t *testing.T) {
	w := newWorld(t, testFile())
	const n = 1400
	for k := range n {
		w.fund(keyOf("many", k), 0, uint64(1_000_000+k))
	}
	var list []BatchIntent
	for k := range n / 2 {
		list = append(list, w.pay(keyOf("many", k), keyOf("many", n-1-k), uint64(1+k*977)))
	}
	r := w.run(list...)
	if len(r.Deltas) != n+1 || len(r.Chunks) < 3 {
		t.Fatalf("%d deltas in %d chunks, want %d in at least 3", len(r.Deltas), len(r.Chunks), n+1)
	}
	w.sameEntries(&w.opening().StateReader)
}

// All that a leader allocates to select and execute a batch is bounded per candidate, and so by the size of the pool.
func TestMemoryOfBuildingABatch(t *testing.T) {
	needs.Time(t)

	const most = 1200 // bytes per candidate
	for n, room := range map[int]int{5_000: 5_000, 50_000: 50_000, 40_000: 10_000} {
		w, list := benchWorld(t, 250, n)
		o, pool := w.opening(), candidates(list)

		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		s, err := o.Select(pool, SelectParams{Time: w.input().Time, MaxIntents: room})
		w.must(err)
		_, err = s.Execute(w.input())
		w.must(err)
		runtime.ReadMemStats(&after)

		got := int(after.TotalAlloc-before.TotalAlloc) / n
		t.Logf("%d candidates: %d bytes each", n, got)
		if got > most || len(s.Taken) != room {
			t.Errorf("got %d bytes per candidate and %d taken, want at most %d and %d", got, len(s.Taken), most, room)
		}
	}
}
