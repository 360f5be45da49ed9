package watch

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/ledger"
)

// A log that began at a state gets the events before it from other nodes, while the node is in step already: wallets ask for their history, and new
// nodes for events. They are the vault's if their chain of hashes, from the first event on, ends where the log begins.

// backfillPause lies between two attempts to get all earlier events. Each can transfer gigabytes.
const backfillPause = time.Minute

// fill starts the goroutine that gets the earlier events, if there are any to get.
func (w *Watcher) fill(ctx context.Context, group *sync.WaitGroup) {
	if w.began.Number == 0 || w.filling || w.cfg.History == nil {
		return
	}
	w.filling = true
	end := w.began

	group.Go(func() {
		for {
			points, err := w.readEarlier(ctx, end)
			if err == nil {
				w.earlier <- points // it has room for the only one
				return
			}
			if ctx.Err() != nil {
				return
			}
			w.cfg.Logger.Info("watcher: no node gives all events before the log's beginning yet", "to", end.Number, "err", err)

			t := time.NewTimer(backfillPause)
			select {
			case <-ctx.Done():
				t.Stop()
				return
			case <-t.C:
			}
		}
	})
}

// readEarlier gets the events from the first one up to a cut, and writes them to the log once they lead there.
func (w *Watcher) readEarlier(ctx context.Context, end ledger.Cut) ([]point, error) {
	d := &download{staged: staged{area: earlierArea}, target: end}
	defer w.discard(earlierArea)
	if err := w.download(ctx, d); err != nil {
		return nil, err
	}

	changes, err := d.promote(w.cfg.Store, end.Number)
	if err != nil {
		return nil, err
	}
	return d.points, w.cfg.Store.Write(changes)
}

// join puts the earlier events, once they are there, before those that the log began with. If the disk does not take that, the next poll tries again.
func (w *Watcher) join() error {
	var earlier []point
	select {
	case earlier = <-w.earlier:
	default:
		return nil
	}
	if err := w.cfg.Store.Write([]ledger.Change{beginning(ledger.Cut{})}); err != nil {
		w.earlier <- earlier // it has room for the only one
		return fmt.Errorf("writing the event log: %w", err)
	}

	w.mu.Lock()
	later := w.marks
	w.began, w.marks = ledger.Cut{}, nil
	for block := range slices.Chunk(earlier, markEvents) {
		w.addMark(block)
	}
	for _, m := range later {
		m.settled = max(m.settled, w.marks[len(w.marks)-1].settled)
		w.marks = append(w.marks, m)
	}
	w.mu.Unlock()
	w.cfg.Logger.Info("watcher: the log has all events of the vault", "earlier", len(earlier))
	return nil
}
