package records

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/outcome"
	"github.com/phantom-paradox/paradox/storage"
)

// An IntentOutcome is the outcome of an intent that has left the pool.
type IntentOutcome struct {
	_        struct{} `cbor:",toarray"` // the names of the fields would take a third of the record
	State    outcome.State
	Height   uint64
	Index    uint32 // of its leaf
	Code     intent.Code
	Received int64  // unix milliseconds
	Bundle   []byte // binary CID of a bundle that carried it
	Place    uint32 // in that bundle
	Wire     []byte // of dropped intents, whose bundles may be deleted
}

func outcomeKey(id intent.ID) []byte {
	return append(append(make([]byte, 0, 1+len(id)), outcomePrefix), id[:]...)
}

// Outcome returns the outcome of an intent that has left the pool. ok is false if none is recorded.
func (s *Store) Outcome(id intent.ID) (o IntentOutcome, ok bool, err error) {
	if ok, err = s.get(outcomeKey(id), &o); err != nil {
		return IntentOutcome{}, false, fmt.Errorf("the outcome of %s: %w", id, err)
	}
	return o, ok, nil
}

// HasOutcome reports whether an intent has left the pool. It returns false if the disk fails; then the check of the nonce refuses the intent.
func (s *Store) HasOutcome(id intent.ID) bool {
	ok, err := s.bucket.Has(outcomeKey(id))
	return ok && err == nil
}

// SetOutcome adds an intent's outcome to a write batch.
func (s *Store) SetOutcome(batch *storage.Batch, id intent.ID, o IntentOutcome) error {
	data, err := cbor.Marshal(&o)
	if err != nil {
		return fmt.Errorf("encoding the outcome of %s: %w", id, err)
	}
	s.filter().add(id, &o)
	batch.Set(s.bucket, outcomeKey(id), data)
	if o.State == outcome.Dropped {
		batch.Set(s.bucket, droppedKey(o.Received, id), nil)
	}
	return nil
}

// itemKey has a zero after the item, which no item contains.
func itemKey(item string, height uint64) []byte {
	return binary.BigEndian.AppendUint64(append(append([]byte{itemPrefix}, item...), 0), height)
}

// AddItemOwner adds the owner of an item after a height to a write batch.
func (s *Store) AddItemOwner(batch *storage.Batch, item string, height uint64, owner intent.Key) {
	batch.Set(s.bucket, itemKey(item, height), append([]byte(nil), owner[:]...))
}

// ItemOwners visits the owners of an item, the newest first, until fn returns false.
func (s *Store) ItemOwners(item string, fn func(height uint64, owner intent.Key) bool) error {
	prefix := itemKey(item, 0)
	prefix = prefix[:len(prefix)-8]

	var bad error
	err := s.bucket.Scan(storage.Range{Prefix: prefix, Reverse: true}, func(k, v []byte) bool {
		var owner intent.Key
		if len(v) != len(owner) || len(k) != len(prefix)+8 {
			bad = errDecode
			return false
		}
		copy(owner[:], v)
		return fn(binary.BigEndian.Uint64(k[len(prefix):]), owner)
	})
	return errors.Join(err, bad)
}
