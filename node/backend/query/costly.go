package query

import (
	"context"
	"runtime"
	"time"

	"github.com/phantom-paradox/paradox/internal/overload"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// cheapRead is how many events and intents a request reads without a slot. So a short history never waits.
	cheapRead = 64
	// slotWait bounds the wait for a slot, below the time that the API has for an answer.
	slotWait = 20 * time.Second
	// rootBytesPerRead is how much of a batch's root counts as one read. So a root of some hundred bundles never waits.
	rootBytesPerRead = 512
	// rootFactor is the memory of a CAR download per byte of its root. BenchmarkStalledCAR measures it.
	rootFactor = 8
)

// slots bounds how many reads run at once. The others wait in the order of their arrival, and the API's limit on
// connections bounds their number.
type slots chan struct{}

// newCostlySlots returns slots for half of the processors, which leaves the others to the rounds.
func newCostlySlots() slots { return make(slots, max(1, runtime.GOMAXPROCS(0)/2)) }

// acquire takes a slot. The API may evict a request that waits for one, or a queue of those would keep payments out.
func (s slots) acquire(ctx context.Context) error {
	if len(s) == cap(s) {
		defer overload.Await(ctx)()
	}

	select {
	case s <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(slotWait):
		return wire.ErrBusy
	}
}

func (s slots) release() { <-s }

// A meter counts the work of one request, and holds a slot once that is costly.
type meter struct {
	slots     slots
	spent     int
	isHolding bool
}

// spend is called before n events or intents are read. It returns an error if the caller has left.
func (m *meter) spend(ctx context.Context, n int) error {
	m.spent += n
	if m.isHolding || m.spent <= cheapRead {
		return ctx.Err()
	}

	err := m.slots.acquire(ctx)
	m.isHolding = err == nil

	return err
}

// release gives the slot back, at the end or before a wait for the network. The next spend acquires one again.
func (m *meter) release() {
	if m.isHolding {
		m.isHolding = false
		m.slots.release()
	}
}
