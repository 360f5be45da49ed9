package rpc

import (
	"context"
	"slices"
	"time"

	"github.com/gagliardetto/solana-go/rpc"
)

const (
	// maxLagSlots is how far an endpoint can be behind two others before it is asked last.
	maxLagSlots = 50
	// maxStandstill is how long an endpoint can show one slot before it is asked last. It is as many slots.
	maxStandstill = maxLagSlots * 400 * time.Millisecond
)

// A position is an endpoint's slot, as it was last measured. The zero value has not been measured.
type position struct {
	slot   uint64
	since  time.Time // since is when the endpoint first showed the slot.
	stands bool      // stands is set if it still showed the slot maxStandstill later.
}

// next returns the position after a measurement.
func (p position) next(now time.Time, slot uint64) position {
	if slot != p.slot || p.since.IsZero() {
		return position{slot: slot, since: now}
	}

	p.stands = now.Sub(p.since) >= maxStandstill

	return p
}

// lags reports whether an endpoint is behind. Any endpoint can claim any slot, so it takes two that are far ahead,
// or one if the endpoint's own slot stands still.
func (p position) lags(all []position) bool {
	ahead := 0

	for _, other := range all {
		if other.slot > p.slot && other.slot-p.slot > maxLagSlots {
			ahead++
		}
	}

	return p.slot != 0 && (ahead >= 2 || (ahead == 1 && p.stands))
}

// positions returns those of the endpoints, in their order.
func (c *cluster) positions() []position {
	all := make([]position, len(c.endpoints))

	for i, e := range c.endpoints {
		e.mu.Lock()
		all[i] = e.position
		e.mu.Unlock()
	}

	return all
}

// measure asks all endpoints for their slots at once, so that a slow one makes no other look behind.
func (c *cluster) measure(ctx context.Context) {
	c.env().Each(ctx, len(c.endpoints), func(ctx context.Context, i int) { c.probe(ctx, c.endpoints[i]) })
}

// probe measures an endpoint's slot and latency.
func (c *cluster) probe(ctx context.Context, e *endpoint) {
	k := laneKey{method: "getSlot"}
	if !e.budget.take(k, false) {
		return
	}

	var slot uint64

	err := c.attempt(ctx, e, k, func(ctx context.Context, e *endpoint) error {
		return e.read(ctx, &slot, "getSlot", []any{rpc.M{"commitment": rpc.CommitmentConfirmed}})
	})
	if err != nil {
		if ctx.Err() == nil {
			c.cfg.Logger.Debug("rpc: endpoint is not well", "endpoint", e.name, "err", err)
		}

		return
	}

	e.mu.Lock()
	defer e.mu.Unlock()

	e.position = e.position.next(c.now(), slot)
}

type turnKey struct{}

// Turn makes a pool begin the requests of the returned context at another endpoint: n places further among those
// that do not lag, and round again. An endpoint can answer every request and still be of no use, which only a
// caller that makes no progress can tell. Turn 0 is the usual order.
func Turn(ctx context.Context, n uint) context.Context { return context.WithValue(ctx, turnKey{}, n) }

// preferred returns the endpoints in the order in which they are asked. Those that lag come last, and those of
// another cluster are left out unless there is no other.
func (c *cluster) preferred(ctx context.Context) []*endpoint {
	var current, lagging []*endpoint

	all := c.positions()

	for i, e := range c.endpoints {
		switch {
		case e.foreign.Load():
		case all[i].lags(all):
			lagging = append(lagging, e)
		default:
			current = append(current, e)
		}
	}

	if turn, _ := ctx.Value(turnKey{}).(uint); len(current) > 0 {
		first := turn % uint(len(current))
		current = slices.Concat(current[first:], current[:first])
	}

	if len(current)+len(lagging) == 0 {
		return c.endpoints
	}

	return append(current, lagging...)
}
