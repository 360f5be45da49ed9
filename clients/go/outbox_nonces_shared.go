package client

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// nonceReuse is how long a busy client uses one answer about a key's nonces. The outbox holds the nonces that it has
// signed with since, so such an answer is as good as that of a node which lags by so much.
const nonceReuse = time.Second

// sharedNonces has the latest answers about the nonces of keys. Its zero value is ready for concurrent use.
type sharedNonces struct {
	// asking counts the calls that wait for an answer.
	asking atomic.Int64

	mu    sync.Mutex
	byKey map[nonceKey]*nonceAnswer
}

// A nonceAnswer is the result of one request for nonces. It is set before done is closed.
type nonceAnswer struct {
	askedAt time.Time
	done    chan struct{}

	opinions nonceOpinions
	err      error
	// isAbandoned reports whether the caller that has asked has left, perhaps before a second node had answered.
	isAbandoned bool
	// wishes counts those that have used it. The lock of its sharedNonces guards it.
	wishes int
}

// noncesFor returns what the nodes say of a key's nonces. The calls of a busy client share that answer, and so do many
// that begin together, unless a wish competes with other outboxes or has lost a nonce.
func (c *call) noncesFor(ctx context.Context, key nonceKey, jobs []*job) (nonceOpinions, error) {
	needsFresh := func(j *job) bool { return j.Contested || j.isRefund() || j.replaced != nil }

	shares := c.nonces.asking.Add(1) > manyWaits || c.node.waits.isBusy()
	defer c.nonces.asking.Add(-1)

	for shares && !slices.ContainsFunc(jobs, needsFresh) && ctx.Err() == nil {
		a, isNew := c.nonces.latest(key)
		if isNew {
			shared, release := whileAny([]context.Context{ctx}) // A near deadline would not wait for a rate limit.
			a.opinions, a.err = c.node.agreedNonces(shared, key, len(jobs))
			a.wishes = len(jobs)
			a.isAbandoned = ctx.Err() != nil

			release()

			if a.err != nil || a.isAbandoned {
				c.nonces.forget(key)
			}

			close(a.done)

			return a.opinions, a.err
		}

		select {
		case <-a.done:
		case <-ctx.Done():
			continue
		}

		if !a.isAbandoned && (a.err != nil || c.nonces.use(key, a, len(jobs))) {
			return a.opinions, a.err
		}
	}

	return c.node.agreedNonces(ctx, key, len(jobs))
}

// latest returns the answer of a key, which may still be on its way. If it is new, the caller must ask for it.
func (s *sharedNonces) latest(key nonceKey) (_ *nonceAnswer, isNew bool) {
	s.mu.Lock()
	defer s.mu.Unlock()

	maps.DeleteFunc(s.byKey, func(_ nonceKey, a *nonceAnswer) bool { return time.Since(a.askedAt) >= nonceReuse })

	if a := s.byKey[key]; a != nil {
		return a, false
	}

	if s.byKey == nil {
		s.byKey = map[nonceKey]*nonceAnswer{}
	}

	s.byKey[key] = &nonceAnswer{askedAt: time.Now(), done: make(chan struct{})}

	return s.byKey[key], true
}

// use reports whether more wishes may use an answer, and otherwise forgets it. They get at most half of its free
// nonces, so that an old answer never makes the outbox reuse a nonce whose hold can yield.
func (s *sharedNonces) use(key nonceKey, a *nonceAnswer, wishes int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	a.wishes += wishes

	isFull := a.opinions.shared.Next == 0
	if isFull || a.wishes <= countFree(a.opinions.shared)/2 {
		return true
	}

	if s.byKey[key] == a {
		delete(s.byKey, key)
	}

	return false
}

// forget makes the next call of a key ask again.
func (s *sharedNonces) forget(key nonceKey) {
	s.mu.Lock()
	defer s.mu.Unlock()

	delete(s.byKey, key)
}
