package health

import (
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/wire"
)

func TestTheCertificateIsWatched(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	for _, c := range []struct {
		name   string
		give   p2p.Certificate
		want   wire.HealthState
		remedy string
	}{
		{"none", p2p.Certificate{}, wire.Healthy, ""},
		{"none yet", p2p.Certificate{Automatic: true}, wire.Healthy, ""},
		{"valid", p2p.Certificate{Expires: now.Add(60 * 24 * time.Hour), Automatic: true}, wire.Healthy, ""},
		{"not renewed", p2p.Certificate{Expires: now.Add(24 * time.Hour), Automatic: true}, wire.Degraded, "libp2p.direct"},
		{"unreadable", p2p.Certificate{Expires: now.AddDate(0, 1, 0), Fault: "denied"}, wire.Degraded, "user can read"},
		{"expired", p2p.Certificate{Expires: now.Add(-time.Hour)}, wire.Degraded, "p2p.tls_cert"},
	} {
		if got := certificateCheck(c.give, now); got.Status != c.want || !strings.Contains(got.Remedy, c.remedy) || (got.Remedy == "") != (c.remedy == "") {
			t.Errorf("%s: got %+v, want %s and a remedy with %q", c.name, got, c.want, c.remedy)
		}
	}
}
