package backend

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/api"
	"github.com/phantom-paradox/paradox/node/webhook"
)

// webhookLate is how long calls may fail before the node reports a problem: a service that restarts
// is back within it.
const webhookLate = 10 * time.Second

// webhookChecks rates the deliveries to the operator's service. A node without one has no such check.
func (be *Backend) webhookChecks(now time.Time) []api.Check {
	const name = "webhook"
	if be.Webhook == nil {
		return nil
	}

	s := be.Webhook.Status()
	state, detail, remedy := api.Healthy, fmt.Sprintf("the webhook is at height %d", s.Height), ""
	if len(s.Missed) > 0 {
		state, remedy = api.Degraded, "Connect the node to an archive; docs/runbooks/webhook.md has the steps."
		detail += "; it has not delivered " + api.DescribeGaps(s.Missed) + ", which this node does not keep"
	}
	if !s.Failing.IsZero() {
		lasts := now.Sub(s.Failing).Round(time.Second)
		detail += fmt.Sprintf("; height %d has failed for %s: %s", s.Height+1, lasts, s.Problem)
	}
	if !s.Failing.IsZero() && now.Sub(s.Failing) >= webhookLate {
		state, remedy = api.Degraded, "Check the service at webhook.url; the node repeats the call until it answers 2xx."
	}
	return []api.Check{check(name, state, detail, remedy)}
}

// registerWebhookMetrics adds the metrics of the deliveries, if the node has a webhook.
func (be *Backend) registerWebhookMetrics() {
	if be.Webhook == nil {
		return
	}

	gauge := func(name, help string, read func(webhook.Status) float64) {
		opts := prometheus.GaugeOpts{Namespace: "paradox", Name: name, Help: help}
		be.Metrics.Registry.MustRegister(prometheus.NewGaugeFunc(opts, func() float64 { return read(be.Webhook.Status()) }))
	}
	gauge("webhook_height", "The height up to which the webhook has delivered all but the missed ones.",
		func(s webhook.Status) float64 { return float64(s.Height) })
	gauge("webhook_missed_heights", "Heights that the webhook has not delivered and the node does not keep.",
		func(s webhook.Status) float64 { return float64(s.MissedHeights()) })
	gauge("webhook_failing_seconds", "How long the webhook has failed to deliver the next height; 0 if it has not.",
		func(s webhook.Status) float64 {
			if s.Failing.IsZero() {
				return 0
			}
			return max(0, be.Clock().Sub(s.Failing).Seconds())
		})

	opts := prometheus.CounterOpts{
		Namespace: "paradox", Name: "webhook_failures_total", Help: "Failed attempts to deliver the webhook's next height.",
	}
	failures := func() float64 { return float64(be.Webhook.Status().Failures) }
	be.Metrics.Registry.MustRegister(prometheus.NewCounterFunc(opts, failures))
}

// A batchTrail is a position in the chain of batches, in which each root names the one before.
type batchTrail struct {
	mu     sync.Mutex
	height uint64
	batch  ledger.CID
}

// FetchMovements is Movements for a settled height that this node does not hold. It gets the batch
// from peers or gateways, and trusts none of them: the batch's CID follows from a certificate of this
// node's. The blocks are not pinned, so the collector deletes them again.
func (be *Backend) FetchMovements(ctx context.Context, height uint64, key intent.Key) ([]api.StatementIntent, error) {
	batch, root, err := be.fetchRoot(ctx, height)
	if err != nil {
		return nil, err
	}

	var bundles []ledger.CID
	for i := range root.Bundles {
		bundles = append(bundles, root.Bundles[i].Bundle)
	}
	if _, err := be.Blocks.Fetch(ctx, be.Self, nil, bundles...); err != nil {
		return nil, err
	}
	return be.movementsIn(ctx, &ledger.Header{Batch: batch}, key)
}

// fetchRoot walks down to the batch of a height, from the nearest certificate or from where the
// last walk ended.
func (be *Backend) fetchRoot(ctx context.Context, height uint64) (ledger.CID, *ledger.BatchRoot, error) {
	h, err := be.Records.HeaderFrom(height)
	if err != nil {
		return "", nil, err
	}
	if h == nil {
		return "", nil, api.ErrNotFound
	}

	t := &be.trail
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.height < height || t.height > h.Height {
		t.height, t.batch = h.Height, h.Batch
	}

	for {
		blocks, err := be.Blocks.Fetch(ctx, be.Self, nil, t.batch)
		if err != nil {
			return "", nil, err
		}
		root, err := ledger.ParseBatchRoot(blocks[0])
		if err != nil {
			return "", nil, fmt.Errorf("the batch of height %d: %w", t.height, err)
		}

		if t.height == height {
			return t.batch, root, nil
		}
		t.height, t.batch = t.height-1, root.Previous
	}
}
