package practice

import (
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"time"
)

// The odds of a seeded server, as one in so many requests to the API.
const (
	eventOdds = 12
	faultOdds = 10
	// outageOdds counts faults, not requests. An outage lasts longer than a client repeats a request.
	outageOdds     = 4
	outageRequests = 5
	// drawnRepeats bounds the equal requests in a row that draw anything. Otherwise no long wait would come to its end.
	drawnRepeats = 3
)

// A fault is the way in which a request fails.
type fault struct {
	acts   bool // acts is set if the request takes effect all the same.
	status int  // status is that of the answer; 0 drops the connection.
	left   int  // left is the number of further requests that fail so.
}

// Seed draws the providers' traits, and from then on what happens to the account and to each request. The same seed
// and the same requests give the same course. The seed 0 ends the drawing, and leaves everything as it is.
func (c *Console) Seed(seed uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.dice = nil
	if seed == 0 {
		return
	}

	c.dice = rand.New(rand.NewPCG(seed, 0))
	for _, b := range c.bids {
		t := Traits{
			NoAddresses: c.oneIn(2), WithholdsAddress: c.oneIn(2), SelfSigned: c.oneIn(2),
			LacksClass: []string{"", "beta2", "beta3", "beta3"}[c.dice.IntN(4)],
		}

		c.traits[b.Provider] = t
		c.note("Provider %s: %+v.", b.Provider, t)
	}

	c.limitedKey = c.oneIn(2)
	if c.limitedKey {
		c.note("The API key is limited to a project.")
	}
}

func (c *Console) oneIn(n int) bool { return c.dice.IntN(n) == 0 }

// draw decides what happens before a request, and whether the request fails.
func (c *Console) draw(r *http.Request) (f fault, fails bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.repeats++
	if request := r.Method + " " + r.URL.Path; request != c.lastRequest {
		c.lastRequest = request
		c.repeats = 0
	}

	if c.dice == nil || (c.repeats >= drawnRepeats && c.fault.left == 0) {
		return fault{}, false
	}
	if c.oneIn(eventOdds) {
		c.drawEvent()
	}

	switch {
	case c.fault.left > 0:
		c.fault.left--
	case c.oneIn(faultOdds):
		statuses := []int{0, http.StatusInternalServerError, http.StatusGatewayTimeout}

		c.fault = fault{acts: c.oneIn(2), status: statuses[c.dice.IntN(len(statuses))]}
		if c.oneIn(outageOdds) {
			c.fault.left = outageRequests
		}
	default:
		return fault{}, false
	}

	c.note("%s %s fails on purpose.", r.Method, r.URL.EscapedPath())

	return c.fault, true
}

// drawEvent changes the key, or the ports, the funds or the provider of each lease. The caller holds c.mu.
func (c *Console) drawEvent() {
	if c.oneIn(4) {
		c.expiredKeys++
		c.note("The API key has expired; the new one is %s.", keyAfter(c.expiredKeys))

		return
	}

	for _, d := range c.all {
		switch {
		case d.ClusterDown, !d.OfflineSince.IsZero():
			d.ClusterDown = false
			d.OfflineSince = time.Time{}
			c.note("Deployment %s: the provider is back.", d.DSeq)
		case d.LeaseState != "active":
		case c.oneIn(3):
			c.drawOutage(d)
		case c.oneIn(3):
			d.silentFor = 1 + c.dice.IntN(outageRequests)
			c.note("Deployment %s: the provider's API is silent for a while, and the node runs on.", d.DSeq)
		case c.oneIn(2):
			d.PortChanges++
			d.pod.changePorts()
			c.note("Deployment %s: the provider forwards other ports.", d.DSeq)
		case d.Runway > 0:
			d.Runway = 0
			c.note("Deployment %s: the account has credits again.", d.DSeq)
		default:
			d.Runway = time.Duration(1+c.dice.IntN(19)) * time.Hour
			d.Unsettled = time.Duration(c.dice.IntN(24)) * time.Hour
			c.note("Deployment %s: the credits are used up, and its funds last %s.", d.DSeq, d.Runway)
		}
	}
}

// drawOutage ends a lease, or takes its provider or its cluster away until the next event. The caller holds c.mu.
func (c *Console) drawOutage(d *Deployment) {
	switch c.dice.IntN(4) {
	case 0:
		d.LeaseState = "closed"
		d.pod.stop()
		c.note("Deployment %s: the provider has closed the lease.", d.DSeq)
	case 1:
		d.ClusterDown = true
		c.note("Deployment %s: the provider cannot reach its cluster, and the node runs on.", d.DSeq)
	default:
		offline := []time.Duration{time.Hour, 72 * time.Hour, offlineLimit - 12*time.Hour, offlineLimit}[c.dice.IntN(4)]
		d.OfflineSince = c.cfg.Now().Add(-offline)
		c.note("Deployment %s: the provider has been offline for %s, and the node runs on.", d.DSeq, offline)
	}
}

// fail answers a request with a fault.
func (c *Console) fail(w http.ResponseWriter, r *http.Request, f fault) {
	if f.acts {
		c.mux.ServeHTTP(httptest.NewRecorder(), r)
	}
	if f.status == 0 {
		panic(http.ErrAbortHandler) // This is how a handler drops its connection.
	}

	no(w, f.status, "InternalServerError", http.StatusText(f.status))
}
