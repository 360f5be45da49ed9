package batch

import (
	"sync"
	"time"
)

// fullPerSecond bounds the intents a second that full selections net in vain. So many take less than a tenth of a core.
const fullPerSecond = 25_000

// interval returns the number of heights or seconds from one full selection to the next, so that each of them bears at most perStep of the waiting
// intents. It is a power of two: members whose pools differ then still share every multiple of the longest interval.
func interval(waiting, perStep int) int64 {
	steps := 1
	for steps*perStep < waiting {
		steps *= 2
	}
	return int64(steps)
}

// A schedule has the time of the next full selection of a backlog whose first turns make no batch. It is safe for concurrent use.
type schedule struct {
	mu        sync.Mutex
	height    uint64
	due       int64     // unix seconds; 0: none is planned
	lastEmpty time.Time // when the last one that took nothing began
}

// next returns when the full selection of a height is due, in unix seconds, and plans one if there is none. That is at a multiple of the interval, so
// the leader usually finds a batch when the other members begin to expect one. It stays due until it finds nothing.
func (s *schedule) next(height uint64, now int64, waiting int) int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	every := interval(waiting, fullPerSecond)
	if next := (now/every + 1) * every; s.height != height || s.due == 0 || next < s.due {
		s.height, s.due = height, next
	}
	return s.due
}

func (s *schedule) foundNothing(began time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.due, s.lastEmpty = 0, began
}

// restFactor is the time from one selection to the next, as a multiple of its duration: netting a large pool while it fills must leave most of a
// processor to admission.
const restFactor = 4

// RestUntil returns the earliest time for the next dry run or build, after one that has just ended without a proposal. A scheduled selection needs no
// rest. It is rare anyway, and a new payment would have to wait for the rest to end.
func (x *Executor) RestUntil(began time.Time) time.Time {
	x.full.mu.Lock()
	defer x.full.mu.Unlock()
	if !x.full.lastEmpty.Before(began) {
		return began
	}
	return began.Add(restFactor * x.Clock().Sub(began))
}
