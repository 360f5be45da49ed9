package records

import (
	"encoding/binary"
	"fmt"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

// The certificates of a height's slices stay until the height is settled.

func sliceKey(inst ledger.Instance) []byte {
	key := binary.BigEndian.AppendUint32(heightKey(slicePrefix, inst.Height), inst.Generation)
	return binary.BigEndian.AppendUint32(key, inst.Slice)
}

// PutSlice stores the certificate of a slice durably. The vote log prunes the slice's votes afterwards.
func (s *Store) PutSlice(inst ledger.Instance, c *ledger.Certificate) error {
	if err := s.bucket.Set(sliceKey(inst), c.Encode(), storage.Durable); err != nil {
		return fmt.Errorf("storing slice %d of height %d: %w", inst.Slice, inst.Height, err)
	}
	return nil
}

// EncodedSlice returns the encoded certificate of a slice, or nil.
func (s *Store) EncodedSlice(inst ledger.Instance) ([]byte, error) {
	data, err := s.bucket.Get(sliceKey(inst))
	if err != nil {
		return nil, fmt.Errorf("reading slice %d of height %d: %w", inst.Slice, inst.Height, err)
	}
	return data, nil
}

// Slice returns the certificate of a slice, or nil.
func (s *Store) Slice(inst ledger.Instance) (*ledger.Certificate, error) {
	data, err := s.EncodedSlice(inst)
	if err != nil || data == nil {
		return nil, err
	}

	c, err := ledger.ParseSliceCertificate(data)
	if err != nil {
		return nil, fmt.Errorf("%w: slice %d of height %d: %w", errDecode, inst.Slice, inst.Height, err)
	}
	return c, nil
}

// DeleteSlices deletes the slices of the heights from one through another.
func (s *Store) DeleteSlices(from, through uint64) error {
	batch, found := s.store.FreeingBatch(), false
	old := storage.Range{Prefix: []byte{slicePrefix}, From: heightKey(slicePrefix, from), KeysOnly: true}
	err := s.bucket.Scan(old, func(key, _ []byte) bool {
		if binary.BigEndian.Uint64(key[1:]) > through {
			return false
		}
		batch.Delete(s.bucket, key)
		found = true
		return true
	})

	if err == nil && found {
		err = batch.Commit(storage.Buffered)
	}
	if err != nil {
		return fmt.Errorf("deleting the slices through height %d: %w", through, err)
	}
	return nil
}
