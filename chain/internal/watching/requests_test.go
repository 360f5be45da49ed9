package watching

import (
	"bytes"
	"log/slog"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// memoryLog is a store in memory.
type memoryLog struct{ ledger.MemStore }

func (s *memoryLog) Write(changes []ledger.Change) error { return s.Apply(changes) }

// start is the time at which tests begin.
var start = time.Unix(1_800_000_000, 0)

// reopened returns a machine that has read a log, and writes to it without a step.
func reopened(t *testing.T, store chain.Store) *Machine {
	t.Helper()
	file := &network.File{Version: 2, Params: network.LocalParams(), Members: []network.Member{{Name: "m", Weight: 1}}}
	cfg := Config{File: file, Sources: []string{"a"}, SettledCut: 100, Logger: slog.New(slog.DiscardHandler)}
	if _, err := newEventLog(&cfg, store).load(); err != nil { // Open would repair the log.
		t.Fatal(err)
	}

	w, err := Open(cfg, store)
	if err != nil {
		t.Fatal(err)
	}

	w.log.store = store

	return w
}

// commitAll makes all events of a replay count.
func (m *Machine) commitAll(t *testing.T, r *replay) {
	t.Helper()

	events, err := r.promote(m.log.store, r.number())
	if err == nil {
		err = m.log.commit(r, &checkpoint{follower: r.follower}, events)
	}

	if err != nil {
		t.Fatal(err)
	}
}

// requesting returns a replay in which entries request, and some of them cancel or withdraw.
func requesting(w *Machine, first, entries uint32) *replay {
	r := w.replayer.newReplay(noSource)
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
			w.log.verified = &replay{follower: requesting(w, 1<<20, before).follower}
			commit := func(first, entries uint32) int {
				w.commitAll(t, requesting(w, first, entries))
				state, _ := store.Get([]byte(stateKey))
				return len(state)
			}

			if few, many := commit(0, 10), commit(5, 1000); many != few {
				t.Errorf("with 1,000 requests: got a state of %d bytes, want %d, as with 10", many, few)
			}
			unverified := requesting(w, 900, 200)
			if err := w.log.saveReplay(unverified); err != nil {
				t.Fatal(err)
			}

			again := reopened(t, store)
			if !bytes.Equal(again.log.verified.follower.Encode(), w.log.verified.follower.Encode()) {
				t.Error("after a restart: got another follower, want the one that was committed")
			}
			if r := again.replayer.replaying; r == nil || !bytes.Equal(r.follower.Encode(), unverified.follower.Encode()) {
				t.Error("after a restart: got another replay, want the one that was saved")
			}
		})
	}
}
