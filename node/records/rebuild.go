package records

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/storage"
)

// load reads the descriptors of the runs at the first use, and restores the state from them.
func (x *index) load() error {
	if x.loaded.Load() {
		return nil
	}

	x.appending.Lock()
	defer x.appending.Unlock()

	if x.loaded.Load() {
		return nil
	}

	if err := x.read(); err != nil {
		return fmt.Errorf("loading the index of the history: %w", err)
	}

	x.loaded.Store(true)
	return nil
}

func (x *index) read() error {
	kept, err := x.store.bucket.Get([]byte{keptPrefix})
	if err != nil {
		return err
	}
	if len(kept) == 8 {
		x.pruneBelow(binary.BigEndian.Uint64(kept))
	}

	stored, garbage, err := x.storedRuns()
	if err != nil {
		return err
	}

	st, err := x.restore(x, stored)
	if err != nil {
		return err
	}

	st.forgotten, x.newest = st.covered, st.last()

	x.mu.Lock()
	defer x.mu.Unlock()

	x.state, x.garbage = st, append(x.garbage, garbage...)
	return nil
}

// fillHoles indexes the tables that no run covers. Those are the newest heights, and the heights of a run that was
// found damaged.
func (x *index) fillHoles(stored []run) (st indexState, err error) {
	for _, r := range stored {
		if err := x.rebuild(&st, r.first-1); err != nil {
			return st, err
		}
		if err := x.flush(&st); err != nil {
			return st, err
		}

		st.runs, st.covered = append(st.runs, r), r.last
	}

	err = x.rebuild(&st, maxHeight)
	return st, err
}

// storedRuns returns the runs in the order of their heights, and the numbers of the pages that belong to none. A crash
// leaves such pages before a run has its descriptor, and after it has lost it.
func (x *index) storedRuns() (runs []run, garbage []uint64, err error) {
	for number := uint64(0); ; {
		found := false
		next := storage.Range{Prefix: []byte{x.pagePrefix}, From: heightKey(x.pagePrefix, number+1), KeysOnly: true}

		err := x.store.bucket.Scan(next, func(key, _ []byte) bool {
			number, found = binary.BigEndian.Uint64(key[1:]), true
			return false
		})
		if err != nil {
			return nil, nil, err
		}
		if !found {
			break
		}

		garbage = append(garbage, number)
	}

	var described []run

	err = x.store.bucket.Iterate([]byte{x.runPrefix}, func(key, value []byte) bool {
		number := binary.BigEndian.Uint64(key[1:])
		if r, ok := parseRun(number, value); ok && slices.Contains(garbage, number) {
			described = append(described, r)
		}

		garbage = append(garbage, number)
		return true
	})
	if err != nil {
		return nil, nil, err
	}

	slices.Sort(garbage)
	garbage = slices.Compact(garbage)
	x.numbers.Store(slices.Max(append([]uint64{x.numbers.Load()}, garbage...)))
	slices.SortFunc(described, func(a, b run) int { return cmp.Compare(a.first, b.first) })

	for _, r := range described {
		if len(runs) == 0 || r.first > runs[len(runs)-1].last {
			runs = append(runs, r)
			garbage = slices.DeleteFunc(garbage, func(number uint64) bool { return number == r.number })
		}
	}
	return runs, garbage, nil
}

// rebuild indexes the tables above those of a state, up to last. Less than a run of them stays in memory.
func (x *index) rebuild(st *indexState, last uint64) error {
	var bad error

	heads := storage.Range{Prefix: []byte{headPrefix}, From: heightKey(headPrefix, st.last()+1), KeysOnly: true}
	err := x.store.bucket.Scan(heads, func(key, _ []byte) bool {
		height := binary.BigEndian.Uint64(key[1:])
		if height > last {
			return false
		}

		subjects, err := x.subjectsAt(x.store, height)
		if bad = x.store.orGap(height, err); bad != nil {
			return false
		}

		st.recent = append(st.recent, indexedHeight{height, subjects})
		if x.fillsRun(st.recent) {
			bad = x.flush(st)
		}
		return bad == nil
	})
	return cmp.Or(err, bad)
}

// flush moves the heights that rebuild has left in memory into a run.
func (x *index) flush(st *indexState) error {
	if len(st.recent) == 0 {
		return nil
	}

	batch := x.store.store.Batch()
	r := x.setRun(batch, st.recent)
	st.runs, st.covered, st.recent = append(st.runs, r), r.last, nil
	return batch.Commit(storage.Durable)
}

// withBalances returns the subjectsAt of an index whose subjects come from one table and the balances.
func withBalances(kind tableKind, of func(rows, balances []byte) []uint64) func(*Store, uint64) ([]uint64, error) {
	return func(s *Store, height uint64) ([]uint64, error) {
		rows, err := s.rowsOf(height, kind, balanceTable)

		return of(rows[kind], rows[balanceTable]), err
	}
}

// rowsOf returns all rows of some tables of a height.
func (s *Store) rowsOf(height uint64, kinds ...tableKind) (rows [tableKinds][]byte, err error) {
	for _, kind := range kinds {
		t, err := s.table(height, kind)
		if err == nil {
			rows[kind], err = t.all()
		}
		if err != nil {
			return rows, err
		}
	}
	return rows, nil
}

// pruneBelow notes that the heights below one are pruned.
func (x *index) pruneBelow(height uint64) {
	for {
		if floor := x.floor.Load(); floor >= height || x.floor.CompareAndSwap(floor, height) {
			return
		}
	}
}
