package health

import (
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/wire"
)

// certificateLate is how long before its end a certificate should have been renewed. Those that a node gets itself
// are renewed when a third of their time is left, which is two days for the shortest that Let's Encrypt issues.
const certificateLate = 36 * time.Hour

// certificateCheck rates the certificate with which browsers connect.
func certificateCheck(c p2p.Certificate, now time.Time) wire.Check {
	const name = "certificate"
	remedy := "Renew the files of p2p.tls_cert and p2p.tls_key; the node reads them again."
	if c.Automatic {
		remedy = "The node tries again by itself. Look for certificates in its log; it needs outbound HTTPS to " +
			"libp2p.direct and Let's Encrypt. Or give it a certificate of your own in p2p.tls_cert."
	}

	left := c.Expires.Sub(now)
	switch {
	case c.Fault != "":
		return check(name, wire.Degraded, fmt.Sprintf("its files cannot be read again (%s); the last day of the one in "+
			"use is %s", c.Fault, c.Expires.UTC().Format(time.DateOnly)),
			"Make p2p.tls_cert and p2p.tls_key a pair that the node's user can read; the node tries every minute.")
	case c.Expires.IsZero() && c.Automatic:
		return check(name, wire.Healthy,
			"none yet: the node asks for one after an hour, once others have confirmed that they reach it", "")
	case c.Expires.IsZero():
		return check(name, wire.Healthy, "none is set up, so pages on https cannot gossip to this node", "")
	case left <= 0:
		return check(name, wire.Degraded,
			fmt.Sprintf("expired on %s: browsers cannot connect", c.Expires.UTC().Format(time.DateOnly)), remedy)
	case left < certificateLate:
		return check(name, wire.Degraded, fmt.Sprintf("expires in %d hours, and was not renewed", int(left.Hours())), remedy)
	}
	return check(name, wire.Healthy, "browsers can connect; valid until "+c.Expires.UTC().Format(time.DateOnly), "")
}
