package watch

import (
	"slices"
	"sort"

	"github.com/phantom-paradox/paradox/ledger"
)

// Bounds of what a watcher keeps in memory. Older events are looked up in the log.
const (
	// recentEvents is how many of the newest events have a point each: rounds ask for these.
	recentEvents = 8192
	// markEvents is how many older events share one mark, and so the most that one lookup reads. A
	// million events take 47 kB.
	markEvents = 1024
)

// A mark is the summary of a block of older events.
type mark struct {
	end     ledger.Cut // of its last event
	settled uint64     // the highest height that is settled up to there
}

// markCut returns the cut behind the first n marks.
func (w *Watcher) markCut(n int) ledger.Cut {
	if n == 0 {
		return w.began
	}
	return w.marks[n-1].end
}

// addMark adds the mark of the block of events that follows the last one.
func (w *Watcher) addMark(block []point) {
	n := len(w.marks)
	m := mark{end: ledger.Cut{Number: w.markCut(n).Number + uint64(len(block)), Hash: block[len(block)-1].hash}}
	if n > 0 {
		m.settled = w.marks[n-1].settled
	}
	for _, p := range block {
		m.settled = max(m.settled, p.settled)
	}
	w.marks = append(w.marks, m)
}

// fold replaces the oldest points by a mark.
func (w *Watcher) fold() {
	w.addMark(w.points[:markEvents])
	for _, p := range w.points[:markEvents] {
		delete(w.settled, p.settled)
	}
	w.points = slices.Delete(w.points, 0, markEvents)
}

// oldCut returns the cut of an event up to the last mark, or the zero cut if the log cannot be read.
func (w *Watcher) oldCut(number uint64) ledger.Cut {
	at := w.markCut(sort.Search(len(w.marks), func(i int) bool { return w.marks[i].end.Number > number }))
	for at.Number < number {
		e, err := logArea.read(w.cfg.Store, at.Number+1)
		if err != nil {
			return ledger.Cut{}
		}
		at = at.After(&e)
	}
	return at
}

// oldSettled returns the event that settled a height, if it is among those up to the last mark.
func (w *Watcher) oldSettled(height uint64) (ledger.Event, bool) {
	w.mu.RLock()
	i := sort.Search(len(w.marks), func(i int) bool { return w.marks[i].settled >= height })
	after, to := w.markCut(i).Number, w.markCut(min(i+1, len(w.marks))).Number
	w.mu.RUnlock()

	block, err := w.Events(after, to)
	at := slices.IndexFunc(block, func(e ledger.Event) bool { return e.Tag == ledger.EventSettled && e.Height == height })
	if err != nil || at < 0 {
		return ledger.Event{}, false
	}
	return block[at], true
}
