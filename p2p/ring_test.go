package p2p

import (
	"fmt"
	"slices"
	"testing"

	"github.com/libp2p/go-libp2p/core/peer"
)

// isDirect asks the library, which protects the connections of its direct peers.
func isDirect(h *Host, p peer.ID) bool { return h.host.ConnManager().IsProtected(p, "pubsub:<direct>") }

func TestDirectPeersFollowTheRing(t *testing.T) {
	h := newHost(t, "self", nil)
	self, a, b, c := h.ID(), testID(t, "a"), testID(t, "b"), testID(t, "c")

	for _, step := range []struct{ ring, want []peer.ID }{
		{[]peer.ID{self, a, b, c}, []peer.ID{a, c}},
		{[]peer.ID{a, self, b, c}, []peer.ID{a, b}},
		{[]peer.ID{b, a, c, self}, []peer.ID{b, c}},
		{[]peer.ID{a, b, c}, nil},
		{[]peer.ID{a, self}, []peer.ID{a}},
		{[]peer.ID{self}, nil},
	} {
		h.SetRing(step.ring...)
		got := slices.DeleteFunc([]peer.ID{self, a, b, c}, func(p peer.ID) bool { return !isDirect(h, p) })
		if !slices.Equal(got, step.want) {
			t.Errorf("ring %v: got direct peers %v, want %v", step.ring, got, step.want)
		}
	}
}

func TestANeighbourWithABadScoreIsNotDirect(t *testing.T) {
	t.Parallel()

	ctx := testContext(t)
	h, bad := newHost(t, "a", nil), newHost(t, "b", nil)
	h.SetRing(h.ID(), bad.ID())
	connect(t, ctx, h, bad)
	to, from := join(t, h, TopicConfig{Validate: verdicts, Inline: true}), join(t, bad, TopicConfig{})
	until(t, ctx, from, to, "good")
	if !isDirect(h, bad.ID()) {
		t.Fatal("got an ordinary peer, want a direct one before its first bad message")
	}

	for i := range 25 {
		check(t, from.Publish(ctx, fmt.Append(nil, "r", i)))
	}
	eventually(t, "the neighbour is no longer direct", func() bool { return !isDirect(h, bad.ID()) })
	h.SetRing(bad.ID(), h.ID())
	if isDirect(h, bad.ID()) {
		t.Error("after a change of the ring: got a direct peer, want its score to count still")
	}
}

// A node that has not seen a change of members yet does not treat its neighbour as direct.
func TestAOneSidedDirectPeerForwardsBothWays(t *testing.T) {
	t.Parallel()

	ctx := testContext(t)
	var hosts []*Host
	var topics []*Topic
	for i := range 4 {
		h := newHost(t, fmt.Sprint("n", i), nil)
		hosts, topics = append(hosts, h), append(topics, join(t, h, TopicConfig{}))
	}
	chain(hosts)
	hosts[1].SetRing(hosts[1].ID(), hosts[2].ID())
	for i := range 3 {
		connect(t, ctx, hosts[i], hosts[i+1])
	}

	until(t, ctx, topics[0], topics[3], "there")
	until(t, ctx, topics[3], topics[0], "back")
}
