package records

import (
	"encoding/binary"
	"fmt"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/storage"
)

// SlotTime returns the time that was stored for a slot, in Unix seconds, or 0.
func (s *Store) SlotTime(slot uint64) (unix int64, err error) {
	if _, err := s.get(heightKey(slotTimePrefix, slot), &unix); err != nil {
		return 0, fmt.Errorf("reading the time of slot %d: %w", slot, err)
	}
	return unix, nil
}

// SetSlotTime stores the time of a slot in which the vault had an event.
func (s *Store) SetSlotTime(slot uint64, unix int64) error {
	if err := s.putValue(heightKey(slotTimePrefix, slot), unix); err != nil {
		return fmt.Errorf("storing the time of slot %d: %w", slot, err)
	}
	return nil
}

// SlotTimesAfter returns the newest height that the store had at the first call. The events that it
// and earlier heights counted were shown with those heights' times, and keep them.
func (s *Store) SlotTimesAfter() (height uint64, err error) {
	key := []byte{slotTimesAfterPrefix}
	if found, err := s.get(key, &height); found || err != nil {
		return height, err
	}

	newest := storage.Range{Prefix: []byte{certificatePrefix}, Reverse: true, KeysOnly: true}
	err = s.bucket.Scan(newest, func(k, _ []byte) bool {
		height = binary.BigEndian.Uint64(k[1:])
		return false
	})
	if err != nil {
		return 0, fmt.Errorf("looking for the newest height: %w", err)
	}
	return height, s.putValue(key, height)
}

func (s *Store) putValue(key []byte, v any) error {
	data, err := cbor.Marshal(v)
	if err != nil {
		return err
	}
	return s.bucket.Set(key, data, storage.Buffered)
}
