package records

import (
	"bytes"
	"fmt"

	"github.com/phantom-paradox/paradox/storage"
)

// EncodedSlicesOf returns the encoded certificates of a height's slices, ordered by generation and number.
func (s *Store) EncodedSlicesOf(height uint64) ([][]byte, error) {
	var list [][]byte
	err := s.bucket.Scan(storage.Range{Prefix: heightKey(slicePrefix, height)}, func(_, data []byte) bool {
		list = append(list, bytes.Clone(data))
		return true
	})
	if err != nil {
		return nil, fmt.Errorf("reading the slices of height %d: %w", height, err)
	}
	return list, nil
}
