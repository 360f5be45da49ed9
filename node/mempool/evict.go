package mempool

import (
	binheap "container/heap"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
)

// An entry is stuck if it cannot settle as it is: an ask, a payment or a purchase that the balance did
// not cover when it came, or an intent that the last selection rejected. Such entries cost nothing, so a
// crowded pool evicts them in favour of wallets that hold less. An evicted intent has no outcome: another
// node may still hold it (docs/decisions/0037-eviction.md).

// isRejection reports whether a reason to wait is more than a lack of room.
func isRejection(c intent.Code) bool { return c != "" && c != intent.Deferred && c != intent.Undone }

// hasLapsed reports whether the time or the session of an entry is over, while it waits to be dropped.
func (e *Entry) hasLapsed() bool {
	return e.Code == intent.Expired || e.Code == intent.UnknownSession || e.Code == intent.SessionExpired
}

// hoarders is a heap of the wallets that have stuck entries. The first has the most in one lane.
type hoarders []*wallet

func (h *hoarders) Len() int           { return len(*h) }
func (h *hoarders) Less(a, b int) bool { return (*h)[a].mostStuck() > (*h)[b].mostStuck() }

func (h *hoarders) Swap(a, b int) {
	list := *h
	list[a], list[b] = list[b], list[a]
	list[a].hoarder, list[b].hoarder = a, b
}

func (h *hoarders) Push(x any) {
	w, _ := x.(*wallet)
	w.hoarder, *h = len(*h), append(*h, w)
}

func (h *hoarders) Pop() any {
	last := len(*h) - 1
	w := (*h)[last]
	(*h)[last], *h = nil, (*h)[:last]
	return w
}

func (w *wallet) mostStuck() int { return int(slices.Max(w.stuck[:])) }

// setStuck notes whether a stored entry is stuck. The caller holds p.mu.
func (p *Pool) setStuck(e *Entry, stuck bool) {
	if e.stuck == stuck {
		return
	}
	w, before := e.wallet, e.wallet.mostStuck()
	if e.stuck = stuck; stuck {
		w.stuck[laneOf(e.Signed)]++
		p.stuck++
	} else {
		w.stuck[laneOf(e.Signed)]--
		p.stuck--
	}

	switch {
	case before == 0:
		binheap.Push(&p.hoarders, w)
	case w.mostStuck() == 0:
		binheap.Remove(&p.hoarders, w.hoarder)
	default:
		binheap.Fix(&p.hoarders, w.hoarder)
	}
}

// victim returns the entry that makes room for a lane which holds a number of places: the newest stuck
// one of the lane that has the most. It returns nil unless that lane keeps at least as many as the other
// gets, so two lanes never evict each other in turn. The caller holds p.mu.
func (p *Pool) victim(places int) *Entry {
	if len(p.hoarders) == 0 || p.hoarders[0].mostStuck() <= places+1 {
		return nil
	}
	w := p.hoarders[0]
	fullest := lane(slices.Index(w.stuck[:], slices.Max(w.stuck[:])))
	return w.newest(fullest, func(e *Entry) bool { return e.stuck })
}

// newest returns the last free entry of a lane that matches, or nil.
func (w *wallet) newest(l lane, match func(*Entry) bool) *Entry {
	for e := w.last; e != nil; e = e.prev {
		if e.ReservedBy == 0 && match(e) && laneOf(e.Signed) == l {
			return e
		}
	}
	return nil
}

// evict removes an entry. The next Forget returns its record and its bundles. The caller holds p.mu.
func (p *Pool) evict(e *Entry) {
	p.replaced, p.emptied = append(p.replaced, e.location), p.remove(e, p.emptied)
	p.evicted++
}

// Evictions returns how many intents the pool has evicted since it was opened.
func (p *Pool) Evictions() uint64 {
	p.mu.RLock()
	defer p.mu.RUnlock()
	return p.evicted
}

// HasLeftovers reports whether Forget has records to return even for an empty list.
func (p *Pool) HasLeftovers() bool {
	p.mu.RLock()
	defer p.mu.RUnlock()
	return len(p.replaced) > 0
}
