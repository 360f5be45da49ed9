package height

import (
	"errors"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/node/consensus/verdict"
)

// A leader whose operator has not approved a change of the members has nothing to propose in an empty
// market. It nets its pool once, however long the change waits for another leader.
func TestALeaderThatDoesNotApproveNetsOnce(t *testing.T) {
	for approves, builds := range map[bool]int{false: 1, true: 2} {
		n := newNode(t, 0)
		n.facts.ChangeWaits, n.facts.ProposesChange = true, approves
		n.pass(0)
		n.after(n.Built(n.facts.Now, nil, Selection{Err: verdict.ErrNothing}))
		asked[BuildHeader](n, builds)
	}
}

func TestABuildThatFailedIsRepeatedAfterAPause(t *testing.T) {
	n := newNode(t, 0)
	n.facts.ChangeWaits = true
	n.Timing.View, n.Timing.Max = time.Hour, time.Hour
	n.Enter(n.facts.Now, n.height.Start)
	if _, err := n.Restored(n.facts.Now, Stored{}); err != nil {
		t.Fatal(err)
	}

	n.pass(0)
	n.after(n.Built(n.facts.Now, nil, Selection{Err: errors.New("the disk is full")}))
	n.pass(retryAfter - time.Millisecond)
	asked[BuildHeader](n, 1)
	n.pass(time.Millisecond)
	asked[BuildHeader](n, 2)
}

func TestARoundIsDueByItsNumberOfIntents(t *testing.T) {
	n := newNode(t, 3)
	p, decided := n.File.Params, n.facts.Now
	p.MinIntents, p.MaxIntents = 2, 3
	n.height.params = &p

	for free, want := range map[int]time.Time{1: decided.Add(ms(p.MaxWait)), 2: decided.Add(ms(p.Tick))} {
		n.facts.Pool = Pool{Free: free, Oldest: decided.UnixMilli()}
		n.pass(0)
		if !n.wake.Equal(want) {
			t.Errorf("%d intents: got the wake-up %s, want %s", free, n.wake, want)
		}
	}

	n.facts.Pool.Free = 3
	n.pass(0)
	n.after(n.DryRan(n.facts.Now, asked[DryRun](n, 1)[0], Selection{Selectable: 3}))
	if n.Status().Started.IsZero() {
		t.Error("a full batch has not started the round, want it started at once")
	}
}
