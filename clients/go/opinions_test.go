package client

import (
	"testing"
	"testing/synctest"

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
