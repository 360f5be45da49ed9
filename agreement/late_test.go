package agreement_test

import (
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/agreement"
	at "github.com/phantom-paradox/paradox/agreement/agreementtest"
)

func TestCommitsOfAnEarlierViewDecide(t *testing.T) {
	d, s := four(t, 1)
	d.Start()
	h := s[0].Fresh(0, 1)
	accept(t, d, s[0].Propose(0, h, nil))
	d.Fire()

	for _, i := range []int{0, 2, 3} {
		accept(t, d, s[i].Vote(agreement.Commit, 0, h.Digest()))
	}
	if view := d.Machine.Status().View; view != 1 || len(d.Decisions) != 1 {
		t.Fatalf("a quorum's commits of view 0: got %d decisions in view %d, want 1 in view 1", len(d.Decisions), view)
	}
}

func TestASecondVoteDoesNotReplaceTheFirst(t *testing.T) {
	d, s := four(t, 1)
	d.Start()
	first, second := s[0].Fresh(0, 1), s[0].Fresh(0, 2)
	accept(t, d, s[0].Propose(0, first, nil), s[0].Vote(agreement.Prepare, 0, first.Digest()))
	accept(t, d, s[0].Vote(agreement.Prepare, 0, second.Digest()), s[2].Vote(agreement.Prepare, 0, first.Digest()))

	if m := d.Last(agreement.Commit); m == nil || m.Digest != first.Digest() {
		t.Fatalf("three prepares, of which one was contradicted later: got the commit %+v, want one of the first header", m)
	}
}

func TestAHeaderIsNotYoungerThanItsLock(t *testing.T) {
	d, s := four(t, 3)
	d.Start()
	h := s[1].Fresh(1, 1)
	cert := at.Prepared(0, h.Digest(), s[0], s[1], s[2])
	changes := []*agreement.Message{s[0].Change(2, h, cert), s[1].Change(2, nil, nil), s[2].Change(2, nil, nil)}
	refuse(t, d, "a header of view 1 under a lock of view 0", s[2].Propose(2, h, cert, changes...), changes[0])
}

func TestPreparesOfAnEarlierGenerationProveNoLock(t *testing.T) {
	d, s := four(t, 3, func(c *agreement.Config) { c.Instance.Generation = 1 })
	old := slices.Clone(s)
	for i := range s {
		s[i].Instance.Generation = 1
	}

	d.Start()
	h := s[0].Fresh(0, 1)
	refuse(t, d, "prepares of generation 0", s[0].Change(1, h, at.Prepared(0, h.Digest(), old[:3]...)))
	accept(t, d, s[0].Change(1, h, at.Prepared(0, h.Digest(), s[:3]...)))
}

func TestManyLaggardsShareOneAnswer(t *testing.T) {
	members := at.Members(slices.Repeat([]uint16{1}, 21)...)
	d, s := at.NewDriver(t, members, 1), at.Signers(members)
	h := s[0].Fresh(0, 1)
	accept(t, d, s[0].Propose(0, h, nil))
	for i := 2; i < 17; i++ {
		accept(t, d, s[i].Vote(agreement.Commit, 0, h.Digest()))
	}

	for i := 11; i < 21; i++ {
		accept(t, d, s[i].Change(1, nil, nil))
	}
	if all := d.Count(agreement.Decided, 0); len(d.Replies) != 1 || all != 1 {
		t.Errorf("ten members lag: got %d replies and %d broadcasts of the decision, want 1 and 1", len(d.Replies), all)
	}
}
