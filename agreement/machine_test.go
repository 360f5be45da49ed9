package agreement_test

import (
	"errors"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	at "github.com/phantom-paradox/paradox/agreement/agreementtest"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// four is a committee of four equal members, the driver playing one of them.
func four(t *testing.T, self int, change ...func(*agreement.Config)) (*at.Driver, []at.Signer) {
	t.Helper()
	members := at.Members(1, 1, 1, 1)
	return at.NewDriver(t, members, self, change...), at.Signers(members)
}

func accept(t *testing.T, d *at.Driver, msgs ...*agreement.Message) {
	t.Helper()
	for _, m := range msgs {
		if err := d.Receive(m); err != nil && !errors.Is(err, agreement.ErrKnown) {
			t.Fatalf("%v of view %d: got error %v, want none", m.Kind, m.View, err)
		}
	}
}

func refuse(t *testing.T, d *at.Driver, why string, msgs ...*agreement.Message) {
	t.Helper()
	for _, m := range msgs {
		if err := d.Receive(m); !errors.Is(err, agreement.ErrInvalid) {
			t.Fatalf("%s: got %v, want ErrInvalid", why, err)
		}
	}
}

func TestAllGoesWell(t *testing.T) {
	d, s := four(t, 1)
	d.Start()
	h := s[0].Fresh(0, 7)
	accept(t, d, s[0].Propose(0, h, nil))
	if m := d.Last(agreement.Prepare); m == nil || m.Digest != h.Digest() {
		t.Fatalf("a valid proposal: got prepare %+v, want one of %x", m, h.Digest())
	}
	accept(t, d, s[0].Vote(agreement.Prepare, 0, h.Digest()))
	if d.Last(agreement.Commit) != nil {
		t.Fatal("two prepares of four: got a commit, want none")
	}

	accept(t, d, s[2].Vote(agreement.Prepare, 0, h.Digest()))
	if d.Last(agreement.Commit) == nil {
		t.Fatal("three prepares of four: got no commit, want one")
	}
	accept(t, d, s[0].Vote(agreement.Commit, 0, h.Digest()))
	if len(d.Decisions) != 0 {
		t.Fatalf("two commits of four: got %d decisions, want 0", len(d.Decisions))
	}
	accept(t, d, s[3].Vote(agreement.Commit, 0, h.Digest()))
	if len(d.Decisions) != 1 || d.Decisions[0].Header.Digest != h.Digest() || len(d.Decisions[0].Certificate.Signatures) != 3 {
		t.Fatalf("got decisions %+v, want one of %x with 3 signatures", d.Decisions, h.Digest())
	}
	if len(d.Log) != 2 {
		t.Fatalf("got %d votes in the log, want 2: prepare and commit", len(d.Log))
	}
}

func TestLeaderBuildsAndItsProposalIsNoPrepare(t *testing.T) {
	d, s := four(t, 0)
	d.Start()
	if len(d.Builds) != 1 || d.Builds[0].View != 0 {
		t.Fatalf("got builds %+v, want one of view 0", d.Builds)
	}
	h := s[0].Fresh(0, 1)
	d.Built(h)
	if d.Count(agreement.Propose, 0) != 1 || d.Count(agreement.Prepare, 0) != 1 {
		t.Fatalf("got %d proposals and %d prepares of the leader, want one of each", d.Count(agreement.Propose, 0), d.Count(agreement.Prepare, 0))
	}

	// From another's point of view: the proposal of 0 and prepares of 2 are not enough with one's own.
	e, _ := four(t, 1)
	e.Start()
	accept(t, e, s[0].Propose(0, h, nil), s[2].Vote(agreement.Prepare, 0, h.Digest()))
	if e.Last(agreement.Commit) != nil {
		t.Fatal("a proposal and two prepares of four: got a commit, want none")
	}
}

func TestOnlyTheLeaderProposes(t *testing.T) {
	d, s := four(t, 1)
	d.Start()
	refuse(t, d, "a proposal of another", s[2].Propose(0, s[2].Fresh(0, 1), nil))
	foreign := s[0].Fresh(0, 1)
	foreign.Leader = s[2].Key
	refuse(t, d, "a header that names another leader", s[0].Propose(0, foreign, nil))
	other := s[0].Fresh(0, 1)
	other.Instance.Generation = 1

	refuse(t, d, "a header of another instance", s[0].Propose(0, other, nil))
	big := s[0].Fresh(0, 1)
	big.Bytes = 33 << 20
	refuse(t, d, "a batch that is too large", s[0].Propose(0, big, nil))
	forged := s[0].Propose(0, s[0].Fresh(0, 1), nil)
	forged.Sig[0] ^= 1
	refuse(t, d, "a forged proposal", forged)
	if len(d.Log) != 0 {
		t.Fatalf("refused proposals: got %d votes in the log, want 0", len(d.Log))
	}
}

func TestAnInvalidProposalIsNotPrepared(t *testing.T) {
	d, s := four(t, 1)
	d.AutoValid = false
	d.Start()
	h := s[0].Fresh(0, 1)
	accept(t, d, s[0].Propose(0, h, nil))
	if len(d.Questions) != 1 || !d.Questions[0].Fresh {
		t.Fatalf("got questions %+v, want one about a fresh header", d.Questions)
	}

	if d.Last(agreement.Prepare) != nil {
		t.Fatal("before the host has answered: got a prepare, want none")
	}
	d.Answer(errors.New("wrong outcome"))
	for _, i := range []int{0, 2, 3} {
		accept(t, d, s[i].Vote(agreement.Prepare, 0, h.Digest()))
	}
	if len(d.Log) != 0 {
		t.Fatalf("an invalid header: got %d votes in the log, want 0", len(d.Log))
	}
}

func TestAHeldProposalIsAnsweredLater(t *testing.T) {
	d, s := four(t, 1)
	d.AutoValid = false
	d.Start()
	h := s[0].Fresh(0, 1)
	accept(t, d, s[0].Propose(0, h, nil), s[0].Vote(agreement.Prepare, 0, h.Digest()), s[2].Vote(agreement.Prepare, 0, h.Digest()))
	d.Answer(nil)
	if d.Last(agreement.Commit) == nil {
		t.Fatal("a quorum of prepares before the host's answer: got no commit, want one")
	}

	// An answer that comes after the view has ended casts no vote in the old view.
	e, s := four(t, 1)
	e.AutoValid = false
	e.Start()
	accept(t, e, s[0].Propose(0, h, nil))
	e.Fire()
	e.Answer(nil)
	if e.Last(agreement.Prepare) != nil {
		t.Fatal("an answer after the view has ended: got a prepare, want none")
	}
}

// Exactly two thirds are no quorum, neither of prepares nor of commits nor of round changes.
func TestExactlyTwoThirdsAreNoQuorum(t *testing.T) {
	members := at.Members(2, 1, 2, 1)
	d, s := at.NewDriver(t, members, 1), at.Signers(members)
	d.Start()
	h := s[0].Fresh(0, 1)
	accept(t, d, s[0].Propose(0, h, nil), s[0].Vote(agreement.Prepare, 0, h.Digest()))
	accept(t, d, s[3].Vote(agreement.Prepare, 0, h.Digest()))
	if d.Last(agreement.Commit) != nil {
		t.Fatal("prepares of weight 4 of 6: got a commit, want none")
	}

	accept(t, d, s[0].Vote(agreement.Commit, 0, h.Digest()), s[2].Vote(agreement.Commit, 0, h.Digest()))
	if len(d.Decisions) != 0 {
		t.Fatal("commits of weight 4 of 6: got a decision, want none")
	}
	cert := &ledger.Certificate{Body: h.Body()}
	for _, i := range []int{0, 2} {
		v := s[i].Vote(agreement.Commit, 0, h.Digest())
		cert.Signatures = append(cert.Signatures, ledger.MemberSignature{Member: v.From, Sig: v.Sig})
	}
	refuse(t, d, "a certificate of exactly two thirds", agreement.NewDecided(s[0].Instance, h.Digest(), cert))
}

func TestTheTimerOfALaterViewWaitsForAQuorum(t *testing.T) {
	d, s := four(t, 3)
	d.Start()
	for range 5 {
		d.Fire()
		d.Repeat()
	}
	if v := d.Machine.Status().View; v != 1 {
		t.Fatalf("a member without connections: got view %d, want 1", v)
	}

	if d.Count(agreement.RoundChange, 1) < 5 {
		t.Fatalf("got %d round changes after five repeats, want 5 or more", d.Count(agreement.RoundChange, 1))
	}
	accept(t, d, s[0].Change(1, nil, nil))
	d.Fire()
	if v := d.Machine.Status().View; v != 1 {
		t.Fatalf("two of four at view 1: got view %d, want 1", v)
	}
	accept(t, d, s[2].Change(1, nil, nil))
	d.Fire()
	if v := d.Machine.Status().View; v != 2 {
		t.Fatalf("a quorum at view 1 and its timer fired: got view %d, want 2", v)
	}
}

func TestMoreThanAThirdAtAHigherViewIsJoined(t *testing.T) {
	d, s := four(t, 3)
	d.Start()
	accept(t, d, s[0].Change(9, nil, nil))
	if v := d.Machine.Status().View; v != 0 {
		t.Fatalf("one of four at view 9: got view %d, want 0", v)
	}
	accept(t, d, s[1].Change(5, nil, nil))
	if v := d.Machine.Status().View; v != 5 {
		t.Fatalf("more than a third at view 5: got view %d, want 5", v)
	}
	if d.Count(agreement.RoundChange, 5) != 1 {
		t.Fatalf("got %d round changes to view 5, want 1", d.Count(agreement.RoundChange, 5))
	}
}

func TestTimersGrow(t *testing.T) {
	d, s := four(t, 3)
	d.Start()
	h := s[0].Fresh(0, 1)
	h.Bytes = 2 << 20
	accept(t, d, s[0].Propose(0, h, nil))
	first := d.Timers[0].After
	if first != 6*time.Second {
		t.Fatalf("view 0: got a timer of %v, want 6s: 4 s and the grace of 2 s", first)
	}

	d.Fire()
	if v := d.Machine.Status().View; v != 0 || d.Timers[len(d.Timers)-1].After != 2*time.Second {
		t.Fatalf("a batch of 2 MiB: got view %d and a timer of %v, want view 0 and 2s more", v, d.Timers[len(d.Timers)-1].After)
	}
	for view := uint32(1); view < 9; view++ {
		accept(t, d, s[0].Change(view, nil, nil), s[1].Change(view, nil, nil), s[2].Change(view, nil, nil))
		last := d.Timers[len(d.Timers)-1]
		if view == 1 && last.After != 6*time.Second || view == 8 && last.After != time.Minute {
			t.Fatalf("view %d: got a timer of %v, want 6s in view 1 and 1m0s in view 8", view, last.After)
		}
		d.Fire()
	}
}

func TestNothingIsSentThatCannotBeLogged(t *testing.T) {
	d, s := four(t, 1)
	d.FailLog = true
	d.Start()
	h := s[0].Fresh(0, 1)
	accept(t, d, s[0].Propose(0, h, nil))
	if !errors.Is(d.Err, agreement.ErrLog) {
		t.Fatalf("a log that fails: got %v, want ErrLog", d.Err)
	}
	if len(d.Sent) != 0 {
		t.Fatalf("a log that fails: got %d messages sent, want 0", len(d.Sent))
	}
}

func TestEveryVoteIsLoggedBeforeItIsSent(t *testing.T) {
	d, s := four(t, 1)
	seen := 0
	check := func() {
		t.Helper()
		firsts := 0
		for _, m := range d.Sent {
			if m.Attempt == 0 {
				firsts++
			}
		}
		if firsts > len(d.Log) {
			t.Fatalf("got %d votes sent and %d in the log, want no more sent than logged", firsts, len(d.Log))
		}
		seen = firsts
	}

	d.Start()
	h := s[0].Fresh(0, 1)
	accept(t, d, s[0].Propose(0, h, nil))
	check()
	accept(t, d, s[0].Vote(agreement.Prepare, 0, h.Digest()), s[2].Vote(agreement.Prepare, 0, h.Digest()))
	check()
	d.Fire()
	check()
	if seen != 3 {
		t.Fatalf("got %d votes, want 3: prepare, commit and round change", seen)
	}
}

func TestARestartKeepsVotesAndView(t *testing.T) {
	d, s := four(t, 2)
	d.Start()
	a, b := s[0].Fresh(0, 1), s[0].Fresh(0, 2)
	accept(t, d, s[0].Propose(0, a, nil))
	d.Restart()
	accept(t, d, s[0].Propose(0, b, nil))
	for _, m := range d.Sent {
		if m.Kind == agreement.Prepare && m.Digest != a.Digest() {
			t.Fatalf("after a restart: got a prepare of %x, want one of %x only", m.Digest, a.Digest())
		}
	}

	d.Fire()
	d.Restart()
	if v := d.Machine.Status().View; v != 1 {
		t.Fatalf("after a restart: got view %d, want 1, the highest in the log", v)
	}
	before := d.Count(agreement.Prepare, 0)
	accept(t, d, s[0].Propose(0, a, nil))
	if d.Count(agreement.Prepare, 0) != before {
		t.Fatalf("below the highest view in the log: got %d prepares, want %d", d.Count(agreement.Prepare, 0), before)
	}
}

// After a restart a member does not judge again by the clock what it has prepared.
func TestARestartDoesNotAskTheClockAgain(t *testing.T) {
	d, s := four(t, 2)
	d.AutoValid = false
	d.Start()
	h := s[0].Fresh(0, 1)
	accept(t, d, s[0].Propose(0, h, nil))
	d.Answer(nil)
	d.Restart()
	accept(t, d, s[0].Propose(0, h, nil))
	if len(d.Questions) != 1 || d.Questions[0].Fresh {
		t.Fatalf("got questions %+v, want one that does not ask the clock", d.Questions)
	}
}

// A member that was away when a proposal was made does not refuse it for coming late, once others than liars have prepared it.
func TestALateProposalIsTakenOnceOthersPreparedIt(t *testing.T) {
	for _, x := range []struct {
		what         string
		before, then int // members whose prepares are there before the proposal is, and come after it is refused
	}{{"prepared before it comes", 2, 0}, {"prepared after it is refused", 0, 2}, {"prepared by one before, one after", 1, 1}} {
		d, s := four(t, 3)
		d.AutoValid = false
		d.Start()
		h := s[0].Fresh(0, 1)
		for _, i := range []int{0, 1}[:x.before] {
			accept(t, d, s[i].Vote(agreement.Prepare, 0, h.Digest()))
		}
		accept(t, d, s[0].Propose(0, h, nil))
		if len(d.Questions) != 1 || d.Questions[0].SkipClock != (x.before == 2) || !d.Questions[0].Fresh {
			t.Fatalf("%s: got questions %+v, want one about a fresh header, punctual: %v", x.what, d.Questions, x.before == 2)
		}

		if x.before < 2 {
			d.Answer(errors.New("it comes too late"))
			if len(d.Questions) != 0 {
				t.Fatalf("%s: got %d questions right after the answer, want 0", x.what, len(d.Questions))
			}
			for _, i := range []int{0, 1}[x.before : x.before+x.then] {
				accept(t, d, s[i].Vote(agreement.Prepare, 0, h.Digest()))
			}
		}

		if len(d.Questions) != 1 || !d.Questions[0].SkipClock || !d.Questions[0].Fresh {
			t.Fatalf("%s: questions %+v, want one that does not ask the clock", x.what, d.Questions)
		}
		d.Answer(nil)
		if m := d.Last(agreement.Prepare); m == nil || m.Digest != h.Digest() {
			t.Errorf("%s: prepare %+v, want one of the proposal", x.what, m)
		}
	}
}

// One that is wrong is asked about once more at most, however many prepare it.
func TestAWrongProposalIsNotAskedAboutForEver(t *testing.T) {
	d, s := four(t, 3)
	d.AutoValid = false
	d.Start()
	h := s[0].Fresh(0, 1)
	accept(t, d, s[0].Propose(0, h, nil))
	d.Answer(errors.New("wrong outcome"))
	for _, i := range []int{0, 1, 2} {
		accept(t, d, s[i].Vote(agreement.Prepare, 0, h.Digest()))
		if len(d.Questions) > 0 {
			d.Answer(errors.New("wrong outcome"))
		}
	}
	if len(d.Questions) != 0 || d.Last(agreement.Prepare) != nil {
		t.Errorf("questions %+v, prepare %+v, want neither", d.Questions, d.Last(agreement.Prepare))
	}
}

// Which contradiction is reported does not depend on the order of a map: a hundred machines that hear the same report the same.
func TestEvidenceIsTheSameEveryTime(t *testing.T) {
	var first []byte
	for range 100 {
		d, s := four(t, 1)
		d.Start()
		for view := range uint32(6) {
			accept(t, d, s[2].Vote(agreement.Commit, view, intent.Hash{byte(view)}))
		}

		accept(t, d, s[2].Change(7, nil, nil))
		if len(d.Evidence) != 1 {
			t.Fatalf("%d pieces of evidence, want 1", len(d.Evidence))
		}
		if got := d.Evidence[0].Encode(); first == nil {
			first = got
		} else if string(got) != string(first) {
			t.Fatalf("the same messages again: got evidence %x, want %x", got, first)
		}
	}
}

// A leader that dies between its proposal and its prepare goes on with the same proposal.
func TestALeaderKeepsItsProposal(t *testing.T) {
	d, s := four(t, 0)
	d.Start()
	h := s[0].Fresh(0, 1)
	d.Built(h)
	d.Log = d.Log[:1] // the proposal's record is written, the prepare's is not
	d.AutoValid = false
	d.Restart()
	if len(d.Builds) != 1 {
		t.Fatalf("after a restart: got %d builds, want 1", len(d.Builds))
	}

	if len(d.Questions) != 1 || d.Questions[0].Fresh || d.Questions[0].Header.Digest != h.Digest() {
		t.Fatalf("got questions %+v, want one about its own proposal %x", d.Questions, h.Digest())
	}
	d.Answer(nil)
	if m := d.Last(agreement.Prepare); m == nil || m.Digest != h.Digest() {
		t.Fatalf("got prepare %+v, want one of its own proposal %x", m, h.Digest())
	}
}

// lockedIn leads the driver to commit to h in view 0.
func lockedIn(t *testing.T, d *at.Driver, s []at.Signer, h *at.Header) {
	t.Helper()
	d.Start()
	accept(t, d, s[0].Propose(0, h, nil))
	for i := range s {
		if i != d.Config.Self {
			accept(t, d, s[i].Vote(agreement.Prepare, 0, h.Digest()))
		}
	}
	if d.Last(agreement.Commit) == nil {
		t.Fatal("a quorum of prepares: got no commit, want one")
	}
}

// Three members and one traitor, two views: the traitor and two members could decide again if the third forgot its lock.
func TestTheLockSurvivesARestart(t *testing.T) {
	d, s := four(t, 2)
	a := s[0].Fresh(0, 1)
	lockedIn(t, d, s, a)
	d.Restart()
	d.Fire()
	change := d.Last(agreement.RoundChange)
	if change == nil || !change.Locked || change.Digest != a.Digest() || change.Prepared == nil {
		t.Fatalf("after a restart: got round change %+v, want one with the lock on %x", change, a.Digest())
	}

	d.Restart()
	accept(t, d, s[0].Change(2, nil, nil), s[1].Change(2, nil, nil))
	change = d.Last(agreement.RoundChange)
	if change.View != 2 || !change.Locked || change.LockView != 0 {
		t.Fatalf("after the next restart: got round change %+v, want one to view 2 with the lock of view 0", change)
	}
	// And as leader of view 2 it proposes the locked header again, byte for byte.
	p := d.Last(agreement.Propose)
	if p == nil || p.Digest != a.Digest() || string(p.Body) != string(a.Body()) {
		t.Fatalf("got proposal %+v, want the locked header %x", p, a.Digest())
	}
}

// A locked header is proposed again minutes later: the live checks are the first proposal's business only.
func TestAReproposalNeedsNoLiveChecks(t *testing.T) {
	d, s := four(t, 3)
	d.AutoValid = false
	d.Start()
	h := s[0].Fresh(0, 1)
	cert := at.Prepared(0, h.Digest(), s[0], s[1], s[2])
	accept(t, d, s[1].Propose(1, h, cert, s[0].Change(1, nil, nil), s[1].Change(1, h, cert), s[2].Change(1, nil, nil)))
	if len(d.Questions) != 1 || d.Questions[0].Fresh || d.Questions[0].View != 1 {
		t.Fatalf("got questions %+v, want one of view 1 that does not ask the clock", d.Questions)
	}
	d.Answer(nil)
	if m := d.Last(agreement.Prepare); m == nil || m.View != 1 || m.Digest != h.Digest() {
		t.Fatalf("got prepare %+v, want one of %x in view 1", m, h.Digest())
	}
}

func TestAProposalOfALaterViewNeedsItsJustification(t *testing.T) {
	d, s := four(t, 3)
	d.Start()
	a, b := s[0].Fresh(0, 1), s[1].Fresh(1, 2)
	old := s[1].Fresh(1, 2)
	old.View, old.Leader = 0, s[0].Key
	cert := at.Prepared(0, a.Digest(), s[0], s[1], s[2])
	none := func(i int) *agreement.Message { return s[i].Change(1, nil, nil) }
	locked := s[0].Change(1, a, cert)
	refuse(t, d, "no round changes", s[1].Propose(1, b, nil))
	refuse(t, d, "two round changes", s[1].Propose(1, b, nil, none(0), none(1)))
	refuse(t, d, "one counted twice", s[1].Propose(1, b, nil, none(0), none(1), none(1)))
	refuse(t, d, "round changes of another view", s[1].Propose(1, b, nil, none(0), none(1), s[2].Change(2, nil, nil)))
	refuse(t, d, "an old header without a lock", s[1].Propose(1, old, nil, none(0), none(1), none(2)))

	refuse(t, d, "a fresh header in spite of a lock", s[1].Propose(1, b, cert, locked, none(1), none(2)))
	refuse(t, d, "a fresh header in spite of a lock, certificate left out", s[1].Propose(1, b, nil, locked, none(1), none(2)))
	refuse(t, d, "the lock without its certificate", s[1].Propose(1, a, nil, locked, none(1), none(2)))
	refuse(t, d, "a certificate of two", s[1].Propose(1, a, at.Prepared(0, a.Digest(), s[0], s[1]), locked, none(1), none(2)))
	refuse(t, d, "a certificate of another header", s[1].Propose(1, a, at.Prepared(0, old.Digest(), s[0], s[1], s[2]), locked, none(1), none(2)))
	forged := s[1].Propose(1, b, nil, none(0), none(1), none(2))
	forged.Changes[2].Sig[0] ^= 1
	refuse(t, d, "a forged round change", forged)
	if d.Last(agreement.Prepare) != nil {
		t.Fatal("unjustified proposals: got a prepare, want none")
	}
	accept(t, d, s[1].Propose(1, b, nil, none(0), none(1), none(2)))
	if d.Last(agreement.Prepare) == nil {
		t.Fatal("a justified proposal: got no prepare, want one")
	}
}

func TestTheHighestLockIsProposedAgain(t *testing.T) {
	members := at.Members(1, 1, 1, 1, 1, 1, 1)
	s := at.Signers(members)
	d, e := at.NewDriver(t, members, 2), at.NewDriver(t, members, 3)
	d.Start()
	e.Start()
	a, b := s[0].Fresh(0, 1), s[1].Fresh(1, 2)
	certA := at.Prepared(0, a.Digest(), s[0], s[1], s[4], s[5], s[6])
	certB := at.Prepared(1, b.Digest(), s[0], s[1], s[4], s[5], s[6])
	changes := []*agreement.Message{
		s[0].Change(2, a, certA), s[1].Change(2, b, certB), s[4].Change(2, nil, nil), s[5].Change(2, nil, nil), s[2].Change(2, nil, nil),
	}

	accept(t, d, changes[:4]...)
	p := d.Last(agreement.Propose)
	if p == nil || p.Digest != b.Digest() || p.Prepared == nil || p.Prepared.View != 1 {
		t.Fatalf("got proposal %+v, want %x with the certificate of view 1", p, b.Digest())
	}
	refuse(t, e, "a lower lock", s[2].Propose(2, a, certA, changes...))
	accept(t, e, p)
	if m := e.Last(agreement.Prepare); m == nil || m.Digest != b.Digest() {
		t.Fatalf("got prepare %+v, want one of the highest lock %x", m, b.Digest())
	}
}

func TestALockIsShownWithItsProof(t *testing.T) {
	d, s := four(t, 3)
	d.Start()
	h := s[0].Fresh(0, 1)
	cert := at.Prepared(0, h.Digest(), s[0], s[1])
	refuse(t, d, "a lock prepared by two", s[0].Change(1, h, cert))
	cert = at.Prepared(0, h.Digest(), s[0], s[1], s[2])
	cert.Signatures[1].Sig[0] ^= 1
	refuse(t, d, "a lock with a forged prepare", s[0].Change(1, h, cert))
	refuse(t, d, "a lock of a view that is yet to come", s[0].Change(1, h, at.Prepared(1, h.Digest(), s[0], s[1], s[2])))
	bare := s[0].Change(1, h, at.Prepared(0, h.Digest(), s[0], s[1], s[2]))
	bare.Prepared = nil
	refuse(t, d, "a lock without certificate", bare)
}

func TestEquivocationIsReported(t *testing.T) {
	d, s := four(t, 1)
	d.Start()
	a, b := s[0].Fresh(0, 1), s[0].Fresh(0, 2)
	accept(t, d, s[0].Propose(0, a, nil), s[0].Propose(0, b, nil))
	accept(t, d, s[2].Vote(agreement.Prepare, 0, a.Digest()), s[2].Vote(agreement.Prepare, 0, b.Digest()))
	accept(t, d, s[3].Vote(agreement.Commit, 2, a.Digest()), s[3].Change(3, nil, nil))
	if len(d.Evidence) != 3 {
		t.Fatalf("got %d pieces of evidence, want 3", len(d.Evidence))
	}

	for _, e := range d.Evidence {
		if err := e.Verify(at.Network(), at.Verify); err != nil {
			t.Fatal(err)
		}
		back, err := agreement.DecodeEvidence(e.Encode())
		if err != nil || *back != e {
			t.Fatalf("decoding evidence: got %+v, %v, want %+v", back, err, e)
		}

		forged := e
		forged.B.Sig[0] ^= 1
		if forged.Verify(at.Network(), at.Verify) == nil {
			t.Fatal("forged evidence: got no error, want one")
		}
		same := agreement.Evidence{A: e.A, B: e.A}
		if same.Verify(at.Network(), at.Verify) == nil {
			t.Fatal("a vote against itself: got no error, want one")
		}
	}
	if d.Count(agreement.Prepare, 0) != 1 {
		t.Fatalf("got %d prepares in view 0, want 1", d.Count(agreement.Prepare, 0))
	}
}

// Honest members never accuse themselves: a lock shown properly is no evidence.
func TestALockShownIsNoEvidence(t *testing.T) {
	d, s := four(t, 1)
	d.Start()
	h := s[0].Fresh(0, 1)
	cert := at.Prepared(0, h.Digest(), s[0], s[2], s[3])
	accept(t, d, s[2].Vote(agreement.Commit, 0, h.Digest()), s[2].Change(1, h, cert), s[2].Vote(agreement.Commit, 3, h.Digest()))
	if len(d.Evidence) != 0 {
		t.Fatalf("a lock that is shown: got evidence %+v, want none", d.Evidence)
	}
}

func TestASecondProcessWithTheSameKeySilences(t *testing.T) {
	d, s := four(t, 1)
	d.Start()
	h := s[0].Fresh(0, 1)
	accept(t, d, s[0].Propose(0, h, nil))
	echo := *d.Last(agreement.Prepare)
	accept(t, d, &echo)
	if len(d.Doubles) != 0 {
		t.Fatalf("the echo of its own vote: got %d key conflicts, want 0", len(d.Doubles))
	}
	accept(t, d, s[1].Vote(agreement.Commit, 0, h.Digest()))
	if len(d.Doubles) != 1 || !d.Machine.Status().Silent {
		t.Fatalf("a vote of its key that it did not cast: got %d key conflicts, silent: %v, want 1, true", len(d.Doubles), d.Machine.Status().Silent)
	}

	sent := len(d.Sent)
	accept(t, d, s[0].Vote(agreement.Prepare, 0, h.Digest()), s[2].Vote(agreement.Prepare, 0, h.Digest()))
	d.Fire()
	if len(d.Sent) != sent {
		t.Fatalf("after a key conflict: got %d more messages, want 0", len(d.Sent)-sent)
	}
	// It is found inside another member's certificate too.
	e, s := four(t, 1)
	e.Start()
	cert := at.Prepared(0, h.Digest(), s[0], s[1], s[2])
	accept(t, e, s[0].Change(1, h, cert))
	if len(e.Doubles) != 1 {
		t.Fatalf("a vote of its key in a certificate: got %d key conflicts, want 1", len(e.Doubles))
	}
}

func TestALostLogFollowsInSilence(t *testing.T) {
	d, s := four(t, 1, func(c *agreement.Config) { c.Silent = true })
	d.Start()
	h := s[0].Fresh(0, 1)
	accept(t, d, s[0].Propose(0, h, nil))
	for _, i := range []int{0, 2, 3} {
		accept(t, d, s[i].Vote(agreement.Prepare, 0, h.Digest()), s[i].Vote(agreement.Commit, 0, h.Digest()))
	}
	if len(d.Sent)+len(d.Log) != 0 {
		t.Fatalf("without its log: got %d messages and %d records, want none", len(d.Sent), len(d.Log))
	}
	if len(d.Decisions) != 1 {
		t.Fatalf("got %d decisions, want 1", len(d.Decisions))
	}
}

func TestASilencedMachineFollows(t *testing.T) {
	d, s := four(t, 1)
	d.Start()
	d.Machine.Silence()
	h := s[0].Fresh(0, 1)
	accept(t, d, s[0].Propose(0, h, nil))
	for _, i := range []int{0, 2, 3} {
		accept(t, d, s[i].Vote(agreement.Prepare, 0, h.Digest()), s[i].Vote(agreement.Commit, 0, h.Digest()))
	}
	if len(d.Sent)+len(d.Log) != 0 || len(d.Decisions) != 1 {
		t.Fatalf("got %d messages, %d records and %d decisions, want 0, 0 and 1", len(d.Sent), len(d.Log), len(d.Decisions))
	}
}

func TestALeaderThatIsSilencedWhileItBuildsProposesNothing(t *testing.T) {
	for _, cause := range []string{"its host", "a vote of its key"} {
		d, s := four(t, 0)
		d.Start()

		if cause == "its host" {
			d.Machine.Silence()
		} else {
			accept(t, d, s[0].Vote(agreement.Prepare, 0, s[0].Fresh(0, 2).Digest()))
		}

		d.Built(s[0].Fresh(0, 1))

		if len(d.Sent)+len(d.Log) != 0 {
			t.Errorf("silenced by %s: got %d messages and %d records, want none", cause, len(d.Sent), len(d.Log))
		}
	}
}

func TestLaggardsGetTheDecision(t *testing.T) {
	d, s := four(t, 1)
	h := s[0].Fresh(0, 1)
	lockedIn(t, d, s, h)
	accept(t, d, s[0].Vote(agreement.Commit, 0, h.Digest()), s[2].Vote(agreement.Commit, 0, h.Digest()))
	accept(t, d, s[3].Change(1, nil, nil))
	if len(d.Replies) != 1 || d.Replies[0].To != s[3].Key || d.Replies[0].Message.Kind != agreement.Decided {
		t.Fatalf("got replies %+v, want the decision for %s", d.Replies, s[3].Key)
	}
	again := s[3].Change(1, nil, nil)
	again.Attempt = 1
	accept(t, d, again)
	if len(d.Replies) != 1 {
		t.Fatalf("between two repeats: got %d replies, want 1", len(d.Replies))
	}

	d.Repeat()
	accept(t, d, again)
	if len(d.Replies) != 2 {
		t.Fatalf("after the repeat timer: got %d replies, want 2", len(d.Replies))
	}
	late, _ := four(t, 3)
	late.Start()
	accept(t, late, d.Replies[0].Message)
	if len(late.Decisions) != 1 || late.Decisions[0].Header.Digest != h.Digest() {
		t.Fatalf("the member that lags behind: got decisions %+v, want one of %x", late.Decisions, h.Digest())
	}

	// A certificate with commits of two views is none.
	mixed := *d.Machine.Certificate()
	v := s[0].Vote(agreement.Commit, 4, h.Digest())
	mixed.Signatures = append([]ledger.MemberSignature{{Member: v.From, Sig: v.Sig}}, mixed.Signatures[1:]...)
	other, _ := four(t, 3)
	other.Start()
	refuse(t, other, "commits of two views", agreement.NewDecided(s[0].Instance, h.Digest(), &mixed))
}

func TestMessagesOfOtherInstancesAreNotTaken(t *testing.T) {
	d, s := four(t, 1)
	other := s[0]
	other.Instance.Generation++
	if err := d.Receive(other.Vote(agreement.Prepare, 0, intent.Hash{1})); !errors.Is(err, agreement.ErrOtherInstance) {
		t.Fatalf("a message of another generation: got %v, want %v", err, agreement.ErrOtherInstance)
	}
}

func TestLaterKeepsTheNewest(t *testing.T) {
	members := at.Members(1, 1, 1, 1)
	s := at.Signers(members)
	l := agreement.NewFutureMessages(at.Network(), at.Verify)
	now := s[0].Instance
	next := s[0]
	next.Instance.Height++
	if err := l.Add(members, now, s[0].Vote(agreement.Commit, 0, intent.Hash{1}), 1); !errors.Is(err, agreement.ErrOtherInstance) {
		t.Fatalf("a message of the current instance: got %v, want ErrOtherInstance", err)
	}
	forged := next.Vote(agreement.Commit, 0, intent.Hash{1})
	forged.Sig[0] ^= 1
	if err := l.Add(members, now, forged, 1); !errors.Is(err, agreement.ErrInvalid) {
		t.Fatalf("a forged message: got %v, want ErrInvalid", err)
	}

	for view := range uint32(5) {
		if err := l.Add(members, now, next.Vote(agreement.Commit, view, intent.Hash{1}), int64(view)); err != nil {
			t.Fatal(err)
		}
	}
	if err := l.Add(members, now, next.Change(1, nil, nil), 9); err != nil {
		t.Fatal(err)
	}
	got := l.Take(next.Instance)
	if len(got) != 2 || got[0].Message.View != 4 || got[0].Arrived != 4 || got[1].Arrived != 9 {
		t.Fatalf("got %+v, want the vote of view 4 and the round change", got)
	}
	if len(l.Take(next.Instance)) != 0 {
		t.Fatal("a second Take: got messages, want none")
	}
}

func TestTheLogMayBeAheadOfTheChain(t *testing.T) {
	d, s := four(t, 1)
	d.Start()
	accept(t, d, s[0].Propose(0, s[0].Fresh(0, 1), nil))
	before := d.Config.Instance
	before.Height = 0
	if _, err := agreement.Restore(d.Log, before); !errors.Is(err, agreement.ErrLogAhead) {
		t.Fatalf("restoring at a height below the log: got %v, want %v", err, agreement.ErrLogAhead)
	}

	after := d.Config.Instance
	after.Generation++
	if r, err := agreement.Restore(d.Log, after); err != nil || r.Votes() != 0 {
		t.Fatalf("votes of an earlier instance: got %+v, %v, want no votes", r, err)
	}
	if _, err := agreement.Restore([][]byte{d.Log[0][1:]}, after); err == nil {
		t.Fatal("a broken log: got no error, want one")
	}
}
