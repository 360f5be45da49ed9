package paying

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
)

// sendingAt returns the sending of a payment with a reference, at a node that has only a history.
func sendingAt(t *testing.T, history http.HandlerFunc) *sending {
	server := httptest.NewServer(history)
	t.Cleanup(server.Close)

	node, err := client.New(server.URL)
	if err != nil {
		t.Fatal(err)
	}

	t.Cleanup(node.Close)

	file, _ := consensustest.NewNetwork(t, 1, func(*network.File) {})
	payer := &Payer{Home: t.TempDir(), Node: node, File: file, Now: time.Now, Timeout: time.Hour}
	payment := intent.Intent{Kind: intent.Pay, To: &intent.Key{7}, Mint: &file.Mints[0].Mint, Amount: 1}

	_, limit, stop := withLimit(t.Context(), time.Hour)
	t.Cleanup(stop)

	return &sending{
		Outcome: &Outcome{payer: payer, order: Order{Intent: payment}}, intent: payment, reference: "rent", limit: limit,
	}
}

func TestTheSearchForAPaidInvoiceDoesNotUseUpTheTimeout(t *testing.T) {
	var s *sending

	s = sendingAt(t, func(w http.ResponseWriter, _ *http.Request) {
		if s.limit.timer.Stop() {
			t.Error("during the search: got a running time limit, want it stopped")
		}

		fmt.Fprint(w, `{"history": []}`)
	})

	err := s.checkPaid(t.Context())
	if runs := s.limit.timer.Stop(); err != nil || s.doubt != nil || !runs {
		t.Errorf("afterwards: got %v, %v and a running time limit: %t, want no error and true", err, s.doubt, runs)
	}
}

func TestAHistoryThatCannotBeReadIsADoubt(t *testing.T) {
	s := sendingAt(t, func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "closed", http.StatusForbidden) })

	if err := s.checkPaid(t.Context()); err != nil {
		t.Fatal(err)
	}

	_, err := s.wish(t.Context()).Sign(&s.intent)
	if e, ok := errors.AsType[*DoubtError](err); !ok || !e.IsUnread || !strings.Contains(e.Reason, "closed") {
		t.Errorf("got %v, want a doubt with the node's answer in place of a signature", err)
	}
}
