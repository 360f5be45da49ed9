package agreement

import (
	"github.com/phantom-paradox/paradox/agreement/internal/mutation"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// Receive processes a message of another member. arrived is the host's time, which the machine returns in Validate. The host must perform the
// effects even if there is an error.
func (m *Machine) Receive(msg *Message, arrived int64) ([]Effect, error) {
	if msg.Instance != m.cfg.Instance {
		return m.take(), ErrOtherInstance
	}
	err := m.receive(msg, arrived)
	m.applyRules()
	return m.take(), err
}

func (m *Machine) receive(msg *Message, arrived int64) error {
	if msg.Kind == Decided {
		return m.receiveDecided(msg)
	}
	if err := m.check.sender(msg); err != nil {
		return invalid(err)
	}

	place := m.com.place[msg.From]
	m.answer(msg)
	old := m.peers[place].get(msg.Kind, msg.View)
	if old != nil && !old.claim && sameContent(&old.vote, &msg.Vote) {
		return ErrKnown
	}
	if err := m.check.vote(&msg.Vote); err != nil {
		return invalid(err)
	}
	if place == m.cfg.Self {
		m.checkOwn(&msg.Vote)
		return ErrKnown
	}

	if old != nil && !sameContent(&old.vote, &msg.Vote) {
		m.accuse(place, &old.vote, &msg.Vote)
		if !m.broken(mutation.PrepareTwice) || msg.Kind != Propose {
			return ErrKnown
		}
		m.forgetPrepare(msg.View)
	}

	header, err := m.check.content(msg)
	if err != nil {
		return invalid(err)
	}
	m.noteChanges(msg.Changes)
	if c := msg.Prepared; c != nil && !m.broken(mutation.TrustLockClaim) {
		m.noteSignatures(Prepare, c.View, c.Digest, c.Signatures)
	}
	m.keep(place, &slot{vote: msg.Vote, body: msg.Body, cert: msg.Prepared, header: header, arrived: arrived})
	m.checkLockShown(place, &msg.Vote)
	return nil
}

// answer sends the decision to a member that lags behind, which changes views or repeats its votes. Observers do not answer, because only members
// send round messages.
func (m *Machine) answer(msg *Message) {
	lags := msg.Kind == RoundChange || msg.Attempt > 0
	if m.decided == nil || m.cfg.Self == Observer || !lags || m.answered[msg.From] || m.com.place[msg.From] == m.cfg.Self {
		return
	}
	if !m.answersAttempt(msg.Attempt) {
		return
	}

	m.answered[msg.From] = true
	decided := NewDecided(m.cfg.Instance, m.digest, m.decided)
	decided.Attempt = m.answers // the same for all who ask before the next repeat, so that a gossip carries it once
	switch len(m.answered) {
	case 1:
		m.emit(Send{To: msg.From, Message: decided})
	case 2:
		m.emit(Broadcast{decided}) // one message serves all further ones until the next repeat
	}
}

// checkOwn checks a vote that is signed with this node's own key. If this machine did not cast it, another process did.
func (m *Machine) checkOwn(v *Vote) {
	mine := m.own[voteKey{v.Kind, v.View}]
	if !m.votes() || v.View < m.floor || mine != nil && sameContent(&mine.Vote, v) {
		return
	}
	m.Silence()
	m.emit(KeyConflict{*v})
}

// noteChanges learns from the round changes of a proposal at which view their members are, and whether they contradict themselves.
func (m *Machine) noteChanges(changes []Vote) {
	for i := range changes {
		v := &changes[i]
		place := m.com.place[v.From]
		if place == m.cfg.Self {
			m.checkOwn(v)
			continue
		}
		if old := m.peers[place].get(RoundChange, v.View); old == nil {
			m.keep(place, &slot{vote: *v, claim: true})
			m.checkLockShown(place, v)
		} else if !sameContent(&old.vote, v) {
			m.accuse(place, &old.vote, v)
		}
	}
}

// noteSignatures learns from a certificate whether its members contradict themselves.
func (m *Machine) noteSignatures(kind Kind, view uint32, digest intent.Hash, sigs []ledger.MemberSignature) {
	for _, s := range sigs {
		place := m.com.place[s.Member]
		v := Vote{Kind: kind, Instance: m.cfg.Instance, View: view, Digest: digest, From: s.Member, Sig: s.Sig}
		if place == m.cfg.Self {
			m.checkOwn(&v)
		} else if old := m.peers[place].get(kind, view); old != nil && !sameContent(&old.vote, &v) {
			m.accuse(place, &old.vote, &v)
		}
	}
}

// knows reports whether exactly this vote was checked before.
func (m *Machine) knows(v *Vote) bool {
	place, member := m.com.place[v.From]
	if !member {
		return false
	}
	old := m.peers[place].get(v.Kind, v.View)
	return old != nil && old.vote == *v
}

// receiveDecided processes a certificate.
func (m *Machine) receiveDecided(msg *Message) error {
	if m.decided != nil {
		return ErrKnown
	}
	h, err := m.check.decided(msg)
	if err != nil {
		return invalid(err)
	}
	c := msg.Certificate
	m.noteSignatures(Commit, c.View, h.Digest, c.Signatures)
	m.decide(c, h)
	return nil
}

// accuse reports a contradiction once per kind. One proof of each kind is enough, and a Byzantine member must not fill the disks of others.
func (m *Machine) accuse(place int, a, b *Vote) {
	p := &m.peers[place]
	if place == m.cfg.Self || p.accused[b.Kind] {
		return
	}
	p.accused[b.Kind] = true
	m.emit(ReportEvidence{NewEvidence(a, b)})
}

// checkLockShown looks for a commit and a later round change that hides its lock. Of several it reports the lowest view's.
func (m *Machine) checkLockShown(place int, v *Vote) {
	if place == m.cfg.Self {
		return
	}
	if s := m.peers[place].first(func(s *slot) bool { return hidesLock(&s.vote, v) || hidesLock(v, &s.vote) }); s != nil {
		a, b := &s.vote, v
		if s.vote.Kind == RoundChange {
			a, b = v, &s.vote
		}
		m.accuse(place, a, b)
	}
}

// forgetPrepare is for the mutation that prepares twice.
func (m *Machine) forgetPrepare(view uint32) {
	if view == m.view {
		m.proposal = nil
	}
	delete(m.own, voteKey{Prepare, view})
	delete(m.own, voteKey{Commit, view})
}
