// Package overload keeps a server's limits from looking like its death: a client beyond them replaces a slower one,
// waits, or gets a 429.
package overload

import (
	"context"
	"sync"
)

// A Queue gives each key a number of slots, and lets a bounded number of callers wait for one.
type Queue[K comparable] struct {
	slots, waiters int

	mu    sync.Mutex
	lines map[K]*line // lines has only the keys that are in use.
}

type line struct {
	taken   chan struct{}
	callers int // callers counts those that hold a slot or wait for one.
}

// NewQueue returns a queue with so many slots and waiters per key.
func NewQueue[K comparable](slots, waiters int) *Queue[K] {
	return &Queue[K]{slots: slots, waiters: waiters, lines: map[K]*line{}}
}

// Enter waits for a slot, which the caller frees by calling leave once. It fails if ctx ends or too many wait.
func (q *Queue[K]) Enter(ctx context.Context, key K) (leave func(), ok bool) {
	l := q.join(key)
	if l == nil {
		return nil, false
	}

	select {
	case l.taken <- struct{}{}:
		return func() {
			<-l.taken
			q.quit(key)
		}, true
	case <-ctx.Done():
		q.quit(key)

		return nil, false
	}
}

// join counts a caller, and returns the line of its key, or nil if that is full.
func (q *Queue[K]) join(key K) *line {
	q.mu.Lock()
	defer q.mu.Unlock()

	l := q.lines[key]
	if l == nil {
		l = &line{taken: make(chan struct{}, q.slots)}
		q.lines[key] = l
	}

	if l.callers == q.slots+q.waiters {
		return nil
	}

	l.callers++

	return l
}

func (q *Queue[K]) quit(key K) {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.lines[key].callers--
	if q.lines[key].callers == 0 {
		delete(q.lines, key)
	}
}
