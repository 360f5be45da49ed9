package health

import (
	"slices"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/wire"
)

// Gossip passes votes on, so a member can take part without links to a quorum. Only a decision shows whether the
// members without a link are down, or are heard through others.

// lastVotes is how long after the loss of a link a height can still be decided with votes that came over it.
const lastVotes = 2 * time.Second

// decisions follows whether the committee has decided a height with the links that this node has now.
type decisions struct {
	weight uint32    // weight is that of the linked members at the last poll.
	lost   time.Time // lost is when that weight last fell.
	height uint64    // height is the newest decided one at the last poll.
	live   bool      // live is set once the node has caught up, so that further heights are new.
	seen   bool
}

// poll reports whether a height was decided since the node started or last lost a link.
func (d *decisions) poll(s *consensus.Status, weight uint32, now time.Time) bool {
	height := s.Height
	if s.Provisional {
		height = s.RoundHeight
	}

	switch {
	case weight < d.weight:
		d.lost = now
		d.seen = false
	case d.live && height > d.height && now.Sub(d.lost) >= lastVotes:
		d.seen = true
	}

	d.weight = weight
	d.height = height
	d.live = d.live || s.Synced

	return d.seen
}

// PollLinks notes the links and the decided height. It is cheap, and is called every second.
func (hm *Monitor) PollLinks() {
	hm.mu.Lock()
	defer hm.mu.Unlock()

	hm.isDeciding(hm.Engine.Status(), hm.Clock())
}

// isDeciding reports whether heights are decided with the present links. The caller holds hm.mu.
func (hm *Monitor) isDeciding(s *consensus.Status, now time.Time) bool {
	var weight uint32

	committee := hm.Members()
	for _, p := range hm.Host.Nodes() {
		if i := network.IndexOf(committee, membership.PeerKey(p.ID)); i >= 0 {
			weight += uint32(committee[i].Weight)
		}
	}

	return hm.decisions.poll(s, weight, now)
}

// fewLinksCheck rates a member whose links form no quorum.
func (hm *Monitor) fewLinksCheck(detail string, peers []p2p.PeerInfo, deciding bool) wire.Check {
	const name = "peers"

	detail += "; there is no link to " + strings.Join(hm.unlinked(hm.Members(), peers), ", ")

	if deciding {
		return check(name, wire.Degraded, "heights are decided, but only while other nodes pass on the votes: "+detail,
			"Open this node's port for peers, or have those members open theirs; "+hm.DialSummary())
	}

	return check(name, wire.Unhealthy, "the linked members form no quorum, and no height has been decided since: "+detail,
		"Wait for the other members, or dial them by p2p.bootstrap; "+hm.DialSummary())
}

// observerLinksCheck rates an observer whose links form no quorum. It is never unhealthy, because the observer still
// serves what has settled, and a restart brings no member back.
func (hm *Monitor) observerLinksCheck(detail string, peers []p2p.PeerInfo) wire.Check {
	return check("peers", wire.Degraded, "the linked members form no quorum, so the network may have stopped: "+detail+
		"; there is no link to "+strings.Join(hm.unlinked(hm.Members(), peers), ", "),
		"Look at a member's health. If heights are decided, name those members in p2p.bootstrap; "+hm.DialSummary())
}

// unlinked returns the names of the other members that are not among the peers.
func (hm *Monitor) unlinked(committee []network.Member, peers []p2p.PeerInfo) (names []string) {
	for _, m := range committee {
		linked := slices.ContainsFunc(peers, func(p p2p.PeerInfo) bool { return membership.PeerKey(p.ID) == m.Key })
		if !linked && m.Key != hm.Self {
			names = append(names, m.Name)
		}
	}

	return names
}
