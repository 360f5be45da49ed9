package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"reflect"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// Follow yields what becomes of an intent: its status now, and again whenever that or its progress changes, until it is settled or dropped. It
// follows the event stream of a node, and goes on at the next one where a stream ends early. The last pair has an error, and no status, if ctx ends
// or the nodes do not know the intent.
func (c *Client) Follow(ctx context.Context, id intent.ID) iter.Seq2[*IntentStatus, error] {
	return func(yield func(*IntentStatus, error) bool) {
		again := time.NewTicker(awaitEvery)
		defer again.Stop()

		known := false
		offer := trailOf(nil, id)
		var last *IntentStatus
		seen := func(s *IntentStatus, err error) bool {
			isRepeat := s.Successor != nil && reflect.DeepEqual(s, last) // An offer in mid-move is polled.
			known, last = true, s
			return isRepeat || yield(s, err)
		}
		for {
			over, err := c.followOnce(ctx, offer, seen)
			if over {
				return
			}
			// The next node may hear of the intent a moment later.
			passes := IsTemporary(err) || known && errors.Is(err, ErrUnknown)
			if err != nil && !passes && ctx.Err() == nil {
				yield(nil, err)
				return
			}

			select {
			case <-ctx.Done():
				yield(nil, fmt.Errorf("following %s: %w", id, errors.Join(ctx.Err(), err)))
				return
			case <-again.C:
			}
		}
	}
}

// followOnce yields what one stream has. It reports whether nothing more is to come: the intent has ended, or the caller has.
func (c *Client) followOnce(
	ctx context.Context, offer *trail, yield func(*IntentStatus, error) bool,
) (over bool, err error) {
	id := offer.latest
	var bad error
	known := c.knownEpochs()
	err = c.stream(ctx, omitting(known, "/api/intents/"+id.String()+"/events"), func(_ string, data []byte) bool {
		s := new(IntentStatus)
		if err := json.Unmarshal(data, s); err != nil || s.ID != id {
			bad = fmt.Errorf("%s: %w: the stream of %s has another event", c.origin(), ErrNoNode, id)
			return false
		}

		s.complete(known)
		flattenReasons(s.Pending, s.Dropped)
		if !s.mayHaveMoved() {
			s = offer.underName(s)
		} else if s, bad = c.offerStatus(ctx, offer); bad != nil {
			return false
		}

		over = !yield(s, nil) || s.State == Settled || s.State == Dropped
		return !over
	})
	return over, errors.Join(bad, err)
}
