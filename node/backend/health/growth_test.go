package health

import (
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/node/history/retention"
	"github.com/phantom-paradox/paradox/node/history/thinning"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/wire"
)

func TestAFullVolumeIsAnnounced(t *testing.T) {
	const mb = 1 << 20

	usage := storage.Usage{Tree: 8000 * mb, Free: 1192 * mb, Min: 192 * mb}
	report := retention.Report{Limits: retention.Limits{Heights: 10}}

	for name, c := range map[string]struct {
		forecast thinning.Forecast
		status   wire.HealthState
		want     []string
	}{
		"idle": {thinning.Forecast{}, wire.Healthy, []string{"7000 MB", "over 10 years"}},
		"slow": {thinning.Forecast{PerDay: 10 * mb}, wire.Healthy, []string{"in 100 days"}},
		"fast": {thinning.Forecast{PerDay: 100 * mb}, wire.Degraded, []string{"in 10 days", "history.thin", "larger volume"}},
		"thinned": {
			thinning.Forecast{Mode: thinning.WhenLarge, Thinned: 9, PerDay: 100 * mb, ThinnedPerDay: 10 * mb},
			wire.Healthy, []string{"in 100 days", "up to 9 are thinned"},
		},
		"a week that does not fit": {
			thinning.Forecast{Mode: thinning.Always, Thinned: 9, PerDay: 200 * mb, ThinnedPerDay: 20 * mb},
			wire.Degraded, []string{"in 5 days", "larger volume"},
		},
		"an old home": {
			thinning.Forecast{Mode: thinning.WhenFull, PerDay: 100 * mb, ThinnedPerDay: 10 * mb},
			wire.Degraded, []string{"in 9 days", "deletes certificates", "larger volume"},
		},
		"held up": {
			thinning.Forecast{Mode: thinning.Always, AwaitsWebhook: true, PerDay: 100 * mb, ThinnedPerDay: 10 * mb},
			wire.Degraded, []string{"in 10 days", "fix the webhook"},
		},
	} {
		c.forecast.Lasting = 7000 * mb
		got := withGrowth(wire.Check{Status: wire.Healthy}, &c.forecast, usage, report)

		for _, want := range c.want {
			if got.Status != c.status || !strings.Contains(got.Detail+got.Remedy, want) {
				t.Errorf("%s: got %+v, want %s with %q", name, got, c.status, want)
			}
		}
	}
}

func TestTheDiskCheckAlwaysNamesTheOldestHeight(t *testing.T) {
	for _, free := range []uint64{50, 200, 5000} {
		got := spaceCheck(storage.Usage{Free: free << 20, Min: 100 << 20}, retention.Report{First: 77}, nil)
		if want := "heights from 77 on are kept"; !strings.Contains(got.Detail, want) {
			t.Errorf("%d MB free: got %q, want %q", free, got.Detail, want)
		}
	}
}
