package inspect_test

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/inspect"
)

// paced is a cluster whose slots have a length, and are final some slots later.
type paced struct {
	chain.Client
	slot     time.Duration
	finality uint64
}

func (p paced) GetSlot(_ context.Context, c rpc.CommitmentType) (uint64, error) {
	now := uint64(1000)
	if p.slot > 0 {
		now += uint64(time.Now().UnixNano() / int64(p.slot))
	}
	if c == rpc.CommitmentFinalized {
		now -= p.finality
	}
	return now, nil
}

// TestMeasurePace: gap and cut margin of a cluster before Alpenglow, and of one after it.
func TestMeasurePace(t *testing.T) {
	cases := []struct {
		cluster         paced
		gap, cutMargin  uint64
		slot, tick      time.Duration
		what, wantError string
	}{
		{what: "400 ms and 32 slots", cluster: paced{slot: 400 * time.Millisecond, finality: 32}, slot: 400 * time.Millisecond, gap: 32, cutMargin: 5, tick: 5 * time.Second},
		{
			what: "250 ms, final at once", cluster: paced{slot: 250 * time.Millisecond},
			slot: 250 * time.Millisecond, gap: 2, cutMargin: 8, tick: time.Second,
		},
		{what: "a cluster that stands", cluster: paced{}, wantError: "does not move"},
	}

	for _, c := range cases {
		synctest.Test(t, func(t *testing.T) {
			p, err := inspect.MeasurePace(t.Context(), c.cluster, 4*time.Second)

			if c.wantError != "" {
				if err == nil || !strings.Contains(err.Error(), c.wantError) {
					t.Errorf("%s: got %v, want an error with %q", c.what, err, c.wantError)
				}
				return
			}

			if err != nil || p.Slot != c.slot || p.Gap() != c.gap || p.CutMargin() != c.cutMargin || p.Tick() != c.tick {
				t.Errorf("%s: got %+v, gap %d, cut margin %d, tick %s, %v; want gap %d, cut margin %d, tick %s", c.what, p, p.Gap(), p.CutMargin(), p.Tick(), err, c.gap, c.cutMargin, c.tick)
			}
		})
	}
}
