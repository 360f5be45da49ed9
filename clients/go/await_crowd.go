package client

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// fewWaits is the number of waits that poll by themselves. Beyond it, a client is crowded.
	fewWaits = 4
	// manyWaits is the number of waits from which a client is busy, and holds submissions back so that they share lists.
	// Its payments then wait for heights in any case.
	manyWaits = 32
	// turnEvery is the interval at which a crowded client wakes fewWaits of each group, and at most maxTurns in all.
	turnEvery = 500 * time.Millisecond
	maxTurns  = 100
)

// A waitPool lets the waits for the intents of one height share their polls (docs/spec/waiting.md). Those intents
// settle together, so a few waits ask in turn, and wake the others when there is news. It decides nothing about an
// intent, and its zero value is ready for concurrent use.
type waitPool struct {
	// parked counts the waits that have paused and not ended.
	parked atomic.Int64

	mu sync.Mutex
	// asleep is in the order of arrival. A timer for the next turn is pending whenever hasTimer is true.
	asleep   []sleeper
	hasTimer bool
}

// A waitGroup has what the waits that sleep together have in common. A status that changes it is news for all of them.
type waitGroup struct {
	goal   string
	height uint64
	// voidHeight and voidGeneration name the intent's latest void.
	voidHeight     uint64
	voidGeneration uint32
	// step and isConfirmed are set only for a caller that watches every step.
	step        Step
	isConfirmed bool
}

type sleeper struct {
	ctx   context.Context
	group waitGroup
	// wake gets whether it is the wait's own turn. It has room for that value.
	wake chan bool
}

func (p *waitPool) isCrowded() bool { return p.parked.Load() > fewWaits }

func (p *waitPool) isBusy() bool { return p.parked.Load() >= manyWaits }

// groupOf returns the group of a wait by its last status, which may be nil.
func groupOf(s *IntentStatus, goal string, watchesSteps bool) waitGroup {
	group := waitGroup{goal: goal}
	if s == nil {
		return group
	}

	if s.Accepted != nil {
		group.height = s.Accepted.Height
	} else if s.Progress != nil {
		group.height = s.Progress.Height
	}

	if s.Voided != nil {
		group.voidHeight = s.Voided.Height
		group.voidGeneration = s.Voided.Generation
	}

	if watchesSteps && s.Progress != nil {
		group.step = s.Progress.Step
		group.isConfirmed = len(s.Confirmed) > 0
	}

	return group
}

// A waiter is the part of one wait in a pool.
type waiter struct {
	pool     *waitPool
	isParked bool
	// group is that of its last pause, and hasTurn reports whether it now asks for the others in that group.
	group   waitGroup
	hasTurn bool
}

// pause returns when the next poll is useful, or ctx ends. tick is the interval of a client that is not crowded.
func (w *waiter) pause(ctx context.Context, group waitGroup, tick <-chan time.Time) {
	if !w.isParked {
		w.isParked = true
		w.pool.parked.Add(1)
	}

	if w.hasTurn && group != w.group {
		w.pool.wakeGroup(w.group)
	}

	w.group = group
	w.hasTurn = false

	var wake chan bool
	if w.pool.isCrowded() {
		wake, tick = w.pool.sleep(ctx, group), nil
	}

	select {
	case w.hasTurn = <-wake:
	case <-tick:
	case <-ctx.Done():
	}
}

// leave ends a wait. hasNews reports whether its intent has reached the goal or is over.
func (w *waiter) leave(hasNews bool) {
	if w.hasTurn && hasNews {
		w.pool.wakeGroup(w.group)
	}

	if w.isParked {
		w.pool.parked.Add(-1)
	}
}

func (p *waitPool) sleep(ctx context.Context, group waitGroup) (wake chan bool) {
	p.mu.Lock()
	defer p.mu.Unlock()

	wake = make(chan bool, 1)
	p.asleep = append(p.asleep, sleeper{ctx: ctx, group: group, wake: wake})

	if !p.hasTimer {
		p.hasTimer = true
		time.AfterFunc(turnEvery, p.giveTurns)
	}

	return wake
}

// giveTurns wakes the longest sleepers of each group, so that every wait asks for itself in time.
func (p *waitPool) giveTurns() {
	p.mu.Lock()
	defer p.mu.Unlock()

	turns := map[waitGroup]int{}
	total := 0

	p.asleep = slices.DeleteFunc(p.asleep, func(s sleeper) bool {
		if s.ctx.Err() != nil {
			return true
		}

		if turns[s.group] == fewWaits || total == maxTurns {
			return false
		}

		turns[s.group]++
		total++
		s.wake <- true

		return true
	})

	p.hasTimer = len(p.asleep) > 0
	if p.hasTimer {
		time.AfterFunc(turnEvery, p.giveTurns)
	}
}

// wakeGroup wakes all sleepers of a group. They do not wake each other again.
func (p *waitPool) wakeGroup(group waitGroup) {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.asleep = slices.DeleteFunc(p.asleep, func(s sleeper) bool {
		if s.group == group {
			s.wake <- false
		}

		return s.group == group
	})
}
