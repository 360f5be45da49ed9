package client

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestARefundHoldsNoLockWhileItReadsHistories(t *testing.T) {
	p := newPayer(t)
	order := p.receive()
	readings := 0

	p.box.node.http.Transport = inMemory(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/history") {
			readings++

			if !p.box.mu.held.TryLock() {
				t.Errorf("reading %d: got the outbox locked, want other payments to go on", readings)
				return
			}

			p.box.mu.Unlock()
		}

		p.serve(w, r)
	})

	if got := p.box.Refund(t.Context(), p.file, p.key, order, 0); got.State != Pending || readings != 2 {
		t.Errorf("got %+v after %d readings, want it pending after 2", got, readings)
	}
}

func TestCallsWithLimitsGoOnBesideAFrozenNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPayer(t)
		order := p.receive()
		new(liar).inFrontOf(p, "frozen")
		p.box.node.http.Transport = delayedOthers{RoundTripper: inMemory(p.serve), delay: time.Hour}

		within := func(limit time.Duration, call func(context.Context) Sent) {
			ctx, cancel := context.WithTimeout(t.Context(), limit)
			defer cancel()

			if got := call(ctx); got.Err != nil || got.State != Pending {
				t.Errorf("within %s: got %q and %v, want it pending", limit, got.State, got.Err)
			}

			pause(t.Context(), time.Minute) // The client forgets that the node was silent.
		}

		for _, reference := range []string{"a", "b", "c"} {
			within(8*time.Second, func(ctx context.Context) Sent {
				return p.box.SubmitAll(ctx, p.net, []Wish{p.wish(reference, "1")})[0]
			})
		}

		within(31*time.Second, func(ctx context.Context) Sent { return p.box.Refund(ctx, p.file, p.key, order, 0) })
	})
}
