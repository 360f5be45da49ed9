package height

import (
	"fmt"
	"testing"

	"github.com/phantom-paradox/paradox/node/consensus/verdict"
)

// A member that slept, or whose clock is off, finds proposals untimely. If one of them is decided during its
// check, the clock's verdict must not be taken for one on the decision.
func TestNoClockCondemnsADecision(t *testing.T) {
	n := newNode(t, 3)
	h := n.propose(nil)
	n.certify(h)
	n.after(n.Checked(n.facts.Now, h.Digest(), nil, fmt.Errorf("%w: its time was 3 s away", verdict.ErrInvalid)))

	asked[Halt](n, 0)
	if checks := asked[CheckHeader](n, 2); !checks[0].Fresh || checks[1].Fresh {
		t.Errorf("got the checks %+v, want one with the clock and one without", checks)
	}
}

// A member that cannot trust its view of the vault holds a fresh proposal back, but not a decided one.
func TestADecisionWaitsForNoView(t *testing.T) {
	n := newNode(t, 3)
	h := n.propose(nil)
	n.after(n.Checked(n.facts.Now, h.Digest(), nil, verdict.ErrBehind))
	n.certify(h)
	if checks := asked[CheckHeader](n, 2); !checks[0].NeedsVault || checks[1].NeedsVault {
		t.Errorf("got the checks %+v, want only the first to need the vault", checks)
	}

	n.after(n.Checked(n.facts.Now, h.Digest(), &Proposal{Header: h, Digest: h.Digest()}, nil))
	if got, want := asked[Accept](n, 1)[0].Delay, 3*ms(n.File.Params.TakeoverDelay); got != want {
		t.Errorf("the fourth leader settles after %s, want %s", got, want)
	}
}

func TestACertifiedHeaderThatDoesNotExecuteEndsTheVotesAndIsTriedAgain(t *testing.T) {
	n := newNode(t, 3)
	h := n.propose(nil)
	n.certify(h)

	for range 2 { // as a fresh proposal, and as the decision
		n.after(n.Checked(n.facts.Now, h.Digest(), nil, fmt.Errorf("%w: another digest", verdict.ErrInvalid)))
	}
	if s, why := n.Status(), asked[Halt](n, 1)[0].Reason; s.Stuck == nil || !s.Silent {
		t.Errorf("got the status %+v after %q, want it stuck and silent", s, why)
	}

	n.after(n.Retry(n.facts.Now))
	asked[CheckHeader](n, 3)
}
