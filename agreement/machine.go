package agreement

import (
	"errors"
	"fmt"

	"github.com/phantom-paradox/paradox/agreement/internal/mutation"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// Errors of Receive. ErrInvalid is the sender's fault (gossip: reject); the others are no one's fault (ignore).
var (
	ErrInvalid       = errors.New("invalid message")
	ErrOtherInstance = errors.New("message of another instance")
	ErrKnown         = errors.New("message is known or of no use any more")
)

// A Machine is one participant of one instance. It is not safe for concurrent use.
type Machine struct {
	cfg   Config
	com   committee
	check *Checker
	peers []peer // by place; one's own too
	own   map[voteKey]*Message
	lock  *lock

	view     uint32
	floor    uint32     // after a rejoin, no vote is cast below this view; 0 otherwise
	thirdAt  uint32     // more than a third was seen at this view or above
	quorumAt uint32     // a quorum was
	ready    []decision // with enough commits
	started  bool
	silenced bool // another process votes with this key
	decided  *ledger.Certificate
	digest   intent.Hash // of the decision

	proposal *proposal            // of the current view
	valid    map[intent.Hash]bool // headers that the host has found valid in this instance
	building *build               // an unanswered Build

	timerSeq  uint64 // the newest view timer
	timerSet  bool
	extended  bool // the view's timer has had its batch's share
	repeating bool // a repeat timer is under way
	repeatSeq uint64
	doublings int                 // of the pause between repetitions, in this view
	answered  map[intent.Key]bool // laggards who got the decision since the last repeat
	answers   uint32              // repeats so far

	out []Effect
}

// A proposal is the header that the view's leader has proposed.
type proposal struct {
	header  HeaderView
	body    []byte
	arrived int64
	valid   bool
	refused bool
	asked   bool // the host is asked whether it is valid, fresh, and by its own clock
}

// A build is a fresh proposal that the host has been asked for, with the round changes that justify it.
type build struct {
	view    uint32
	changes []Vote
}

// A decision identifies a header and view for which members commit.
type decision struct {
	view   uint32
	digest intent.Hash
}

// A lock is the highest header that this member has committed to, with the proof that it was prepared.
type lock struct {
	body []byte
	cert PreparedCertificate
}

// New makes the machine of an instance. restored has the instance's votes from the vote log (see Restore), nil for an empty log.
func New(cfg Config, restored *Restored) (*Machine, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	m := &Machine{
		cfg: cfg, com: newCommittee(cfg.Members), peers: make([]peer, len(cfg.Members)),
		own: map[voteKey]*Message{}, valid: map[intent.Hash]bool{}, answered: map[intent.Key]bool{},
	}

	m.com.exact = cfg.Mutation.Has(mutation.QuorumOfTwoThirds)
	m.check = &Checker{cfg: cfg, com: m.com, knows: m.knows}
	if restored == nil {
		return m, nil
	}
	if err := m.restore(restored); err != nil {
		return nil, err
	}
	return m, nil
}

// Start begins the round: the host calls it when its own conditions for a round are met; if Voted, at once and before
// anything else, since it repeats what was said. Messages may be received before; a proposal or a view change of others
// starts the round too.
func (m *Machine) Start() []Effect {
	if m.decided == nil && !m.started {
		m.started = true
		m.emit(EnterView{View: m.view, Leader: m.leader(m.view)})
		for _, msg := range m.ownOfView() {
			m.emit(Broadcast{msg})
		}
		m.applyRules()
	}
	return m.take()
}

// Built answers Build with the body of a fresh header.
func (m *Machine) Built(view uint32, body []byte) ([]Effect, error) {
	b := m.building
	if b == nil || b.view != view || m.decided != nil {
		return m.take(), nil // the view has ended meanwhile, or the machine was silenced
	}
	h, err := m.check.parse(body, view)
	if err == nil && (h.View != view || h.Leader != m.cfg.Members[m.cfg.Self].Key) {
		err = fmt.Errorf("the header says view %d, leader %x", h.View, h.Leader)
	}

	if err != nil {
		return m.take(), fmt.Errorf("agreement: built header: %w", err)
	}
	m.building = nil
	m.valid[h.Digest] = true // its builder has executed it
	m.propose(h.Digest, body, b.changes, nil)
	m.applyRules()
	return m.take(), nil
}

// Validated answers Validate: nil if the header is valid.
func (m *Machine) Validated(view uint32, digest intent.Hash, verdict error) []Effect {
	if verdict == nil {
		m.valid[digest] = true
	}
	if p := m.proposal; p != nil && m.view == view && p.header.Digest == digest {
		p.refused = verdict != nil
	}
	m.applyRules()
	return m.take()
}

// Fired tells the machine that a timer has fired.
func (m *Machine) Fired(t Timer) []Effect {
	switch {
	case t.Kind == ViewTimer && m.timerSet && t.Seq == m.timerSeq && t.View == m.view && m.decided == nil:
		m.viewTimerFired()
	case t.Kind == RepeatTimer && m.repeating && t.Seq == m.repeatSeq:
		m.repeat()
	}
	m.applyRules()
	return m.take()
}

// applyRules applies the rules until none changes anything.
func (m *Machine) applyRules() {
	rules := []func() bool{m.tryDecide, m.tryJoin, m.tryLead, m.tryAdopt, m.tryAskAgain, m.tryPrepare, m.tryCommit, m.tryTimer}
	for again := true; again; {
		again = false
		for _, rule := range rules {
			again = again || m.decided == nil && rule()
		}
	}
	m.armRepeat()
}

func (m *Machine) emit(e Effect) { m.out = append(m.out, e) }

func (m *Machine) take() []Effect {
	out := m.out
	m.out = nil
	return out
}

// votes reports whether this machine may cast votes.
func (m *Machine) votes() bool { return m.cfg.votes() && !m.silenced }

func (m *Machine) leads(view uint32) bool { return m.leaderPlace(view) == m.cfg.Self }

func (m *Machine) leaderPlace(view uint32) int { return m.cfg.leaderPlace(view) }

func (m *Machine) leader(view uint32) intent.Key { return m.cfg.Members[m.leaderPlace(view)].Key }

func (m *Machine) broken(r mutation.Bug) bool { return m.cfg.Mutation.Has(r) }

// Silence stops this machine from voting, for a reason of the host. The machine still follows the votes of others.
func (m *Machine) Silence() {
	m.silenced = true
	m.building = nil
}

// Voted reports whether the machine has cast a vote of this instance, in this process or before a restart.
func (m *Machine) Voted() bool { return len(m.own) > 0 }

// Certificate returns the certificate of the decided header, or nil.
func (m *Machine) Certificate() *ledger.Certificate { return m.decided }

// Leader returns the member that leads the view.
func (m *Machine) Leader(view uint32) intent.Key { return m.leader(view) }
