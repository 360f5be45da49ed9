package health

import (
	"fmt"

	"github.com/phantom-paradox/paradox/wire"
)

// earlierRemedy names the way back for a network in which no node has the events.
const earlierRemedy = "Close no other node yet: it may be the last that has these events, which receipts " +
	"need. Exports and pins do not have them. " +
	"If no peer has them, start a fresh node with history.archive = true and, in chain.rpc, endpoints that " +
	"have all history. It reads them from Solana and passes them on; docs/runbooks/degraded.md has the steps."

// earlierChecks shows how far a new node has fetched the vault's earlier events. There is no such check afterwards.
// The node follows the network without them, but the network loses them with the last node that has them.
func (hm *Monitor) earlierChecks() []wire.Check {
	if hm.Watcher == nil {
		return nil
	}

	// The progress is still zero between a start and the end of the first poll.
	p := hm.Watcher.Earlier()

	total := hm.Watcher.LogStart()
	if total == 0 {
		return nil
	}

	detail := fmt.Sprintf("fetching the vault's %d earlier events: %d %% are checked and %d %% stored; "+
		"histories wait for all", total, 100*p.Checked/total, 100*p.Stored/total)
	if p.Err != nil {
		detail += "; the last attempt failed: " + p.Err.Error()
	}

	return []wire.Check{check("events", wire.Degraded, detail, earlierRemedy)}
}
