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

	"github.com/phantom-paradox/paradox/internal/httpclient"
)

const (
	// usageEvery is how often the memory of up to four nodes is read. Peaks of less may be missed.
	usageEvery = time.Second
	// usageTimeout bounds one reading of a node's metrics.
	usageTimeout = 10 * time.Second
)

// A usage reads the nodes' processor time and memory from their metrics.
type usage struct {
	nodes  []string // URLs
	began  float64  // processor seconds of all nodes together before the run
	memory float64  // the most bytes that one node had resident
	held   float64  // held is the most bytes that one node had from the system, mapped files left out.
	pooled float64  // the most intents that one node had pooled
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
	every := max(usageEvery, time.Duration(len(u.nodes))*usageEvery/4) // the readings must not be the load
	for !u.failed && sleepUntil(ctx, time.Now().Add(every)) == nil {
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
	metrics, errs := make([]map[string]*dto.MetricFamily, len(u.nodes)), make([]error, len(u.nodes))
	var all sync.WaitGroup
	for i, node := range u.nodes {
		all.Go(func() { metrics[i], errs[i] = metricsOf(ctx, node) })
	}
	all.Wait()

	for i, m := range metrics {
		if errs[i] != nil {
			return 0, errs[i]
		}
		processor += valueOf(m["process_cpu_seconds_total"])
		u.memory = max(u.memory, valueOf(m["process_resident_memory_bytes"]))
		u.held = max(u.held, valueOf(m["go_memstats_sys_bytes"])-valueOf(m["go_memstats_heap_released_bytes"]))
		u.pooled = max(u.pooled, valueOf(m["paradox_pool_intents"]))
	}
	return processor, nil
}

// metricsOf reads a node's metrics.
func metricsOf(ctx context.Context, node string) (map[string]*dto.MetricFamily, error) {
	ctx, cancel := context.WithTimeout(ctx, usageTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, node+"/metrics", nil)
	if err != nil {
		return nil, err
	}
	answer, err := httpclient.Do(request)
	if err != nil {
		return nil, fmt.Errorf("reading the metrics of %s: %w", node, err)
	}
	defer answer.Body.Close()

	if answer.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("reading the metrics of %s: %s", node, answer.Status)
	}
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(answer.Body)
	if err != nil {
		return nil, fmt.Errorf("reading the metrics of %s: %w", node, err)
	}
	return families, nil
}

// valueOf returns the value of a metric without labels, 0 if the node does not have it.
func valueOf(f *dto.MetricFamily) float64 {
	if len(f.GetMetric()) == 0 {
		return 0
	}
	m := f.GetMetric()[0]
	return m.GetCounter().GetValue() + m.GetGauge().GetValue()
}
