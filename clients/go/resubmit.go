package client

import (
	"context"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// resubmitEvery is the interval at which SubmitRetrying submits again.
const resubmitEvery = time.Second

// SubmitRetrying is [Client.Submit], repeated with the same bytes as long as every refusal has a cause
// that may pass soon: a deposit that is not final, a session or an ask that has not reached the node,
// or a full pool. It calls retrying once, with the first results, if it repeats at all. When ctx
// ends it returns the last results, which contain the refusals.
func (c *Client) SubmitRetrying(ctx context.Context, list []*intent.Signed, retrying func([]Result)) ([]Result, error) {
	var last []Result
	for {
		results, err := c.Submit(ctx, list)
		switch {
		case err != nil && ctx.Err() != nil && last != nil:
			return last, nil
		case err != nil || !allRetryable(results):
			return results, err
		case last == nil:
			retrying(results)
		}

		last = results
		select {
		case <-time.After(resubmitEvery):
		case <-ctx.Done():
			return last, nil
		}
	}
}

// allRetryable reports whether there are refusals, all of them with a cause that may pass soon.
func allRetryable(results []Result) (retryable bool) {
	for _, r := range results {
		switch r.Code {
		case "":
		case intent.NoEntry, intent.UnknownSession, intent.UnknownAsk, intent.UnknownItem, intent.NotYetValid,
			intent.RateLimited, intent.PoolFull:
			retryable = true
		default:
			return false
		}
	}
	return retryable
}

// Retryable reports whether the node has refused a wish for a cause that may pass soon.
func (s *Sent) Retryable() bool { return s.Err == nil && allRetryable([]Result{s.Result}) }
