package health

import (
	"errors"
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/internal/plural"
	"github.com/phantom-paradox/paradox/internal/timetext"
	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/wire"
)

// voidRecent is how long a void degrades the node's health: an operator who looks once a day sees it.
const voidRecent = 24 * time.Hour

// windowChecks rates the confirmations. A network without a window has no such checks.
func (hm *Monitor) windowChecks(s *consensus.Status, now time.Time) []wire.Check {
	if hm.File.Params.Slice == 0 {
		return nil
	}
	latest, err := hm.Records.LatestVoid()
	return []wire.Check{confirmingCheck(s.Objection, hm.Vault.Time(), now), voidsCheck(latest, err, now)}
}

// confirmingCheck reports why the node confirms no intents. vaultTime is in unix seconds.
func confirmingCheck(objection error, vaultTime int64, now time.Time) wire.Check {
	const name, effect = "confirming", "this node confirms no intents, and they settle without confirmations: "
	switch {
	case objection == nil:
		return check(name, wire.Healthy, "this node sees no reason to withhold confirmations", "")
	case errors.Is(objection, consensus.ErrOldView):
		lag := timetext.Duration(now.Sub(time.Unix(vaultTime, 0)).Round(time.Second))
		return check(name, wire.Degraded,
			effect+"Solana's clock is "+lag+" behind this node's, at least half of the withdraw delay",
			"Look at the checks chain and clock. If both are healthy, Solana's own clock lags; "+
				"confirmations resume when it catches up.")
	}
	return check(name, wire.Degraded, effect+objection.Error(),
		"Wait; confirmations resume after the next settled height.")
}

// voidsCheck reports the latest void. err is that of reading it.
func voidsCheck(latest *records.Void, err error, now time.Time) wire.Check {
	const name = "voids"
	switch {
	case err != nil:
		return check(name, wire.Degraded, err.Error(), "Look at the log.")
	case latest == nil:
		return check(name, wire.Healthy, "no confirmation has become void", "")
	}

	v, age := view.Void(latest), max(now.Sub(time.UnixMilli(latest.At)), 0)
	detail := fmt.Sprintf("%s of height %d became void %s ago: %s", plural.Count(v.Intents, "confirmation"), v.Height,
		timetext.Duration(age.Round(time.Second)), v.Cause.Explain())
	if age >= voidRecent {
		return check(name, wire.Healthy, detail, "")
	}
	return check(name, wire.Degraded, detail, fmt.Sprintf("GET /api/voids/%d/%d has the intents and the certificates. "+
		"Payees must not rely on those that have not settled; docs/runbooks/voids.md has the steps.", v.Height, v.Generation))
}
