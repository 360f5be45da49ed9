package load

import (
	"cmp"
	"context"
	"time"
)

// A tally sums up the heights that have settled during a run. The run's mutex guards it.
type tally struct {
	// last is the newest height that is counted, or was settled before the run.
	last                      uint64
	heights, intents, changes int
	// pooled reports whether the first node had intents at the last count.
	pooled bool
}

// countHeights adds the heights that the first node has settled since the last call. A height need not
// take intents in the order of their arrival, so the watched ones do not show when all have settled.
func (r *run) countHeights(ctx context.Context) {
	status, err := r.clients[0].Status(ctx)
	if err != nil {
		return
	}

	for height := r.tally.last + 1; height <= status.Height; height++ {
		round, err := r.clients[0].Round(ctx, height)
		if err != nil {
			return
		}

		r.mu.Lock()
		t := &r.tally
		if t.intents < r.report.Accepted {
			r.end = max(r.end, cmp.Or(r.heights[height], time.Since(r.began)))
		}
		t.last, t.heights = height, t.heights+1
		t.intents, t.changes = t.intents+round.Outcome.Accepted, t.changes+round.Outcome.Changes
		r.mu.Unlock()
	}

	r.mu.Lock()
	r.tally.pooled = status.Pool > 0
	r.mu.Unlock()
}

// unfinished reports whether an intent of the run has not settled yet. The caller holds r.mu.
func (r *run) unfinished() bool {
	return len(r.waiting) > 0 || r.tally.pooled && r.tally.intents < r.report.Accepted
}
