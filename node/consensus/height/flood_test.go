package height

import (
	"testing"
	"time"
)

func TestAHeightFillsDuringAFlood(t *testing.T) {
	n := newNode(t, 3)
	p := n.File.Params
	p.MinIntents = 1
	n.height.params = &p

	due := n.facts.Now.Add(ms(p.Tick))
	eighth := ms(p.ViewTimeout) / 8
	now := due.UnixMilli()

	for name, c := range map[string]struct {
		pool Pool
		want time.Time
	}{
		"few intents so far":       {Pool{}, due},
		"a burst that is over":     {Pool{BurstBegan: due.Add(-eighth).UnixMilli()}, due},
		"a burst just now":         {Pool{BurstBegan: now}, due.Add(eighth)},
		"a flood that goes on":     {Pool{BurstBegan: now + p.ViewTimeout}, due.Add(3 * eighth)},
		"a height that could fill": {Pool{BurstBegan: now, Payers: (p.MaxWallets + 1) / 2}, due},
	} {
		n.facts.Pool = c.pool
		n.facts.Pool.Free = 1
		n.facts.Pool.Oldest = now
		n.pass(0)

		if !n.wake.Equal(c.want) {
			t.Errorf("%s: got the wake-up %s, want %s", name, n.wake, c.want)
		}
	}
}
