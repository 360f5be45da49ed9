package health

import (
	"fmt"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/internal/plural"
	"github.com/phantom-paradox/paradox/wire"
)

// Health is rated only when someone asks, which can be once an hour. So the watcher keeps the times itself.

// slotAge returns for how long the watcher has been at one slot.
func (hm *Monitor) slotAge() time.Duration {
	if hm.Watcher == nil {
		return 0
	}

	return hm.Watcher.SlotAge()
}

// backlogCheck returns the check of the chain, and true, if the watcher's backlog does not shrink.
func (hm *Monitor) backlogCheck() (wire.Check, bool) {
	if hm.Watcher == nil {
		return wire.Check{}, false
	}

	stalled := hm.Watcher.BacklogStalled()
	detail := fmt.Sprintf("%s that may concern the vault must still be read, and the backlog has not shrunk for %s",
		plural.Count(hm.Watcher.Backlog(), "transaction"), stalled.Round(time.Second))
	remedy := "This node sees no new events until it has read them. Add a faster endpoint to chain.rpc, or raise " +
		"chain.reads: " + hm.endpoints()

	return check("chain", wire.Degraded, detail+hm.limits(), remedy), stalled > 0
}

// wrongClusterCheck returns the check of the chain, and true, if an endpoint belongs to another cluster.
func (hm *Monitor) wrongClusterCheck() (wire.Check, bool) {
	if hm.RPC == nil || !slices.ContainsFunc(hm.RPC.Health(), func(h rpc.Health) bool { return h.WrongCluster }) {
		return wire.Check{}, false
	}

	const remedy = "It is left out, and vouches for no event. Replace it in chain.rpc by one of the network's cluster."

	return check("chain", wire.Degraded, hm.endpoints(), remedy), true
}
