package ledger

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// A countingStore counts what is read of a MemStore, and can act in the middle of a read.
type countingStore struct {
	MemStore
	reads  int
	during func() // called once, after the value was read and before it is returned
	err    error
}

func (s *countingStore) Get(key []byte) ([]byte, error) {
	s.reads++
	v, err := s.MemStore.Get(key)
	if act := s.during; act != nil {
		s.during = nil
		act()
	}
	return v, errors.Join(err, s.err)
}

func newTestCache(t *testing.T, below Store, size int) *Cache {
	t.Helper()
	c, err := NewCache(below, size)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// TestACacheIsExact makes random reads and writes, and compares every value with the store below.
func TestACacheIsExact(t *testing.T) {
	below := &countingStore{}
	c := newTestCache(t, below, 1)
	r := rand.New(rand.NewPCG(1, 2))

	for step := range 20_000 {
		key := []byte{byte(r.IntN(40))}
		if r.IntN(4) == 0 {
			w := Change{Key: key}
			if r.IntN(3) > 0 {
				w.Value = []byte{byte(step), byte(step >> 8)}
			}
			_ = below.Apply([]Change{w})
			[]func([]Change){c.Invalidate, c.Update}[r.IntN(2)]([]Change{w})
		}

		want, _ := below.MemStore.Get(key)
		got, err := c.Get(key)
		if err != nil || string(got) != string(want) || (got == nil) != (want == nil) {
			t.Fatalf("step %d, key %d: got %v, %v, want %v", step, key, got, err, want)
		}
	}
}

// TestCachedListsAreExact does the same for ranges of keys.
func TestCachedListsAreExact(t *testing.T) {
	below, r := &MemStore{}, rand.New(rand.NewPCG(1, 2))
	c := newTestCache(t, below, 16)
	randomKey := func() []byte {
		return pairKey([]byte{kindSession, kindWindow, kindAccount}[r.IntN(3)], intent.Key{byte(r.IntN(3))}, intent.Key{byte(r.IntN(4))})
	}
	read := func(s Store, prefix []byte) (rows []string) {
		_ = s.Iterate(prefix, func(key, value []byte) bool {
			rows = append(rows, string(key)+string(value))
			return len(rows) < 3
		})
		return rows
	}

	for step := range 5000 {
		w := []Change{{Key: randomKey()}}
		if r.IntN(3) > 0 {
			w[0].Value = []byte{byte(step)}
		}
		_ = below.Apply(w)
		[]func([]Change){c.Invalidate, c.Update}[r.IntN(2)](w)

		prefix := randomKey()[:1+32*r.IntN(3)]
		if got, want := read(c, prefix), read(below, prefix); !slices.Equal(got, want) {
			t.Fatalf("step %d, prefix %x: got %x, want %x", step, prefix, got, want)
		}
	}
}

func TestACacheReadsAValueOnce(t *testing.T) {
	below := &countingStore{}
	_ = below.Apply([]Change{{Key: []byte("here"), Value: []byte("1")}})
	c := newTestCache(t, below, 16)
	for range 3 {
		for _, key := range []string{"here", "absent"} {
			if _, err := c.Get([]byte(key)); err != nil {
				t.Fatal(err)
			}
		}
	}
	if below.reads != 2 {
		t.Errorf("got %d reads of two keys, want 2", below.reads)
	}
}

func TestACacheDoesNotReadWhatAHeightWrote(t *testing.T) {
	below := &countingStore{}
	c := newTestCache(t, below, 16)
	merged := []Change{{Key: []byte("balance"), Value: []byte("new")}, {Key: []byte("closed")}}
	_ = below.Apply(merged)
	c.Update(merged)

	for _, w := range merged {
		if got, err := c.Get(w.Key); err != nil || string(got) != string(w.Value) {
			t.Errorf("%s: got %q, %v, want %q", w.Key, got, err, w.Value)
		}
	}
	if below.reads != 0 {
		t.Errorf("got %d reads, want none", below.reads)
	}
}

// TestACacheForgetsWhatWasWrittenWhileItRead has a height merged between the read of a value and its return.
func TestACacheForgetsWhatWasWrittenWhileItRead(t *testing.T) {
	below := &countingStore{}
	key := []byte("balance")
	_ = below.Apply([]Change{{Key: key, Value: []byte("old")}})
	c := newTestCache(t, below, 16)
	below.during = func() {
		merged := []Change{{Key: key, Value: []byte("new")}}
		_ = below.Apply(merged)
		c.Invalidate(merged)
	}

	if _, err := c.Get(key); err != nil {
		t.Fatal(err)
	}
	if got, _ := c.Get(key); string(got) != "new" {
		t.Errorf("got %q after the merge, want %q", got, "new")
	}
}

func TestACacheRemembersNoError(t *testing.T) {
	below := &countingStore{err: errors.New("the disk is gone")}
	c := newTestCache(t, below, 16)
	if _, err := c.Get([]byte("key")); err == nil {
		t.Fatal("got no error, want that of the store")
	}
	below.err = nil
	if _, err := c.Get([]byte("key")); err != nil {
		t.Errorf("got %v when the disk is there again, want no error", err)
	}
}

// TestACacheKeepsWhatIsUsed has a stranger ask for many keys that are used once.
func TestACacheKeepsWhatIsUsed(t *testing.T) {
	below := &countingStore{}
	c := newTestCache(t, below, 64)
	used := []byte("a wallet that pays")
	_ = below.Apply([]Change{{Key: used, Value: []byte("1")}})
	for range 2 {
		_, _ = c.Get(used)
	}
	for n := range 10_000 {
		_, _ = c.Get([]byte{'?', byte(n), byte(n >> 8)})
	}

	before := below.reads
	_, _ = c.Get(used)
	if below.reads != before {
		t.Error("the value was read again, want it held")
	}
}

// TestAdmissionRemembersNothingWrong checks many payments of the same wallets as time passes, and compares each verdict with that of a fresh
// opening, which remembers nothing.
func TestAdmissionRemembersNothingWrong(t *testing.T) {
	w := newWorld(t, testFile())
	rich, poor := keyOf("rich", 0), keyOf("poor", 0)
	w.fund(rich, 0, 1<<30)
	w.fund(poor, 0, 0)
	events := w.events
	below := &countingStore{}
	state, err := Load(w.file, below)
	w.must(err)
	o, err := state.Open(events)
	w.must(err)

	for n := range 4 * maxRemembered {
		from, to := rich, poor
		if n%3 == 0 {
			from, to = to, keyOf("stranger", n)
		}
		now := int64(startTime + n/200*30)
		i := &intent.Intent{Network: w.net.Hash, Kind: intent.Pay, From: from, To: &to, Mint: &w.file.Mints[0].Mint, Amount: 1000, Fee: 1,
			Nonce: uint64(n), Created: startTime, Expires: startTime + 200}

		fresh, err := state.Open(events)
		w.must(err)
		want, got := fresh.Admit(i, now, nil), o.Admit(i, now, nil)
		if fmt.Sprint(got) != fmt.Sprint(want) {
			t.Fatalf("payment %d: got %v, want %v", n, got, want)
		}
	}
}
