package health

import (
	"slices"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/hosted"
	"github.com/phantom-paradox/paradox/wire"
)

// chainRemedy returns the usual remedy for a chain that cannot be read, unless only a testnet's host serves it.
func (hm *Monitor) chainRemedy(usual string) string {
	if hosted.Host(hm.File) == "" || len(hm.Settings.Chain.RPC) > 0 {
		return usual
	}

	return "If this lasts, the " + hosted.Silence(hm.File) + "."
}

// withAdmission adds to the check of the rounds that a testnet's committee has a stand-in, which may not be running.
func withAdmission(c wire.Check, f *network.File, committee []network.Member) wire.Check {
	standsIn := func(m network.Member) bool { return m.Name == hosted.StandIn }
	if !slices.ContainsFunc(committee, standsIn) || !hosted.OnModel(f) {
		return c
	}

	if c.Status == wire.Healthy {
		c.Status = wire.Degraded
	}

	c.Detail += "; the admission of a member is not finished"
	c.Remedy = "If `paradox testnet admit` was interrupted, the host must run it again with the same key. " +
		"The testnet may stand still until then."

	return c
}
