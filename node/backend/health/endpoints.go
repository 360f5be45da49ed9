package health

import (
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/wire"
)

// endpointChecks warns a member whose view of a vault with real money rests on one party. Such a node has become a
// member since its start, and will not start again. Other nodes have no such check.
func endpointChecks(c *config.Config, f *network.File, member bool) []wire.Check {
	risk := c.EndpointRisk(f)
	if risk == nil || !member {
		return nil
	}
	return []wire.Check{check("endpoints", wire.Degraded, risk.Field+" "+risk.Problem, risk.Remedy)}
}
