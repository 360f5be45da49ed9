package watch

import (
	"bytes"
	"log/slog"
	"testing"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// memoryLog is a store in memory.
type memoryLog struct{ ledger.MemStore }

func (s *memoryLog) Write(changes []ledger.Change) error { return s.Apply(changes) }

// reopened returns a watcher that has read a log.
func reopened(t *testing.T, store chain.Store) *Watcher {
	t.Helper()
	file := &network.File{Version: 2, Params: network.LocalParams(), Members: []network.Member{{Name: "m", Weight: 1}}}
	w := newWatcher(Config{File: file, Store: store, SettledCut: 100, Logger: slog.New(slog.DiscardHandler)})
	if err := w.load(); err != nil {
		t.Fatal(err)
	}
	return w
}

// requesting returns a replay in which entries request, and some of them cancel or withdraw.
func requesting(w *Watcher, first, entries uint32) *replay {
	r := w.newReplay(noSource)
	add := func(e ledger.Event) {
		e.Number = r.number() + 1
		r.follower.ApplyEvent(&e)
		r.add(&e)
	}

	for i := first; i < first+entries; i++ {
		add(ledger.Event{Tag: ledger.EventRequest, Entry: i, Amount: []uint64{1, vault.Everything}[i%2]})
		if then := []ledger.EventTag{ledger.EventCancel, ledger.EventWithdraw}; i%5 < 2 {
			add(ledger.Event{Tag: then[i%5], Entry: i})
		}
	}
	return r
}

// The state that a commit writes does not grow with the open requests, and a restart finds them all:
// those in the log, those before its beginning, and those of a replay that is not verified.
func TestOpenRequestsAreRestoredFromTheLog(t *testing.T) {
	for name, before := range map[string]uint32{"a whole log": 0, "a log that begins at a state": 10} {
		t.Run(name, func(t *testing.T) {
			store := &memoryLog{}
			w := reopened(t, store)
			w.verified = &replay{follower: requesting(w, 1<<20, before).follower}
			commit := func(first, entries uint32) int {
				r := requesting(w, first, entries)
				if err := w.commit(r, &checkpoint{follower: r.follower}); err != nil {
					t.Fatal(err)
				}
				state, _ := store.Get([]byte(stateKey))
				return len(state)
			}

			if few, many := commit(0, 10), commit(5, 1000); many != few {
				t.Errorf("with 1,000 requests: got a state of %d bytes, want %d, as with 10", many, few)
			}
			unverified := requesting(w, 900, 200)
			if err := w.saveReplay(unverified); err != nil {
				t.Fatal(err)
			}

			again := reopened(t, store)
			if !bytes.Equal(again.verified.follower.Encode(), w.verified.follower.Encode()) {
				t.Error("after a restart: got another follower, want the one that was committed")
			}
			if again.replaying == nil || !bytes.Equal(again.replaying.follower.Encode(), unverified.follower.Encode()) {
				t.Error("after a restart: got another replay, want the one that was saved")
			}
		})
	}
}
