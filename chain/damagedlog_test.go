package chain_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/ledger"
)

// TestADamagedLogIsReadAgain: whatever record of the event log is lost, cut short or another's, the watcher starts and knows all events again.
func TestADamagedLogIsReadAgain(t *testing.T) { virtual(aDamagedLogIsReadAgain)(t) }

func aDamagedLogIsReadAgain(t *testing.T) {
	w := newWorld(t, 4, 1)
	store := &memStore{}
	x := w.watcher(store)
	stop := w.run(x.Run)
	w.seen(x, 3)
	stop()
	want := headOf(x)

	var log []ledger.Change
	must(t, store.Iterate([]byte("w/"), func(k, v []byte) bool {
		log = append(log, ledger.Change{Key: slices.Clone(k), Value: slices.Clone(v)})
		return true
	}))
	if len(log) < 4 {
		t.Fatalf("got a log of %d records, want three events and a state", len(log))
	}

	for i, c := range log {
		for what, value := range map[string][]byte{"lost": nil, "empty": {}, "cut short": c.Value[:len(c.Value)/2], "another's": log[(i+1)%len(log)].Value} {
			damaged := &memStore{}
			must(t, damaged.Write(log))
			must(t, damaged.Write([]ledger.Change{{Key: c.Key, Value: value}}))
			again := w.watcher(damaged)
			stop := w.run(again.Run)
			w.seen(again, 3)
			stop()
			if got := headOf(again); got != want {
				t.Errorf("%q %s: got %+v, want %+v", c.Key, what, got, want)
			}
		}
	}
}

// A disk that cannot be read is no damaged log: nothing is deleted.
func TestALogThatCannotBeReadIsKept(t *testing.T) { virtual(aLogThatCannotBeReadIsKept)(t) }

func aLogThatCannotBeReadIsKept(t *testing.T) {
	w := newWorld(t, 4, 1)
	bad := errors.New("input/output error")
	_, err := watch.New(watch.Config{File: w.file, RPC: w.rpc, Store: &unreadable{err: bad}})
	if !errors.Is(err, bad) {
		t.Errorf("got %v, want the disk's error", err)
	}
}

// An unreadable store fails every read, and the test if anything is written.
type unreadable struct {
	memStore
	err error
}

func (u *unreadable) Get([]byte) ([]byte, error) { return nil, u.err }

func (u *unreadable) Write([]ledger.Change) error { panic("a log that cannot be read was changed") }
