package enginesim

import (
	"crypto/ed25519"
	"math"
	"math/bits"
	"slices"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// A Lie is a kind of Byzantine behaviour. Unless it is mute, a liar also prepares and commits every proposal at once,
// joins every view without a lock, and ignores the rules on what a leader proposes.
type Lie uint32

// The lies.
const (
	// Mute sends nothing.
	Mute Lie = 1 << iota
	// Whisper sends each message to some nodes only.
	Whisper
	// WrongTime proposes a time far from the clock.
	WrongTime
	// Hurry proposes one slice after the other without a pause, with payments of its own.
	Hurry
	// CloseEarly proposes a last slice at once.
	CloseEarly
	// OmitUnion proposes a header without the confirmed intents.
	OmitUnion
	// Equivocate proposes one thing to half of the nodes, and another to the rest.
	Equivocate
	// Steal proposes a payment with a forged signature.
	Steal
	// Linger adds a slice each second and never the last, so that its height stays open.
	Linger
	// FalseStanding answers polls of the members at random.
	FalseStanding

	endOfLies
	lies = iota - 1
)

// String returns the names of the lies.
func (l Lie) String() string {
	names := []string{
		"mute", "whisper", "wrong time", "slices too fast", "early last slice", "header without the union",
		"equivocation", "forged payment", "slices after the height is due", "false standing",
	}

	var out []string
	for ; l != 0; l &= l - 1 {
		out = append(out, names[bits.TrailingZeros32(uint32(l))])
	}
	return strings.Join(out, ", ")
}

// maxHurried bounds the payments with which a liar hurries, and with them the time of a run.
const maxHurried = 4

// A liar holds the key of a Byzantine member. The node's engine follows the network as an observer.
type liar struct {
	node *node
	// said has the votes that it has sent, without signatures.
	said map[agreement.Vote]bool
	// changes has the round changes without a lock that it has heard.
	changes map[turn][]agreement.Vote
	// led has the turns in which it has proposed, and tried is the last one in which it had nothing to propose.
	led     map[turn]bool
	tried   attempt
	hurried int
	// lingered is the second of the last slice that it has added to keep a height open.
	lingered int64
	// opened is set once it has proposed a session of its own.
	opened bool
}

// A turn is a view of an instance.
type turn struct {
	inst ledger.Instance
	view uint32
}

type attempt struct {
	turn
	free   int
	second int64
}

func newLiar(n *node) *liar {
	return &liar{
		node: n, said: map[agreement.Vote]bool{}, changes: map[turn][]agreement.Vote{}, led: map[turn]bool{},
	}
}

func (l *liar) tells(lie Lie) bool { return l.node.role.Lies&lie != 0 }

// hear votes for a proposal, and joins a change of the view.
func (l *liar) hear(m *agreement.Message) {
	vote := agreement.Vote{Instance: m.Instance, View: m.View}
	switch m.Kind {
	case agreement.Propose:
		for _, kind := range []agreement.Kind{agreement.Prepare, agreement.Commit} {
			vote.Kind, vote.Digest = kind, m.Digest
			l.vote(vote)
		}
	case agreement.RoundChange:
		if at := (turn{m.Instance, m.View}); !m.Locked && !slices.Contains(l.changes[at], m.Vote) {
			l.changes[at] = append(l.changes[at], m.Vote)
		}

		vote.Kind = agreement.RoundChange
		l.say(&agreement.Message{Vote: vote}, everyone)
	default:
	}
}

func everyone(*node) bool { return true }

// say signs and sends a message, once.
func (l *liar) say(m *agreement.Message, chosen func(*node) bool) {
	n, w := l.node, l.node.w
	if l.said[m.Vote] {
		return
	}
	if l.said[m.Vote] = true; l.tells(Mute) {
		w.reach(Mute.String())
		return
	}

	m.From = n.key.public
	m.Sig = intent.Signature(ed25519.Sign(n.key.private, m.SigningBytes(w.net.Hash)))
	w.oracle.noteBody(m)
	w.links.broadcast(n.process, m, func(to *node) bool {
		if l.tells(Whisper) && w.oneIn(3) {
			w.reach(Whisper.String())
			return false
		}
		return chosen(to)
	})
}

// standing returns the liar's answer to a poll. own is that of its engine, which observes.
func (l *liar) standing(own agreement.Standing) agreement.Standing {
	w := l.node.w
	if !l.tells(FalseStanding) {
		return own
	}

	w.reach(FalseStanding.String())

	view := func() uint32 { return pick(w.dice, 0, own.View, own.View, own.View+1, own.View+2, math.MaxUint32) }
	return agreement.Standing{
		Voting: w.oneIn(2), Witness: w.oneIn(2), Decided: w.oneIn(8), View: view(), Prepared: view(), Locked: view(),
	}
}

// isOver reports whether the liar has to stop. One that keeps a height open goes on after the end of the faults, for
// as long as the members let it.
func (l *liar) isOver() bool {
	p := l.node.process
	if l.node.w.now < l.node.w.end {
		return false
	}
	if p == nil || !l.tells(Linger) {
		return true
	}

	s := p.status()
	return s.Leader != p.Self || s.Union == nil || s.Union.Newest() == nil || s.Union.Closed()
}

// lead proposes if the liar's engine shows that it leads the present view.
func (l *liar) lead(p *process) {
	if l.isOver() {
		l.node.stop()
		return
	}

	s := p.status()
	decided := s.Provisional || s.Phase == agreement.PhaseDecided && (s.Union == nil || s.Union.Closed())

	if s.Leader != p.Self || !s.Synced || decided || l.tells(Mute) {
		return
	}

	at := turn{s.Opening.Instance(), s.View}
	if s.Union != nil {
		at.inst = s.Union.Next()
	}

	changes, justified := l.justify(at, s.Opening.Members())
	try := attempt{at, s.Pool.Free, p.clock().Unix()}
	if l.led[at] || !justified || try == l.tried {
		return
	}

	l.tried = try
	f := &forgery{process: p, liar: l, turn: at, opening: s.Opening, union: s.Union}
	bodies := f.bodies()

	for i, b := range bodies {
		l.led[at] = true
		vote := agreement.Vote{Kind: agreement.Propose, Instance: at.inst, View: at.view, Digest: b.digest}
		l.say(&agreement.Message{Vote: vote, Body: b.bytes, Changes: changes},
			func(to *node) bool { return to.index%len(bodies) == i })
	}
}

// justify returns the round changes that a fresh proposal needs, in the order of the members.
func (l *liar) justify(at turn, members []network.Member) (changes []agreement.Vote, ok bool) {
	weight := uint32(0)
	for _, m := range members {
		if i := slices.IndexFunc(l.changes[at], func(v agreement.Vote) bool { return v.From == m.Key }); i >= 0 {
			changes, weight = append(changes, l.changes[at][i]), weight+uint32(m.Weight)
		}
	}
	return changes, at.view == 0 || network.IsQuorum(weight, members)
}

// wrongTimes are the errors of a liar's proposals. The last keeps a height open for longer than any run.
func wrongTimes() []time.Duration {
	return []time.Duration{-10 * time.Second, 6 * time.Second, 10 * time.Minute, 10 * time.Minute}
}
