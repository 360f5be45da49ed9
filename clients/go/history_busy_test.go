package client

import (
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"

	"github.com/phantom-paradox/paradox/intent"
)

func TestAHistoryWaitsForABusyNodeWithinItsBound(t *testing.T) {
	for _, c := range []struct {
		reason   string
		refusals int
		fails    bool
	}{{"busy", 3, false}, {"busy", 100, true}, {"", 1, true}} {
		synctest.Test(t, func(t *testing.T) {
			left := c.refusals
			node, _ := New("node")
			node = node.WithTransport(inMemory(func(w http.ResponseWriter, _ *http.Request) {
				if left--; left < 0 {
					fmt.Fprint(w, `{"history":[]}`)

					return
				}

				w.Header().Set("Retry-After", "2")
				w.WriteHeader(http.StatusServiceUnavailable)
				fmt.Fprintf(w, `{"status":503,"code":"not_ready","reason":%q}`, c.reason)
			}))

			if _, err := node.History(t.Context(), intent.Key{1}, nil, 10, ""); (err != nil) != c.fails {
				t.Errorf("%d refusals as %q: got %v, want a failure: %t", c.refusals, c.reason, err, c.fails)
			}
		})
	}
}
