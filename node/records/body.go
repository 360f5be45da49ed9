package records

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/storage"
)

// The body of a round with 60,000 balances can exceed the largest value of a database on a small volume. Such a body is
// stored in parts. The first has the body's key, and each other that key and its offset.

// partKey returns the key of the part of a body that begins at an offset, in bytes.
func partKey(body []byte, offset int) []byte {
	if offset == 0 {
		return body
	}

	return binary.BigEndian.AppendUint32(bytes.Clone(body), uint32(offset))
}

// setBody adds the body of a round to a write batch. The first part goes last, so a body that a crash has cut short
// counts as absent.
func (s *Store) setBody(batch *storage.Batch, key []byte, r *Round) error {
	data, err := cbor.Marshal(&roundBody{r.Outcome, r.Chunks})
	if err != nil {
		return err
	}

	for i, part := range slices.Backward(slices.Collect(slices.Chunk(data, s.partBytes))) {
		batch.SetAhead(s.bucket, partKey(key, i*s.partBytes), part)
	}

	return nil
}

// encodedBody returns the parts of a body, joined. It returns nil if there is none.
func (s *Store) encodedBody(snap *storage.Snapshot, key []byte) ([]byte, error) {
	data, err := snap.Get(s.bucket, key)

	for part := data; err == nil && len(part) > 0; data = append(data, part...) {
		part, err = snap.Get(s.bucket, partKey(key, len(data)))
	}

	return data, err
}

// readBody returns the body of the round of a height.
func (s *Store) readBody(snap *storage.Snapshot, height uint64, key []byte) (roundBody, error) {
	var body roundBody

	data, err := s.encodedBody(snap, key)
	if err != nil {
		return body, err
	}

	if data == nil {
		return body, fmt.Errorf("%w: the body of round %d is missing", storage.ErrCorrupted, height)
	}

	if err := cbor.Unmarshal(data, &body); err != nil {
		return body, fmt.Errorf("%w: %w", errDecode, err)
	}

	return body, nil
}
