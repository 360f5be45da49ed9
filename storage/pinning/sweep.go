package pinning

import (
	"context"
	"slices"
	"time"

	"github.com/ipfs/boxo/pinning/remote/client/openapi"
	"github.com/ipfs/go-cid"
)

// A service can hold requests that the queue does not know: it denied one while its index lagged,
// or the response with the request ID was lost. A sweep lists this node's requests by name and
// removes those that a complete pin covers. Sweeps follow the start and every such doubt, with
// pauses that double, because the list may lag too.

// sweepPage is how many requests one sweep lists; they fit into maxResponse.
const sweepPage = 100

// doubt notes that the service may hold a request that the queue does not know.
func (s *scheduler) doubt() { s.sweeps, s.sweepAt = 0, time.Time{} }

// nextSweep returns when a sweep is due, or zero while no pin is complete.
func (s *scheduler) nextSweep(now time.Time) time.Time {
	if s.height() == 0 {
		return time.Time{}
	}
	return slices.MaxFunc([]time.Time{now, s.sweepAt, s.notBefore}, time.Time.Compare)
}

// swept schedules the next sweep. One that removed requests may have left others on the next page.
func (s *scheduler) swept(removed int, a response, now time.Time) {
	if removed > 0 {
		s.sweeps = 0
	}
	pause := backoffDelay(s.intervals.Retry, s.sweeps, s.intervals.Recheck)
	s.sweepAt, s.sweeps = now.Add(max(pause, min(a.wait, maxRetryAfter))), saturatingIncrement(s.sweeps)
}

// sweep removes stray requests if that is due. It returns when it is due next, or zero.
func (p *Pinner) sweep(ctx context.Context, w *serviceQueue) time.Time {
	now := time.Now()
	w.mu.Lock()
	due := w.scheduler.nextSweep(now)
	var known []remotePin
	for _, r := range w.scheduler.pins {
		known = append(known, *r)
	}
	w.mu.Unlock()
	if due.IsZero() || due.After(now) {
		return due
	}

	removed, a := w.client.removeStrays(ctx, known)
	if a.outcome != outcomeOK {
		p.log.Debug("cannot remove stray pins", "service", w.host, "problem", a.problem)
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	w.scheduler.swept(removed, a, time.Now())
	return w.scheduler.nextSweep(time.Now())
}

// removeStrays removes this node's requests that the known pins do not need. It returns their
// number and the last response.
func (c *client) removeStrays(ctx context.Context, known []remotePin) (removed int, a response) {
	list := c.pins.PinsGet(ctx).Name(c.prefix()).Status(allStatuses()).Limit(sweepPage)
	got, res, err := list.Execute() //nolint:bodyclose // boxo reads and closes it
	if a = c.classify(res, err); a.outcome != outcomeOK {
		return 0, a
	}

	for _, request := range c.strays(got.Results[:min(len(got.Results), sweepPage)], known) {
		res, err := c.pins.PinsRequestidDelete(ctx, request).Execute() //nolint:bodyclose // boxo reads and closes it
		switch a = c.classify(res, err); a.outcome {
		case outcomeOK:
			removed++
		case outcomeNotFound, outcomeRejected:
		default:
			return removed, a
		}
	}
	return removed, a
}

// strays returns the listed requests that can be removed. There are none unless the list confirms a
// complete pin, since a stray may otherwise be the service's only copy.
func (c *client) strays(listed []openapi.PinStatus, known []remotePin) (requests []string) {
	var held remotePin
	for _, r := range known {
		if r.State == statePinned {
			held = r
		}
	}
	at := slices.IndexFunc(listed, func(p openapi.PinStatus) bool {
		return held.Request != "" && p.Requestid == held.Request && p.Status == openapi.PINNED
	})
	if at < 0 {
		return nil
	}

	for _, p := range listed {
		needed := slices.ContainsFunc(known, func(r remotePin) bool {
			id, err := cid.Cast(r.CID)
			return r.Request == p.Requestid || r.pending() && err == nil && sameCID(id, p.Pin.Cid)
		})
		height, own := c.owns(p.Pin.GetName())
		sameObject := p.Pin.GetName() == listed[at].Pin.GetName()
		if own && height <= held.Height && !needed && !sameObject && validRequestID(p.Requestid) {
			requests = append(requests, p.Requestid)
		}
	}
	return requests
}
