package client

import (
	"context"
	"encoding/json"
	"net/http"
	"path"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/rivals"
)

func TestAMarkOnARefusalStopsNoPayment(t *testing.T) {
	for name, says := range map[string]Result{
		"a warning that was not asked for": {Code: intent.Equivocation, Field: rivals.Field},
		"foreign and refused":              {Code: intent.NoEntry, Foreign: true},
		"foreign and dropped":              {State: Dropped, Foreign: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			l := liar{says: says}

			if l.inFrontOf(p, "b", "c", "d"); !p.payAndWait("order 7") {
				t.Errorf("%s: got the nonces %v, want a settled payment", name, p.nonces)
			}
		})
	}
}

func TestASecondNodeEndsAWaitOnlyWithAReceipt(t *testing.T) {
	for _, hasReceipt := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			sent := p.pay("")
			p.set(sent.Signed, Settled)

			c, _ := New("own", "spare")
			c = c.WithTransport(inMemory(func(w http.ResponseWriter, r *http.Request) {
				s := p.status(*sent.ID)
				if r.URL.Host == "own" {
					s.State = Pending
				} else if !hasReceipt {
					s.Accepted = nil
				}

				if path.Base(r.URL.Path) == s.ID.String() {
					json.NewEncoder(w).Encode(s)
				} else {
					p.serve(w, r)
				}
			}))

			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
			defer cancel()

			if s, err := c.Await(ctx, *sent.ID, Settled); (err == nil) != hasReceipt {
				t.Errorf("got %s, %v, want settled: %t", s.State, err, hasReceipt)
			}
		})
	}
}
