package health

import (
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/wire"
)

func TestTheChecksOfAWindow(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	void := &records.Void{Height: 7, Cause: records.Omitted, Intents: 2, At: now.UnixMilli()}
	for name, c := range map[string]struct {
		got    wire.Check
		state  wire.HealthState
		detail string
	}{
		"no void":     {voidsCheck(nil, nil, now), wire.Healthy, "no confirmation"},
		"a new void":  {voidsCheck(void, nil, now), wire.Degraded, "2 confirmations of height 7"},
		"an old void": {voidsCheck(void, nil, now.Add(voidRecent)), wire.Healthy, "settled another batch"},

		"no objection":   {confirmingCheck(nil, 0, now), wire.Healthy, "no reason"},
		"a late clock":   {confirmingCheck(consensus.ErrOldView, now.Unix()-1800, now), wire.Degraded, "30m behind"},
		"an old request": {confirmingCheck(consensus.ErrOldRequest, now.Unix(), now), wire.Degraded, "request"},
	} {
		if c.got.Status != c.state || !strings.Contains(c.got.Detail, c.detail) {
			t.Errorf("%s: got %+v, want %s with %q", name, c.got, c.state, c.detail)
		}
	}
}
