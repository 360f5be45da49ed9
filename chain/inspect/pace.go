package inspect

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/network"
)

const (
	// paceEvery is how often MeasurePace asks twice. Founding must fit a limit of 10 calls in 10 s.
	paceEvery = time.Second
	// cutAge is how old an event should be when a leader proposes it, so that the other members have seen it: two polls of a watcher.
	cutAge = 2 * time.Second
)

// A Pace is how fast a cluster produces slots and makes them final.
type Pace struct {
	Slot     time.Duration // length of a slot
	Finality uint64        // slots by which finality is behind
}

// MeasurePace watches a cluster for a time.
func MeasurePace(ctx context.Context, c chain.Client, over time.Duration) (Pace, error) {
	began := time.Now()
	tick := time.NewTicker(max(min(paceEvery, over), time.Millisecond))
	defer tick.Stop()

	var samples []paceSample
	for {
		last := len(samples) > 0 && time.Since(began) >= over
		s, err := samplePace(ctx, c)
		if err != nil {
			return Pace{}, err
		}
		if samples = append(samples, s); last {
			return paceOf(samples)
		}

		select {
		case <-ctx.Done():
			return Pace{}, ctx.Err()
		case <-tick.C:
		}
	}
}

// A paceSample has the newest and the finalised slot, and when each was answered.
type paceSample struct {
	newest, final     uint64
	newestAt, finalAt time.Time
}

// samplePace asks for both slots.
func samplePace(ctx context.Context, c chain.Client) (s paceSample, err error) {
	if s.newest, err = c.GetSlot(ctx, rpc.CommitmentProcessed); err != nil {
		return s, fmt.Errorf("asking for the newest slot: %w", err)
	}
	s.newestAt = time.Now()

	if s.final, err = c.GetSlot(ctx, rpc.CommitmentFinalized); err != nil {
		return s, fmt.Errorf("asking for the finalised slot: %w", err)
	}
	s.finalAt = time.Now()
	return s, nil
}

// paceOf returns the pace of at least two samples. It allows for the slots that passed between the
// two answers of a sample, which a rate limit can hold apart for seconds.
func paceOf(samples []paceSample) (Pace, error) {
	first, last := samples[0], samples[len(samples)-1]
	if last.newest <= first.newest {
		return Pace{}, errors.New("the cluster's newest slot does not move")
	}

	p := Pace{Slot: last.newestAt.Sub(first.newestAt) / time.Duration(min(last.newest-first.newest, math.MaxInt32))}
	for _, s := range samples {
		newest := s.newest + uint64(s.finalAt.Sub(s.newestAt)/max(p.Slot, 1))
		p.Finality = max(p.Finality, newest-min(s.final, newest))
	}
	return p, nil
}

// Gap is the gap that a network on this cluster needs: what is settled is final before the next height is certified.
// It leaves owners at least one whole slot.
func (p Pace) Gap() uint64 { return min(max(p.Finality, vault.LeastGap), network.MaxGap) }

// Tick is the time between the heights of a busy network on this cluster: until the one before is final, since nothing settles sooner. It is at
// least a second, because each height costs its settler a transaction, and at most the default.
func (p Pace) Tick() time.Duration {
	most := time.Duration(network.DefaultParams().Tick) * time.Millisecond
	return min(max(time.Duration(p.Finality)*p.Slot, LeastTick), most).Round(time.Millisecond)
}

// LeastTick is the shortest tick that a measurement proposes.
const LeastTick = time.Second

// CutMargin is the cut margin that a network on this cluster needs, in slots.
func (p Pace) CutMargin() uint64 {
	return min(uint64((cutAge+p.Slot-1)/max(p.Slot, 1)), network.MaxCutMargin)
}
