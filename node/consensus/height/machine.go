package height

import (
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// Config describes the node. All fields are required.
type Config struct {
	File    *network.File
	Network intent.Hash
	Self    intent.Key
	// Sign signs with the key Self. It is nil for a node that never votes.
	Sign   func(message []byte) intent.Signature
	Verify func(key intent.Key, message []byte, sig intent.Signature) bool
	Timing agreement.Timing
}

// TimingOf returns the timing of a network's rounds.
func TimingOf(p *network.Params) agreement.Timing {
	view := ms(p.ViewTimeout)
	return agreement.Timing{
		View: view, PerMiB: view / 4, Max: ms(p.ViewTimeoutMax), BuildTime: ms(p.BundleAge),
		Rebroadcast: max(view/4, 100*time.Millisecond),
	}
}

// A Machine takes one node through one height after the other. It is not safe for concurrent use.
type Machine struct {
	env
	// height is nil before the first Enter and after Close.
	height *height
	// round is the current round of height. It is nil while the vote log does not allow one, and after Stop.
	round *round
	// restoring is the round that waits for Restored. If it is set, round is nil.
	restoring *round
	// entered is set once the node has been in a height.
	entered bool

	// future has messages of later instances, until the node is there.
	future *agreement.FutureMessages
	// previous is the agreement of the last decided round. It still hears late messages, because a member
	// that votes differently to two halves of the committee is found out only when both messages meet.
	previous *agreement.Machine
}

// An env is what all rounds of a machine share.
type env struct {
	Config
	presence presence
	// now is the time of the current input, and out has its effects so far.
	now time.Time
	out []Effect
	// clusterTime is that of the last facts.
	clusterTime int64
}

// maxLead is how far a time that others have prepared may be ahead of this node's clock and of the cluster's.
const maxLead = 30 * time.Second

// isFarAhead reports whether a time, in unix seconds, is one that this node does not prepare on the word of others.
func (e *env) isFarAhead(proposed int64) bool {
	return proposed > max(e.now.Unix(), e.clusterTime)+int64(maxLead/time.Second)
}

func (e *env) emit(effect Effect) { e.out = append(e.out, effect) }

func (e *env) take() []Effect {
	out := e.out
	e.out = nil
	return out
}

// New returns a machine that is in no height.
func New(cfg Config) *Machine {
	return &Machine{env: env{Config: cfg}, future: agreement.NewFutureMessages(cfg.Network, cfg.Verify)}
}

// A Start is where a height begins.
type Start struct {
	// State is the settled state, Batch the batch of its height, and Decided when that was decided.
	State   *ledger.State
	Batch   ledger.CID
	Decided time.Time
	// Opening is State at a cut that shows the instance.
	Opening *ledger.Opening
}

// Enter begins the height that follows a settled state. If the machine is in it already, it keeps the
// decided slices and restores the round anew.
func (m *Machine) Enter(now time.Time, s Start) []Effect {
	m.now = now
	m.endRound()
	if h := m.height; h == nil || h.State != s.State || h.inst != s.Opening.Instance() {
		if h != nil && h.State == s.State && h.window != nil {
			m.emit(Release{Height: h.inst.Height}) // the vault has left the generation
		}
		m.endHeight(nil)
		m.height = newHeight(&m.env, s, !m.entered)
		m.entered = true
		m.emit(BeginHeight{Height: m.height.inst.Height})
	}

	m.restore()
	return m.take()
}

// Stop ends the current round, because the settled state is about to change. The decided slices stay.
func (m *Machine) Stop() []Effect {
	m.endRound()
	return m.take()
}

// Close ends the height after a header has settled. That is of a later height if the node has skipped this one.
func (m *Machine) Close(settled *ledger.Header) []Effect {
	m.endRound()
	m.endHeight(settled)
	return m.take()
}

func (m *Machine) endRound() {
	if r := m.round; r != nil {
		if r.decision != nil {
			m.previous = r.agreement
		}
		m.emit(EndRound{})
	}

	m.round = nil
	m.restoring = nil
}

func (m *Machine) endHeight(settled *ledger.Header) {
	if h := m.height; h != nil && h.window != nil && h.window.misleads(settled) {
		m.emit(Unpark{})
	}
	m.emit(EndHeight{})
	m.height = nil
}

// restore asks for what the disk has of the height's next round.
func (m *Machine) restore() {
	m.restoring = newRound(m.height)
	m.emit(m.restoring.subject.restore())
}

// Stored is what the disk has of a round.
type Stored struct {
	Votes *agreement.Restored
	// LogAhead is set if the vote log has votes of a later instance.
	LogAhead bool
	// Certificate is that of the round's decision, or nil.
	Certificate *ledger.Certificate
	// Silent is set if the key must not vote.
	Silent bool
}

// Restored begins the round that RestoreHeader or RestoreSlice has asked for. After an error the host must stop.
func (m *Machine) Restored(now time.Time, s Stored) ([]Effect, error) {
	m.now = now
	r := m.restoring
	m.restoring = nil
	if began, err := r.begin(s); err != nil || !began {
		return m.take(), err
	}

	m.round = r
	for _, a := range m.future.Take(r.inst) {
		r.receive(a.Message, a.Arrived)
	}
	return m.take(), nil
}

// Advance does what is due. It returns when it has to be called again although no input comes, or [Never].
// That time is valid only if there is no effect, because effects change the facts.
func (m *Machine) Advance(f Facts) (effects []Effect, wake time.Time) {
	m.now = f.Now
	m.clusterTime = f.ClusterTime
	r := m.round
	if r == nil {
		return nil, Never()
	}
	if r.isOver() {
		m.endRound()
		m.restore()
		return m.take(), Never()
	}

	if f.VaultErr != nil || f.Proposable != nil && f.Proposable.Instance() != r.height.inst {
		f.Proposable = nil
	}
	r.advance(&f)
	return m.take(), r.wakeAt(&f)
}

// Receive takes a round message that arrived at a time, in unix milliseconds.
func (m *Machine) Receive(now time.Time, msg *agreement.Message, arrived int64) []Effect {
	return m.input(now, func(r *round) {
		if msg.Instance == r.inst {
			r.receive(msg, arrived)
			return
		}

		r.hear(msg)
		r.subject.hearOf(msg.Instance)
		m.witness(msg, arrived)
		if err := m.future.Add(r.members, r.inst, msg, arrived); isNews(err) {
			m.emit(Note{What: StrayMessage, Instance: msg.Instance, View: msg.View, Member: msg.From, Err: err})
		}
	})
}

// witness gives a late message to the last decided round, of which only evidence counts.
func (m *Machine) witness(msg *agreement.Message, arrived int64) {
	if m.previous == nil || msg.Instance != m.previous.Status().Instance {
		return
	}

	effects, err := m.previous.Receive(msg, arrived)
	if isNews(err) {
		m.emit(Note{What: StrayMessage, Instance: msg.Instance, View: msg.View, Member: msg.From, Err: err})
	}

	for _, effect := range effects {
		m.report(effect)
	}
}

// input runs fn on the current round, if there is one, and returns its effects.
func (m *Machine) input(now time.Time, fn func(*round)) []Effect {
	m.now = now
	if m.round != nil {
		fn(m.round)
	}
	return m.take()
}

// DryRan answers DryRun.
func (m *Machine) DryRan(now time.Time, run DryRun, s Selection) []Effect {
	return m.input(now, func(r *round) { r.dryRan(run, s) })
}

// Built answers BuildHeader and BuildSlice. The proposal is nil if s.Err is set, which is
// verdict.ErrNothing if there was nothing to propose.
func (m *Machine) Built(now time.Time, p *Proposal, s Selection) []Effect {
	return m.input(now, func(r *round) { r.built(p, s) })
}

// Checked answers CheckHeader and CheckSlice. After verdict.ErrBehind the proposal waits for Retry.
func (m *Machine) Checked(now time.Time, digest intent.Hash, p *Proposal, err error) []Effect {
	return m.input(now, func(r *round) { r.checked(digest, p, err) })
}

// Retry checks again the proposals that had to wait.
func (m *Machine) Retry(now time.Time) []Effect { return m.input(now, (*round).retry) }

// Fetched answers FetchSlices with verified certificates of consecutive slices. again is set if peers that
// were not reached may have them.
func (m *Machine) Fetched(now time.Time, found []*ledger.Certificate, again bool) []Effect {
	return m.input(now, func(r *round) { r.subject.fetched(found, again) })
}

// AwaitHeight notes that something waits for the next height, which ends a window early.
func (m *Machine) AwaitHeight() {
	if h := m.height; h != nil && h.window != nil {
		h.window.awaited = true
	}
}

// Look notes which members are connected, and whether they are a quorum with this node.
func (m *Machine) Look(now time.Time, connected func(intent.Key) bool, quorum bool) {
	if r := m.round; r != nil && r.place != agreement.Observer {
		m.presence = presence{contacts: m.presence.look(r.members, connected, now), quorum: quorum}
	}
}

// Silence ends this node's votes in the current round.
func (m *Machine) Silence() {
	if m.round != nil {
		m.round.agreement.Silence()
	}
}

// Rejoin lets a member with an incomplete vote log vote in the round if the others' standings prove that safe.
func (m *Machine) Rejoin(now time.Time, others map[intent.Key]agreement.Standing) (effects []Effect, err error) {
	effects = m.input(now, func(r *round) {
		r.feed(func() (out []agreement.Effect) {
			out, err = r.agreement.Rejoin(others)
			return out
		})
	})
	return effects, err
}

// MakeWay lets a member leave a view that keeps a silent one from rejoining.
func (m *Machine) MakeWay(now time.Time, others map[intent.Key]agreement.Standing) []Effect {
	return m.input(now, func(r *round) { r.feed(func() []agreement.Effect { return r.agreement.MakeWay(others) }) })
}

// RejoinUnproved lets a silent member vote without that proof.
func (m *Machine) RejoinUnproved(now time.Time) []Effect {
	return m.input(now, func(r *round) { r.feed(r.agreement.RejoinUnproved) })
}
