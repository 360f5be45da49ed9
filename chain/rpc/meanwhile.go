package rpc

import (
	"context"
	"errors"
	"strings"
	"time"
)

// longPause is the pause from which on a request does not just wait for a limited endpoint. A shorter one is over
// before a second attempt elsewhere would help.
const longPause = 2 * firstPause

// worthAskingMeanwhile returns the endpoints that have failed a read and may answer it now, if the request would
// otherwise wait long for a limited endpoint. So one endpoint's Retry-After does not keep the request from the others.
//
// A send is not repeated, because a second failure would hide that the first attempt may have arrived.
func (c *caller) worthAskingMeanwhile(
	k laneKey, began time.Time, limited []*endpoint, errs map[*endpoint]error,
) (failed []*endpoint) {
	if len(limited) == 0 || !strings.HasPrefix(k.method, "get") {
		return nil
	}

	if delay := limited[0].budget.delay(k); delay <= longPause || c.since(began)+delay > c.cfg.Patience {
		return nil
	}

	for _, e := range c.endpoints {
		err := errs[e]
		if err != nil && !IsRateLimit(err) && !lacks(err) && !errors.Is(err, context.DeadlineExceeded) &&
			!errors.Is(err, ErrResting) && !errors.Is(err, ErrWrongCluster) {
			failed = append(failed, e)
		}
	}

	return failed
}
