package records

import (
	"container/heap"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/storage"
)

const (
	// mergeRatio is how many times larger than all newer runs together a run must be to stay as it is. So the number of
	// runs, and the number of times that a row is copied, grow with the logarithm of the history.
	mergeRatio = 2
	// maxRunRows bounds a merged run to 1.5 GiB, which is the space that a merge needs and the work that a stop loses.
	maxRunRows = 1 << 27
	// spareFactor is how many times a merged run must fit into the spare disk space. The database copies what it is
	// given, and a disk that a merge has filled would take no vote.
	spareFactor = 4
	// maxMerged is the number of runs that one merge reads, with a page of each in memory.
	maxMerged = 256
	// mergePages is the number of pages that a merge commits at once: 1 MiB.
	mergePages = 64
)

// MergeIndex merges the runs of each index until a look-up reads few of them, rebuilds damaged ones, and deletes those
// of pruned heights. It reads and writes nothing if no merge is due. Other calls go on meanwhile, and a crash or the
// end of ctx loses only the work of one merge. With little disk space to spare, it merges only small runs.
func (s *Store) MergeIndex(ctx context.Context) error {
	return errors.Join(s.index.mergeDue(ctx), s.index.wallets.mergeDue(ctx), s.index.traits.mergeDue(ctx))
}

func (x *index) mergeDue(ctx context.Context) error {
	x.merging.Lock()
	defer x.merging.Unlock()

	for {
		if err := x.rebuildCondemned(); err != nil {
			return err
		}

		st, err := x.current()
		if err != nil {
			return err
		}

		runs := st.runs
		for len(runs) > 0 && runs[0].last < x.floor.Load() {
			x.replace(runs[:1])
			runs = runs[1:]
		}

		if err := x.deleteGarbage(); err != nil {
			return fmt.Errorf("deleting old parts of the index: %w", err)
		}

		runs = dueRuns(runs, min(maxRunRows, x.spare()/spareFactor/runRowSize))
		if runs == nil {
			return nil
		}
		if err := x.merge(ctx, runs); err != nil && !errors.Is(err, errDamagedRun) {
			return fmt.Errorf("merging the index of heights %d to %d: %w", runs[0].first, runs[len(runs)-1].last, err)
		}
	}
}

// dueRuns returns the adjacent runs that are to be merged next, or nil. Together they have at most maxRows rows.
func dueRuns(runs []run, maxRows uint64) (due []run) {
	var newer uint64

	end := len(runs)
	for i, r := range slices.Backward(runs) {
		if r.rows+newer > maxRows || end-i > maxMerged {
			if due != nil {
				break
			}

			end, newer = i+1, 0
		}
		if i+1 < end && r.rows <= mergeRatio*newer {
			due = runs[i:end]
		}

		newer += r.rows
	}
	return due
}

// merge replaces adjacent runs by one, without the rows of pruned heights.
func (x *index) merge(ctx context.Context, runs []run) error {
	store := x.store.store
	w := x.newRun(store.Batch(), runs[0].first, runs[len(runs)-1].last)

	err := x.copyRows(ctx, runs, w)
	if err == nil {
		err = store.Sync() // the pages, before the descriptor
	}

	merged := w.finish()
	for _, r := range runs {
		w.batch.Delete(w.bucket, heightKey(x.runPrefix, r.number))
	}
	if err == nil {
		err = w.batch.Commit(storage.Durable)
	}

	if err != nil {
		x.discard(merged)
		return err
	}

	x.replace(runs, merged)
	return nil
}

// copyRows writes the rows of runs in ascending order.
func (x *index) copyRows(ctx context.Context, runs []run, w *runWriter) error {
	var queue cursors

	for _, r := range runs {
		c := &cursor{run: r}
		if more, err := x.advance(c); err != nil {
			return err
		} else if more {
			queue = append(queue, c)
		}
	}

	heap.Init(&queue)

	for floor := x.floor.Load(); len(queue) > 0; {
		if row := queue[0].row; row.height >= floor {
			w.add(row)
		}

		switch more, err := x.advance(queue[0]); {
		case err != nil:
			return err
		case more:
			heap.Fix(&queue, 0)
		default:
			heap.Pop(&queue)
		}

		if w.batch.Len() == mergePages {
			if err := errors.Join(w.batch.Commit(storage.Buffered), ctx.Err()); err != nil {
				return err
			}

			w.batch = x.store.store.Batch()
		}
	}
	return ctx.Err()
}

// A cursor is the position of a merge in one run.
type cursor struct {
	run  run
	row  runRow
	rest []byte // rest has the rows of the page that follow row.
	last bool   // last is set in the last page.
}

// advance moves a cursor to the next row, and reports whether there is one.
func (x *index) advance(c *cursor) (bool, error) {
	if len(c.rest) == 0 && !c.last {
		snap, err := x.store.store.Snapshot() // one for each page, since a snapshot keeps deleted data on disk
		if err != nil {
			return false, err
		}

		_, c.rest, c.last, err = x.reader(snap, c.run).seek(c.row.next())
		snap.Close()

		if err != nil {
			return false, err
		}
	}
	if len(c.rest) == 0 {
		return false, nil
	}

	c.row, c.rest = parseRunRow(c.rest), c.rest[runRowSize:]
	return true, nil
}

// cursors is a heap.Interface with the lowest row on top.
type cursors []*cursor

func (q *cursors) Len() int           { return len(*q) }
func (q *cursors) Less(i, j int) bool { return (*q)[i].row.compare((*q)[j].row) < 0 }
func (q *cursors) Swap(i, j int)      { (*q)[i], (*q)[j] = (*q)[j], (*q)[i] }

func (q *cursors) Push(x any) {
	c, _ := x.(*cursor)
	*q = append(*q, c)
}

func (q *cursors) Pop() any {
	last := (*q)[len(*q)-1]
	*q = (*q)[:len(*q)-1]
	return last
}

// replace makes garbage of adjacent runs, and puts others in their place.
func (x *index) replace(old []run, by ...run) {
	x.mu.Lock()
	defer x.mu.Unlock()

	at := slices.Index(x.state.runs, old[0])
	x.state.runs = slices.Concat(x.state.runs[:at], by, x.state.runs[at+len(old):])

	for _, r := range old {
		x.garbage = append(x.garbage, r.number)
	}
}

// deleteGarbage deletes the runs that no new reader uses. The caller holds merging.
func (x *index) deleteGarbage() error {
	x.mu.RLock()
	garbage := slices.Clone(x.garbage)
	x.mu.RUnlock()

	for _, number := range garbage {
		for _, prefix := range []byte{x.runPrefix, x.pagePrefix} { // the descriptor first
			if err := x.store.deleteAll(heightKey(prefix, number), func([]byte) bool { return true }); err != nil {
				return err
			}
		}
	}

	x.mu.Lock()
	defer x.mu.Unlock()

	x.garbage = x.garbage[len(garbage):]
	return nil
}

// deleteAll deletes the keys with a prefix that match, in several writes.
func (s *Store) deleteAll(prefix []byte, match func(key []byte) bool) error {
	var (
		keys [][]byte
		bad  error
	)

	err := s.bucket.Scan(storage.Range{Prefix: prefix, KeysOnly: true}, func(key, _ []byte) bool {
		if match(key) {
			keys = append(keys, key)
		}
		if len(keys) == pruneWrites {
			keys, bad = nil, s.deleteKeys(keys)
		}
		return bad == nil
	})
	if err := errors.Join(err, bad); err != nil {
		return err
	}
	return s.deleteKeys(keys)
}
