package load

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
)

// TestUsageOfTheNodes adds up the processor time of two nodes since the first reading, and takes the memory of the larger one.
func TestUsageOfTheNodes(t *testing.T) {
	var readings atomic.Int64
	node := func(memory int) string {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, "# TYPE process_cpu_seconds_total counter\nprocess_cpu_seconds_total %d\n", 10+readings.Add(1))
			fmt.Fprintf(w, "# TYPE process_resident_memory_bytes gauge\nprocess_resident_memory_bytes %d\n", memory)
			fmt.Fprintf(w, "# TYPE go_memstats_sys_bytes gauge\ngo_memstats_sys_bytes %d\n", memory/2)
			fmt.Fprint(w, "# TYPE go_memstats_heap_released_bytes gauge\ngo_memstats_heap_released_bytes 10\n")
		}))
		t.Cleanup(s.Close)
		return s.URL
	}

	u := startUsage(t.Context(), []string{node(100), node(300)}) // 11 and 12 seconds
	if processor, memory := u.end(t.Context()); processor != 4 || memory != 300 {
		t.Errorf("got %v s and %v bytes, want 4 and 300", processor, memory)
	}
	if u.held != 140 {
		t.Errorf("got %v bytes held by Go, want 140", u.held)
	}
}

func TestUsageOfANodeWithoutMetrics(t *testing.T) {
	node := httptest.NewServer(http.NotFoundHandler())
	defer node.Close()
	u := startUsage(t.Context(), []string{node.URL})
	if processor, memory := u.end(t.Context()); processor != 0 || memory != 0 {
		t.Errorf("got %v s and %v bytes, want zeros", processor, memory)
	}
}
