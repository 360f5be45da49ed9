package health

import (
	"context"
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// pingEvery is how often the engine is asked whether it is free.
	pingEvery = 5 * time.Second

	// engineStuck is how long it may take to answer. Workers do all slow work, so its own steps last
	// milliseconds, or as long as a write to the disk.
	engineStuck = 15 * time.Second
)

// WatchEngine pings the engine until ctx ends. Most checks read the status that the engine
// publishes, so they cannot tell that it has stopped publishing.
func (hm *Monitor) WatchEngine(ctx context.Context) error {
	for hm.PingEngine != nil && backoff.Sleep(ctx, pingEvery) == nil {
		hm.pinged.Store(new(hm.Clock()))
		if err := hm.PingEngine(ctx); err != nil {
			return err
		}
		hm.pinged.Store(nil)
	}
	return nil
}

// Stuck returns an error if the engine has not answered for engineStuck. It takes no lock.
func (hm *Monitor) Stuck() error {
	since := hm.pinged.Load()
	if since == nil {
		return nil
	}
	if lasts := hm.Clock().Sub(*since); lasts >= engineStuck {
		return fmt.Errorf("this node's engine has been stuck for %s, so it neither votes nor follows the vault",
			lasts.Round(time.Second))
	}
	return nil
}

// stuckHealth returns the report of a node whose engine is stuck. It omits the other checks, which
// would repeat an old status, or wait for what the engine waits for.
func stuckHealth(cause error) *wire.Health {
	return wire.NewHealth(check("rounds", wire.Unhealthy, cause.Error(),
		"Check that the disk answers. SIGQUIT logs where the node is stuck, and ends it; then start it again."))
}
