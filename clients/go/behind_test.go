package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// A halfAlive has nodes whose names say how they answer for a history.
type halfAlive struct {
	*payer

	order Request
}

// newHalfAlive returns a shop that has been paid for an order.
func newHalfAlive(t *testing.T, nodes string) *halfAlive {
	h := &halfAlive{payer: newPayer(t)}
	paid := h.signedElsewhere(func(i *intent.Intent) { i.Memo = "order 7" })
	h.set(paid, Settled)
	h.order = Request{To: *paid.To, Mint: *paid.Mint, Amount: paid.Amount, Reference: paid.Memo}
	h.reach(nodes)

	return h
}

func (h *halfAlive) reach(nodes string) {
	h.box.Close()

	names := strings.Fields(nodes)
	c, _ := New(names[0], names[1:]...)
	h.box, _ = c.WithTransport(inMemory(h.serve)).OpenOutbox(h.dir)
}

func (h *halfAlive) serve(w http.ResponseWriter, r *http.Request) {
	if !strings.HasSuffix(r.URL.Path, "/history") {
		h.payer.serve(w, r)
		return
	}

	if r.URL.Host == "stale" || r.URL.Host == "marked" {
		w.Header().Set(wire.HeaderBehind, "true")
	}

	switch r.URL.Host {
	case "stale":
		fmt.Fprint(w, `{"history": []}`)
	case "pruned":
		fmt.Fprint(w, `{"missing": [{"first": 1, "last": 9}]}`)
	case "starting":
		w.WriteHeader(http.StatusServiceUnavailable)
	case "frozen":
		<-r.Context().Done()
	default:
		h.listWithMemos(w, r)
	}
}

func (h *halfAlive) listWithMemos(w http.ResponseWriter, r *http.Request) {
	var rows []string

	for id, s := range h.known {
		if memo := r.FormValue("memo"); memo == "" || memo == s.Memo {
			rows = append(rows, fmt.Sprintf(`{"id": %q, "memo": %q}`, id, s.Memo))
		}
	}

	fmt.Fprintf(w, `{"history": [%s]}`, strings.Join(rows, ","))
}

func isNotReady(err error) bool {
	p, ok := errors.AsType[*Problem](err)
	return ok && p.Code == "not_ready" && IsTemporary(err)
}

func TestAMarkedHistoryProvesNoOrderUnpaid(t *testing.T) {
	for nodes, want := range map[string]struct {
		isFound bool
		turnsTo string
	}{
		"stale": {false, "stale"}, "stale frozen": {false, "stale"}, "stale pruned": {false, "stale"},
		"marked": {true, "marked"}, "marked well": {true, "marked"}, "stale marked": {true, "stale"},
		"stale well": {true, "well"}, "stale frozen well": {true, "well"}, "starting well": {true, "well"},
	} {
		synctest.Test(t, func(t *testing.T) {
			h := newHalfAlive(t, nodes)

			got, err := h.box.node.FindPayment(t.Context(), h.file, &h.order)
			if (got != nil) != want.isFound || isNotReady(err) == want.isFound {
				t.Errorf("at %s: got %v and %v, want it found: %t, or else not ready", nodes, got, err, want.isFound)
			}

			if got := hostOf(h.box.node.Address()); got != want.turnsTo {
				t.Errorf("at %s: got the client turned to %s, want %s", nodes, got, want.turnsTo)
			}
		})
	}
}

func TestAnUnmarkedHistoryStillShowsAnOrderUnpaid(t *testing.T) {
	for _, nodes := range []string{"well", "well stale", "stale well"} {
		h := newHalfAlive(t, nodes)
		h.order.Reference = "order 8"

		if got, err := h.box.node.FindPayment(t.Context(), h.file, &h.order); got != nil || err != nil {
			t.Errorf("at %s: got %v and %v, want neither", nodes, got, err)
		}
	}
}

func TestAWaitOutlastsAMarkedHistory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHalfAlive(t, "stale")

		ctx, cancel := context.WithTimeout(t.Context(), time.Minute+time.Millisecond)
		defer cancel()

		if _, err := h.box.node.AwaitPayment(ctx, h.file, &h.order); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v, want %v", err, context.DeadlineExceeded)
		}
	})
}

func TestAMarkedListFailsOnlyIfItDeniesAMemo(t *testing.T) {
	for _, c := range []struct {
		nodes, memo string
		payments    int
		fails       bool
	}{
		{"stale", "", 0, false}, {"stale", "order 7", 0, true}, {"marked", "order 7", 1, false},
		{"stale well", "", 1, false}, {"marked pruned", "", 1, false},
	} {
		h := newHalfAlive(t, c.nodes)
		payments := 0

		var last error
		for _, last = range h.box.node.Payments(t.Context(), h.file, h.order.To, c.memo) {
			if last == nil {
				payments++
			}
		}

		if payments != c.payments || (last != nil) != c.fails || isNotReady(last) != c.fails {
			t.Errorf("%+v: got %d payments and %v", c, payments, last)
		}
	}
}

func TestARefundIsSignedOnlyAfterAnUnmarkedHistory(t *testing.T) {
	for nodes, want := range map[string]bool{
		"stale": false, "stale marked": false, "stale pruned": false, "stale well": true, "well stale": true,
	} {
		h := &halfAlive{payer: newPayer(t)}
		order := h.receive()
		h.reach(nodes)

		got := h.box.Refund(t.Context(), h.file, h.key, order, 0)
		if (got.Signed != nil) != want || isNotReady(got.Err) == want {
			t.Errorf("at %s: got %q and %v, want it signed: %t, or else not ready", nodes, got.State, got.Err, want)
		}
	}
}

func TestARefundThatAnyHistoryHasIsNotMadeAgain(t *testing.T) {
	for _, nodes := range []string{"marked", "stale well", "stale marked"} {
		h := &halfAlive{payer: newPayer(t)}
		order := h.receive()
		first := h.box.Refund(t.Context(), h.file, h.key, order, 0)

		h.dir = t.TempDir() // It is another machine.
		h.reach(nodes)

		if got := h.box.Refund(t.Context(), h.file, h.key, order, 0); !got.Resumed || *got.ID != *first.ID {
			t.Errorf("at %s: got %+v, want the first refund", nodes, got)
		}
	}
}
