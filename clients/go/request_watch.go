package client

import (
	"context"
	"net/url"
	"slices"
	"sync"

	"github.com/phantom-paradox/paradox/intent"
)

const (
	// firstPageRows is the length of the page with which a watch begins each round. Most rounds find nothing new.
	firstPageRows = 20
	// pageRows is that of the following pages, and maxWatchPages bounds those of one round.
	pageRows      = 200
	maxWatchPages = 128
	// maxFirstSearches is the number of new waits that search the history in one round, which leaves most of an
	// address's requests to submissions.
	maxFirstSearches = 10
	// maxUnsettledRows is the number of unsettled payments beyond which a node leaves some out of a history.
	maxUnsettledRows = 200
)

// payeeWatches lets many waits for payments to one wallet share their polls (docs/spec/waiting.md). A watch reads what
// is new in the wallet's history, and passes the ids on. Those are hints, which each wait proves for itself.
type payeeWatches struct {
	mu      sync.Mutex
	byPayee map[intent.Key]*payeeWatch
}

// A payeeWatch has the waits of one payee. The lock of its payeeWatches guards it.
type payeeWatch struct {
	// waits has those that need a search first, and then the others by the time of their last search.
	waits []*requestWait
	// stop is nil unless the history is being watched.
	stop context.CancelFunc
}

// A requestWait is one wait for the payment of a request.
type requestWait struct {
	reference       string
	countsUnsettled bool
	// hasSearched reports whether it has begun a search since the watch has known the top of the history.
	hasSearched bool
	// hinted has the last payments that it was told of.
	hinted []hint

	// hints and turn have room for one value each. A turn means that the wait should search for itself.
	hints chan hint
	turn  chan struct{}
}

// A hint names a payment that a node lists with a request's reference.
type hint struct {
	id          intent.ID
	isUnsettled bool
}

// join adds a wait, and starts the payee's watch if there are many now. The caller must call leave.
func (all *payeeWatches) join(ctx context.Context, c *Client, to intent.Key, w *requestWait) (leave func()) {
	all.mu.Lock()
	defer all.mu.Unlock()

	if all.byPayee[to] == nil {
		all.byPayee[to] = new(payeeWatch)
	}

	watch := all.byPayee[to]
	watch.waits = append(watch.waits, w)

	if len(watch.waits) > fewWaits && watch.stop == nil {
		ctx, watch.stop = context.WithCancel(context.WithoutCancel(ctx))

		go all.watch(ctx, c, to, watch)
	}

	return func() {
		all.mu.Lock()
		defer all.mu.Unlock()

		watch.waits = slices.DeleteFunc(watch.waits, func(other *requestWait) bool { return other == w })
		if len(watch.waits) == 0 {
			delete(all.byPayee, to)
		}

		if len(watch.waits) <= fewWaits && watch.stop != nil {
			watch.stop()
			watch.stop = nil
			watch.giveTurns(fewWaits)
		}
	}
}

func (all *payeeWatches) isWatched(to intent.Key) bool {
	all.mu.Lock()
	defer all.mu.Unlock()

	return all.byPayee[to].stop != nil
}

// needSearch puts a wait among the first that search for themselves.
func (all *payeeWatches) needSearch(w *requestWait) {
	all.mu.Lock()
	defer all.mu.Unlock()

	w.hasSearched = false
}

// watch reads a payee's new payments in rounds, until ctx ends.
func (all *payeeWatches) watch(ctx context.Context, c *Client, to intent.Key, watch *payeeWatch) {
	var top *uint64 // top is the newest height that the last round has read.

	for isRunning := true; isRunning; isRunning = pause(ctx, paymentPoll) {
		news, err := c.paymentsAbove(ctx, to, top)

		all.mu.Lock()

		for _, w := range watch.waits {
			mayHaveMissed := top == nil || (w.countsUnsettled && news.lacksUnsettled)
			w.hasSearched = w.hasSearched && !mayHaveMissed
			w.tell(news.byMemo[w.reference])
		}

		unsearched := len(only(watch.waits, func(w *requestWait) bool { return !w.hasSearched }))
		watch.giveTurns(min(max(unsearched, 1), maxFirstSearches))
		all.mu.Unlock()

		if err == nil { // Otherwise the waits meet the error in their own searches.
			top = &news.top
		}
	}
}

// giveTurns lets so many waits search for themselves: first those that have not yet, and then the others in turn.
func (watch *payeeWatch) giveTurns(count int) {
	hasSearched := func(w *requestWait) bool { return w.hasSearched }
	ordered := slices.Concat(slices.DeleteFunc(slices.Clone(watch.waits), hasSearched), only(watch.waits, hasSearched))
	count = min(count, len(ordered))

	for _, w := range ordered[:count] {
		w.hasSearched = true
		trySend(w.turn, struct{}{})
	}

	watch.waits = slices.Concat(ordered[count:], ordered[:count])
}

// tell passes on the payments with a wait's reference. If it cannot take them all, the wait needs a search.
func (w *requestWait) tell(news []hint) {
	news = only(news, func(h hint) bool { return w.countsUnsettled || !h.isUnsettled })
	if len(news) == 0 || slices.Equal(news, w.hinted) {
		return
	}

	w.hinted = news

	if !trySend(w.hints, news[0]) || len(news) > 1 {
		w.hasSearched = false
	}
}

// trySend sends a value unless the channel is full.
func trySend[T any](to chan<- T, value T) (isSent bool) {
	select {
	case to <- value:
		return true
	default:
		return false
	}
}

// newPayments is what one round of a watch has read.
type newPayments struct {
	byMemo map[string][]hint
	// top is the newest height in the history.
	top uint64
	// lacksUnsettled reports whether the node may have left unsettled payments out.
	lacksUnsettled bool
}

// paymentsAbove returns the payments to a wallet that a node lists as unsettled or above a height. Without a height, it
// only finds the top of the history. With an error, it returns what it has read until then.
func (c *Client) paymentsAbove(ctx context.Context, to intent.Key, height *uint64) (news newPayments, _ error) {
	filter := url.Values{"kind": {string(intent.Pay)}, "direction": {Inward}}
	news.byMemo = map[string][]hint{}
	limit, after := firstPageRows, ""

	for range maxWatchPages {
		page, err := c.History(ctx, to, filter, limit, after)
		if err != nil {
			return news, err
		}

		news.lacksUnsettled = news.lacksUnsettled || len(page.Unsettled) >= maxUnsettledRows

		for _, row := range page.Unsettled {
			if row.ID != nil && (row.Confirmed || row.State == Accepted) {
				news.byMemo[row.Memo] = append(news.byMemo[row.Memo], hint{id: *row.ID, isUnsettled: true})
			}
		}

		for _, row := range page.History {
			news.top = max(news.top, row.Height)
			if height == nil || row.Height <= *height {
				return news, nil
			}

			if row.ID != nil {
				news.byMemo[row.Memo] = append(news.byMemo[row.Memo], hint{id: *row.ID})
			}
		}

		if page.Next == "" {
			break
		}

		limit, after = pageRows, page.Next
		pause(ctx, listPace)
	}

	return news, nil
}
