package cli

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/cli/internal/facts"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

func TestTheSearchForAPaidInvoiceDoesNotUseUpTheTimeout(t *testing.T) {
	limit := time.NewTimer(time.Hour)

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if limit.Stop() {
			t.Error("during the search: got a running time limit, want it stopped")
		}

		fmt.Fprint(w, `{"history": []}`)
	}))
	defer server.Close()

	node, err := client.New(server.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer node.Close()

	s := signFlags{reference: "INV-1"}
	s.Timeout = time.Hour
	sources := facts.Sources{Node: node, Dir: t.TempDir()}

	_, err = s.readPayee(t.Context(), &app{now: time.Now, err: io.Discard}, sources, intent.Key{}, limit)
	if runs := limit.Stop(); err != nil || !runs {
		t.Errorf("afterwards: got %v and a running time limit: %t, want no error and true", err, runs)
	}
}
