package health

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/plural"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/wire"
)

// upgradePage is the page that remedies refer to.
const upgradePage = "docs/upgrade.md"

// A speaker is a member whose protocol versions this node has learned.
type speaker struct {
	name   string
	key    intent.Key
	agent  string
	speaks p2p.Versions
	apart  bool // it shares no version with this node, which refuses it
}

func (s speaker) String() string { return fmt.Sprintf("%s speaks %s (%s)", s.name, s.speaks, s.agent) }

// speakers returns the members whose versions this node knows: itself if it is one, the connected ones, and those that it refuses for their versions.
// They are in the committee's order.
func (hm *Monitor) speakers(committee []network.Member) []speaker {
	known := map[intent.Key]speaker{hm.Self: {agent: "paradox/" + hm.Version, speaks: hm.Host.Versions()}}
	for _, p := range hm.Host.Peers() {
		if p.Version != 0 {
			known[membership.PeerKey(p.ID)] = speaker{agent: p.Agent, speaks: p.Speaks}
		}
	}
	for _, p := range hm.Host.Incompatible() {
		known[membership.PeerKey(p.ID)] = speaker{agent: p.Agent, speaks: p.Versions, apart: true}
	}

	var out []speaker
	for _, m := range committee {
		if s, ok := known[m.Key]; ok {
			s.name, s.key = m.Name, m.Key
			out = append(out, s)
		}
	}
	return out
}

// versionsCheck checks which protocol versions the members speak. It alarms if those that share none with this node are so many that the others
// are no quorum, and warns if there are any, or if this node will be left out once the members drop their oldest version.
func versionsCheck(committee []network.Member, all []speaker, self intent.Key, own p2p.Versions) wire.Check {
	const name = "versions"
	var apart, ahead, behind []speaker
	for _, s := range all {
		switch {
		case s.apart:
			apart = append(apart, s)
		case s.speaks.Max > own.Max:
			ahead = append(ahead, s)
		case s.speaks.Max < own.Max:
			behind = append(behind, s)
		}
	}

	this := "this node speaks protocol " + own.String()
	switch {
	case len(apart) > 0 && !decidesWithout(committee, membersOf(committee, apart)):
		return check(name, wire.Unhealthy,
			fmt.Sprintf("%s of %d cannot be reached because of their versions, and the others form no quorum: %s; %s",
				plural.Count(len(apart), "member"), len(committee), list(apart), this), remedyApart(apart, own))
	case len(apart) > 0:
		return check(name, wire.Degraded, fmt.Sprintf("%s of %d cannot be reached because of their versions: %s; %s",
			plural.Count(len(apart), "member"), len(committee), list(apart), this), remedyApart(apart, own))
	case len(ahead) > 0:
		return check(name, wire.Degraded, fmt.Sprintf("%s; %s", list(ahead), this),
			fmt.Sprintf("Upgrade this node: it is left out when the members stop speaking version %d (%s).", own.Max, upgradePage))
	case len(behind) > 0:
		return check(name, wire.Healthy,
			fmt.Sprintf("%s; not yet all members speak version %d: %s", this, own.Max, list(behind)), "")
	}

	seen := len(slices.DeleteFunc(slices.Clone(all), func(s speaker) bool { return s.key == self }))
	return check(name, wire.Healthy, fmt.Sprintf("%s, like %s", this, plural.Count(seen, "other member")), "")
}

// remedyApart names who has to upgrade: this node, or those that it cannot reach.
func remedyApart(apart []speaker, own p2p.Versions) string {
	var steps []string
	if newer := slices.MaxFunc(apart, func(a, b speaker) int { return cmp.Compare(a.speaks.Min, b.speaks.Min) }); newer.speaks.Min > own.Max {
		steps = append(steps, fmt.Sprintf("Upgrade this node to a release that speaks version %d.", newer.speaks.Min))
	}
	if older := slices.MinFunc(apart, func(a, b speaker) int { return cmp.Compare(a.speaks.Max, b.speaks.Max) }); older.speaks.Max < own.Min {
		steps = append(steps, fmt.Sprintf("The members that speak up to version %d must upgrade; until they have, run a release here that speaks version %d too.", older.speaks.Max, older.speaks.Max))
	}
	return strings.Join(append(steps, "See "+upgradePage+"."), " ")
}

func membersOf(committee []network.Member, all []speaker) []network.Member {
	return slices.DeleteFunc(slices.Clone(committee), func(m network.Member) bool {
		return !slices.ContainsFunc(all, func(s speaker) bool { return s.key == m.Key })
	})
}

func list(all []speaker) string {
	words := make([]string, 0, len(all))
	for _, s := range all {
		words = append(words, s.String())
	}
	return strings.Join(words, ", ")
}

// MemberVersions counts the members by the newest protocol version that they speak: the same as this
// node's, a later or an earlier one, or none in common.
func (hm *Monitor) MemberVersions() map[string]int {
	own, counts := hm.Host.Versions(), map[string]int{"same": 0, "later": 0, "earlier": 0, "none": 0}
	for _, m := range hm.speakers(hm.Members()) {
		switch {
		case m.apart:
			counts["none"]++
		case m.speaks.Max > own.Max:
			counts["later"]++
		case m.speaks.Max < own.Max:
			counts["earlier"]++
		default:
			counts["same"]++
		}
	}
	return counts
}
