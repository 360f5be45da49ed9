package consensus

import (
	"crypto/ed25519"
	"errors"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/consensus/height"
)

// certifiedBy returns the commits of members on a header, in view 0.
func (x *traitor) certifiedBy(members []consensustest.Member, h *ledger.Header) *ledger.Certificate {
	c := &ledger.Certificate{Body: h.Body(), View: h.View}
	for _, m := range members {
		sig := intent.Signature(ed25519.Sign(m.Key, ledger.CommitMessage(x.Network, h.Instance, h.View, h.Digest())))
		c.Signatures = append(c.Signatures, ledger.MemberSignature{Member: consensustest.Public(m.Key), Sig: sig})
	}
	return c
}

func TestAMemberThatCannotExecuteADecisionSaysSoAndIsSilent(t *testing.T) {
	x := newTraitor(t)
	h := x.header()
	h.StateDigest[0] ^= 1
	decided := agreement.NewDecided(h.Instance, h.Digest(), x.certifiedBy(x.keys[1:], &h))
	x.do(func() { x.receive(Arrival{Message: decided}) })
	x.wait("it halts", func() bool { return x.Status.Status().Halted != "" })

	if s := x.Status.Status(); s.Synced || s.Voting != Silent || !strings.Contains(s.Why, "computes otherwise") {
		t.Errorf("got the status %+v, want it not synced and silent, with the reason", s)
	}
	if x.Status.Ready() {
		t.Error("got a node that is ready for intents, want it to refuse them")
	}
}

var errUnreadable = errors.New("the vote log cannot be read")

type unreadableLog struct{ VoteLog }

func (unreadableLog) Committed(ledger.Instance, uint32, intent.Hash) (bool, error) {
	return false, errUnreadable
}

// The next start compares the vote log only with the certificates of heights that are not merged.
func TestAHeightIsNotMergedUnlessItsVotesAreCompared(t *testing.T) {
	x := newTraitor(t)
	d := &height.Decision{
		Certificate: x.certifiedBy(x.keys, x.good.Header), Digest: x.good.Digest, Proposal: (*height.Proposal)(x.good),
	}

	x.do(func() {
		x.perform(x.machine.Stop())
		x.silence.VoteLog = unreadableLog{x.VoteLog}
		x.caughtUp(&ledger.Event{Height: 1, Digest: d.Digest}, progress{decision: d})
		if got := x.Engine.settled.Height(); got != 0 || !errors.Is(x.failed, errUnreadable) {
			t.Errorf("got height %d and the failure %v, want 0 and %v", got, x.failed, errUnreadable)
		}

		x.failed = nil
	})
}
