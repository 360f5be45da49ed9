package paymenthistory

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// failingOnce returns the sources of a node that lists a payment for INV-1, and whose second answer is that of fail.
func failingOnce(t *testing.T, fail http.HandlerFunc) Sources {
	t.Helper()

	var requests atomic.Int32

	node := &listingNode{height: 3}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1) == 2 {
			fail(w, r)
		} else {
			node.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(server.Close)

	failing, err := client.New(server.URL)
	if err != nil {
		t.Fatal(err)
	}

	s := node.sources(t, t.TempDir())
	s.Node = failing
	s.Patience = time.Minute

	return s
}

func TestOtherCallersReadsHideNoPaidInvoice(t *testing.T) {
	wantFirstInvoice(t, failingOnce(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(http.StatusServiceUnavailable)
		json.NewEncoder(w).Encode(client.Problem{
			StatusCode: http.StatusServiceUnavailable, Code: "not_ready", Reason: "busy",
		})
	}), paid.Paid)
}

func TestAReadingThatRunsOutOfTimeIsIncomplete(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	s := failingOnce(t, func(_ http.ResponseWriter, r *http.Request) {
		cancel()
		<-r.Context().Done()
	})

	if f, err := s.ReadPayee(ctx, intent.Key{}); f == nil || f.Incomplete == "" || !errors.Is(err, context.Canceled) {
		t.Errorf("got facts: %t, %v, want incomplete ones and %v", f != nil, err, context.Canceled)
	}
}
