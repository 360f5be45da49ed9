package health

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/plural"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/wire"
)

// places returns the networks of addresses in which this node sees members: the connected ones, and itself. Members at unknown places are left out.
func (hm *Monitor) places() map[intent.Key]netip.Prefix {
	out := map[intent.Key]netip.Prefix{}
	for _, p := range hm.Host.Peers() {
		if site, ok := p2p.PublicNetwork(p.Addr); ok {
			out[membership.PeerKey(p.ID)] = site
		}
	}
	for _, address := range slices.Concat(hm.Settings.P2P.Announce, hm.Host.Reachability().Confirmed) {
		if site, ok := p2p.PublicNetwork(address); ok {
			out[hm.Self] = site
		}
	}
	return out
}

// spreadCheck warns of a committee that stops when one provider fails: several members have addresses in one network, and without them the others are
// no quorum, although each of them alone could be missed. All members in one network are such a case too, however small the committee.
func spreadCheck(committee []network.Member, places map[intent.Key]netip.Prefix) wire.Check {
	const name = "spread"
	const remedy = "Move members to other providers, or admit members that run elsewhere: if this provider fails or takes its machines back, nothing is decided until they are up again."
	together, seen := map[netip.Prefix][]network.Member{}, 0
	for _, m := range committee {
		if site, known := places[m.Key]; known {
			together[site] = append(together[site], m)
			seen++
		}
	}

	for site, group := range together {
		switch {
		case len(group) < 2:
			continue
		case len(group) == len(committee):
			return check(name, wire.Degraded, fmt.Sprintf("all %d members sit in one network of addresses, %s, which is "+
				"probably one provider's", len(group), site), remedy)
		case !decidesWithout(committee, group) && !slices.ContainsFunc(group, func(m network.Member) bool { return !decidesWithout(committee, []network.Member{m}) }):
			return check(name, wire.Degraded, fmt.Sprintf("%s of %d sit in one network of addresses, %s, which is probably "+
				"one provider's, and the others form no quorum without them: %s",
				plural.Count(len(group), "member"), len(committee), site, strings.Join(names(group), ", ")), remedy)
		}
	}
	return check(name, wire.Healthy, fmt.Sprintf("%s of %d seen in %s of addresses", plural.Count(seen, "member"),
		len(committee), plural.Count(len(together), "network")), "")
}

// decidesWithout reports whether the committee has a quorum without some of its members.
func decidesWithout(committee, absent []network.Member) bool {
	weight := uint32(0)
	for _, m := range committee {
		if network.IndexOf(absent, m.Key) < 0 {
			weight += uint32(m.Weight)
		}
	}
	return network.IsQuorum(weight, committee)
}

func names(members []network.Member) []string {
	out := make([]string, 0, len(members))
	for _, m := range members {
		out = append(out, m.Name)
	}
	return out
}
