package records

import (
	"encoding/binary"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/outcome"
	"github.com/phantom-paradox/paradox/storage"
)

// Dropped intents are remembered so that their wallets learn the reason. Dropping costs a wallet nothing, so the memory is
// bounded: a wallet with one entry could otherwise fill a disk with intents that expire after a second.

const (
	// MaxDropped is how many dropped intents a node remembers: as many as its pool holds, 250 MB at the longest.
	MaxDropped = 200_000
	// pruneAtOnce is how many outcomes one write deletes.
	pruneAtOnce = 1024
)

func droppedKey(received int64, id intent.ID) []byte {
	k := binary.BigEndian.AppendUint64([]byte{droppedPrefix}, uint64(max(received, 0)))
	return append(k, id[:]...)
}

// PruneDropped deletes the outcomes of the oldest dropped intents until most are left, and returns how many it deleted. It reads only keys
// unless there are too many.
func (s *Store) PruneDropped(most int) (gone int, err error) {
	n := 0
	if err := s.bucket.Scan(storage.Range{Prefix: []byte{droppedPrefix}, KeysOnly: true}, func(_, _ []byte) bool { n++; return true }); err != nil {
		return 0, fmt.Errorf("counting dropped intents: %w", err)
	}
	for n-gone > most {
		k, err := s.pruneOldest(min(n-gone-most, pruneAtOnce))
		if gone += k; err != nil || k == 0 {
			return gone, err
		}
	}
	return gone, nil
}

// pruneOldest deletes the n oldest. An intent that was settled after all, by the decision of others, keeps its outcome.
func (s *Store) pruneOldest(n int) (int, error) {
	var keys [][]byte
	err := s.bucket.Scan(storage.Range{Prefix: []byte{droppedPrefix}, KeysOnly: true}, func(k, _ []byte) bool {
		keys = append(keys, append([]byte(nil), k...))
		return len(keys) < n
	})
	if err != nil {
		return 0, fmt.Errorf("looking for dropped intents: %w", err)
	}

	batch := s.store.Batch()
	for _, k := range keys {
		batch.Delete(s.bucket, k)
		var id intent.ID
		if len(k) != 1+8+len(id) {
			continue
		}

		copy(id[:], k[9:])
		var o IntentOutcome
		ok, err := s.get(outcomeKey(id), &o)
		if err != nil {
			return 0, err
		}
		if ok && o.State == outcome.Dropped {
			batch.Delete(s.bucket, outcomeKey(id))
			s.deleteMove(batch, &o)
		}
	}

	if err := batch.Commit(storage.Buffered); err != nil {
		return 0, fmt.Errorf("deleting %d dropped intents: %w", len(keys), err)
	}
	return len(keys), nil
}
