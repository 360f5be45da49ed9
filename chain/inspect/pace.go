package inspect

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/network"
)

const (
	// paceEvery is how often MeasurePace asks: more often than slots end, and within what a public endpoint answers.
	paceEvery = 250 * time.Millisecond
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
	var p Pace
	var first uint64
	var began time.Time

	tick := time.NewTicker(paceEvery)
	defer tick.Stop()
	for {
		newest, err := c.GetSlot(ctx, rpc.CommitmentProcessed)
		if err != nil {
			return p, fmt.Errorf("asking for the newest slot: %w", err)
		}

		final, err := c.GetSlot(ctx, rpc.CommitmentFinalized)
		if err != nil {
			return p, fmt.Errorf("asking for the finalised slot: %w", err)
		}
		p.Finality = max(p.Finality, newest-min(final, newest))

		switch took := time.Since(began); {
		case first == 0:
			first, began = newest, time.Now()
		case took >= over && newest <= first:
			return p, errors.New("the cluster's newest slot does not move")
		case took >= over:
			p.Slot = took / time.Duration(newest-first)
			return p, nil
		}

		select {
		case <-ctx.Done():
			return p, ctx.Err()
		case <-tick.C:
		}
	}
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
