package storage

import (
	"errors"
	"maps"
	"testing"

	"github.com/dgraph-io/badger/v4"
)

func TestInspectReadsAClosedOrKilledStoreAndChangesNothing(t *testing.T) {
	for _, isKilled := range []bool{false, true} {
		x := newSpecimen(t, isKilled)
		before := x.files(t)

		check(t, Inspect(t.Context(), x.dir, func(s *Store) error {
			if lost := x.lost(t, s); len(lost) > 0 {
				t.Errorf("killed %t: got %q missing, want all keys", isKilled, lost)
			}

			return errorOf(s.Bucket("unused"))
		}))

		if !maps.Equal(x.files(t), before) {
			t.Errorf("killed %t: got changed files, want them as they were", isKilled)
		}
	}
}

func TestInspectFindsThatTheOldestRecordsAreGone(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir)
	check(t, s.db.Update(func(txn *badger.Txn) error { return txn.Delete(schemaKey(layoutName)) }))

	if err := Inspect(t.Context(), dir, nil); !errors.Is(err, ErrLocked) {
		t.Errorf("while it is open: got %v, want %v", err, ErrLocked)
	}

	check(t, s.Close())

	if err := Inspect(t.Context(), dir, nil); !errors.Is(err, ErrCorrupted) {
		t.Errorf("got %v, want %v", err, ErrCorrupted)
	}
}
