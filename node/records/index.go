package records

import (
	"cmp"
	"encoding/binary"
	"slices"
	"sync"
	"sync/atomic"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/phantom-paradox/paradox/storage"
)

// The index leads from a subject, which is 48 bits of an intent's id or of an entry, to the heights whose tables may
// have it. It is only a hint, since the tables decide, and a start rebuilds from them whatever it lacks. The newest
// heights are in memory, and older ones in runs on disk.

const (
	// maxHeight is the highest height with tables. It and its successor fit into a row of a run.
	maxHeight = 1 << 47
	// runRows and runHeights are how much of the index waits in memory for its run. They bound what a start reads.
	runRows    = 1 << 16
	runHeights = 256
	// keptHeights is the number of heights that stay in memory after their run, for MayHaveOutcome.
	keptHeights = 4
)

// idSubject returns the subject of an intent. Its highest bit is zero.
func idSubject(id []byte) uint64 { return binary.BigEndian.Uint64(id) >> 17 }

// entrySubject returns the subject of the key of a balance's row. Its highest bit is one.
func entrySubject(key []byte) uint64 {
	const golden = 0x9e3779b97f4a7c15 // Fibonacci hashing spreads consecutive numbers over the high bits

	n := binary.BigEndian.Uint64(key) + uint64(binary.BigEndian.Uint32(key[keySize:]))
	return 1<<47 | n*golden>>17
}

// subjectsOf returns the subjects of a height's sorted rows, in ascending order.
func subjectsOf(outcomes, balances []byte) []uint64 {
	intents := len(outcomes) / outcomeRowSize

	subjects := make([]uint64, 0, intents+len(balances)/balanceRowSize)
	for row := range slices.Chunk(outcomes, outcomeRowSize) {
		subjects = append(subjects, idSubject(row))
	}

	for row := range slices.Chunk(balances, balanceRowSize) {
		subjects = append(subjects, entrySubject(row))
	}

	slices.Sort(subjects[intents:])
	return slices.Compact(subjects)
}

// An indexedHeight is a height whose part of the index is in memory.
type indexedHeight struct {
	height   uint64
	subjects []uint64
}

func (h *indexedHeight) has(subject uint64) bool {
	_, found := slices.BinarySearch(h.subjects, subject)
	return found
}

// above returns the heights of a sorted list that are above the given one.
func above(list []indexedHeight, height uint64) []indexedHeight {
	n, found := slices.BinarySearchFunc(list, height, func(h indexedHeight, height uint64) int {
		return cmp.Compare(h.height, height)
	})
	if found {
		n++
	}
	return list[n:]
}

// An indexState is the index at one moment. Its slices are replaced and never changed.
type indexState struct {
	runs      []run           // runs ascend by height and do not overlap.
	covered   uint64          // covered is the last height that went into a run.
	recent    []indexedHeight // recent has all tables above forgotten, and perhaps a height that is being written.
	forgotten uint64          // forgotten is at most covered.
}

// last returns the newest height that is indexed, in a run or in memory.
func (st *indexState) last() uint64 {
	if n := len(st.recent); n > 0 {
		return max(st.covered, st.recent[n-1].height)
	}
	return st.covered
}

// An indexLayout says where an index is stored, and which subjects it has.
type indexLayout struct {
	runPrefix, pagePrefix byte
	// subjectsAt reads the subjects of a height, in ascending order.
	subjectsAt func(s *Store, height uint64) ([]uint64, error)
	// restore returns the state at a start, given the stored runs.
	restore func(x *index, stored []run) (indexState, error)
}

// An index is shared by all Stores of a data directory.
type index struct {
	indexLayout
	// wallets and traits are the indexes of walletindex.go and traitindex.go. They are nil in those.
	wallets, traits *index

	store   *Store
	pages   *lru.Cache[pageID, []byte]
	runRows int            // runRows is the constant, which tests lower.
	spare   func() uint64  // spare is the store's Spare, except in tests.
	floor   *atomic.Uint64 // floor is the first height that is not pruned.

	appending sync.Mutex // appending is held while the index is loaded, and while a height is written.
	newest    uint64     // newest is the last height with tables; appending guards it.
	loaded    atomic.Bool

	damaged  damagedHeights
	lostBody atomic.Uint64 // lostBody is an unsettled height whose stored round cannot be read.

	merging sync.Mutex
	numbers atomic.Uint64 // numbers is the highest number that a run has got.

	mu      sync.RWMutex // mu guards the fields below.
	state   indexState
	garbage []uint64 // garbage has the numbers of runs that are to be deleted.
	// condemned has the runs that were found damaged.
	condemned []run
}

// indexKey is the key of the index among the shared values of a storage.Store.
type indexKey struct{}

func sharedIndex(s *Store) *index {
	pages, _ := lru.New[pageID, []byte](cachedPages) // it refuses only sizes below one
	x := &index{store: s, pages: pages, runRows: runRows, spare: s.store.Spare, floor: new(atomic.Uint64)}
	x.indexLayout = indexLayout{
		runPrefix: runPrefix, pagePrefix: runPagePrefix,
		subjectsAt: withBalances(outcomeTable, subjectsOf), restore: (*index).fillHoles,
	}
	x.wallets = newWalletIndex(x)
	x.traits = newTraitIndex(x)

	x, _ = s.store.Shared(indexKey{}, x).(*index)
	return x
}

// current returns the state, of which only the part in memory may be used.
func (x *index) current() (indexState, error) {
	if err := x.load(); err != nil {
		return indexState{}, err
	}

	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.state, nil
}

// snapshot returns the state, and a snapshot that has its runs. The caller closes it.
func (x *index) snapshot() (indexState, *storage.Snapshot, error) {
	if err := x.load(); err != nil {
		return indexState{}, nil, err
	}

	x.mu.RLock()
	defer x.mu.RUnlock()

	snap, err := x.store.store.Snapshot()
	return x.state, snap, err
}

// append adds new heights to the index, and commits the batch that has their tables. The caller holds appending.
//
// Readers learn of the heights before the commit, so none can see a height's state and miss its history.
func (x *index) append(batch *storage.Batch, added []indexedHeight, commit func() error) error {
	x.mu.Lock()
	before := x.state.recent
	x.state.recent = slices.Concat(before[:len(before)-len(above(before, x.newest))], added)
	waiting := above(x.state.recent, x.state.covered)
	x.mu.Unlock()

	var r run
	if x.fillsRun(waiting) {
		r = x.setRun(batch, waiting)
	}

	err := commit()

	x.mu.Lock()
	defer x.mu.Unlock()

	if err != nil {
		if r.number != 0 {
			x.garbage = append(x.garbage, r.number)
		}
		return err
	}

	x.newest = added[len(added)-1].height
	if r.number != 0 {
		x.state.cover(r)
	}
	return nil
}

func (x *index) fillsRun(list []indexedHeight) bool {
	rows := 0
	for i := range list {
		rows += len(list[i].subjects)
	}
	return rows >= x.runRows || len(list) >= runHeights
}

// cover adds the run of all recent heights that had none.
func (st *indexState) cover(r run) {
	st.runs, st.covered = append(slices.Clip(st.runs), r), r.last
	if n := len(st.recent) - keptHeights; n > 0 {
		st.forgotten, st.recent = st.recent[n-1].height, slices.Clone(st.recent[n:])
	}
}

// mayHaveAbove reports, without a read, whether the tables above a height may have a subject.
func (x *index) mayHaveAbove(subject, height uint64) bool {
	st, err := x.current()
	return err != nil || st.forgotten > height ||
		slices.ContainsFunc(above(st.recent, height), func(h indexedHeight) bool { return h.has(subject) })
}

// A visitor is called with heights until it returns false or an error.
type visitor func(height uint64) (more bool, err error)

// ascend visits the heights from first through last whose tables may have a subject.
func (x *index) ascend(subject, first, last uint64, visit visitor) error {
	st, snap, err := x.snapshot()
	if err != nil {
		return err
	}
	defer snap.Close()

	first = max(first, x.floor.Load(), 1)
	within := func(height uint64) (bool, error) {
		if height > last {
			return false, nil
		}
		return visit(height)
	}

	for _, r := range st.runs {
		if r.last < first || r.first > last {
			continue
		}
		if more, err := x.reader(snap, r).ascend(subject, first, within); !more || err != nil {
			return err
		}
	}

	for _, h := range above(st.recent, max(st.covered, first-1)) {
		if !h.has(subject) {
			continue
		}
		if more, err := within(h.height); !more || err != nil {
			return err
		}
	}
	return nil
}

// descend visits the heights up to last whose tables may have a subject, the newest first.
func (x *index) descend(subject, last uint64, visit visitor) error {
	st, snap, err := x.snapshot()
	if err != nil {
		return err
	}
	defer snap.Close()

	for _, h := range slices.Backward(above(st.recent, st.covered)) {
		if h.height > last || !h.has(subject) {
			continue
		}
		if more, err := visit(h.height); !more || err != nil {
			return err
		}
	}

	kept := func(height uint64) (bool, error) {
		if height < x.floor.Load() {
			return false, nil
		}
		return visit(height)
	}

	for _, r := range slices.Backward(st.runs) {
		if r.first > last {
			continue
		}
		if more, err := x.reader(snap, r).descend(subject, min(last, r.last), kept); !more || err != nil {
			return err
		}
	}
	return nil
}
