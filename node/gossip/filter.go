package gossip

import (
	"errors"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/leader"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/consensus/sigcache"
	"github.com/phantom-paradox/paradox/p2p"
)

const (
	// windowPast and windowAhead are how far a sequence number may be from this node's clock to pass without further limits. Members'
	// clocks agree within three seconds, or they do not prepare each other's proposals, and envelopes travel for less than a second.
	// The window also bounds how many saved-up numbers a member can use at once: 500 envelopes.
	windowPast, windowAhead = 5 * time.Second, 5 * time.Second

	// outsideRate and outsideBurst bound, per second, the envelopes of one member whose numbers are outside the window because its
	// clock is wrong or the network is slow. A round needs about four per second.
	outsideRate, outsideBurst = 8, 16
)

// FilterConfig has the data and functions by which a RoundFilter decides.
type FilterConfig struct {
	Network       intent.Hash
	MaxBatchBytes uint64 // of the network file
	Status        func() *consensus.Status
	Known         func(*agreement.Evidence) bool // reports whether evidence is kept already, or no more of that member is wanted
	Clock         func() time.Time

	// Verify checks signatures, and may share what it remembers with the engine. If it is nil, the
	// filter remembers valid ones by itself.
	Verify func(key intent.Key, message []byte, sig intent.Signature) bool

	// Heard gets each valid message that its member has only just sent, which excludes replays. It can be nil.
	Heard func(*agreement.Message)
}

// A RoundFilter decides which round messages are passed on and processed: envelopes of members of the epoch, for the current height or a later
// one, that a machine would accept. Every envelope passes once. The limits count only numbers that the member itself has signed, so others cannot
// use up its quota by repeating its messages.
type RoundFilter struct {
	FilterConfig

	mu       sync.Mutex
	current  *agreement.Checker // of inst
	inst     ledger.Instance
	members  []network.Member
	window   bool               // the network has slices
	previous *agreement.Checker // of old: the instance before, whose last words are still of use
	old      ledger.Instance
	senders  map[intent.Key]*sender
}

// A sender records which envelopes of one member have passed.
type sender struct {
	passed  map[uint64]struct{} // numbers inside of the window; those that have left it are forgotten
	outside uint64              // the highest number outside of it
	tokens  float64             // for envelopes outside of the window
	filled  time.Time
}

// NewRoundFilter makes a filter.
func NewRoundFilter(cfg FilterConfig) *RoundFilter {
	if cfg.Verify == nil {
		cfg.Verify = sigcache.New().Verify
	}
	return &RoundFilter{FilterConfig: cfg}
}

// Admit decodes a round message and returns the verdict on it. The value is an *agreement.Message or an *agreement.Evidence.
func (f *RoundFilter) Admit(data []byte) (value any, verdict p2p.ValidationResult) {
	env, err := agreement.DecodeEnvelope(data)
	if err != nil {
		ev, notEvidence := agreement.DecodeEvidence(data)
		switch {
		case notEvidence == nil:
			return ev, f.evidence(ev)
		case agreement.IsUnknownForm(data):
			return nil, p2p.Unknown
		}
		return nil, p2p.Reject
	}

	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.follow() {
		return nil, p2p.Ignore
	}

	if network.IndexOf(f.members, env.From) < 0 {
		return nil, stranger(env.Message.Instance.Epoch, f.inst.Epoch)
	}
	s, now := f.sender(env.From), f.Clock()
	if !s.free(env.Seq, now) {
		return nil, p2p.Ignore
	}
	if env.Verify(f.Network, f.Verify) != nil {
		return nil, p2p.Reject
	}
	if verdict := f.valid(env.Message); verdict != p2p.Accept {
		return nil, verdict
	}
	s.take(env.Seq, now)
	if f.Heard != nil && inWindow(env.Seq, now) {
		f.Heard(env.Message)
	}
	return env.Message, p2p.Accept
}

// follow updates the checkers to the instance that the node is deciding. It reports whether there is one.
func (f *RoundFilter) follow() bool {
	s := f.Status()
	if s.Opening == nil {
		return false
	}
	if f.current != nil && f.inst == s.Opening.Instance() {
		return true
	}

	if f.current != nil {
		f.previous, f.old = f.current, f.inst
	}
	f.inst, f.members, f.window = s.Opening.Instance(), s.Opening.Members(), s.Opening.File().Params.Slice != 0
	f.current = f.checker(f.inst, leader.Draw{}.Order(f.inst.Height, s.Opening.Seed(), f.members))
	for key := range f.senders {
		if network.IndexOf(f.members, key) < 0 {
			delete(f.senders, key)
		}
	}
	return true
}

func (f *RoundFilter) checker(inst ledger.Instance, order []int) *agreement.Checker {
	return agreement.NewChecker(agreement.Config{
		Network: f.Network, Instance: inst, Members: f.members, Order: order,
		Parse: consensus.ParserOf(inst), Verify: f.Verify, MaxBatchBytes: f.MaxBatchBytes,
	})
}

// valid decides on a message as the machine of its instance would: the current one, the one before, or a later one, of which the
// leaders are not known yet. A later certificate is of no use before its height begins, and its senders repeat it.
func (f *RoundFilter) valid(m *agreement.Message) p2p.ValidationResult {
	check := f.current
	switch order := agreement.CompareInstances(m.Instance, f.inst); {
	case m.Instance.Slice != 0 && !f.window:
		return p2p.Ignore
	case m.Instance.Slice != 0 && m.Instance.OfHeader() == f.inst:
		check = f.checker(m.Instance, nil) // the leaders of a slice depend on the one before
	case f.previous != nil && m.Instance == f.old:
		check = f.previous
	case order < 0, order > 0 && m.Kind == agreement.Decided:
		return p2p.Ignore
	case order > 0 && m.Instance.Epoch != f.inst.Epoch && (m.Changes != nil || m.Prepared != nil):
		return p2p.Ignore // of members who are not known here
	case order > 0 && m.Instance.Epoch != f.inst.Epoch && f.exceedsBatch(m):
		return p2p.Ignore // an amendment may have raised the limit
	case order > 0:
		check = f.checker(m.Instance, nil)
	}

	switch err := check.Check(m); {
	case err == nil:
		return p2p.Accept
	case errors.Is(err, agreement.ErrLeader):
		return p2p.Ignore // a node that is behind could not know
	default:
		return p2p.Reject
	}
}

// exceedsBatch reports whether a message names a larger batch than this node's rules allow.
func (f *RoundFilter) exceedsBatch(m *agreement.Message) bool {
	h, err := consensus.ParserOf(m.Instance)(m.Body)

	return err == nil && h.Bytes > f.MaxBatchBytes
}

func (f *RoundFilter) sender(key intent.Key) *sender {
	s, ok := f.senders[key]
	if !ok {
		if f.senders == nil {
			f.senders = map[intent.Key]*sender{}
		}
		s = &sender{passed: map[uint64]struct{}{}, tokens: outsideBurst, filled: f.Clock()}
		f.senders[key] = s
	}
	return s
}

// inWindow reports whether a number is close enough to this node's clock.
func inWindow(seq uint64, now time.Time) bool {
	return seq >= agreement.SequenceAt(now.Add(-windowPast)) && seq <= agreement.SequenceAt(now.Add(windowAhead))
}

// free reports whether an envelope with this number may pass.
func (s *sender) free(seq uint64, now time.Time) bool {
	if inWindow(seq, now) {
		_, passed := s.passed[seq]
		return !passed
	}
	if d := now.Sub(s.filled).Seconds(); d > 0 {
		s.tokens = min(outsideBurst, s.tokens+d*outsideRate)
	}
	s.filled = now
	return seq > s.outside && s.tokens >= 1
}

// take records that an envelope with this number has passed.
func (s *sender) take(seq uint64, now time.Time) {
	if !inWindow(seq, now) {
		s.tokens--
		s.outside = seq
		return
	}
	s.passed[seq] = struct{}{}
	for old := range s.passed {
		if !inWindow(old, now) {
			delete(s.passed, old)
		}
	}
}

// stranger returns the verdict on a message whose sender is not a member. The peer that delivered it is at fault only if it knows the same epoch.
func stranger(theirs, own uint32) p2p.ValidationResult {
	if theirs == own {
		return p2p.Reject
	}
	return p2p.Ignore
}

// evidence returns the verdict on evidence. It passes once, and only against members, since anyone can contradict themselves with a key of their
// own. Its two votes must be in the order of their encodings, so that each piece has only one form.
func (f *RoundFilter) evidence(ev *agreement.Evidence) p2p.ValidationResult {
	f.mu.Lock()
	ok := f.follow()
	inst, members := f.inst, f.members
	f.mu.Unlock()
	switch {
	case !ok:
		return p2p.Ignore
	case network.IndexOf(members, ev.A.From) < 0:
		return stranger(ev.A.Instance.Epoch, inst.Epoch)
	case f.Known(ev):
		return p2p.Ignore
	case !ev.Sorted() || ev.Verify(f.Network, intent.VerifySignature) != nil:
		return p2p.Reject
	}
	return p2p.Accept
}

// roundRate limits the round messages from one peer, separately from other messages. It is more than a committee of 21 members can send at the
// rate of their sequence numbers, so a peer that only passes on valid messages never reaches it.
func roundRate() *p2p.Rate {
	const perMember = float64(time.Second/agreement.SequenceSlot) + outsideRate
	return &p2p.Rate{
		Bytes:    8 << 20, // seven members that send nothing but their largest messages
		Messages: network.MaxMembers * perMember,
		Burst:    (windowPast + windowAhead).Seconds(),
		IPFactor: 8, // connections that libp2p accepts from one address
	}
}
