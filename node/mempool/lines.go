package mempool

import (
	"cmp"
	"container/list"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// lines has the wallets with a waiting entry, parked or not, in the order of their turns. Each line has its own share of a selection, so intents that
// cannot settle take no turns from wallets whose intents can.
type lines struct {
	ready   list.List // of *wallet
	blocked list.List // the same, for those of which the last selection rejected an intent
}

func (l *lines) of(w *wallet) *list.List {
	if w.blocked {
		return &l.blocked
	}
	return &l.ready
}

// A queued is an entry in its wallet's queue. It repeats what orders it, so a search in the queue reads no entries: those are rarely in the
// processor's cache.
type queued struct {
	rank uint64 // the lane in the three highest bits, and below them the nonce, or maxRankedNonce if that is less
	*Entry
}

const maxRankedNonce = 1<<61 - 1

func queuedOf(e *Entry) queued {
	return queued{uint64(laneOf(e.Signed))<<61 | min(e.Signed.Nonce, maxRankedNonce), e}
}

// byNonce is the order of a wallet's queue. It puts a revocation or a cancel before the payments that it ends, and gives the lowest nonce the first
// claim to the wallet's money, as netting does.
func byNonce(a, b queued) int {
	if a.rank != b.rank {
		return cmp.Compare(a.rank, b.rank)
	}
	return cmp.Or(cmp.Compare(a.Signed.Nonce, b.Signed.Nonce), byArrival(a.Entry, b.Entry))
}

// add puts an entry into its wallet's queue, and the wallet into a line.
func (l *lines) add(e *Entry) {
	w, q := e.wallet, queuedOf(e)
	if len(w.queue) == 0 {
		w.inLine = l.ready.PushBack(w)
	}
	at, _ := slices.BinarySearchFunc(w.queue, q, byNonce)
	w.queue = slices.Insert(w.queue, at, q)
}

// remove undoes add.
func (l *lines) remove(e *Entry) {
	w := e.wallet
	switch {
	case len(w.queue) == 1:
		l.of(w).Remove(w.inLine)
		w.queue, w.inLine, w.blocked = nil, nil, false
	case w.queue[0].Entry == e: // the usual case moves nothing
		w.queue[0], w.queue = queued{}, w.queue[1:]
	default:
		at, _ := slices.BinarySearchFunc(w.queue, queuedOf(e), byNonce)
		w.queue = slices.Delete(w.queue, at, at+1)
	}
}

// serve notes when a height took an intent of a wallet, in unix milliseconds. 0 means that this height was undone, which gives the turn back.
func (l *lines) serve(w *wallet, at int64) {
	switch w.served = at; {
	case w.inLine == nil:
	case at == 0:
		l.of(w).MoveToFront(w.inLine)
	default:
		l.of(w).MoveToBack(w.inLine)
	}
}

// Requeue moves the wallets of a selection's candidates between the lines. One with a rejected intent goes to the end of the blocked line, so all
// of that line get a turn. The others are ready.
func (p *Pool) Requeue(candidates []ledger.Candidate, pending []ledger.Skipped) {
	var keys []intent.Key
	for _, c := range candidates {
		if i := c.Signed; i.Kind != intent.Ask && (len(keys) == 0 || keys[len(keys)-1] != i.From) { // a wallet's candidates follow each other
			keys = append(keys, i.From)
		}
	}
	rejected := map[intent.Key]bool{}
	for _, s := range pending {
		if i := candidates[s.Place].Signed; s.Code != intent.Deferred && i.Kind != intent.Ask {
			rejected[i.From] = true
		}
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	l := p.indexes.lines
	for _, key := range keys {
		if w := p.wallets[key]; w != nil && w.inLine != nil && (w.blocked || rejected[key]) {
			l.of(w).Remove(w.inLine)
			w.blocked = rejected[key]
			w.inLine = l.of(w).PushBack(w)
		}
	}
}
