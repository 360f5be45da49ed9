package gcpace

import (
	"context"
	"runtime"
	"runtime/metrics"
	"sync"
	"testing"
	"time"
)

func TestGarbageIsBoundedUntilThatCostsTooMuch(t *testing.T) {
	for mib, want := range map[uint64]int{0: 300, 64: 200, 256: 50, 320: 40, 4096: 40} {
		if got := percent(mib << 20); got != want {
			t.Errorf("%d MiB live: got %d %%, want %d", mib, got, want)
		}
	}
}

func gogc() uint64 {
	s := []metrics.Sample{{Name: "/gc/gogc:percent"}}
	metrics.Read(s)
	return s[0].Value.Uint64()
}

func TestTheCollectorFollowsTheHeap(t *testing.T) {
	t.Setenv("GOGC", "")
	t.Setenv("GOMEMLIMIT", "")
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { Run(ctx) })
	defer running.Wait()
	defer cancel()

	await := func(want uint64) {
		t.Helper()
		for cycles := 0; gogc() != want; cycles++ {
			if cycles == 10_000 {
				t.Fatalf("got GOGC=%d, want %d", gogc(), want)
			}
			runtime.GC()
		}
	}
	large := make([]byte, 3*maxGarbage)
	await(minPercent)
	runtime.KeepAlive(large)
	await(maxPercent)
}

func TestTheOperatorsSettingStays(t *testing.T) {
	for _, name := range []string{"GOGC", "GOMEMLIMIT"} {
		t.Run(name, func(t *testing.T) {
			t.Setenv(name, "off")
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
			defer cancel()
			if Run(ctx); ctx.Err() != nil {
				t.Error("got a run until the context ended, want none")
			}
		})
	}
}
