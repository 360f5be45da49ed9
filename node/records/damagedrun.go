package records

import (
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/storage"
)

// The index is only a hint, so a damaged run fails no read: the read searches all of the run's heights instead, until
// the next merge has rebuilt the run from the tables.

// condemn notes that a run is damaged. Without its descriptor, a start rebuilds it too.
func (x *index) condemn(r run) error {
	x.mu.Lock()
	known := slices.Contains(x.condemned, r)

	if !known {
		x.condemned = append(x.condemned, r)
	}
	x.mu.Unlock()

	if known {
		return nil
	}

	batch := x.store.store.FreeingBatch()
	batch.Delete(x.store.bucket, heightKey(x.runPrefix, r.number))
	return batch.Commit(storage.Durable)
}

// rebuildCondemned replaces the damaged runs. The caller holds merging.
func (x *index) rebuildCondemned() error {
	x.mu.RLock()
	runs := slices.DeleteFunc(slices.Clone(x.state.runs), func(r run) bool { return !slices.Contains(x.condemned, r) })
	x.mu.RUnlock()

	for _, r := range runs {
		st := indexState{covered: r.first - 1}

		err := x.rebuild(&st, r.last)
		if err == nil {
			err = x.flush(&st)
		}
		if err != nil {
			x.discard(st.runs...)
			return fmt.Errorf("rebuilding the index of heights %d to %d: %w", r.first, r.last, err)
		}

		x.replace([]run{r}, st.runs...)
	}
	return nil
}

// discard makes garbage of runs that are not part of the state.
func (x *index) discard(runs ...run) {
	x.mu.Lock()
	defer x.mu.Unlock()

	for _, r := range runs {
		x.garbage = append(x.garbage, r.number)
	}
}

// ascendAll visits all heights of the run from first on, and reports whether the visitor wants more.
func (r run) ascendAll(first uint64, visit visitor) (more bool, err error) {
	for height := max(first, r.first); height <= r.last; height++ {
		if more, err := visit(height); !more || err != nil {
			return false, err
		}
	}
	return true, nil
}

// descendAll visits all heights of the run up to last, the newest first, and reports whether the visitor wants more.
func (r run) descendAll(last uint64, visit visitor) (more bool, err error) {
	for height := min(last, r.last); height >= r.first; height-- {
		if more, err := visit(height); !more || err != nil {
			return false, err
		}
	}
	return true, nil
}
