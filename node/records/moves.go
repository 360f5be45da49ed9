package records

import (
	"encoding/binary"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/storage"
)

// A Move names an ask whose cancel has announced a successor. It is kept as long as the ask's outcome.
type Move struct {
	Nonce uint64
	Ask   intent.ID
}

func moveKey(wallet intent.Key, nonce uint64) []byte {
	return binary.BigEndian.AppendUint64(append([]byte{movePrefix}, wallet[:]...), nonce)
}

// AddMove adds a wallet's move to a write batch.
func (s *Store) AddMove(batch *storage.Batch, wallet intent.Key, m Move) {
	batch.Set(s.bucket, moveKey(wallet, m.Nonce), m.Ask[:])
}

// Moves returns a wallet's moves with the nonces from first to last, in that order.
func (s *Store) Moves(wallet intent.Key, first, last uint64) (moves []Move, err error) {
	from := moveKey(wallet, first)
	prefix := from[:1+len(wallet)]

	err = s.bucket.Scan(storage.Range{Prefix: prefix, From: from}, func(key, id []byte) bool {
		if len(key) != len(from) || len(id) != len(intent.ID{}) {
			return true
		}

		nonce := binary.BigEndian.Uint64(key[len(prefix):])
		if nonce <= last {
			moves = append(moves, Move{Nonce: nonce, Ask: intent.ID(id)})
		}

		return nonce < last
	})
	if err != nil {
		return nil, fmt.Errorf("reading the moves of %s: %w", wallet, err)
	}

	return moves, nil
}

// deleteMove deletes the move of a dropped intent, if it has one.
func (s *Store) deleteMove(batch *storage.Batch, o *IntentOutcome) {
	if ask, err := intent.Decode(o.Wire); err == nil && ask.Kind == intent.Ask && o.Code == intent.Cancelled {
		batch.Delete(s.bucket, moveKey(ask.From, ask.Nonce))
	}
}
