package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// listPace is the time between two lists for each request that the first counts as. Lists so use at most 20 of an
	// address's 50 requests a second, and leave the rest to submissions.
	listPace = 50 * time.Millisecond
	// shortListPace is the time before a short list of a crowded client, in which more lookups can join it.
	shortListPace = 250 * time.Millisecond
	// firstListDelay lets waits that are woken together share the first list of an idle queue.
	firstListDelay = 10 * time.Millisecond
)

// A joinRule tells a client when to ask for a single status in a list.
type joinRule int

const (
	joinNever joinRule = iota
	joinIfMany
	joinAlways
)

// A lookupQueue sends concurrent requests for statuses as lists, one list at a time (docs/spec/waiting.md).
type lookupQueue struct {
	mu sync.Mutex
	// alone counts the lookups that are on their way in requests of their own.
	alone int
	// waiting has at most one list of lookups per caller, so the callers bound it.
	waiting []*lookup
	// isSending reports whether a goroutine works on the queue. It is true whenever waiting is not empty.
	isSending bool
	// sentAt is the start of the last list, and sentIDs its length.
	sentAt  time.Time
	sentIDs int
}

// A queueKey has what the lookups of one list must have in common.
type queueKey struct {
	preferred string
	nodes     int
	retryWait time.Duration
}

// A lookup is one intent in a queue. The fields after done are set before it is closed.
type lookup struct {
	ctx   context.Context
	id    intent.ID
	since time.Time

	done chan struct{}
	found
	// node is the index of the node that has answered.
	node int
	// goesAlone tells the caller to ask in a request of its own.
	goesAlone bool
}

// joining returns a copy of the client whose requests for statuses can share lists with those of other callers.
func (c *Client) joining(rule joinRule) *Client {
	other := *c
	other.joins = rule

	return &other
}

// queue returns the queue for the node that the client prefers now.
func (c *Client) queue() *lookupQueue {
	q, _ := c.lookups.LoadOrStore(queueKey{c.Address(), len(c.nodes), c.retryWait}, new(lookupQueue))

	return q.(*lookupQueue)
}

// statusJoined asks about an intent at once if the client has little else to ask, and otherwise in the next list.
func (c *Client) statusJoined(ctx context.Context, id intent.ID) (*IntentStatus, error) {
	q := c.queue()
	if c.joins == joinAlways || c.waits.isCrowded() || !q.enterAlone() {
		return q.add(ctx, c, []intent.ID{id})[0].result(ctx, c)
	}

	defer q.leaveAlone()

	return c.statusAlone(ctx, id, "")
}

func (q *lookupQueue) enterAlone() (ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()

	if q.alone >= fewWaits {
		return false
	}

	q.alone++

	return true
}

func (q *lookupQueue) leaveAlone() {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.alone--
}

// add queues lookups. If the queue is idle, it starts to send them to the node that c prefers.
func (q *lookupQueue) add(ctx context.Context, c *Client, ids []intent.ID) (added []*lookup) {
	for _, id := range ids {
		added = append(added, &lookup{ctx: ctx, id: id, since: time.Now(), done: make(chan struct{})})
	}

	q.mu.Lock()
	defer q.mu.Unlock()

	q.waiting = append(q.waiting, added...)
	if !q.isSending {
		q.isSending = true

		go q.run(*c, c.preferred())
	}

	return added
}

// result waits for the answer. As after a request of its own, c then prefers the node that has given it.
func (l *lookup) result(ctx context.Context, c *Client) (*IntentStatus, error) {
	select {
	case <-l.done:
	case <-ctx.Done():
		return nil, fmt.Errorf("%w: %w", ErrUnreachable, ctx.Err())
	}

	// The peers' transport knows whether an intent is only on its way to a node, but cannot see that in a list.
	if _, isPeers := c.http.Transport.(PeerTransport); l.goesAlone || (isPeers && isNotFound(l.err)) {
		return c.statusAlone(ctx, l.id, "")
	}

	if l.node >= 0 {
		c.prefer(l.node)
	}

	return l.status, l.err
}

// isLate waits for the answer, and reports whether the lookup has run out of time instead.
func (l *lookup) isLate(ctx context.Context) bool {
	select {
	case <-l.done:
		return errors.Is(l.err, errSlow)
	case <-ctx.Done():
		return false
	}
}

// run sends lists until the queue is empty. Each list goes to the same node first.
func (q *lookupQueue) run(c Client, first int) {
	c.current = new(atomic.Int32)

	time.Sleep(firstListDelay)

	for {
		list, wait := q.next(c.waits.isCrowded(), c.wait)

		switch {
		case wait > 0:
			time.Sleep(min(wait, listPace)) // A short list can become a long one meanwhile.
		case len(list) == 0:
			return
		default:
			c.prefer(first)
			q.putBack(c.sendLookups(list))
		}
	}
}

// next takes the next list, or returns how long it is too early for that. If it returns neither, the queue is idle.
//
// It fails the lookups that have been queued for longer than patience. A node could otherwise keep waits from asking
// another, by answering only the first id of each list.
func (q *lookupQueue) next(isCrowded bool, patience time.Duration) (list []*lookup, wait time.Duration) {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.waiting = slices.DeleteFunc(q.waiting, func(l *lookup) bool {
		isOver := l.ctx.Err() != nil || time.Since(l.since) > patience
		if isOver {
			l.finish(found{err: errors.Join(errSlow, l.ctx.Err())}, -1)
		}

		return isOver
	})

	if len(q.waiting) == 0 {
		q.isSending = false

		return nil, 0
	}

	pace := listPace * time.Duration(wire.StatusRequests(q.sentIDs))
	if isCrowded && len(q.waiting) < wire.StatusesPerRequest {
		pace = shortListPace
	}

	if wait := pace - time.Since(q.sentAt); wait > 0 {
		return nil, wait
	}

	q.sentAt = time.Now()
	q.sentIDs = min(len(q.waiting), wire.MaxStatuses)
	list = slices.Clone(q.waiting[:q.sentIDs])
	q.waiting = slices.Delete(q.waiting, 0, q.sentIDs)

	return list, 0
}

func (q *lookupQueue) putBack(list []*lookup) {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.waiting = slices.Insert(q.waiting, 0, list...)
}

// finish hands over an answer. node is -1 if it says nothing about which node to prefer.
func (l *lookup) finish(answer found, node int) {
	l.found = answer
	l.node = node
	close(l.done)
}

// sendLookups asks for a list, and returns the lookups that the answer has left out.
func (c *Client) sendLookups(list []*lookup) (rest []*lookup) {
	callers := make([]context.Context, len(list))
	ids := make([]intent.ID, len(list))

	for k, l := range list {
		callers[k] = l.ctx
		ids[k] = l.id
	}

	ctx, release := whileAny(callers)
	defer release()

	first := c.preferred()
	answers, err := c.askList(ctx, ids)

	if err != nil {
		for k, l := range list {
			l.goesAlone = k < fewWaits && errors.Is(err, errNoLists) // So a single payment ends at any node.
			l.finish(found{err: err}, -1)
		}

		return nil
	}

	node := c.preferred()
	if node == first {
		node = -1 // A concurrent call may have turned away from it.
	}

	for k, answer := range answers {
		list[k].finish(answer, node)
	}

	return list[len(answers):]
}
