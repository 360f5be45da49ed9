package backend

import (
	"context"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/api"
	"github.com/phantom-paradox/paradox/node/backend/query"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/wire"
)

var (
	_ api.WindowBackend = (*Backend)(nil)
	_ api.WindowEvent   = query.WindowEvent{}
	_ api.WindowEvent   = query.VoidEvent{}
)

// HasWindow reports whether the network confirms intents.
func (be *Backend) HasWindow() bool { return be.File.Params.Slice > 0 }

// AwaitConfirmed returns once each intent is confirmed, accepted or has ended, or when ctx ends.
func (be *Backend) AwaitConfirmed(ctx context.Context, ids []intent.ID) {
	events, end := be.HeightEvents.Subscribe()
	defer end()

	for {
		first := slices.IndexFunc(ids, be.Unconfirmed)
		if first < 0 {
			return
		}

		ids = ids[first:]
		select {
		case <-ctx.Done():
			return
		case <-events:
		}
	}
}

// publishWindow publishes that intents were confirmed or voided. Confirmations come ten times a
// second and each covers those before it, so they must not take a slow listener's last capacity.
func (be *Backend) publishWindow(n consensus.HeightEvent) {
	data := query.NewWindowEvent(be.queries, n.Union)
	if n.Kind == consensus.Voided {
		be.Events.Publish(wire.Event{Kind: wire.EventVoided, Data: data})
		return
	}
	be.Events.Offer(wire.Event{Kind: wire.EventConfirmed, Data: data})
}
