package watching

import (
	"time"
)

// backlogReview is the time over which a backlog must shrink. It spans several polls and a pause of an endpoint.
const backlogReview = 30 * time.Second

// A backlog counts the transactions that were listed and not read yet, and follows whether they become fewer.
type backlog struct {
	size uint64

	reviewed     time.Time // reviewed is when the backlog began, or was last compared.
	reviewedSize uint64    // reviewedSize is its size at that time.
	stalled      time.Time // stalled is since when it has not shrunk, and zero if it has.
}

// set replaces the size.
func (b *backlog) set(now time.Time, size uint64) {
	b.review(now)

	if b.size == 0 || size == 0 {
		b.reviewed = now
		b.reviewedSize = size
		b.stalled = time.Time{}
	}

	b.size = size
}

// review compares the size with that of backlogReview ago.
func (b *backlog) review(now time.Time) {
	if b.size == 0 || now.Sub(b.reviewed) < backlogReview {
		return
	}

	switch {
	case b.size < b.reviewedSize:
		b.stalled = time.Time{}
	case b.stalled.IsZero():
		b.stalled = b.reviewed
	}

	b.reviewed = now
	b.reviewedSize = b.size
}

// shrink counts a transaction that has been read.
func (b *backlog) shrink(now time.Time) { b.set(now, max(b.size, 1)-1) }

// state returns the size, and for how long it has not shrunk.
func (b backlog) state(now time.Time) (size uint64, stalled time.Duration) {
	b.review(now)

	if b.stalled.IsZero() {
		return b.size, 0
	}

	return b.size, now.Sub(b.stalled)
}
