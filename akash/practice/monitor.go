package practice

import (
	"context"
	"slices"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/phantom-paradox/paradox/internal/backoff"
)

// The provider's defaults (provider: NewDefaultConfig in cluster/config.go).
const (
	monitorRetries = 40
	monitorPeriod  = 11500 * time.Millisecond // 4 s and half of a jitter of 15 s
)

// Monitor checks each lease once, and closes those that have had no available pod in 41 checks in a row.
// That deletes their volumes (provider: run in cluster/monitor.go).
func (c *Console) Monitor() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, d := range c.all {
		if d.pod == nil || d.LeaseState == "closed" {
			continue
		}
		if d.pod.available() {
			d.failedChecks = 0
			continue
		}

		if d.failedChecks++; d.failedChecks > monitorRetries {
			c.note("Deployment %s: no container has become ready; the provider closes the lease.", d.DSeq)
			d.LeaseState = "closed"
			d.reason = "lease_closed_reason_unstable"
			d.pod.stop()
		}
	}
}

func (c *Console) keepMonitoring(ctx context.Context) {
	for backoff.Sleep(ctx, monitorPeriod) == nil {
		c.Monitor()
	}
}

// addressWithheld reports whether an earlier lease at the same provider has an endpoint of the same name.
// The later one then gets no address (provider: doDeploy in cluster/manager.go). The caller holds c.mu.
func (c *Console) addressWithheld(d *Deployment) bool {
	own := endpoints(d.SDL)
	return slices.ContainsFunc(c.all[:slices.Index(c.all, d)], func(other *Deployment) bool {
		shared := func(name string) bool { return slices.Contains(own, name) }
		return other.Lease == d.Lease && other.LeaseState != "closed" &&
			slices.ContainsFunc(endpoints(other.SDL), shared)
	})
}

// endpoints returns the names of the addresses that a deployment file leases.
func endpoints(sdl string) (names []string) {
	var f struct{ Endpoints map[string]any }
	_ = yaml.Unmarshal([]byte(sdl), &f) // The client checks its file; one that is broken has no address.
	for name := range f.Endpoints {
		names = append(names, name)
	}

	return names
}

// offlineLimit is the default of the Console's PROVIDER_UNREACHABLE_CLOSE_AFTER_DAYS (akash-network/console#3699).
const offlineLimit = 14 * 24 * time.Hour

// closeAbandoned closes the deployments whose provider has been offline for offlineLimit (console at 01c44f8:
// deployment/services/unreachable-provider-deployments-closer). That happens on the chain alone, so the node runs on
// until its provider is back.
func (c *Console) closeAbandoned() {
	c.mu.Lock()
	defer c.mu.Unlock()

	for _, d := range c.all {
		switch offline := !d.OfflineSince.IsZero(); {
		case !offline && d.State == "closed":
			d.pod.stop()
		case offline && d.LeaseState == "active" && c.cfg.Now().Sub(d.OfflineSince) >= offlineLimit:
			d.State = "closed"
			d.LeaseState = "closed"
			d.reason = "lease_closed_owner"
			c.note("Deployment %s: the Console closes it, since its provider is offline. The node runs on.", d.DSeq)
		}
	}
}
