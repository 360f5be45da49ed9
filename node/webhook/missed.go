package webhook

import (
	"context"
	"errors"
	"slices"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/wire"
)

// missing returns the heights from one on, up to settled, that an error of Config.Movements shows
// the node not to hold. ok is false for any other error.
func missing(err error, height, settled uint64) (gap wire.Gap, ok bool) {
	gap = wire.Gap{First: height, Last: height}
	pruned, ok := errors.AsType[*wire.PrunedError](err)
	if !ok {
		return gap, errors.Is(err, wire.ErrNotFound)
	}

	for _, g := range pruned.Missing {
		if g.First <= height && height <= g.Last {
			gap.Last = min(g.Last, settled)
		}
	}
	return gap, true
}

// recoverMissed delivers missed heights until ctx ends. It goes through each gap from its newest
// height down, because a batch names the one before it and peers delete the oldest first.
func (c *Caller) recoverMissed(ctx context.Context) {
	pause := backoff.Pause{First: c.cfg.Poll, Longest: longestPause}
	known := map[uint64]answers{} // of the heights that are delivered in part
	for backoff.Sleep(ctx, pause.Peek()) == nil && !c.cfg.Progress.Status().Gone {
		stuck := false
		for _, gap := range slices.Backward(c.cfg.Progress.Status().Missed) {
			for height := gap.Last; height >= gap.First; height-- {
				if known[height] == nil {
					known[height] = answers{}
				}
				err := c.deliverHeight(ctx, height, c.cfg.Fetch, known[height])
				if err == nil {
					delete(known, height)
					err = c.cfg.Progress.recovered(height)
				}

				if err != nil {
					c.cfg.Logger.Debug("a missed height is not delivered yet", "height", height, "err", err)
					stuck = true
					break
				}
				pause.Reset()
			}
		}

		if stuck {
			pause.Next()
		}
	}
}
