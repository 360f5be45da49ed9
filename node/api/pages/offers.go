package pages

import (
	"context"
	"errors"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// maxMovesFollowed bounds the statuses that one page reads. Each move takes about 1,000 intents of the seller.
const maxMovesFollowed = 256

// latestStatus returns the status of an intent, or that of its latest successor (docs/spec/resting.md).
func (s *Site) latestStatus(ctx context.Context, id intent.ID) (*wire.IntentStatus, error) {
	status, err := s.Source.Intent(ctx, id)

	for moves := 0; err == nil && status.Successor != nil; moves++ {
		old := status

		status, err = s.Source.Intent(ctx, *old.Successor)
		if errors.Is(err, wire.ErrNotFound) || moves == maxMovesFollowed {
			why := &wire.Why{Code: intent.Deferred, Detail: "its seller moves it to " + old.Successor.String()}
			return &wire.IntentStatus{ID: old.ID, State: wire.Pending, Intent: old.Intent, Pending: why}, nil
		}
	}

	return status, err
}
