package enginesim

import (
	"math"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/records"
)

// The oracle remembers each vote of an honest member, whatever has become of the member's disk.

// A cast is a vote that an honest member has sent.
type cast struct {
	agreement.Vote
	at time.Duration
	// lost is set once the member's disk no longer has it because of a fault.
	lost bool
}

// A testimony is the result of a poll of the members.
type testimony struct {
	inst      ledger.Instance
	standings map[intent.Key]agreement.Standing
}

// A rejoin is a member's return to a round on the testimony of the others.
type rejoin struct {
	inst ledger.Instance
	// locked is one more than the view of the highest lock of an honest witness, and 0 if none had a lock.
	locked uint32
}

// voted checks a message of an honest member at the moment at which it is sent.
func (c *oracle) voted(p *process, m *agreement.Message) {
	if m.Kind == agreement.Decided {
		return
	}

	c.checkVoteIsKept(p, m)

	if slices.ContainsFunc(p.casts, func(x cast) bool { return x.Sig == m.Sig && !x.lost }) {
		return
	}

	// Even a silent member repeats what its log has, and a crash may have kept that from being sent before.
	isNew := !p.restored.contains(m.Sig[:])
	if isNew && (p.mustHalt || p.VoteLog.Halted() != "") {
		c.w.fail("%v has stopped voting, and sends a %v", p.node, m.Kind)
	}

	if isNew && p.VoteLog.Incomplete() {
		c.w.reach(Rejoin)
		c.checkRejoin(p, m.Instance)
	}

	if isNew && m.Kind == agreement.Prepare {
		c.checkObjectionIsHeeded(p, m)
	}

	for i := range p.casts {
		c.compare(p, &p.casts[i], &m.Vote)
	}

	p.casts = append(p.casts, cast{Vote: m.Vote, at: c.w.now})

	switch r := p.seen.rejoin; {
	case m.Kind == agreement.Prepare:
		c.checkProposalIsKept(p, m)
	case m.Kind == agreement.RoundChange && r.inst == m.Instance && r.locked > lockOf(&m.Vote):
		c.w.fail("%v has rejoined %s without the lock of a witness", p.node, describe(m.Instance))
	}
}

// checkObjectionIsHeeded checks that a member who objects to confirmations prepares no new intents of another. Later
// views can repeat a slice that an honest member has prepared.
func (c *oracle) checkObjectionIsHeeded(p *process, m *agreement.Message) {
	if p.status().Objection == nil || m.Instance.Slice == 0 || m.View > 0 || c.mayBeVouchedFor(p, m) {
		return
	}

	if s, err := ledger.ParseSlice(c.bodies[m.Digest]); err != nil || len(s.Bundles) == 0 || s.Leader == p.Self {
		return
	}

	c.w.after(0, func() { // The step that votes may have ended the objection, and publishes its status last.
		if objection := p.status().Objection; objection != nil && p.node.process == p {
			c.w.fail("%v prepares the intents of %s despite its objection: %v", p.node, describe(m.Instance), objection)
		}
	})
}

// mayBeVouchedFor reports whether more than a third of the weight may have sent the same vote. A member then relies on
// the honest one among them.
func (c *oracle) mayBeVouchedFor(p *process, m *agreement.Message) bool {
	var vouching, total int

	isSame := func(x cast) bool { return x.Kind == m.Kind && x.Digest == m.Digest }

	for _, member := range p.status().Members(p.File) {
		total += int(member.Weight)

		for _, n := range c.w.nodes {
			if n.key.public == member.Key && (!n.honest() || slices.ContainsFunc(n.casts, isSame)) {
				vouching += int(member.Weight)
			}
		}
	}

	return 3*vouching > total
}

// lockOf returns one more than the view of a round change's lock, and 0 if it has none.
func lockOf(change *agreement.Vote) uint32 {
	if !change.Locked {
		return 0
	}

	return change.LockView + 1
}

// compare checks a new vote against an earlier one of the same member.
func (c *oracle) compare(p *process, earlier *cast, v *agreement.Vote) {
	order := agreement.CompareInstances(v.Instance, earlier.Instance)
	if order > 0 {
		return
	}

	repeats := v.Kind == earlier.Kind && v.View == earlier.View && v.Sig != earlier.Sig
	commitsLate := hidesLock(v, &earlier.Vote)
	differs := order == 0 && (repeats || commitsLate)
	hides := order == 0 && hidesLock(&earlier.Vote, v)

	switch {
	case earlier.lost && (hides || (differs && p.waived)):
		// A lock that no witness has is the cost of rejoining (docs/decisions/0035-rejoining.md). If one has it,
		// voted fails the run.
		p.contradicted = true

		c.w.reach(ExcusedContradiction)
		c.w.strangers.publishSoon(agreement.NewEvidence(&earlier.Vote, v))
	case differs || hides:
		c.w.fail("%v contradicts its %v of %s, view %d", p.node, earlier.Kind, describe(v.Instance), earlier.View)
	case earlier.lost && p.waived:
	case earlier.lost && order == 0 && !p.VoteLog.Incomplete():
		c.w.fail("%v votes on %s as if it had not lost its votes of that", p.node, describe(v.Instance))
	case !earlier.lost && (order < 0 || v.View < earlier.View):
		c.w.fail("%v votes on %s, view %d, after its %v of %s, view %d",
			p.node, describe(v.Instance), v.View, earlier.Kind, describe(earlier.Instance), earlier.View)
	}
}

// hidesLock reports whether a vote is a round change that lacks the lock of an earlier commit.
func hidesLock(commit, v *agreement.Vote) bool {
	if commit.Kind != agreement.Commit || v.Kind != agreement.RoundChange || v.View <= commit.View {
		return false
	}

	return lockOf(v) <= commit.View || (v.LockView == commit.View && v.Digest != commit.Digest)
}

// checkRejoin checks the testimony on which a member with an incomplete log begins to vote in an instance. A liar's
// standing can only add to what it must respect, so those of the honest witnesses must allow the rejoin by themselves.
func (c *oracle) checkRejoin(p *process, inst ledger.Instance) {
	if p.seen.rejoin.inst == inst || p.votes.Loss().Waiver != records.NoWaiver {
		return
	}

	t := p.testimony
	if t.inst != inst || len(t.standings) < len(p.status().Members(p.File))-1 {
		c.w.fail("%v rejoins %s without an answer of every member", p.node, describe(inst))
		return
	}

	var prepared, locked uint32

	lowest := uint32(math.MaxUint32)

	for _, n := range c.w.nodes {
		if s := t.standings[n.key.public]; s.Witness && n.honest() {
			prepared = max(prepared, s.Prepared)
			locked = max(locked, s.Locked)
			lowest = min(lowest, s.View)
		}
	}

	if prepared > lowest {
		c.w.fail("%v rejoins %s while a witness can still commit in view %d", p.node, describe(inst), lowest)
	}

	c.checkLockIsNewest(p, t)

	if locked > 0 {
		c.w.reach(RejoinWithLock)
	}

	p.seen.rejoin = rejoin{inst: inst, locked: locked}
}

// checkLockIsNewest checks that a member which rejoins has a lock as new as every witness's. It cannot tell which of
// them lie. A later check would notice an older lock only if the round goes on to decide otherwise.
func (c *oracle) checkLockIsNewest(p *process, t testimony) {
	inst, own := p.engine.Standing()

	for _, n := range c.w.nodes {
		if s := t.standings[n.key.public]; inst == t.inst && s.Witness && own.Locked < s.Locked {
			c.w.fail("%v rejoins %s without the lock of view %d that %v testifies", p.node, describe(inst), s.Locked-1, n)
		}
	}
}

// checkStanding checks that an honest member that calls itself a witness accounts for all its votes of the instance.
func (c *oracle) checkStanding(n *node, inst ledger.Instance, s agreement.Standing) {
	if !s.Witness || n.hadOldHome {
		return
	}

	for _, x := range n.casts {
		// The log of a slice that was decided and then lost has only the commit, whose lock stands for the prepare.
		prepared := x.Kind == agreement.Prepare && max(s.Prepared, s.Locked) <= x.View
		locked := x.Kind == agreement.Commit && s.Locked <= x.View

		if x.Instance == inst {
			c.w.reach(RestoredVotes)
		}

		if x.Instance == inst && (x.lost || prepared || locked || s.View < x.View) {
			c.w.fail("%v testifies %+v on %s, which omits its %v of view %d", n, s, describe(inst), x.Kind, x.View)
		}
	}
}

// checkRestored checks that a member which has restarted stands where its votes have left it. Otherwise a lost lock
// would show only in a later round change, and only if that comes before the decision.
func (c *oracle) checkRestored(p *process) {
	if p.seen.restored {
		return
	}

	if inst, s := p.engine.Standing(); s.Witness {
		p.seen.restored = true
		c.checkStanding(p.node, inst, s)
	}
}

// checkSilence checks after a step that a member knows of the votes that it has lost, until their height or generation
// is over.
func (c *oracle) checkSilence(p *process) {
	if p.unaware && (p.VoteLog.Incomplete() || p.VoteLog.Halted() != "") {
		p.unaware = false

		c.w.reach(OldHomeNoticed)
	}

	if p.VoteLog.Incomplete() {
		// An engine that has failed ends with this step, and voted checks what it has sent.
		if inst, s := p.engine.Standing(); s.Voting && p.engine.Err() == nil {
			c.checkRejoin(p, inst)
		} else {
			p.seen.rejoin = rejoin{}
		}

		return
	}

	v := c.w.cluster.vault
	if p.lost.Height > v.Height && p.lost.Generation == v.Generation && !p.hadOldHome {
		c.w.fail("%v has lost its votes of %s, and calls its vote log complete", p.node, describe(p.lost))
	}
}

// checkOwnCommit checks that a member in an old home has noticed that when it merges a height whose certificate has
// a commit that it has lost.
func (c *oracle) checkOwnCommit(p *process, cert *ledger.Certificate) {
	if !p.unaware || p.VoteLog.Incomplete() || p.VoteLog.Halted() != "" {
		return
	}

	for _, s := range cert.Signatures {
		isLost := func(x cast) bool { return x.Sig == s.Sig && x.lost }
		isKept := func(x cast) bool { return x.Sig == s.Sig && !x.lost }

		if slices.ContainsFunc(p.casts, isLost) && !slices.ContainsFunc(p.casts, isKept) {
			c.w.fail("%v has seen a commit of its key that its log lacks, and goes on voting", p.node)
		}
	}
}

// loseVotes notes that a node's disk has lost the votes that it has cast since a time.
func (n *node) loseVotes(since time.Duration) {
	for i := range n.casts {
		if x := &n.casts[i]; x.at >= since && !n.disk.flushed.contains(x.Sig[:]) {
			x.lost = true
			n.lost = x.Instance
			n.w.reach(LostVotes)
		}
	}
}

// accused checks evidence that an honest node has stored and passes on.
func (c *oracle) accused(p *process, e *agreement.Evidence) {
	for _, n := range c.w.nodes {
		if n.key.public == e.A.From && n.honest() && !n.contradicted {
			c.w.fail("%v accuses %v, which has not contradicted itself", p.node, n)
		}
	}
}

// halted fails the run, unless the operator has let the member vote without its votes. That one resumes it.
func (c *oracle) halted(p *process, reason string) {
	p.seen.halted = true
	if p.mustHalt {
		return
	}

	if !p.waived {
		c.w.fail("%v has stopped voting: %s", p.node, reason)
	}

	c.w.after(time.Second, func() { c.w.perform(Act{Kind: Resume, At: c.w.now, For: time.Second, Who: p.index}) })
}
