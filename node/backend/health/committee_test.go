package health

import (
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/node/committee/liveness"
	"github.com/phantom-paradox/paradox/wire"
)

func TestAnAbsenceDegradesWithoutAMarginOrAfterADay(t *testing.T) {
	absent := func(missed time.Duration) []liveness.Absence {
		return []liveness.Absence{{Name: "dave", Count: liveness.Count{Since: 60, Missed: missed}}}
	}

	for _, c := range []struct {
		report liveness.Report
		want   wire.HealthState
		text   string
	}{
		{liveness.Report{Quorum: true}, wire.Healthy, "no member is absent"},
		{liveness.Report{Quorum: true, Margin: 1, Absent: absent(23 * time.Hour)}, wire.Healthy, "without 1 more member"},
		{liveness.Report{Quorum: true, Margin: 1, Absent: absent(24 * time.Hour)}, wire.Degraded, "network remove"},
		{liveness.Report{Quorum: true, Absent: absent(time.Minute)}, wire.Degraded, "dave has been absent since 1970-01-01"},
		{liveness.Report{Quorum: true, Unlinked: []string{"dave"}}, wire.Healthy, "no link to dave; one more failure"},
		{liveness.Report{Unlinked: []string{"carol", "dave"}}, wire.Degraded, "not a quorum"},
		{liveness.Report{Absent: absent(time.Minute)}, wire.Degraded, "not a quorum"},
	} {
		if got := committeeCheck(&c.report, ""); got.Status != c.want || !strings.Contains(got.Detail+got.Remedy, c.text) {
			t.Errorf("got %+v, want %s and %q", got, c.want, c.text)
		}
	}
}
