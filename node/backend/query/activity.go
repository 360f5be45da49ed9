package query

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// activityHeights is how many heights the series have: what a small chart can show.
	activityHeights = 60
	// waitSample is how many intents of a height are read to tell how long they waited.
	waitSample = 16
)

// activityCache keeps the points of settled heights, which do not change.
type activityCache struct {
	mu     sync.Mutex
	points map[uint64]wire.ActivityPoint
}

// Activity returns what netting saved in total, and the last settled heights as series.
func (rd *Reader) Activity(ctx context.Context) (*wire.Activity, error) {
	t, err := rd.Records.Totals()
	if err != nil {
		return nil, err
	}
	out := &wire.Activity{Since: t.Since, Height: t.Height, Intents: t.Intents, Legs: t.Legs, Changes: t.Changes,
		Mints: []wire.Saving{}, Heights: []wire.ActivityPoint{}, Confirmed: rd.Pool.ConfirmationWait()}
	for _, v := range t.Volumes {
		m, _ := rd.Net.MintOf(v.Mint)
		out.Mints = append(out.Mints,
			wire.Saving{Mint: v.Mint, Symbol: m.Symbol, Gross: wire.Sum(v.Gross), Net: wire.Sum(v.Net)})
	}

	if s := t.Savings; s.Heights > 0 {
		out.Savings = &wire.Savings{Since: s.Since, Heights: s.Heights, Mints: []wire.Netted{}}
		for _, m := range s.Mints {
			out.Savings.Mints = append(out.Savings.Mints, wire.NewNetted(m.Mint, m.Netted))
		}
	}

	c := &rd.activity
	c.mu.Lock()
	defer c.mu.Unlock()

	fresh := map[uint64]wire.ActivityPoint{}
	for h := rd.Engine.Status().Height; h > 0 && len(fresh) < activityHeights; h-- {
		p, ok := c.points[h]
		if !ok {
			p, err = rd.activityPoint(ctx, h)
			if errors.Is(err, wire.ErrNotFound) || isPruned(err) {
				break
			}
			if err != nil {
				return nil, err
			}
		}

		fresh[h] = p
		out.Heights = append(out.Heights, p)
	}

	c.points = fresh
	slices.Reverse(out.Heights)
	return out, nil
}

func (rd *Reader) activityPoint(ctx context.Context, height uint64) (wire.ActivityPoint, error) {
	r, err := rd.Round(ctx, height)
	if err != nil {
		return wire.ActivityPoint{}, err
	}
	p := wire.ActivityPoint{Height: height, Time: r.Header.Time, Intents: r.Outcome.Accepted, Gross: r.Outcome.Gross,
		Net: r.Outcome.Net, Final: r.Settlement.Milliseconds, Netted: r.Outcome.Netted}
	k, err := rd.round(height)
	if err != nil {
		return p, err
	}
	p.Decided, err = rd.recorded().waited(ctx, k.rec)
	return p, err
}

// waited returns how long the intents of a height waited for the decision on average, in milliseconds: of those that
// this node had before it. 0: it had none. Asks do not count, since they wait for a buyer.
func (r *recordedIntents) waited(ctx context.Context, round *records.Round) (int64, error) {
	var sum, n int64
	step := max(1, len(round.Outcome.Accepted)/waitSample)
	for i := 0; i < len(round.Outcome.Accepted); i += step {
		o, ok, err := r.outcome(round.Outcome.Accepted[i])
		if err != nil {
			return 0, err
		}
		if !ok || o.Received <= 0 || o.Received > round.Decided {
			continue
		}

		// The result is cached, so it must not depend on whether the caller has left.
		if signed, err := r.read(context.WithoutCancel(ctx), &o); err != nil || signed.Kind != intent.Ask {
			sum, n = sum+round.Decided-o.Received, n+1
		}
	}
	if n == 0 {
		return 0, nil
	}
	return sum / n, nil
}
