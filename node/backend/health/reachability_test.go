package health

import (
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/wire"
)

// TestReachabilityIsExplained: a node that others cannot dial is told what to do; only a member is degraded by it.
func TestReachabilityIsExplained(t *testing.T) {
	one := []string{"/ip4/203.0.113.7/tcp/4001/p2p/x"}
	for name, c := range map[string]struct {
		reach  p2p.Reachability
		member bool
		want   wire.HealthState
		says   string
	}{
		"local": {p2p.Reachability{Reach: p2p.ReachLocal}, true, wire.Healthy, "p2p.public is off"},
		"unknown": {p2p.Reachability{Reach: p2p.ReachUnknown, Mapped: one}, true, wire.Healthy,
			"no peer has confirmed an address of this node yet; addresses: 1 forwarded by the router"},
		"direct": {p2p.Reachability{Reach: p2p.ReachDirect, Confirmed: one}, true, wire.Healthy, one[0]},
		"a relayed member": {p2p.Reachability{Reach: p2p.ReachRelayed, Relayed: one, Punched: 2, Unpunched: 1}, true,
			wire.Degraded, "carry no gossip"},
		"hole punching": {p2p.Reachability{Reach: p2p.ReachRelayed, Punched: 2, Unpunched: 1}, true, wire.Degraded,
			"2 of 3 relayed connections became direct"},
		"a relayed observer": {p2p.Reachability{Reach: p2p.ReachRelayed}, false, wire.Healthy, "carry no gossip"},
		"a hidden member": {p2p.Reachability{Reach: p2p.ReachNone, Refuted: one}, true, wire.Degraded,
			"1 that peers could not dial"},
	} {

		got := reachabilityCheck(c.reach, c.member)
		if got.Status != c.want || !strings.Contains(got.Detail, c.says) {
			t.Errorf("%s: got %+v, want %s and %q in it", name, got, c.want, c.says)
		}
		if hidden := c.reach.Reach == p2p.ReachRelayed ||
			c.reach.Reach == p2p.ReachNone; hidden != strings.Contains(got.Remedy, "p2p.announce") {
			t.Errorf("%s: got remedy %q, want one that names p2p.announce, and only where no peer can dial the node", name,
				got.Remedy)
		}
	}
}
