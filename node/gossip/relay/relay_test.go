package relay

import (
	"testing"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

var leader = intent.Key{1}

func message(kind agreement.Kind, from byte, slice uint32) *agreement.Message {
	inst := ledger.Instance{Height: 1, Slice: slice}
	return &agreement.Message{Vote: agreement.Vote{Kind: kind, From: intent.Key{from}, Instance: inst}}
}

func TestOnlyAFirstVoteForTheLeadersOnlyProposalIsRoutine(t *testing.T) {
	type messages struct{ proposal, again, vote *agreement.Message }

	for name, change := range map[string]func(messages){
		"routine":        func(messages) {},
		"a repetition":   func(m messages) { m.vote.Attempt = 1 },
		"a later view":   func(m messages) { m.vote.View = 1 },
		"another digest": func(m messages) { m.vote.Digest[0] = 1 },
		"an early vote":  func(m messages) { m.vote.Instance.Slice = 2 },
		"a proposal":     func(m messages) { m.vote.Kind = agreement.Propose },
		"two proposals":  func(m messages) { m.again.Digest[0] = 1 },
		"not the leader": func(m messages) { m.proposal.From[0] = 3 },
		"a header": func(m messages) {
			m.proposal.Instance.Slice = 0
			m.vote.Instance.Slice = 0
		},
	} {
		m := messages{message(agreement.Propose, 1, 1), message(agreement.Propose, 3, 1), message(agreement.Commit, 2, 1)}
		change(m)

		var p Policy

		p.Observe(m.proposal, true, leader)
		p.Observe(m.again, true, leader)

		want := name == "routine"
		if got := p.Observe(m.vote, true, leader); got != want {
			t.Errorf("%s: got %t, want %t", name, got, want)
		}
	}
}

func TestNoVoteIsRoutineForAWhileAfterARepeatedOne(t *testing.T) {
	var p Policy

	repeated := message(agreement.Prepare, 2, 1)
	repeated.Attempt = 1

	p.Observe(message(agreement.Propose, 1, 1), true, leader)
	p.Observe(repeated, true, leader)

	for reviews, want := range []bool{false, false, false, true} {
		if got := p.Observe(message(agreement.Commit, 2, 1), true, leader); got != want {
			t.Errorf("after %d reviews: got %t, want %t", reviews, got, want)
		}

		p.HearsAll(leader, nil, nil)
	}
}

func TestANodeWantsRelaysWhileItMissesAMemberThatIsUp(t *testing.T) {
	var (
		p       Policy
		members []network.Member
		slice   uint32
	)

	for n := range byte(4) {
		members = append(members, network.Member{Key: intent.Key{n + 1}, Weight: 1})
	}

	for _, phase := range []struct {
		name            string
		slices          int
		direct, relayed []byte
		unlinked        byte
		want            bool
	}{
		{"no link is proven", 1, nil, nil, 0, false},
		{"all are heard", 1, []byte{2, 3}, nil, 0, true},
		{"a link ends", 1, []byte{2}, nil, 3, false},
		{"it has just returned", 1, []byte{2, 3}, nil, 0, false},
		{"it has lasted", calmReviews, []byte{2, 3}, nil, 0, true},
		{"a link carries nothing", maxUnheard + 1, []byte{2}, nil, 0, false},
		{"relays bring that member", 2 * downAfter, []byte{2}, []byte{3}, 0, false},
		{"it is down", downAfter, []byte{2}, nil, 3, true},
		{"the quorum is late", 2, nil, nil, 3, false},
		{"the rest is no quorum", 2 * downAfter, nil, nil, 3, false},
	} {
		var got bool

		for range phase.slices {
			slice++
			p.Observe(message(agreement.Propose, 1, slice), true, leader)

			for direct, authors := range map[bool][]byte{true: append(phase.direct, 1, 4), false: phase.relayed} {
				for _, from := range authors {
					p.Observe(message(agreement.Commit, from, slice), direct, leader)
				}
			}

			got = p.HearsAll(intent.Key{4}, members, func(k intent.Key) bool { return k[0] != phase.unlinked })
		}

		if got != phase.want {
			t.Errorf("%s: got %t, want %t", phase.name, got, phase.want)
		}
	}
}

// Member 3 always prepares, and member 2 decides before it commits.
func TestANodeWantsRelaysAfterAWithheldCommit(t *testing.T) {
	var members []network.Member
	for n := range byte(4) {
		members = append(members, network.Member{Key: intent.Key{n + 1}, Weight: 1})
	}

	const withheldAt = 10

	wants := map[uint32]bool{withheldAt: true, withheldAt + 2: false, waryReviews: false, 2 * waryReviews: true}

	var p Policy

	for slice := uint32(1); slice <= 2*waryReviews; slice++ {
		if slice != withheldAt {
			p.Observe(message(agreement.Commit, 3, slice), true, leader) // It overtakes the proposal.
		}

		p.Observe(message(agreement.Propose, 1, slice), true, leader)
		p.Observe(message(agreement.Prepare, 2, slice), true, leader)
		p.Observe(message(agreement.Prepare, 3, slice), true, leader)
		p.Observe(message(agreement.Commit, 1, slice), true, leader)
		p.Observe(message(agreement.Commit, 4, slice), true, leader)

		got := p.HearsAll(intent.Key{4}, members, func(intent.Key) bool { return true })
		if want, ok := wants[slice]; ok && got != want {
			t.Errorf("after slice %d: got %t, want %t", slice, got, want)
		}
	}
}
