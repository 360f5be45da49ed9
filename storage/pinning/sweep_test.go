package pinning

import (
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/storage/pinning/pinningtest"
)

func TestRequestsThatALaggingServiceDeniedAreRemoved(t *testing.T) {
	ctx, s, store := testContext(t), newService(t, nil), newStore(t)
	p, stop := run(t, configOf(store, s))
	check(t, p.Pin(1, root(1)))
	until(t, ctx, "it is pinned", func() bool { return p.Status()[0].Height == 1 })

	s.Lag(true)
	check(t, p.Pin(2, root(2)))
	until(t, ctx, "it was requested again and again", func() bool { return s.Posts() >= 4 })
	stop()

	s.Lag(false)
	p, _ = run(t, configOf(store, s))
	check(t, p.Pin(3, root(3)))
	until(t, ctx, "the service holds the newest pin alone", func() bool { return holds(s, root(3)) })
}

func TestRequestsThatTheQueueForgotAreRemoved(t *testing.T) {
	ctx, s := testContext(t), newService(t, nil)
	p, _ := run(t, configOf(newStore(t), s))
	check(t, p.Pin(1, root(1)))
	until(t, ctx, "it is pinned", func() bool { return p.Status()[0].Height == 1 })

	s.Put(root(0).String(), testName+" height 0 at 1")
	s.Put(root(9).String(), testName) // as the first release named it
	check(t, p.Pin(2, root(2)))
	until(t, ctx, "the service holds the newest pin alone", func() bool { return holds(s, root(2)) })
}

func TestASweepLeavesWhatIsNotCoveredOrNotOwn(t *testing.T) {
	ctx, s := testContext(t), newService(t, nil)
	stay := []string{testName + " height 9 at 1", testName + "2", testName + "2 height 1 at 1", testName + " backup"}
	for _, name := range append(stay, testName+" height 1 at 1") {
		s.Put(root(7).String(), name)
	}

	p, stop := run(t, configOf(newStore(t), s))
	check(t, p.Pin(2, root(2)))
	until(t, ctx, "the stray is removed", func() bool { return len(s.Deleted()) > 0 })
	stop()

	for _, name := range stay {
		if !slices.ContainsFunc(s.Pins(), func(r pinningtest.Request) bool { return r.Name == name }) {
			t.Errorf("the pin %q is gone, want it kept", name)
		}
	}
}

func TestAYoungRequestThatIsDeniedIsNotRepeatedAtOnce(t *testing.T) {
	d := newDesktop(t)
	d.enqueue(1, nil, d.now)
	d.step(actionAdd, response{request: "a", state: statePinning})
	for range lagPolls - 1 {
		d.step(actionCheck, response{outcome: outcomeNotFound})
		d.is("1:3")
	}

	d.step(actionCheck, response{outcome: outcomeNotFound})
	d.is("1:1")
}

func TestEveryRequestHasItsOwnName(t *testing.T) {
	for _, base := range []string{testName, strings.Repeat("é", 127)} {
		c, seen := &client{name: base}, map[string]bool{}
		for _, r := range []remotePin{{Height: 1, Sent: 5}, {Height: 1, Sent: 6}, {Height: 1<<64 - 1, Sent: 1<<63 - 1}} {
			name := c.nameOf(r)
			if height, own := c.owns(name); seen[name] || len(name) > 255 || !own || height != r.Height {
				t.Errorf("got the name %q of height %d, own: %v; want a new one of height %d within 255 bytes",
					name, height, own, r.Height)
			}
			seen[name] = true
		}
	}
}
