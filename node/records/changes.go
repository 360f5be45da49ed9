package records

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

// membersField is the encoded name of the field that only the header of a change has.
const membersField = "\x67members"

// StoredChanges returns the stored certificates that change the members, by height. Those that came with a
// snapshot can be false. It reads all certificates, and skips those that do not decode.
func (s *Store) StoredChanges(ctx context.Context) (map[uint64]*ledger.Certificate, error) {
	found := map[uint64]*ledger.Certificate{}

	err := s.bucket.Scan(storage.Range{Prefix: []byte{certificatePrefix}}, func(key, value []byte) bool {
		if c := parseChange(value); c != nil {
			found[binary.BigEndian.Uint64(key[1:])] = c
		}

		return ctx.Err() == nil
	})

	return found, cmp.Or(err, ctx.Err())
}

// parseChange returns an encoded certificate if it changes the members, and nil otherwise.
func parseChange(encoded []byte) *ledger.Certificate {
	if !bytes.Contains(encoded, []byte(membersField)) {
		return nil
	}

	c, err := ledger.ParseCertificate(encoded)
	if err != nil {
		return nil
	}

	if h, err := ledger.ParseHeader(c.Body); err != nil || h.Members == nil {
		return nil
	}

	return c
}

// PutCertificate stores the certificate of a settled height durably.
func (s *Store) PutCertificate(height uint64, c *ledger.Certificate) error {
	return s.bucket.Set(heightKey(certificatePrefix, height), c.Encode(), storage.Durable)
}

// DeleteCertificate deletes the certificate of a height. That in the height's round, if there is one, stays.
func (s *Store) DeleteCertificate(height uint64) error {
	return s.bucket.Delete(heightKey(certificatePrefix, height), storage.Durable)
}
