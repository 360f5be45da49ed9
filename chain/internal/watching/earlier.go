package watching

import (
	"fmt"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/internal/routine"
	"github.com/phantom-paradox/paradox/ledger"
)

// A log that began at a state gets the events before it from other nodes, while the node is in step already: wallets
// ask for their history, and new nodes for events. They are the vault's if their chain of hashes, from the first event
// on, ends where the log begins.

// backfillPause lies between two attempts to get all earlier events. Each can transfer gigabytes.
const backfillPause = time.Minute

// fill starts the routine that gets the earlier events, if there are any to get.
func (m *Machine) fill(sc *routine.Scope) {
	if m.log.began.Number == 0 || m.log.earlier != nil || m.filling || !m.cfg.Peers {
		return
	}

	m.filling = true
	end := m.log.began

	sc.Go(func() {
		for sc.Err() == nil {
			points, err := m.log.readEarlier(sc, end)
			if err == nil {
				m.log.earlier = points

				return
			}

			if sc.Err() == nil {
				m.cfg.Logger.Info("watcher: no node gives all events before the log's beginning yet",
					"to", end.Number, "err", err)
			}

			_ = sc.Sleep(backfillPause) // The loop looks at the scope.
		}
	})
}

// readEarlier gets the events from the first one up to a cut, and writes them to the log once they lead there.
func (l *eventLog) readEarlier(sc *routine.Scope, end ledger.Cut) ([]point, error) {
	d := &download{staged: staged{area: earlierArea}, target: end}
	defer l.discard(earlierArea)
	if err := l.download(sc, d); err != nil {
		return nil, err
	}

	changes, err := d.promote(l.store, end.Number)
	if err != nil {
		return nil, err
	}
	return d.points, l.store.Write(changes)
}

// join puts the earlier events, once they are there, before those that the log began with. If the disk does not take
// that, the next poll tries again.
func (l *eventLog) join() error {
	earlier := l.earlier
	if earlier == nil {
		return nil
	}

	if err := l.store.Write([]ledger.Change{beginning(ledger.Cut{})}); err != nil {
		return fmt.Errorf("writing the event log: %w", err)
	}

	later := l.marks
	l.began = ledger.Cut{}
	l.marks = nil
	l.savedMarks = 0
	l.earlier = nil

	for block := range slices.Chunk(earlier, markEvents) {
		l.addMark(block)
	}

	for _, m := range later {
		m.settled = max(m.settled, l.marks[len(l.marks)-1].settled)
		l.marks = append(l.marks, m)
	}

	l.cfg.Logger.Info("watcher: the log has all events of the vault", "earlier", len(earlier))
	return nil
}
