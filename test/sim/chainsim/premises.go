package chainsim

import (
	"slices"
	"time"
)

// An invariant shows nothing in a run that never comes near breaking it. These keys of Result.Reached count the runs
// that do.
const (
	FalseAccount    = "forged account that a watcher has read"
	ReturningForger = "forger that returns from another cluster"
	FalseMoment     = "false slot or time that a watcher has read"
	SettledAgainst  = "heights that settled although an endpoint keeps transactions"
	FollowedAgainst = "vault that was followed although an endpoint does not show it"
	QuickAndStuck   = "vault that was followed through a slow endpoint, beside a quick one that is stuck"
	HalfOfQuota     = "settler that has used half of its quota"
	HalfOfAllowance = "settler that has used half of its allowance"
	ManyPolls       = "watcher at half of its highest rate"
)

// LeastPercent is the share of the seeds in which each premise must hold.
const LeastPercent = 2

// Premises returns those keys.
func Premises() []string {
	return []string{
		FalseAccount, ReturningForger, FalseMoment, SettledAgainst, FollowedAgainst, QuickAndStuck,
		HalfOfQuota, HalfOfAllowance, ManyPolls,
	}
}

// countOdds counts what stood in the way of a node that has finished its work.
func (n *node) countOdds() {
	for _, e := range n.endpoints {
		isFarSlower := func(other *Endpoint) bool { return other.latency > e.latency+time.Second/2 }

		if e.fault.hoards() && len(n.w.concluded) > 0 {
			n.w.Reach(SettledAgainst)
		}

		if e.fault.spoilsAccount() && n.canFollow() {
			n.w.Reach(FollowedAgainst)
		}

		if e.fault == Stands && n.canFollow() && slices.ContainsFunc(n.endpoints, isFarSlower) {
			n.w.Reach(QuickAndStuck)
		}
	}
}
