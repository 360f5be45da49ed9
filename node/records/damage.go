package records

import (
	"encoding/binary"
	"errors"
	"slices"

	"github.com/phantom-paradox/paradox/storage"
)

// A start must index a height with a damaged table too. Otherwise the node could read no history and settle no height,
// or would take what the damaged page holds for absent.

// storedSubjects returns the subjects of a height's tables, in ascending order. The caller holds appending.
func (x *index) storedSubjects(height uint64) ([]uint64, error) {
	intents, err := x.store.intentSubjects(height)
	if err != nil || slices.Contains(x.unindexed, height) {
		return intents, err
	}

	rows, err := x.store.rowsOf(height, balanceTable)
	if errors.Is(err, storage.ErrCorrupted) {
		x.unindexed = append(x.unindexed, height)
		return intents, x.store.bucket.Set(heightKey(unindexedPrefix, height), nil, storage.Durable)
	}
	return append(intents, subjectsOf(nil, rows[balanceTable])...), err
}

// intentSubjects returns the subjects of a height's intents: from its table or, if that is damaged, from its round.
func (s *Store) intentSubjects(height uint64) ([]uint64, error) {
	rows, damage := s.rowsOf(height, outcomeTable)
	if !errors.Is(damage, storage.ErrCorrupted) {
		return subjectsOf(rows[outcomeTable], nil), damage
	}

	r, err := s.Round(height)
	if r == nil {
		return nil, errors.Join(damage, err)
	}

	subjects := make([]uint64, 0, len(r.Outcome.Accepted))
	for _, id := range r.Outcome.Accepted {
		subjects = append(subjects, idSubject(id[:]))
	}

	slices.Sort(subjects)
	return slices.Compact(subjects), nil
}

func (x *index) readUnindexed() error {
	x.unindexed = nil
	return x.store.bucket.Iterate([]byte{unindexedPrefix}, func(key, _ []byte) bool {
		x.unindexed = append(x.unindexed, binary.BigEndian.Uint64(key[1:]))
		return true
	})
}

// visitUnindexed visits all heights from first through last whose balances the index lacks, in no particular order.
// Only an error ends it early. The index must be loaded.
func (x *index) visitUnindexed(first, last uint64, visit visitor) error {
	for _, height := range x.unindexed {
		if height < first || height > last {
			continue
		}
		if _, err := visit(height); err != nil {
			return err
		}
	}
	return nil
}
