package consensus

import (
	"bytes"
	"fmt"
	"slices"
	"sync/atomic"
	"weak"

	"github.com/phantom-paradox/paradox/internal/seek"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/admission"
)

// The disk has only the newest settled state, but a published status is read while later heights are merged.
// So each state reads the disk through a version, which undoes the later writes.

// keptVersions is for how many heights a state stays readable after its own. That outlasts a slow page of a
// history at two heights a second, and it bounds the memory that a forgotten status keeps alive.
const keptVersions = 64

// errOldVersion is the error of reading a state that is older than keptVersions.
var errOldVersion = fmt.Errorf("%w: more than %d heights were merged during one read",
	admission.ErrNotReady, keptVersions)

// A stateVersion is a ledger.Store that never changes. It is safe for concurrent use.
//
// A read asks the live store first, and looks at end afterwards. end is set before the live store is written, so
// a read that has seen a write also finds what undoes it.
type stateVersion struct {
	// live must show each Iterate the store as it was at one moment.
	live ledger.Store
	// end is nil while this is the newest version.
	end atomic.Pointer[versionEnd]
}

// A versionEnd is the write that ends a version. The zero value is that of a version that is not kept any more.
type versionEnd struct {
	// undo has the values that the write replaces, in the order of their keys.
	undo []ledger.Change
	next *stateVersion
}

func compareKey(c ledger.Change, key []byte) int { return bytes.Compare(c.Key, key) }

// Get implements ledger.Store.
func (v *stateVersion) Get(key []byte) ([]byte, error) {
	value, err := v.live.Get(key)

	for end := v.end.Load(); end != nil; end = end.next.end.Load() {
		if end.next == nil {
			return nil, errOldVersion
		}

		if i, found := slices.BinarySearchFunc(end.undo, key, compareKey); found {
			return end.undo[i].Value, nil
		}
	}

	return value, err
}

// Iterate implements ledger.Store.
func (v *stateVersion) Iterate(prefix []byte, fn func(key, value []byte) bool) error {
	return v.IterateFrom(prefix, nil, fn)
}

// IterateFrom implements seek.Seeker.
func (v *stateVersion) IterateFrom(prefix, from []byte, fn func(key, value []byte) bool) error {
	fn = seek.Skipping(from, fn) // The undone values are those of the whole prefix.

	scan := undoneScan{version: v, prefix: prefix, fn: fn, more: true}
	if err := seek.From(v.live, prefix, from, scan.visit); err != nil {
		return err
	}

	scan.begin()

	for _, c := range scan.undo {
		scan.emit(c.Key, c.Value)
	}

	return scan.err
}

// undoOf returns the version's values of the keys with a prefix that were written since, in the order of their keys.
func (v *stateVersion) undoOf(prefix []byte) (undo []ledger.Change, err error) {
	for end := v.end.Load(); end != nil; end = end.next.end.Load() {
		if end.next == nil {
			return nil, errOldVersion
		}

		i, _ := slices.BinarySearchFunc(end.undo, prefix, compareKey)
		for ; i < len(end.undo) && bytes.HasPrefix(end.undo[i].Key, prefix); i++ {
			undo = append(undo, end.undo[i])
		}
	}

	slices.SortStableFunc(undo, func(a, b ledger.Change) int { return compareKey(a, b.Key) })

	return slices.CompactFunc(undo, func(a, b ledger.Change) bool { return bytes.Equal(a.Key, b.Key) }), nil
}

// An undoneScan merges the rows of the live store with the values that undo later writes.
type undoneScan struct {
	version *stateVersion
	prefix  []byte
	fn      func(key, value []byte) bool

	// undo has the values that are still to be merged, once begun is set.
	undo  []ledger.Change
	begun bool
	// more is set while fn wants rows.
	more bool
	err  error
}

// begin looks up the later writes, once. The live store must have chosen its moment by then.
func (s *undoneScan) begin() {
	if s.begun {
		return
	}

	s.begun = true
	s.undo, s.err = s.version.undoOf(s.prefix)
	s.more = s.err == nil
}

// visit takes a row of the live store.
func (s *undoneScan) visit(key, value []byte) bool {
	s.begin()

	for ; len(s.undo) > 0 && compareKey(s.undo[0], key) < 0; s.undo = s.undo[1:] {
		s.emit(s.undo[0].Key, s.undo[0].Value)
	}

	if len(s.undo) > 0 && bytes.Equal(s.undo[0].Key, key) {
		s.emit(key, s.undo[0].Value)
		s.undo = s.undo[1:]
	} else if s.more {
		s.more = s.fn(key, value)
	}

	return s.more
}

// emit passes on an undone value, unless the key did not exist.
func (s *undoneScan) emit(key, value []byte) {
	if s.more && value != nil {
		s.more = s.fn(key, value)
	}
}

// stateVersions are the versions of one live store. Only its writer uses them.
type stateVersions struct {
	newest *stateVersion
	// older has the kept versions, the oldest first. One that nobody reads takes no memory.
	older []weak.Pointer[stateVersion]
}

func newStateVersions(live ledger.Store) *stateVersions {
	return &stateVersions{newest: &stateVersion{live: live}}
}

// prepare ends the newest version. It comes before changes, which are in the order of their keys, are written to
// the live store. The next version can be read after that write.
func (s *stateVersions) prepare(changes []ledger.Change) error {
	old := s.newest
	undo := make([]ledger.Change, len(changes))

	for i, c := range changes {
		value, err := old.live.Get(c.Key)
		if err != nil {
			return fmt.Errorf("reading what the height replaces: %w", err)
		}

		undo[i] = ledger.Change{Key: c.Key, Value: value}
	}

	s.newest = &stateVersion{live: old.live}
	old.end.Store(&versionEnd{undo: undo, next: s.newest})

	s.older = append(s.older, weak.Make(old))
	if len(s.older) > keptVersions {
		if oldest := s.older[0].Value(); oldest != nil {
			oldest.end.Store(&versionEnd{})
		}

		s.older = s.older[1:]
	}

	return nil
}

// cancel takes back the last prepare, whose changes were not written. before is the version that it has ended, which
// would otherwise expire after keptVersions attempts.
func (s *stateVersions) cancel(before *stateVersion) {
	before.end.Store(nil)
	s.newest = before
	s.older = s.older[:len(s.older)-1]
}
