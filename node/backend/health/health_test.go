package health

import (
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/wire"
)

// A height that goes on and on without its first leader is told; one that is decided, or waits for its first, is not.
func TestAHeightThatDoesNotEndIsTold(t *testing.T) {
	began := time.Unix(1_700_000_000, 0)
	hm := &Monitor{}

	for _, step := range []struct {
		after  time.Duration
		s      consensus.Status
		status wire.HealthState
	}{
		{0, consensus.Status{Member: true, RoundHeight: 7}, wire.Healthy},
		{time.Hour, consensus.Status{Member: true, RoundHeight: 7}, wire.Healthy}, // nothing to decide
		{time.Hour, consensus.Status{Member: true, RoundHeight: 7, View: 1}, wire.Healthy},
		{time.Hour + roundSlow - 1, consensus.Status{Member: true, RoundHeight: 7, View: 2}, wire.Healthy},
		{time.Hour + roundSlow, consensus.Status{Member: true, RoundHeight: 7, View: 2}, wire.Unhealthy},
		{time.Hour + roundSlow, consensus.Status{Member: true, RoundHeight: 7, View: 2, Provisional: true}, wire.Healthy},
		{2 * time.Hour, consensus.Status{Member: true, RoundHeight: 8, View: 1}, wire.Healthy},
		// it began anew
		{2*time.Hour + roundSlow, consensus.Status{Member: true, RoundHeight: 8, View: 1, Generation: 1}, wire.Healthy},
		{2*time.Hour + 2*roundSlow, consensus.Status{Member: true, RoundHeight: 8, View: 1, Generation: 1}, wire.Unhealthy},
		{2*time.Hour + 2*roundSlow, consensus.Status{Member: true, RoundHeight: 9}, wire.Healthy},

		// An observer stays in the first view.
		{3 * time.Hour, consensus.Status{RoundHeight: 9}, wire.Healthy},
		{3*time.Hour + roundSlow - 1, consensus.Status{RoundHeight: 9, Started: began.Add(3 * time.Hour)}, wire.Healthy},
		{3*time.Hour + roundSlow, consensus.Status{RoundHeight: 9, Started: began.Add(3 * time.Hour)}, wire.Unhealthy},
		{3*time.Hour + roundSlow, consensus.Status{RoundHeight: 9, Started: began.Add(3 * time.Hour), Provisional: true},
			wire.Healthy},
	} {
		got := hm.roundsCheck(&step.s, began.Add(step.after))

		if got.Status != step.status {
			t.Errorf("after %s with %+v: got %+v, want %s", step.after, step.s, got, step.status)
		}
		if (got.Status != wire.Healthy) != (got.Remedy != "") {
			t.Errorf("after %s with %+v: got %+v, want a remedy exactly where it is not healthy", step.after, step.s, got)
		}
	}
}

func TestTheClockIsJudged(t *testing.T) {
	for _, k := range []struct {
		known  bool
		offset time.Duration
		want   wire.HealthState
	}{{false, time.Hour, wire.Healthy}, {true, 900 * time.Millisecond, wire.Healthy},
		{true, -1500 * time.Millisecond, wire.Degraded}, {true, 6 * time.Second, wire.Unhealthy}} {
		hm := &Monitor{clockKnown: k.known, offset: k.offset}
		got := hm.clockCheck()
		if got.Status != k.want {
			t.Errorf("known %v, off by %s: got %+v, want %s", k.known, k.offset, got, k.want)
		}
		if (got.Remedy == "") != (k.want == wire.Healthy) {
			t.Errorf("known %v, off by %s: got %+v, want a remedy exactly where it is not healthy", k.known, k.offset, got)
		}
	}
}

func TestAnArchiveThatIsBehindNamesTheHeightThatItNeeds(t *testing.T) {
	for _, archive := range []bool{true, false} {
		hm := &Monitor{Config: Config{Settings: &config.Config{History: config.History{Archive: archive}}}}
		got := hm.syncCheck(&consensus.Status{Height: 6})
		if strings.Contains(got.Remedy, "keeps height 7") != archive {
			t.Errorf("got the remedy %q, want it to name height 7: %v", got.Remedy, archive)
		}
	}
}
