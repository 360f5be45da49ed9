package client

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// awaitEvery is the interval at which Await asks the node.
const awaitEvery = 250 * time.Millisecond

// Await asks the node about an intent until it is in the given state, settled or dropped, and returns the last status. An accepted
// intent can become pending again, so waiting for settled passes over accepted. Await keeps asking a node that does not answer;
// when ctx ends it returns the last status with an error.
func (c *Client) Await(ctx context.Context, id intent.ID, state State) (*IntentStatus, error) {
	return c.AwaitWith(ctx, id, state, func(*IntentStatus) {})
}

// AwaitWith waits like Await, and calls seen with every status on the way.
func (c *Client) AwaitWith(ctx context.Context, id intent.ID, state State, seen func(*IntentStatus)) (*IntentStatus, error) {
	t := time.NewTicker(awaitEvery)
	defer t.Stop()
	var last *IntentStatus
	for {
		s, err := c.Intent(ctx, id)
		if err == nil {
			last = s
			seen(s)
		}

		switch {
		case err == nil && (s.State == state || s.State == Settled || s.State == Dropped):
			return s, nil
		case err != nil && !errors.Is(err, ErrUnreachable) && ctx.Err() == nil:
			return last, err
		}
		select {
		case <-ctx.Done():
			return last, fmt.Errorf("waiting until %s is %s: %w", id, state, errors.Join(ctx.Err(), err))
		case <-t.C:
		}
	}
}
