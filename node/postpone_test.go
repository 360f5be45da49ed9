package node

import (
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/memnet"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/ledger"
)

func TestANodePostponesOnlyWithItsSetting(t *testing.T) {
	needs.Time(t)

	for _, want := range []bool{false, true} {
		inBubble(t, func(t *testing.T) {
			c := newCluster(struct{ testing.TB }{t}, 1)
			c.memory = &memnet.Network{}

			cfg := c.config(0, true)
			cfg.Settings.Pool.Postpone = want

			if err := c.startConfig(0, cfg); err != nil {
				t.Fatal(err)
			}

			last := []ledger.Candidate{{Signed: c.keepRefusing()}}
			if got := len(c.nodes[0].pool.WithoutOvertakers(last)) == 0; got != want {
				t.Errorf("the last refused payment is postponed: got %v, want %v", got, want)
			}
		})
	}
}

// keepRefusing has several selections refuse a wallet's many payments, and returns the last of them.
func (c *cluster) keepRefusing() *intent.Signed {
	ann := c.wallet(0, 1e6)
	ben := c.wallet(1, 1e6)
	c.seen()

	list := make([]*intent.Signed, 200)

	for range 3 {
		for k := range list {
			list[k] = c.pay(ann, ben, 1e7)
		}

		c.take(0, list...)
	}

	for range 6 {
		c.settled(c.take(0, c.pay(ben, ann, 1)))
	}

	return list[len(list)-1]
}
