package records

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"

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
	if o, ok, err = s.outcome(id); err != nil {
		return IntentOutcome{}, false, fmt.Errorf("the outcome of %s: %w", id, err)
	}
	return o, ok, nil
}

// outcome looks in the cheapest place first: the newest tables, the intent's own key, all tables.
func (s *Store) outcome(id intent.ID) (o IntentOutcome, ok bool, err error) {
	subject := idSubject(id[:])
	search := func(height uint64) (more bool, err error) {
		row, position, err := s.find(height, outcomeTable, id[:])
		if row != nil {
			o, ok = parseOutcomeRow(row, height, uint32(position)), true
		}
		return row == nil, err
	}

	st, err := s.index.current()
	if err != nil {
		return o, false, err
	}
	for _, h := range slices.Backward(st.recent) {
		if !h.has(subject) {
			continue
		}
		if more, err := search(h.height); !more || err != nil {
			return o, ok, err
		}
	}

	var keyed IntentOutcome
	hasKey, err := s.get(outcomeKey(id), &keyed)
	if err != nil || keyed.State == outcome.Settled {
		return keyed, hasKey, err
	}
	// The newest tables count again: one that came meanwhile has deleted the key of a dropped intent.
	if err := s.index.ascend(subject, 1, maxHeight, search); ok || err != nil {
		return o, ok, err
	}
	return keyed, hasKey, nil
}

// HasOutcome reports whether an intent has left the pool. It returns false if the disk fails; then the check of the nonce refuses the intent.
func (s *Store) HasOutcome(id intent.ID) bool {
	_, ok, err := s.outcome(id)
	return ok && err == nil
}

// SetOutcome adds an intent's outcome to a write batch. The outcomes of a height take the least space if they come in
// the order of their leaves, in the batch that gets the height's result.
func (s *Store) SetOutcome(batch *storage.Batch, id intent.ID, o IntentOutcome) error {
	if o.fitsRow() {
		h := s.draftOf(batch, o.Height)
		if cap(h.outcomes)-len(h.outcomes) < outcomeRowSize {
			h.outcomes = slices.Grow(h.outcomes, len(h.outcomes)) // append would grow it by a quarter only
		}
		h.outcomes, h.indexes = appendOutcomeRow(h.outcomes, id, &o), append(h.indexes, o.Index)
		return nil
	}

	if o.State == outcome.Dropped {
		batch.Set(s.bucket, droppedKey(o.Received, id), nil)
	}
	return s.setOutcomeKey(batch, id, o)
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
	return s.ItemOwnersUpTo(item, math.MaxUint64, fn)
}

// ItemOwnersUpTo is ItemOwners for the heights up to last.
func (s *Store) ItemOwnersUpTo(item string, last uint64, fn func(height uint64, owner intent.Key) bool) error {
	from := itemKey(item, last)
	prefix := from[:len(from)-8]

	var bad error
	err := s.bucket.Scan(storage.Range{Prefix: prefix, From: from, Reverse: true}, func(k, v []byte) bool {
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
