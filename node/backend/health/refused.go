package health

import (
	"fmt"
	"strings"

	"github.com/phantom-paradox/paradox/wire"
)

// withRefusedMethods adds to the check of the chain the methods that all endpoints keep refusing.
func (hm *Monitor) withRefusedMethods(c wire.Check) wire.Check {
	if hm.RPC == nil {
		return c
	}

	var needed []string

	for _, r := range hm.RPC.RefusedMethods() {
		c.Detail += fmt.Sprintf("; every RPC endpoint keeps refusing %s (%.200s)", r.Method, r.Reason)

		if isNeeded(r.Method) {
			needed = append(needed, r.Method)
		}
	}

	if len(needed) == 0 {
		return c
	}

	if c.Status == wire.Healthy {
		c.Status = wire.Degraded
	}

	remedy := "Add an endpoint that serves " + strings.Join(needed, ", ") + " to chain.rpc, or upgrade Paradox. "
	c.Remedy = strings.TrimSpace(remedy + c.Remedy)

	return c
}

// isNeeded reports whether a node needs a method to follow the vault or to settle. Plans often leave others out.
func isNeeded(method string) bool {
	switch method {
	case "getMultipleAccounts", "getSignaturesForAddress", "getTransaction",
		"getLatestBlockhash", "getBlockHeight", "getSignatureStatuses", "sendTransaction":
		return true
	default:
		return false
	}
}
