//go:build linux

package chaos

import (
	"context"
	"fmt"
	"math/rand/v2"
	"syscall"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

const (
	// windowKills is how often nodes are killed in the middle of a window.
	windowKills = 5
	// confirmationsBetween is how many new confirmations come before each kill.
	confirmationsBetween = 10
)

// confirmations collects the heights in which nodes have confirmed the payers' intents.
type confirmations struct {
	p       *payers
	heights map[intent.ID]uint64
}

// collect asks random nodes about the newest acknowledged intents until enough more are confirmed. It
// returns right after a confirmation, so the window is usually open.
func (c *confirmations) collect(t *testing.T, r *rand.Rand) {
	t.Helper()
	enough := len(c.heights) + confirmationsBetween
	eventually(t, backWait, func(ctx context.Context) string {
		c.p.mu.Lock()
		newest := c.p.acks[max(0, len(c.p.acks)-4*confirmationsBetween):]
		c.p.mu.Unlock()

		for _, a := range newest {
			if c.ask(ctx, t, r.IntN(len(c.p.w.nodes)), a.id); len(c.heights) >= enough {
				return ""
			}
		}
		return fmt.Sprintf("%d confirmations, want %d; %s", len(c.heights), enough, c.p.w.standing(ctx))
	})
}

// ask verifies and records an intent's confirmation, if the node has one.
func (c *confirmations) ask(ctx context.Context, t *testing.T, node int, id intent.ID) {
	t.Helper()
	ctx, cancel := context.WithTimeout(ctx, askWait)
	defer cancel()
	status, err := c.p.w.clients[node].Intent(ctx, id)
	if err != nil || len(status.Confirmed) == 0 {
		return
	}

	s, err := status.VerifyConfirmed(c.p.w.file, time.Time{}) // whether or not it has lapsed
	if err != nil {
		t.Fatalf("the confirmation of %s: got %v, want no error", id, err)
	}
	if was, ok := c.heights[id]; ok && was != s.Height {
		t.Fatalf("%s is confirmed in height %d, want %d as before", id, s.Height, was)
	}
	c.heights[id] = s.Height
}

// Nodes are killed while confirmed intents wait for their height: one, several, or all of them. Every
// confirmed intent settles in the height of its confirmation.
func TestKilledInTheMiddleOfAWindow(t *testing.T) {
	t.Parallel()

	r := dice(t)
	w := launch(t, "--members=4", "--observers=1", "--intents=0", "--window=3s")
	p := newPayers(t, w, r)
	p.every = 5 * payEvery
	stop := p.run(t, r)
	c := &confirmations{p: p, heights: map[intent.ID]uint64{}}

	for kill := range windowKills {
		victims, _, _ := w.victims(r)
		if kill == 0 {
			victims = w.all()
		}
		w.running(t, victims)
		c.collect(t, r)
		for _, n := range victims {
			w.signal(t, n, syscall.SIGKILL)
		}
	}

	c.collect(t, r)
	stop()
	eventually(t, endWait, func(ctx context.Context) string {
		if n := p.kept(ctx, t); n > 0 {
			return fmt.Sprintf("%d of %d acknowledged intents are not settled; %s", n, len(p.acks), p.last)
		}
		return ""
	})

	height, digest := w.agree(t, backWait)
	w.history(t, height, digest)
	for id, want := range c.heights {
		got, err := w.clients[0].Intent(t.Context(), id)
		if err != nil || got.Accepted == nil || got.Accepted.Height != want {
			t.Errorf("%s: got %+v, %v, want it settled in height %d", id, got, err, want)
		}
	}
	w.reserves(t)
	w.stop(t)
	w.logs(t)
}
