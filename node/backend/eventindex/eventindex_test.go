package eventindex

import (
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

// A memoryLog opens an entry for the owner {n} with each of its bytes n.
type memoryLog []byte

func (l memoryLog) Events(after, to uint64) (list []ledger.Event, _ error) {
	for n := after; n < to; n++ {
		list = append(list, ledger.Event{Number: n + 1, Tag: ledger.EventOpen, Owner: intent.Key{l[n]}})
	}

	return list, nil
}

func (l memoryLog) Head() (cut ledger.Cut, _ uint64) {
	list, _ := l.Events(0, uint64(len(l)))
	for i := range list {
		cut = cut.After(&list[i])
	}

	return cut, 0
}

func TestAStoredIndexCountsOnlyForItsOwnLog(t *testing.T) {
	store, err := storage.Open(t.TempDir(), storage.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()

	for _, start := range []struct {
		name   string
		log    memoryLog
		want   uint64 // want is the last event of the owner {7}.
		writes int
	}{
		{"a new log", memoryLog{1, 7, 1}, 2, 1},
		{"the same", memoryLog{1, 7, 1}, 2, 0},
		{"one that is being read again", nil, 0, 0},
		{"the same again", memoryLog{1, 7, 1}, 2, 0},
		{"a longer one", memoryLog{1, 7, 1, 7}, 4, 1},
		{"another of that length", memoryLog{1, 1, 7, 1}, 3, 1},
		{"another that is longer", append(memoryLog{7}, make([]byte, 2*step)...), 1, 3},
		{"a rewound one", memoryLog{1, 7}, 2, 1},
	} {
		x := New(store, start.log)
		writes := 0

		if err := x.Update(t.Context(), func(uint64) { writes++ }); err != nil {
			t.Fatal(err)
		}

		got, err := x.View().LastOfOwner(intent.Key{7}, 1<<20)
		if got != start.want || err != nil || writes != start.writes || x.View().Covered() != uint64(len(start.log)) {
			t.Errorf("%s: got event %d, %v of %d after %d writes, want %d of %d after %d",
				start.name, got, err, x.View().Covered(), writes, start.want, len(start.log), start.writes)
		}
	}
}

// A signedLog settles a height with each of its signatures. A question mark follows one that a peer has named.
type signedLog []string

func (l signedLog) Events(after, to uint64) (list []ledger.Event, _ error) {
	for n := after; n < to; n++ {
		e := ledger.Event{Number: n + 1, Tag: ledger.EventSettled, Height: n + 1}
		e.Signature, e.Unverified = strings.CutSuffix(l[n], "?")
		list = append(list, e)
	}

	return list, nil
}

func (l signedLog) Head() (cut ledger.Cut, _ uint64) {
	list, _ := l.Events(0, uint64(len(l)))
	for i := range list {
		cut = cut.After(&list[i])
	}

	return cut, 0
}

func TestAPeersSignaturesGiveWayToThoseThatWereRead(t *testing.T) {
	store, err := storage.Open(t.TempDir(), storage.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()

	for _, start := range []struct {
		log  signedLog
		want map[string]uint64
	}{
		{signedLog{"a", "a?", "x?", "d?"}, map[string]uint64{"a": 1, "b": 0, "x": 3}},
		{signedLog{"a", "b", "c", "d"}, map[string]uint64{"a": 1, "b": 2, "x": 0}},
	} {
		x := New(store, start.log)
		if err := x.Update(t.Context(), func(uint64) {}); err != nil {
			t.Fatal(err)
		}

		for signature, want := range start.want {
			if got, err := x.View().HeightOf(signature); got != want || err != nil {
				t.Errorf("%s in %v: got height %d, %v, want %d", signature, start.log, got, err, want)
			}
		}
	}
}
