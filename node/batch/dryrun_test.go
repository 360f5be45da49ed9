package batch_test

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/monitor/metrics"
)

// executor returns an executor at the moment at which everything pooled up to a time has become proposable.
func (l *line) executor(pooledUntil int64) *batch.Executor {
	clock := func() time.Time { return time.UnixMilli(pooledUntil + l.file.Params.BundleAge) }
	return batch.New(batch.Config{File: l.file, Pool: l.pool, Metrics: metrics.New().Batch, Clock: clock})
}

func (l *line) dryRun(pooledUntil int64) batch.DryRun {
	l.t.Helper()
	run, err := l.executor(pooledUntil).DryRun(l.op)
	if err != nil {
		l.t.Fatal(err)
	}
	return run
}

func wantRun(t *testing.T, when string, run batch.DryRun, selectable, netted int) {
	t.Helper()
	if got := len(run.Taken) + len(run.Pending); run.Selectable != selectable || got != netted {
		t.Errorf("%s: got %d selectable and %d netted, want %d and %d", when, run.Selectable, got, selectable, netted)
	}
}

func TestASampleStandsForALargePool(t *testing.T) {
	l := newLine(t, 1000)
	l.pay(0, 100)
	wantRun(t, "a small pool", l.dryRun(l.now), 100, 100)

	l.pay(1, 300)
	l.pay(2, 50)
	wantRun(t, "while the last bundle is too new", l.dryRun(l.now-1), 400, 0)
	wantRun(t, "a large pool", l.dryRun(l.now), 450, 0)
}

// A payment without funds makes a node net its pool once, to find the reason, and not before every height.
func TestThePoolIsNettedForANewReason(t *testing.T) {
	l := newLine(t, 1000)
	uncovered := l.payAmount(5, 1, 1<<40)
	l.pay(0, 300)
	wantRun(t, "before the reason is known", l.dryRun(l.now), 300, 301)

	l.pool.SetReasons(map[intent.ID]*intent.Error{uncovered: {Code: intent.Uncovered}})
	wantRun(t, "once it is known", l.dryRun(l.now), 300, 0)
}

// Payments without funds that fill the sample neither start a round nor hide a payment behind them.
func TestASampleHidesNothing(t *testing.T) {
	l := newLine(t, 1000)
	for range 300 {
		l.pool.SetReasons(map[intent.ID]*intent.Error{l.payAmount(5, 1, 1<<40): {Code: intent.Uncovered}})
	}
	wantRun(t, "without a covered payment", l.dryRun(l.now), 0, 300)

	l.pay(0, 1)
	wantRun(t, "with one", l.dryRun(l.now), 1, 301)
}
