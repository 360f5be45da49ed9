package health

import (
	"errors"
	"time"

	"github.com/phantom-paradox/paradox/internal/timetext"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/monitor/clock"
	"github.com/phantom-paradox/paradox/wire"
)

// networkTime returns the least time of the next header, in unix seconds, less the window by which it may be ahead.
func networkTime(s *consensus.Status, p *network.Params) int64 {
	if s.State == nil {
		return 0
	}

	at := s.State.Time()
	if s.Union != nil && len(s.Union.Intents()) > 0 {
		at = s.Union.Time()
	}

	if p.Slice != 0 {
		at -= p.MaxWait / 1000
	}

	return at
}

// timeCheck reports a network whose time is ahead, or else the doubt about this node's clock. ok is false if there
// is neither. networkAt and clusterAt are unix seconds, and clusterAt is 0 before Solana's clock is read.
func timeCheck(networkAt, clusterAt int64, now time.Time, doubt error) (c wire.Check, ok bool) {
	const (
		name    = "clock"
		runbook = "; see docs/runbooks/clock-drift.md."
	)

	switch ahead := time.Duration(networkAt-max(now.Unix(), clusterAt)) * time.Second; {
	case clusterAt == 0:
		return c, false // the check chain reports that
	case ahead > clock.MaxLead:
		return check(name, wire.Unhealthy,
			"the network's time is "+timetext.Duration(ahead)+" ahead of this node's clock and of Solana's: until "+
				timetext.Moment(networkAt)+", intents that expire before then cannot settle",
			"A header's time cannot be taken back. Correct the members' clocks, and wait or withdraw"+runbook), true
	case errors.Is(doubt, clock.ErrJumped):
		return check(name, wire.Degraded, doubt.Error()+"; the node keeps the time that it had before",
			"Correct the machine's clock. If it is right, name a time server in clock.ntp, or restart"+runbook), true
	case doubt != nil:
		return check(name, wire.Degraded, doubt.Error()+"; the node proposes and prepares nothing new",
			"Correct the machine's clock. If it is right, name a time server in clock.ntp, or pay"+runbook), true
	}

	return c, false
}
