package watching

import (
	"slices"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// An Index finds the verified events. Its slices only grow or are replaced, so a copy never changes.
type Index struct {
	stored Reader
	sizes  Sizes
	began  ledger.Cut // began is the cut after which the log has all events.
	marks  []mark     // marks has those of the older events, ascending.
	points []point    // points has those of the events after the last mark, or else after began.
	// damaged is set once a block has not led to its stored mark. All copies share it.
	damaged *finding
}

// A point is the summary of an event that the watcher keeps in memory.
type point struct {
	hash    intent.Hash
	slot    uint64
	settled uint64 // the height that it settled, or 0
}

func pointOf(e *ledger.Event, previous intent.Hash) point {
	m := point{hash: e.Next(previous), slot: e.Slot}
	if e.Tag == ledger.EventSettled {
		m.settled = e.Height
	}
	return m
}

// addPoints adds events to what is known.
func (x *Index) addPoints(points []point) {
	for _, p := range points {
		x.points = append(x.points, p)
		if len(x.points) == x.sizes.recent()+x.sizes.mark() {
			x.fold()
		}
	}
}

// Start returns the event number after which the log has all events.
func (x *Index) Start() uint64 { return x.began.Number }

// newest returns the number of the newest verified event.
func (x *Index) newest() uint64 { return x.markCut(len(x.marks)).Number + uint64(len(x.points)) }

// newestSlot returns the slot of the newest verified event, or 0.
func (x *Index) newestSlot() uint64 {
	if len(x.points) == 0 {
		return 0
	}
	return x.points[len(x.points)-1].slot
}

// cut returns a point of the chain between the log's beginning and the newest event. It is the zero
// cut for an old event that cannot be read.
func (x *Index) cut(number uint64) ledger.Cut {
	base := x.markCut(len(x.marks))
	if number <= base.Number {
		return x.oldCut(number)
	}
	return ledger.Cut{Number: number, Hash: x.points[number-base.Number-1].hash}
}

// Cut returns the point of the chain with this number; false if it is not known (yet).
func (x *Index) Cut(number uint64) (ledger.Cut, bool) {
	if number < x.began.Number || number > x.newest() {
		return ledger.Cut{}, false
	}

	c := x.cut(number)
	return c, c.Number == number
}

// Events returns the events with after < number <= to, as far as they are known; chain.ErrEarlierEvents for those
// before the log's beginning.
func (x *Index) Events(after, to uint64) ([]ledger.Event, error) {
	to = min(to, x.newest())
	if after < x.began.Number && after < to {
		return nil, chain.ErrEarlierEvents
	}

	if err := x.checkBlocks(after, to); err != nil {
		return nil, err
	}

	var out []ledger.Event
	for n := after + 1; n <= to; n++ {
		e, err := logArea.read(x.stored, n)
		if err != nil {
			return nil, err
		}

		out = append(out, e)
	}

	return out, nil
}

// Settled returns the event that settled a height; false if it is not known.
func (x *Index) Settled(height uint64) (ledger.Event, bool) {
	for i, p := range slices.Backward(x.points) {
		if p.settled == 0 || p.settled > height {
			continue
		}

		if p.settled < height {
			return ledger.Event{}, false
		}

		e, err := logArea.read(x.stored, x.newest()-uint64(len(x.points)-1-i))

		return e, err == nil
	}

	return x.oldSettled(height)
}
