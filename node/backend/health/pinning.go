package health

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/wire"
)

// pinLate is how long a service may take before the node reports a problem. Services that walk a
// long history, or have a cheap plan, take minutes.
const pinLate = 30 * time.Minute

// pinningCheck rates the remote pinning services.
func (hm *Monitor) pinningCheck(now time.Time) wire.Check {
	const name = "pinning"
	list := hm.Pinner.Status()
	if len(list) == 0 {
		return check(name, wire.Healthy, "no remote service is asked", "")
	}

	var good, bad []string
	remedy := "Batches are safe on the members; docs/runbooks/pinning.md lists what services need."
	for _, s := range list {
		switch late := !s.Waiting.IsZero() && now.Sub(s.Waiting) >= pinLate; {
		case s.Refused:
			bad = append(bad, s.Host+" rejects the token: "+s.Problem)
			remedy = "Give " + s.Host +
				" a new token (ipfs.pinning_tokens, PINATA_JWT) that may pin by CID, and restart the node."
		case late:
			bad = append(bad, fmt.Sprintf("%s is at height %d, and behind for %s: %s", s.Host, s.Height,
				now.Sub(s.Waiting).Round(time.Minute), cmp.Or(s.Problem, "it is getting the blocks")))
		default:
			good = append(good, fmt.Sprintf("%s is at height %d", s.Host, s.Height))
		}
	}

	if len(bad) > 0 {
		return check(name, wire.Degraded, strings.Join(bad, "; "), remedy)
	}
	return check(name, wire.Healthy, strings.Join(good, "; "), "")
}
