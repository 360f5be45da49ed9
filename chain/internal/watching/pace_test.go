package watching

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/ledger"
)

const fastPoll = 250 * time.Millisecond

// pacedWatcher returns a watcher that is at slot 1000, long after its only event, with a live subscription.
func pacedWatcher(t *testing.T) *Machine {
	w := reopened(t, &memoryLog{})
	w.cfg.Poll = fastPoll
	w.facts = Facts{Subscribed: true, Live: true}
	w.cfg.File.WithdrawDelay = 3600
	w.cfg.File.Params.CutMargin = 8

	w.happen(t, 10)
	w.at(1000)
	w.pace.notePoll(start, w.progress(), w.progress(), false)
	return w
}

// happen lets a poll find an event in a slot.
func (w *Machine) happen(t *testing.T, slot uint64) {
	r := requesting(w, 2, 1)
	r.points[0].slot = slot
	w.commitAll(t, r)
	w.at(slot)
}

// at lets a poll find a slot.
func (w *Machine) at(slot uint64) {
	w.board.publishAccount(start, &vault.Vault{}, vault.Clock{Slot: slot})
}

func TestThePaceFollowsWhatIsExpected(t *testing.T) {
	const calm = calmPolls * fastPoll
	hear := func(w *Machine, slot uint64) { w.facts.Heard = slot }

	for name, c := range map[string]struct {
		during func(*Machine)
		want   time.Duration
	}{
		"idle":                          {func(*Machine) {}, idlePoll},
		"the subscription ends":         {func(w *Machine) { w.facts.Live = false }, calm},
		"expected, nothing heard yet":   {func(w *Machine) { w.facts.Expected = true }, fastPoll},
		"expected, and it will be told": {func(w *Machine) { w.facts.Expected = true; hear(w, 900) }, calm},
		"notified of a later slot":      {func(w *Machine) { hear(w, 1001) }, fastPoll},
		"one source is ahead": {func(w *Machine) {
			w.noteOpen(nil, []observation{{cut: ledger.Cut{Number: 9}}})
		}, fastPoll},
		"in a gap":              {func(w *Machine) { _ = w.board.publishError(ErrGap, "") }, fastPoll},
		"an event is too young": {func(w *Machine) { hear(w, 1005); w.happen(t, 1005); w.at(1012) }, fastPoll},
		"an event is young for a while": {func(w *Machine) {
			hear(w, 1005)
			w.happen(t, 1005)

			w.pace.slotLength = usualSlot
		}, 2400 * time.Millisecond},
		"an event is old enough":    {func(w *Machine) { hear(w, 1005); w.happen(t, 1005); w.at(1013) }, idlePoll},
		"an event came unannounced": {func(w *Machine) { w.happen(t, 1005); w.at(1050) }, calm},
		"a window needs a young view": {func(w *Machine) {
			w.cfg.File.WithdrawDelay = 24
			w.cfg.File.Params.Slice = 100
		}, 3 * time.Second},
		"the time limits are seconds": {func(w *Machine) {
			w.cfg.File.WithdrawDelay = 4
			hear(w, 1005)
			w.happen(t, 1005)

			w.at(1050)
		}, calm},
	} {
		w := pacedWatcher(t)
		before := w.progress()
		c.during(w)
		w.pace.notePoll(start, before, w.progress(), false)
		if got := w.pause(start); got != c.want {
			t.Errorf("%s: got a pause of %s, want %s", name, got, c.want)
		}
	}
}
