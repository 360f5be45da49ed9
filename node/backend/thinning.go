package backend

import (
	"context"

	"github.com/phantom-paradox/paradox/node/history/thinning"
)

// newThinner returns the thinner of a node. The backend runs it, because it owns the index of events.
func newThinner(c *Config, index thinning.Index) *thinning.Thinner {
	cfg := thinning.Config{
		Store: c.Store, Records: c.Records, Log: c.Vault, Index: index, Clock: c.Clock, Logger: c.Logger,
		Height:    func() uint64 { return c.Engine.Status().Height },
		IsRetired: func() bool { return c.Engine.Status().Moved },
	}

	if c.Settings != nil {
		cfg.Settings = &c.Settings.History
	}

	if c.Guard != nil {
		cfg.Clock = c.Guard.Earliest
	}

	if c.Pruner != nil {
		cfg.CanPrune = func() bool {
			r := c.Pruner.Report()

			return r.Limits.Bytes > 0 && !r.Tight
		}
	}

	if c.Webhook != nil {
		cfg.Needed = c.Webhook.Needed
	}

	return thinning.New(cfg)
}

// ThinHistory thins pruned heights as the settings allow, and forecasts when the volume is full, until ctx ends.
func (be *Backend) ThinHistory(ctx context.Context) error { return be.thinner.Run(ctx) }
