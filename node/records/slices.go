package records

import (
	"encoding/binary"
	"fmt"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

// The certificates of a height's slices stay until the height is settled, and for good if they are void.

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

// scanSlices visits the slices of the heights from one through another, except those of voids. The
// instances lack their epochs.
func (s *Store) scanSlices(from, through uint64, fn func(ledger.Instance)) error {
	var found []ledger.Instance
	keys := storage.Range{Prefix: []byte{slicePrefix}, From: heightKey(slicePrefix, from), KeysOnly: true}

	err := s.bucket.Scan(keys, func(key, _ []byte) bool {
		if binary.BigEndian.Uint64(key[1:]) > through {
			return false
		}
		found = append(found, ledger.Instance{
			Height:     binary.BigEndian.Uint64(key[1:]),
			Generation: binary.BigEndian.Uint32(key[9:]),
			Slice:      binary.BigEndian.Uint32(key[13:]),
		})
		return true
	})
	if err != nil {
		return err
	}

	void := false
	for i, inst := range found {
		if i == 0 || inst.OfHeader() != found[i-1].OfHeader() {
			if void, err = s.bucket.Has(voidKey(inst.Height, inst.Generation)); err != nil {
				return err
			}
		}
		if !void {
			fn(inst)
		}
	}
	return nil
}

// LastSlices returns the last stored slice of each generation of the heights from one through another,
// except those of voids. The instances ascend, and lack their epochs.
func (s *Store) LastSlices(from, through uint64) ([]ledger.Instance, error) {
	var last []ledger.Instance
	err := s.scanSlices(from, through, func(inst ledger.Instance) {
		if n := len(last); n > 0 && last[n-1].OfHeader() == inst.OfHeader() {
			last = last[:n-1]
		}
		last = append(last, inst)
	})

	if err != nil {
		return nil, fmt.Errorf("listing the slices through height %d: %w", through, err)
	}
	return last, nil
}

// DeleteSlices deletes the slices of the heights from one through another, except those of voids.
func (s *Store) DeleteSlices(from, through uint64) error {
	batch, found := s.store.FreeingBatch(), false
	err := s.scanSlices(from, through, func(inst ledger.Instance) {
		batch.Delete(s.bucket, sliceKey(inst))
		found = true
	})

	if err == nil && found {
		err = batch.Commit(storage.Buffered)
	}
	if err != nil {
		return fmt.Errorf("deleting the slices through height %d: %w", through, err)
	}
	return nil
}
