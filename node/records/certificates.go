package records

import (
	"encoding/binary"
	"fmt"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

// HeaderFrom returns the header of a height or, if a newer state skipped that height, the next one
// above it that has a certificate here. It returns nil if there is none.
func (s *Store) HeaderFrom(height uint64) (*ledger.Header, error) {
	c, err := s.Certificate(height)
	if err == nil && c == nil {
		above := storage.Range{Prefix: []byte{certificatePrefix}, From: heightKey(certificatePrefix, height), KeysOnly: true}
		err = s.bucket.Scan(above, func(k, _ []byte) bool {
			height = binary.BigEndian.Uint64(k[1:])
			return false
		})
		if err == nil {
			c, err = s.Certificate(height)
		}
	}
	if err != nil || c == nil {
		return nil, err
	}

	h, err := ledger.ParseHeader(c.Body)
	if err != nil {
		return nil, fmt.Errorf("the certificate of height %d: %w", height, err)
	}
	return h, nil
}
