package health

import (
	"fmt"
	"strings"

	"github.com/phantom-paradox/paradox/internal/plural"
	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/wire"
)

// directRemedy tells the operator how to allow direct connections to a node.
const directRemedy = "Let the ports of p2p.listen through, TCP and UDP: allow them in the firewall, and forward them at the router to this machine (or turn on its UPnP). " +
	"If they have other numbers outside, set p2p.announce."

// reachabilityCheck reports how others can connect to this node. A node that only dials works, but two of them cannot hear each other directly, so a
// member should be reachable.
func reachabilityCheck(r p2p.Reachability, member bool) wire.Check {
	const name = "reachability"
	status, remedy := wire.Healthy, "A node without a vote works like this, but serves fewer peers. "+directRemedy
	if member {
		status, remedy = wire.Degraded, directRemedy
	}

	switch r.Reach {
	case p2p.ReachLocal:
		return check(name, wire.Healthy, "not on the internet: p2p.public is off", "")
	case p2p.ReachDirect:
		return check(name, wire.Healthy, "direct"+addressesText(r), "")
	case p2p.ReachRelayed:
		return check(name, status, "only through relays, whose connections carry no gossip: this node hears the peers that it dials itself, and no others"+addressesText(r), remedy)
	case p2p.ReachNone:
		return check(name, status, "no peer can connect to this node: it hears the peers that it dials itself, and no others"+addressesText(r), remedy)
	case p2p.ReachUnknown:
	}
	return check(name, wire.Healthy, "no peer has confirmed an address of this node yet"+addressesText(r), "")
}

// addressesText names the first confirmed address, and counts those of each other kind.
func addressesText(r p2p.Reachability) string {
	var text string
	if len(r.Confirmed) > 0 {
		text += "; peers could dial " + r.Confirmed[0]
	}

	var words []string
	for _, g := range []struct {
		what string
		list []string
	}{{"that peers could not dial", r.Refuted}, {"through relays", r.Relayed}, {"forwarded by the router", r.Mapped}} {
		if n := len(g.list); n > 0 {
			words = append(words, fmt.Sprintf("%d %s", n, g.what))
		}
	}
	if len(words) > 0 {
		text += "; addresses: " + strings.Join(words, ", ")
	}

	if n := r.Punched + r.Unpunched; n > 0 {
		text += fmt.Sprintf("; %d of %s became direct by hole punching", r.Punched, plural.Count(n, "relayed connection"))
	}
	return text
}
