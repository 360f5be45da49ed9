package health

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/phantom-paradox/paradox/chain/inspect"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// paceEvery is how often the cluster's pace is measured, and paceOver for how long.
	paceEvery = 5 * time.Minute
	paceOver  = time.Second
	// paceLooks is how many measurements in a row must agree: endpoints lag now and then.
	paceLooks = 5
	// paceFactor is by how much a parameter must be off: one second of a cluster measures its slots roughly.
	paceFactor = 2
)

// WatchPace measures every paceEvery how long the cluster's slots are and how many it takes to finalise one, until ctx ends.
func (hm *Monitor) WatchPace(ctx context.Context) error {
	if hm.RPC == nil {
		return nil
	}

	for backoff.Sleep(ctx, paceEvery) == nil {
		if p, err := inspect.MeasurePace(ctx, hm.RPC, paceOver); err == nil {
			hm.mu.Lock()
			hm.pace.add(p)
			hm.mu.Unlock()
		}
	}
	return nil
}

// pace has the last measurements of the cluster, at most paceLooks.
type pace []inspect.Pace

func (p *pace) add(m inspect.Pace) {
	*p = append(*p, m)
	*p = (*p)[max(0, len(*p)-paceLooks):]
}

// around returns the average length of a slot, and the least and the most slots that finality took.
func (p pace) around() (slot time.Duration, least, most uint64) {
	least = math.MaxUint64
	for _, m := range p {
		slot += m.Slot / time.Duration(len(p))
		least, most = min(least, m.Finality), max(most, m.Finality)
	}
	return slot, least, most
}

// checks returns a warning for each parameter of the network file that no longer fits the cluster. Founding took all three from a measurement.
func (p pace) checks(f *network.File) (out []wire.Check) {
	if len(p) < paceLooks {
		return nil
	}
	slot, least, most := p.around()
	warn := func(name, remedy, format string, figures ...any) {
		out = append(out, check(name, wire.Degraded, fmt.Sprintf(format, figures...), remedy+foundAnew))
	}

	needed := max(most, 1)
	switch spare := time.Duration(f.Gap-min(needed, f.Gap)) * slot; {
	case least > f.Gap:
		warn("gap", "A height may be certified before the one before it is final. ",
			"the cluster finalises a slot after %d slots, and the network's gap is %d", least, f.Gap)
	case f.Gap > paceFactor*needed && spare > inspect.LeastTick:
		warn("gap", "Heights are slower than they need to be. ",
			"the network's gap is %d slots, and the cluster finalises a slot after %d: each height waits %s longer than it must",
			f.Gap, needed, spare.Round(100*time.Millisecond))
	}

	if f.Params.IsLocal() {
		return out // Its nodes are near their chain, so its cut margin and its tick are short on purpose.
	}

	tick := time.Duration(f.Params.Tick) * time.Millisecond
	now := inspect.Pace{Slot: slot, Finality: least}
	if now.CutMargin() > paceFactor*f.Params.CutMargin {
		warn("cut margin", "Members may not have seen the deposits of a proposal, and decide it late. ",
			"the network's cut margin is %d slots of %s, and %d are needed",
			f.Params.CutMargin, slot.Round(time.Millisecond), now.CutMargin())
	}
	if f.Params.Slice == 0 && now.Tick() > paceFactor*tick { // A window's tick does not depend on the cluster.
		warn("tick", "Heights are decided faster than the chain can settle them. ",
			"the network's tick is %s, and founding would measure %s now", tick, now.Tick())
	}
	return out
}

// foundAnew is the remedy for a parameter that the network file binds.
const foundAnew = "Tell the other members: `paradox network create --rpc URL` measures the cluster for a network that is founded anew."
