package pages

import (
	"testing"

	"github.com/phantom-paradox/paradox/wire"
)

func TestAWarningSaysWhetherPaymentsWork(t *testing.T) {
	degraded := func(name string) wire.Check { return wire.Check{Name: name, Status: wire.Degraded} }
	unhealthy := func(name string) wire.Check { return wire.Check{Name: name, Status: wire.Unhealthy} }

	for _, c := range []struct {
		checks   []wire.Check
		noQuorum bool
		want     string
	}{
		{nil, false, "healthy"},
		{nil, true, "degraded: payments may not settle"},
		{[]wire.Check{degraded("committee"), degraded("a later check")}, false, "degraded: payments still work"},
		{[]wire.Check{degraded("committee"), degraded("chain")}, false, "degraded: payments can take longer"},
		{[]wire.Check{unhealthy("disk")}, false, "unhealthy: payments through this node can fail"},
		{[]wire.Check{unhealthy("peers"), unhealthy("rounds")}, true, "unhealthy: payments are not settling"},
	} {
		status := &wire.Status{Quorum: new(!c.noQuorum)}
		l := &leaf{network: &wire.Network{}, Health: wire.NewHealth(c.checks...), Status: status}
		if got := l.Condition(); got.Verdict != c.want || (got.Reason == "") != (c.want == "healthy") {
			t.Errorf("%+v: got %+v, want %q, and a reason with each warning", c, got, c.want)
		}
	}
}
