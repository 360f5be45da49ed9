package consensus

import (
	"context"
	"time"

	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
)

// headStart is how long re-execution waits for searches for a newer state, in all, each time that the node has
// fallen behind. A small state has come by then, and saves the work. After it, the two run side by side: any peer
// can claim that no node keeps the next height, and then send its state slowly.
const headStart = 5 * time.Second

// A stateSearch is one call of NewerState. It outlasts the attempts at single heights.
type stateSearch struct {
	// found is closed when state and err are set.
	found chan struct{}
	state *snapshot.Staged
	err   error
	// over is closed when the search no longer writes to the disk.
	over chan struct{}

	// Only the loop uses cancel and ended.
	cancel context.CancelFunc
	ended  bool
}

// searchFrom returns the search for a state of at least a height, and begins one if none runs. It returns nil
// if the node takes no states, or while the last search cleans up.
func (c *catchUp) searchFrom(ctx context.Context, next uint64) *stateSearch {
	if c.NewerState == nil {
		return nil
	}

	if s := c.search; s != nil && !isClosed(s.over) {
		if isClosed(s.found) && !s.covers(next) {
			c.endSearch(false) // Re-execution has overtaken its state.
		}

		if s.ended {
			return nil
		}

		return s
	}

	ctx, cancel := context.WithCancel(ctx)
	s := &stateSearch{found: make(chan struct{}), over: make(chan struct{}), cancel: cancel}
	c.search = s

	c.detach(func() {
		defer cancel()

		s.state, s.err = c.newerState(ctx, next)
		if s.state == nil {
			close(s.over) // This comes first, so that the next attempt begins a new search.
		}

		close(s.found)
	})

	return s
}

// endSearch cancels the search, if there is one, and deletes its state unless that becomes the node's. It does not
// wait: a large state takes seconds to delete.
func (c *catchUp) endSearch(keep bool) {
	s := c.search
	if s == nil || s.ended {
		return
	}

	s.ended = true
	s.cancel()

	c.detach(func() {
		<-s.found

		if s.state == nil {
			return
		}

		defer close(s.over)

		if keep {
			return
		}

		if err := snapshot.DeleteUnusedState(c.Store); err != nil {
			c.Logger.Warn("a peer's state that is not needed stays on disk until the next start", "err", err)
		}
	})
}

// covers reports whether the search has found a state of at least a height.
func (s *stateSearch) covers(height uint64) bool {
	return isClosed(s.found) && s.state != nil && s.state.Height >= height
}

// wait waits for the result for at most a time, and returns how long that took.
func (s *stateSearch) wait(ctx context.Context, limit time.Duration) time.Duration {
	began := time.Now()

	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	select {
	case <-s.found:
	case <-ctx.Done():
	}

	return time.Since(began)
}

// runBeside runs work, and cancels it once the search has a state of at least a height.
func (s *stateSearch) runBeside(ctx context.Context, height uint64, work func(context.Context)) {
	ctx, cancel := context.WithCancel(ctx)
	watched := make(chan struct{})

	go func() {
		defer close(watched)

		select {
		case <-s.found:
			if s.covers(height) {
				cancel()
			}
		case <-ctx.Done():
		}
	}()

	work(ctx)
	cancel()
	<-watched
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
