package backend

import (
	"log/slog"

	"github.com/phantom-paradox/paradox/node/backend/query"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/wire"
)

// maxVoidAttempts is how often the event of a void is read from the disk before it is given up: for a minute.
const maxVoidAttempts = 60

// A voidQueue publishes the events of voids in their order, and keeps those that cannot be read yet.
type voidQueue struct {
	publish func(*records.Void) error
	logger  *slog.Logger

	waiting []*records.Void
	// attempts counts the failures of the first waiting void.
	attempts int
}

func (q *voidQueue) add(v *records.Void) {
	q.waiting = append(q.waiting, v)
	q.flush()
}

// flush publishes the waiting voids up to the first that fails.
func (q *voidQueue) flush() {
	for ; len(q.waiting) > 0; q.waiting = q.waiting[1:] {
		if err := q.publish(q.waiting[0]); err != nil {
			q.attempts++
			if q.attempts < maxVoidAttempts {
				return
			}

			q.logger.Error("the event of a void could not be made", "height", q.waiting[0].Height, "err", err)
		}

		q.attempts = 0
	}
}

// publishVoid reads the event of a void, and publishes it.
func (be *Backend) publishVoid(v *records.Void) error {
	data, err := query.NewVoidEvent(be.queries, v)
	if err != nil {
		return err
	}

	be.Events.Publish(wire.Event{Kind: wire.EventVoided, Data: data})

	return nil
}
