package retention

import (
	"context"
	"log/slog"
	"time"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/jobs"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

// collectEvery is how often blocks that are not pinned are collected.
const collectEvery = 10 * time.Minute

// A Collector frees what no part of the node wants any more, and the disk under it: blocks that are not pinned, and the records of the oldest
// dropped intents.
type Collector struct {
	IPFS    *storage.IPFS
	Records *records.Store
	Logger  *slog.Logger
	Jobs    *jobs.Board // Jobs gets the results of the collections. It may be nil.
}

// Run collects every collectEvery, until ctx ends.
func (c *Collector) Run(ctx context.Context) error {
	for backoff.Sleep(ctx, collectEvery) == nil {
		if _, err := c.Records.PruneDropped(records.MaxDropped); c.Jobs.Report("forgetting dropped intents", err) != nil {
			c.Logger.Warn("the oldest dropped intents could not be forgotten", "err", err)
		}
		got, err := c.IPFS.CollectChanged(ctx)
		if c.Jobs.Report("collecting unpinned blocks", err) != nil && ctx.Err() == nil {
			c.Logger.Warn("unpinned blocks could not be collected", "err", err)
		}
		c.Logger.Debug("collected", "kept", got.Kept, "removed", got.Removed)
	}
	return nil
}
