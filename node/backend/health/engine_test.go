package health

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/wire"
)

func TestAStuckEngineIsUnhealthyUntilItAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		free := make(chan struct{})
		hm := New(Config{Clock: time.Now, PingEngine: func(context.Context) error { <-free; return nil }})
		go hm.WatchEngine(t.Context())

		<-time.After(pingEvery + engineStuck - time.Second)
		if err := hm.Stuck(); err != nil {
			t.Errorf("got %v for a slow step, want no error", err)
		}

		<-time.After(time.Second)
		hm.mu.Lock() // An earlier report may wait for what the engine waits for.
		h, err := hm.Health(t.Context())
		hm.mu.Unlock()
		if err != nil || h.Status != wire.Unhealthy || !strings.Contains(h.Checks[0].Detail, "stuck for 15s") {
			t.Errorf("got %+v, %v, want an unhealthy report of an engine that is stuck for 15s", h, err)
		}

		close(free)
		synctest.Wait()
		if err := hm.Stuck(); err != nil {
			t.Errorf("got %v after the engine has answered, want no error", err)
		}
	})
}

func TestDroppedLogLinesDegradeHealthForAWhile(t *testing.T) {
	var dropped uint64
	hm, now := New(Config{DroppedLogLines: func() uint64 { return dropped }}), time.Unix(1_800_000_000, 0)
	if got := hm.logChecks(now); got != nil {
		t.Errorf("got %+v without a dropped line, want no check", got)
	}

	for _, step := range []struct {
		after   time.Duration
		dropped uint64
		want    wire.HealthState
	}{{0, 3, wire.Degraded}, {time.Minute, 3, wire.Degraded}, {logLossShown, 3, wire.Healthy}, {0, 4, wire.Degraded}} {
		now, dropped = now.Add(step.after), step.dropped
		if got := hm.logChecks(now); got[0].Status != step.want {
			t.Errorf("%+v: got %+v, want %s", step, got[0], step.want)
		}
	}
}
