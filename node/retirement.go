package node

import (
	"context"
	"time"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/node/statesync/duties"
)

// duplicatePoll is how often a retired node checks whether its key runs in another process.
const duplicatePoll = time.Second

// retire ends the node's votes for good, and leaves the network. Peers know a node by its key, so the new home could
// not work while this one is connected.
func (r rounds) retire(ctx context.Context) error {
	if err := r.engine.Retire(ctx); err != nil {
		return err
	}

	r.host.Leave()

	return nil
}

// isRetired reports whether the node has moved out. The engine's status shows that only a moment later.
func (r rounds) isRetired() bool { return r.engine.VoteLog.HaltState().Moved }

// recordDuties tells a later `move out` what this node does. A full volume must not keep the node from starting.
func (r rounds) recordDuties() {
	if err := duties.Record(r.cfg.Settings); err != nil {
		r.log.Warn("the node's duties cannot be recorded, so a move may miss those of its flags", "err", err)
	}
}

// yieldToNewHome leaves the network when a home that was retired before its start meets its successor. Until then
// other nodes can fetch what only this home has.
func (r rounds) yieldToNewHome(ctx context.Context) error {
	for r.isRetired() && backoff.Sleep(ctx, duplicatePoll) == nil {
		if _, runs := r.host.DuplicateProcess(); runs {
			r.log.Warn("this node leaves the network: its keys run in their new home")
			r.host.Leave()

			break
		}
	}

	<-ctx.Done()

	return nil
}
