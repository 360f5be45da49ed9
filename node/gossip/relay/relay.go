// Package relay decides which votes of a slice a node need not pass on, and whether the node itself depends on others
// passing them on (docs/decisions/0055-relay-as-a-fallback.md).
//
// A member sends each vote to all its neighbours, so in a connected committee every relayed copy is a duplicate. A node
// keeps a vote to itself only if the vote is routine, and every neighbour has announced that it hears all members.
package relay

import (
	"slices"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

const (
	// ReviewEvery is how often a node calls [Policy.HearsAll] and looks at its neighbours' announcements.
	ReviewEvery = 500 * time.Millisecond
	// calmReviews is how many reviews a node waits before it repeats an announcement that it has withdrawn. Each change
	// is a message to every peer.
	calmReviews = 10
	// waryReviews is that wait after a slice has ended without the commits of a quorum: ten minutes. A member that is
	// heard, but sends its commits only to others, could otherwise delay every slice.
	waryReviews = 1200
	// stallReviews is for how many reviews no vote is routine after a repeated one. A neighbour takes two to withdraw its
	// announcement, and the node a third to see that.
	stallReviews = 3

	// maxUnheard is how many slices may pass without a direct message of a member. A slow member skips a few.
	maxUnheard = 4
	// downAfter is after how many slices without any message a member counts as down. Votes are relayed during most of
	// them, and those for headers always, so a member that is only out of reach is heard.
	downAfter = 64
	// keptProposals bounds the slices whose votes can be routine. It covers three reviews at the fastest pace.
	keptProposals = 32
)

// A Policy follows the valid round messages that one node sends and receives. The zero value is ready for use, and it
// is safe for concurrent use.
type Policy struct {
	mu sync.Mutex
	// proposals are those of the latest slices, and count is the number of all so far.
	proposals []proposal
	count     uint64
	contacts  map[intent.Key]contact
	// reviewed is the count at the last review.
	reviewed uint64
	// stall is the number of reviews that must pass before votes are routine again.
	stall int

	// announced is the last result of HearsAll, and pause is the number of its calls that must still return false.
	announced bool
	pause     int
}

// A proposal is the first leader's proposal of a slice.
type proposal struct {
	instance ledger.Instance
	digest   intent.Hash
	// disputed is true once the node has seen another proposal of the slice.
	disputed bool
	// number is the count of slices with this one, and committed has the members whose commits the node has seen.
	number    uint64
	committed map[intent.Key]bool
	// unrelayed is true if the node's announcement stood when the slice began.
	unrelayed bool
}

// A contact is what a node has heard of a member.
type contact struct {
	// heard is the count of slices at its last message, and heardDirectly at the last that came from the member itself.
	heard, heardDirectly uint64
	// lastCommit is kept because a commit can overtake its proposal.
	lastCommit agreement.Vote
}

// Observe notes a message, and reports whether it is routine: a first prepare or commit for the only known proposal of
// a slice. So of two votes that contradict each other, one is relayed, or else two proposals are. direct is true if the
// author has delivered the message, and leader leads the node's current view.
func (p *Policy) Observe(m *agreement.Message, direct bool, leader intent.Key) (routine bool) {
	p.mu.Lock()
	defer p.mu.Unlock()

	if m.Kind == agreement.Decided {
		return false
	}

	p.hear(&m.Vote, direct)

	if m.Instance.Slice == 0 || m.View != 0 {
		return false
	}

	known := p.proposalOf(m.Instance)
	if known == nil {
		if m.Kind == agreement.Propose && m.From == leader {
			p.addProposal(m)
		}

		return false
	}

	if m.Kind == agreement.Propose && m.Digest != known.digest {
		known.disputed = true
	}

	isVote := m.Kind == agreement.Prepare || m.Kind == agreement.Commit
	if isVote && m.Attempt > 0 {
		p.stall = stallReviews
	}

	return isVote && p.stall == 0 && m.Digest == known.digest && !known.disputed
}

// hear updates the contact with the author of a vote, if that is a member.
func (p *Policy) hear(v *agreement.Vote, direct bool) {
	c, isMember := p.contacts[v.From]
	if !isMember {
		return
	}

	c.heard = p.count
	if direct {
		c.heardDirectly = p.count
	}

	if v.Kind == agreement.Commit {
		c.lastCommit = *v
		p.countCommit(v)
	}

	p.contacts[v.From] = c
}

// countCommit counts a commit of the first view for a known proposal.
func (p *Policy) countCommit(v *agreement.Vote) {
	if known := p.proposalOf(v.Instance); known != nil && v.View == 0 && v.Digest == known.digest {
		known.committed[v.From] = true
	}
}

// proposalOf returns the proposal of a slice, or nil.
func (p *Policy) proposalOf(inst ledger.Instance) *proposal {
	if k := slices.IndexFunc(p.proposals, func(x proposal) bool { return x.instance == inst }); k >= 0 {
		return &p.proposals[k]
	}

	return nil
}

func (p *Policy) addProposal(m *agreement.Message) {
	if len(p.proposals) == keptProposals {
		p.proposals = p.proposals[1:]
	}

	p.count++
	p.proposals = append(p.proposals, proposal{
		instance: m.Instance, digest: m.Digest, number: p.count, committed: map[intent.Key]bool{}, unrelayed: p.announced,
	})

	for _, c := range p.contacts {
		p.countCommit(&c.lastCommit)
	}
}

// Unrelayed reports whether neighbours may spare the node the copies of votes. They learn of a withdrawal with a delay.
func (p *Policy) Unrelayed() bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	return p.announced || p.pause > 0
}

// HearsAll reports whether the node may announce that it needs no relayed votes: it hears a quorum directly, and every
// other member that is not down. linked reports whether a member is a neighbour.
func (p *Policy) HearsAll(self intent.Key, members []network.Member, linked func(intent.Key) bool) bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	if p.lacksCommits(members) {
		p.pause = waryReviews
	}

	hearsAll := p.review(self, members, linked)

	p.stall = max(0, p.stall-1)

	p.pause = max(0, p.pause-1)
	if p.announced && !hearsAll {
		p.pause = max(p.pause, calmReviews)
	}

	p.announced = hearsAll && p.pause == 0

	return p.announced
}

// lacksCommits reports whether a slice without relays was over by the last review, and the node has still not seen the
// commits of a quorum.
func (p *Policy) lacksCommits(members []network.Member) bool {
	return slices.ContainsFunc(p.proposals, func(x proposal) bool {
		var weight uint32

		for _, m := range members {
			if x.committed[m.Key] {
				weight += uint32(m.Weight)
			}
		}

		return x.unrelayed && x.number < p.reviewed && !network.IsQuorum(weight, members)
	})
}

// review is HearsAll without its pause. It keeps only the contacts of the members. A link counts once it has brought a
// message, and towards the quorum only if it has kept up with the slices until the review before.
func (p *Policy) review(self intent.Key, members []network.Member, linked func(intent.Key) bool) bool {
	var (
		weight uint32
		misses bool
	)

	next := make(map[intent.Key]contact, len(members))

	for _, m := range members {
		c := p.contacts[m.Key]
		if !linked(m.Key) {
			c.heardDirectly = 0
		}

		next[m.Key] = c
		isDirect := c.heardDirectly > 0 && p.count-c.heardDirectly <= maxUnheard

		switch {
		case m.Key == self || (isDirect && c.heardDirectly >= p.reviewed):
			weight += uint32(m.Weight)
		case !isDirect && p.count-c.heard < downAfter:
			misses = true
		}
	}

	p.contacts = next
	p.reviewed = p.count

	return !misses && network.IsQuorum(weight, members)
}
