package health

import (
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/node/committee/roll"
	"github.com/phantom-paradox/paradox/wire"
)

func TestAnAbsenceDegradesWithoutAMarginOrAfterADay(t *testing.T) {
	absent := func(missed time.Duration) []roll.Absence {
		return []roll.Absence{{Name: "dave", Count: roll.Count{Since: 60, Missed: missed}}}
	}

	for _, c := range []struct {
		report roll.Report
		want   wire.HealthState
		text   string
	}{
		{roll.Report{Quorum: true}, wire.Healthy, "no member is absent"},
		{roll.Report{Quorum: true, Margin: 1, Absent: absent(23 * time.Hour)}, wire.Healthy, "1 more member can fail"},
		{roll.Report{Quorum: true, Margin: 1, Absent: absent(24 * time.Hour)}, wire.Degraded, "network remove"},
		{roll.Report{Quorum: true, Absent: absent(time.Minute)}, wire.Degraded, "dave has been absent since 1970-01-01"},
		{roll.Report{Quorum: true, Unlinked: []string{"dave"}}, wire.Healthy, "no link to dave; one more failure"},
		{roll.Report{Unlinked: []string{"carol", "dave"}}, wire.Degraded, "not a quorum"},
		{roll.Report{Absent: absent(time.Minute)}, wire.Degraded, "not a quorum"},
	} {
		if got := committeeCheck(&c.report, ""); got.Status != c.want || !strings.Contains(got.Detail+got.Remedy, c.text) {
			t.Errorf("got %+v, want %s and %q", got, c.want, c.text)
		}
	}
}
