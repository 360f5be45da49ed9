package health

import (
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/wire"
)

// webhookLate is how long calls may fail before the node reports a problem: a service that restarts
// is back within it.
const webhookLate = 10 * time.Second

// webhookChecks rates the deliveries to the operator's service. A node without one has no such check.
func (hm *Monitor) webhookChecks(now time.Time) []wire.Check {
	const name = "webhook"
	if hm.Webhook == nil {
		return nil
	}

	s := hm.Webhook.Status()
	state, detail, remedy := wire.Healthy, fmt.Sprintf("the webhook is at height %d", s.Height), ""
	if s.First > 0 {
		detail += fmt.Sprintf("; its calls began at height %d", s.First)
	}
	if len(s.Missed) > 0 {
		state, remedy = wire.Degraded, "Connect the node to an archive; docs/runbooks/webhook.md has the steps."
		detail += "; it has not delivered " + wire.DescribeGaps(s.Missed) + ", which this node does not keep"
	}
	if !s.Failing.IsZero() {
		lasts := now.Sub(s.Failing).Round(time.Second)
		detail += fmt.Sprintf("; height %d has failed for %s: %s", s.Height+1, lasts, s.Problem)
	}
	if !s.Failing.IsZero() && now.Sub(s.Failing) >= webhookLate {
		state, remedy = wire.Degraded, "Check the service at webhook.url; the node repeats the call until it answers 2xx."
	}
	if s.Gone {
		state, remedy = wire.Degraded, "The service wants no more calls. Unset webhook.url, or fix the service; then restart."
	}
	return []wire.Check{check(name, state, detail, remedy)}
}
