package load

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
)

const (
	// usageEvery is how often the memory of the nodes is read. Peaks of less may be missed.
	usageEvery = time.Second
	// usageTimeout bounds one reading of a node's metrics.
	usageTimeout = 10 * time.Second
)

// A usage reads the nodes' processor time and memory from their metrics.
type usage struct {
	nodes  []string // URLs
	began  float64  // processor seconds of all nodes together before the run
	memory float64  // the most bytes that one node had resident
	failed bool     // a node does not show its metrics, so the run has no figures of it
}

// startUsage takes the first reading.
func startUsage(ctx context.Context, nodes []string) *usage {
	u := &usage{nodes: nodes}
	began, err := u.read(ctx)
	u.began, u.failed = began, err != nil
	return u
}

// watch reads the memory until ctx ends.
func (u *usage) watch(ctx context.Context) {
	for !u.failed && sleepUntil(ctx, time.Now().Add(usageEvery)) == nil {
		_, _ = u.read(ctx) // the last reading counts
	}
}

// end returns the processor seconds that all nodes together have used since the first reading, and the most memory that one of them had. Both are zero if
// a node does not tell.
func (u *usage) end(ctx context.Context) (processor, memory float64) {
	if u.failed {
		return 0, 0
	}
	now, err := u.read(ctx)
	if err != nil {
		return 0, 0
	}
	return now - u.began, u.memory
}

// read returns the processor seconds of all nodes since their start, and notes their memory.
func (u *usage) read(ctx context.Context) (processor float64, err error) {
	seconds, bytes, errs := make([]float64, len(u.nodes)), make([]float64, len(u.nodes)), make([]error, len(u.nodes))
	var all sync.WaitGroup
	for i, node := range u.nodes {
		all.Go(func() { seconds[i], bytes[i], errs[i] = processOf(ctx, node) })
	}
	all.Wait()

	for i := range u.nodes {
		if errs[i] != nil {
			return 0, errs[i]
		}
		processor += seconds[i]
		u.memory = max(u.memory, bytes[i])
	}
	return processor, nil
}

// processOf reads a node's metrics: the processor seconds since its start, and the bytes that it has resident.
func processOf(ctx context.Context, node string) (seconds, bytes float64, err error) {
	ctx, cancel := context.WithTimeout(ctx, usageTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, node+"/metrics", nil)
	if err != nil {
		return 0, 0, err
	}
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, 0, fmt.Errorf("reading the metrics of %s: %w", node, err)
	}
	defer answer.Body.Close()

	if answer.StatusCode != http.StatusOK {
		return 0, 0, fmt.Errorf("reading the metrics of %s: %s", node, answer.Status)
	}
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(answer.Body)
	if err != nil {
		return 0, 0, fmt.Errorf("reading the metrics of %s: %w", node, err)
	}
	return valueOf(families["process_cpu_seconds_total"]), valueOf(families["process_resident_memory_bytes"]), nil
}

// valueOf returns the value of a metric without labels, 0 if the node does not have it.
func valueOf(f *dto.MetricFamily) float64 {
	if len(f.GetMetric()) == 0 {
		return 0
	}
	m := f.GetMetric()[0]
	return m.GetCounter().GetValue() + m.GetGauge().GetValue()
}
