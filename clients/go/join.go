package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// joinLanes is the number of joined lists that are on their way at once. With two, the node checks
// one while it stores the other.
const joinLanes = 2

// A busy client gathers small submissions, since a public node allows an address only 50 requests a second.
const (
	// gatherTime bounds how long the first submission of a list waits, and gatherGap how long it waits for one more.
	gatherTime = 250 * time.Millisecond
	gatherGap  = 100 * time.Millisecond
	// gatherMost is the number of submissions that leave at once. An address may send 250 intents a second.
	gatherMost = 200
	// gatherRest is how long a client does not gather after a submission has waited in vain. Its caller may be a loop
	// that submits one payment after the other.
	gatherRest = 2 * time.Second
)

// A joiner sends the submissions of concurrent callers as lists, which a node takes in much faster
// than single intents. Unless the client is busy, a submission waits only while every lane is in use.
type joiner struct {
	mu sync.Mutex
	// busy counts the lanes that have a goroutine. It is not 0 while queue has a submission.
	busy int
	// queue has one submission per waiting caller, so the callers bound it.
	queue []*submission

	// gathered has the submissions that wait for company since gatheredAt, until timer moves them to the queue.
	gathered   []*submission
	gatheredAt time.Time
	timer      *time.Timer
	// restsUntil is the end of a [gatherRest].
	restsUntil time.Time
}

// A submission is one caller's part of a list.
type submission struct {
	ctx  context.Context
	list []*intent.Signed
	// wishes has a name per intent, or an empty one.
	wishes []string
	done   chan submitted
}

// submitted is the answer to a submission.
type submitted struct {
	results []Result
	// doubt reports whether a node whose answer was lost may have taken what this answer refuses.
	doubt bool
	err   error
}

// submitJoined submits a list together with those of concurrent callers. wishes may be nil.
func (c *Client) submitJoined(ctx context.Context, list []*intent.Signed, wishes []string) submitted {
	if wishes == nil {
		wishes = make([]string, len(list))
	}
	if len(list) == 0 || len(list) > intent.MaxListLen/2 || ctx.Err() != nil {
		return c.submitList(ctx, list, wishes)
	}

	s := &submission{ctx: ctx, list: slices.Clone(list), wishes: wishes, done: make(chan submitted, 1)}
	j := c.joiner
	j.mu.Lock()
	switch {
	case c.waits.isBusy() && len(list) <= fewWaits && time.Now().After(j.restsUntil):
		j.gather(s, c.sendGathered)
	case j.busy < joinLanes:
		j.busy++
		go c.runLane([]*submission{s})
	default:
		j.queue = append(j.queue, s)
	}
	j.mu.Unlock()

	select {
	case answer := <-s.done:
		return answer
	case <-ctx.Done():
		return submitted{doubt: true, err: fmt.Errorf("%w: %w", ErrUnreachable, ctx.Err())}
	}
}

// gather holds a submission back, and arranges for send to be called. The caller holds j.mu.
func (j *joiner) gather(s *submission, send func()) {
	if len(j.gathered) == 0 {
		j.gatheredAt = time.Now()
		j.timer = time.AfterFunc(gatherGap, send)
	}

	j.gathered = append(j.gathered, s)

	if len(j.gathered) >= gatherMost {
		j.timer.Reset(0)
	} else {
		j.timer.Reset(min(gatherGap, gatherTime-time.Since(j.gatheredAt)))
	}
}

// sendGathered queues the gathered submissions, and runs a lane for them if one is free.
func (c *Client) sendGathered() {
	j := c.joiner
	j.mu.Lock()

	if len(j.gathered) == 1 {
		j.restsUntil = time.Now().Add(gatherRest)
	}

	j.queue = append(j.queue, j.gathered...)
	j.gathered = nil

	hasLane := j.busy < joinLanes
	if hasLane {
		j.busy++
	}

	j.mu.Unlock()

	if hasLane {
		c.runLane(j.next())
	}
}

// runLane sends a group, and then what has queued up meanwhile. It ends with its last caller.
func (c *Client) runLane(group []*submission) {
	for ; len(group) > 0; group = c.joiner.next() {
		c.sendGroup(group)
	}
}

// next takes as many submissions from the queue as a list holds. If there are none, it frees the lane.
func (j *joiner) next() (group []*submission) {
	j.mu.Lock()
	defer j.mu.Unlock()

	taken, intents := 0, 0
	for _, s := range j.queue {
		if intents+len(s.list) > intent.MaxListLen {
			break
		}
		if taken++; s.ctx.Err() == nil {
			group, intents = append(group, s), intents+len(s.list)
		}
	}

	j.queue = slices.Delete(j.queue, 0, taken)
	if len(group) == 0 {
		j.busy--
	}
	return group
}

// sendGroup sends submissions as one list and gives each caller its part of the answer.
func (c *Client) sendGroup(group []*submission) {
	if len(group) == 1 {
		group[0].done <- c.submitList(group[0].ctx, group[0].list, group[0].wishes)
		return
	}

	var callers []context.Context
	var list []*intent.Signed
	var wishes []string
	for _, s := range group {
		list = append(list, s.list...)
		wishes = append(wishes, s.wishes...)
		callers = append(callers, s.ctx)
	}

	ctx, release := whileAny(callers)
	defer release()

	all := c.submitList(ctx, list, wishes)
	for _, s := range group {
		own := all
		switch n := len(s.list); {
		case all.err == nil:
			own.results, all.results = all.results[:n:n], all.results[n:]
		case isUnreadable(all.err): // one caller's malformed intent must not fail the others
			own = c.submitList(s.ctx, s.list, s.wishes)
			own.doubt = own.doubt || all.doubt
		}
		s.done <- own
	}
}

// whileAny returns the context of a shared request, which lasts as long as any of its callers waits for it.
func whileAny(callers []context.Context) (_ context.Context, release func()) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(callers[0]))
	stops := make([]func() bool, len(callers))

	var left atomic.Int64

	for k, caller := range callers {
		stops[k] = context.AfterFunc(caller, func() {
			if left.Add(1) == int64(len(callers)) {
				cancel()
			}
		})
	}

	return ctx, func() {
		for _, stop := range stops {
			stop()
		}

		cancel()
	}
}

// isUnreadable reports whether a node has rejected a body as a whole for its form or size.
func isUnreadable(err error) bool {
	p, ok := errors.AsType[*Problem](err)
	return ok && (p.StatusCode == http.StatusBadRequest || p.StatusCode == http.StatusRequestEntityTooLarge)
}

// post submits a list in a request of its own.
func (c *Client) post(ctx context.Context, list []*intent.Signed, wishes []string) submitted {
	kind := "application/cbor"
	if cmp.Or(wishes...) != "" {
		kind += "; wishes=" + strings.Join(wishes, ".")
	}
	return c.submitBody(ctx, kind, intent.EncodeList(list), len(list))
}
