package health

import (
	"fmt"
	"strings"

	"github.com/phantom-paradox/paradox/internal/plural"
	"github.com/phantom-paradox/paradox/node/history/retention"
	"github.com/phantom-paradox/paradox/node/history/thinning"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// warnDays is the notice of a full volume. It leaves a week even if the forecast is wrong by half.
	warnDays = 14
	// maxForecastYears is the time beyond which a forecast names no date.
	maxForecastYears = 10
)

// withGrowth adds a forecast, which may be nil, to the check of the disk.
func withGrowth(c wire.Check, f *thinning.Forecast, u storage.Usage, r retention.Report) wire.Check {
	if f == nil {
		return c
	}

	days := f.DaysLeft(u, historyOf(r))

	c.Detail += fmt.Sprintf("; about %d MB of certificates and events are never pruned", f.Lasting>>20)
	if f.Thinned > 0 {
		c.Detail += fmt.Sprintf(", heights up to %d are thinned", f.Thinned)
	}

	switch {
	case c.Status == wire.Unhealthy:
	case days > maxForecastYears*365:
		c.Detail += fmt.Sprintf("; at the present pace the volume lasts over %d years", maxForecastYears)
	default:
		c.Detail += "; at the present pace the volume is full in " + plural.Count(int(days), "day")
	}

	if days < warnDays && c.Status == wire.Healthy {
		c.Status = wire.Degraded
	}

	if c.Status != wire.Healthy {
		c.Remedy = strings.TrimSpace(c.Remedy + " " + growthRemedy(f, r))
	}

	return c
}

func historyOf(r retention.Report) thinning.History {
	switch {
	case r.Limits.None(), r.Limits.Bytes == 0 && r.First == 1: // A bound in days or heights may be far away.
		return thinning.Grows
	case r.Limits.Bytes == 0, r.Tight:
		return thinning.Stays
	}

	return thinning.Yields
}

func growthRemedy(f *thinning.Forecast, r retention.Report) string {
	switch {
	case r.Limits.None():
		return "A node that keeps all heights needs a larger volume. Unless it is an archive, you can set history.size " +
			"and history.thin instead."
	case f.AwaitsWebhook:
		return "Heights that the webhook has not delivered are not thinned: fix the webhook, or use a larger volume."
	case f.Mode == thinning.Always:
		return "history.thin is on already, so what is left needs a larger volume."
	case f.Mode == thinning.WhenFull:
		return "Just before the volume is full, the node deletes certificates of pruned heights. To keep them, move it " +
			"to a larger volume. To make room now, run `paradox config set history.thin true` and restart the node."
	}

	return "To make room for certificates and events, run `paradox config set history.thin true` and restart the node, " +
		"or move it to a larger volume."
}
