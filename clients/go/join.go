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

	"github.com/phantom-paradox/paradox/intent"
)

// joinLanes is the number of joined lists that are on their way at once. With two, the node checks
// one while it stores the other.
const joinLanes = 2

// A joiner sends the submissions of concurrent callers as lists, which a node takes in much faster
// than single intents. A submission waits only while every lane is busy, never for a timer.
type joiner struct {
	mu sync.Mutex
	// busy counts the lanes that have a goroutine. It is joinLanes whenever queue is not empty.
	busy int
	// queue has one submission per waiting caller, so the callers bound it.
	queue []*submission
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
	if j.busy < joinLanes {
		j.busy++
		go c.runLane([]*submission{s})
	} else {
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

	// The request lasts as long as any caller waits for it.
	ctx, cancel := context.WithCancel(context.WithoutCancel(group[0].ctx))
	defer cancel()
	var left atomic.Int64
	var list []*intent.Signed
	var wishes []string
	for _, s := range group {
		list = append(list, s.list...)
		wishes = append(wishes, s.wishes...)
		defer context.AfterFunc(s.ctx, func() {
			if left.Add(1) == int64(len(group)) {
				cancel()
			}
		})()
	}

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
