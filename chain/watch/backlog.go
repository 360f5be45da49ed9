package watch

import (
	"sync"
	"time"
)

// backlogReview is the time over which a backlog must shrink. It spans several polls and a pause of an endpoint.
const backlogReview = 30 * time.Second

// A backlog counts the transactions that were listed and not read yet, and follows whether they become fewer.
type backlog struct {
	mu   sync.Mutex
	size uint64

	reviewed     time.Time // reviewed is when the backlog began, or was last compared.
	reviewedSize uint64    // reviewedSize is its size at that time.
	stalled      time.Time // stalled is since when it has not shrunk, and zero if it has.
}

// set replaces the size.
func (b *backlog) set(size uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.resize(size)
}

// shrink counts a transaction that has been read.
func (b *backlog) shrink() {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.resize(max(b.size, 1) - 1)
}

// resize is set for a caller that holds b.mu.
func (b *backlog) resize(size uint64) {
	b.review()

	if b.size == 0 || size == 0 {
		b.reviewed = time.Now()
		b.reviewedSize = size
		b.stalled = time.Time{}
	}

	b.size = size
}

// review compares the size with that of backlogReview ago. The caller holds b.mu.
func (b *backlog) review() {
	if b.size == 0 || time.Since(b.reviewed) < backlogReview {
		return
	}

	switch {
	case b.size < b.reviewedSize:
		b.stalled = time.Time{}
	case b.stalled.IsZero():
		b.stalled = b.reviewed
	}

	b.reviewed = time.Now()
	b.reviewedSize = b.size
}

// state returns the size, and for how long it has not shrunk.
func (b *backlog) state() (size uint64, stalled time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.review()

	if b.stalled.IsZero() {
		return b.size, 0
	}

	return b.size, time.Since(b.stalled)
}

// countUnread returns how many of a source's transactions have not been read in an earlier poll.
func (w *Watcher) countUnread(source int, list []listed) uint64 {
	var n uint64

	for _, l := range list {
		if _, kept := w.readings[source][l.sig]; !kept {
			n++
		}
	}

	return n
}

// Backlog returns how many transactions that name the vault have been listed and are still to be read.
func (w *Watcher) Backlog() uint64 {
	size, _ := w.backlog.state()

	return size
}

// BacklogStalled returns for how long the backlog has not shrunk. It is 0 without a backlog, and in the first 30 s.
func (w *Watcher) BacklogStalled() time.Duration {
	_, stalled := w.backlog.state()

	return stalled
}

// SlotAge returns for how long Head has shown the same slot. It is 0 before the first one.
func (w *Watcher) SlotAge() time.Duration {
	w.mu.RLock()
	defer w.mu.RUnlock()

	if w.moved.IsZero() {
		return 0
	}

	return time.Since(w.moved)
}
