package p2p

import (
	"net/netip"
	"strconv"
	"testing"

	"github.com/libp2p/go-libp2p/core/peer"
)

func noMember(peer.ID) bool { return false }

func TestKeysThatFillTheTableOfRatesSilenceNoMember(t *testing.T) {
	const burst = 10

	h := newHost(t, "a", func(c *Config) { c.Limits = Limits{PeerMessages: 0.001, Burst: 1000 * burst} })
	member := newHost(t, "member", nil).ID()
	h.StayConnected(member)

	for n := range maxTokenBuckets + 1 {
		h.rates.allow(peer.ID(strconv.Itoa(n)), netip.Addr{}, 1, burst)
	}

	got := [2]bool{h.rates.allow("stranger", netip.Addr{}, 1, 1), h.rates.allow(member, netip.Addr{}, 1, 1)}
	if want := [2]bool{false, true}; got != want {
		t.Errorf("a further stranger and a member are heard: got %v, want %v", got, want)
	}
}
