package query

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/gagliardetto/solana-go"
	"golang.org/x/time/rate"

	"github.com/phantom-paradox/paradox/node/records"
)

const (
	// blockTimeWait bounds one question to the cluster, and datingWait those of one page of a history.
	blockTimeWait = 2 * time.Second
	datingWait    = 3 * time.Second
	// blockTimeRate and blockTimeBurst bound what readers of histories take of an endpoint's quota.
	blockTimeRate  = 5
	blockTimeBurst = 200
)

// A Cluster tells when its blocks were made.
type Cluster interface {
	GetBlockTime(ctx context.Context, slot uint64) (*solana.UnixTimeSeconds, error)
}

// eventTimes dates the vault's events. The time that it has given for a slot never changes, because it
// is stored.
type eventTimes struct {
	records *records.Store
	cluster Cluster // cluster may be nil.
	limit   *rate.Limiter
	// after is the height up to which an event has the time of the height that counted it.
	after uint64

	mu sync.Mutex // mu makes looking up and storing a time one step.
}

// A dating is the state of eventTimes for one page.
type dating struct {
	spent time.Duration
	// failed reports whether the cluster has not answered, so that it is not asked again.
	failed bool
	// work is the meter of the page, whose slot is not kept while the cluster answers. It may be nil.
	work *meter
}

// An eventDate is what a node knows of the time of an event without asking.
type eventDate struct {
	slot uint64
	// height is the settled one that counted the event, or 0.
	height uint64
	// estimate is that height's time, or else a guess. latest is the latest time that can be true.
	estimate, latest int64
}

// of returns the time of an event: that of its block or, if the cluster does not tell it, the estimate.
func (t *eventTimes) of(ctx context.Context, d *dating, e eventDate) (int64, error) {
	stored, err := t.records.SlotTime(e.slot)
	switch {
	case stored != 0 || err != nil:
		return stored, err
	case e.height != 0 && e.height <= t.after:
		return e.estimate, nil
	}

	unix := cmp.Or(min(t.ask(ctx, d, e.slot), e.latest), e.estimate)
	if err := ctx.Err(); err != nil {
		return 0, err // a reader that has left must not fix the estimate for good
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	if stored, err := t.records.SlotTime(e.slot); stored != 0 || err != nil {
		return stored, err
	}
	_ = t.records.SetSlotTime(e.slot, unix) // a node with a full disk still answers, and its health says why
	return unix, nil
}

// ask returns the time of a block, or 0.
func (t *eventTimes) ask(ctx context.Context, d *dating, slot uint64) int64 {
	if t.cluster == nil || d.failed {
		return 0
	}
	if d.work != nil {
		d.work.release()
	}

	began := time.Now()
	defer func() { d.spent += time.Since(began) }()
	ctx, cancel := context.WithTimeout(ctx, blockTimeWait)
	defer cancel()

	if t.limit.Wait(ctx) != nil {
		return 0
	}
	unix, err := t.cluster.GetBlockTime(ctx, slot)
	if err != nil || unix == nil {
		d.failed = ctx.Err() != nil // an endpoint that has pruned this block may have the next
		return 0
	}
	return max(int64(*unix), 0)
}
