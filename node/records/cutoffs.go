package records

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

// sweptPerCutoff is how many stored cutoffs are examined for each that is written. At two, no more than about half of
// the stored ones have expired.
const sweptPerCutoff = 2

type storedCutoff struct {
	ledger.Cutoff
	// Expires is the time by which all that it supersedes has expired, in unix seconds.
	Expires int64
}

// cutoffKey hashes the subject, so that the keys behind any one are a random sample.
func cutoffKey(s ledger.Subject) []byte {
	hash := sha256.Sum256(slices.Concat(s.Wallet[:], s.Key[:], s.Mint[:], []byte(s.Item)))
	return append([]byte{cutoffPrefix}, hash[:]...)
}

// Cutoff implements ledger.Cutoffs. A damaged record counts as absent: an error would keep the node from leading
// and merging.
func (s *Store) Cutoff(subject ledger.Subject) (ledger.Cutoff, error) {
	var c storedCutoff

	_, err := s.get(cutoffKey(subject), &c)
	if errors.Is(err, errDecode) || errors.Is(err, storage.ErrCorrupted) {
		return ledger.Cutoff{}, nil
	}

	return c.Cutoff, err
}

// SetCutoffs adds cutoffs to a write batch, and deletes some that have expired. now is the time of their height, and
// lifetime the longest of an intent, both in seconds.
func (s *Store) SetCutoffs(batch *storage.Batch, cutoffs map[ledger.Subject]ledger.Cutoff, now, lifetime int64) error {
	if len(cutoffs) == 0 {
		return nil
	}

	values := make(map[string][]byte, len(cutoffs))

	for subject, c := range cutoffs {
		data, err := cbor.Marshal(storedCutoff{Cutoff: c, Expires: now + lifetime})
		if err != nil {
			return fmt.Errorf("encoding a cutoff: %w", err)
		}

		values[string(cutoffKey(subject))] = data
	}

	for _, key := range slices.Sorted(maps.Keys(values)) {
		batch.Set(s.bucket, []byte(key), values[key])
	}

	return s.sweepCutoffs(batch, values, now)
}

// sweepCutoffs deletes the expired ones of a sample of the cutoffs, except those that are being written.
func (s *Store) sweepCutoffs(batch *storage.Batch, written map[string][]byte, now int64) error {
	left := sweptPerCutoff * len(written)
	visit := func(key, value []byte) bool {
		var c storedCutoff
		if written[string(key)] == nil && (cbor.Unmarshal(value, &c) != nil || c.Expires < now) {
			batch.Delete(s.bucket, bytes.Clone(key))
		}

		left--

		return left > 0
	}

	start := cutoffKey(ledger.Subject{Item: fmt.Sprint(now)})

	err := s.bucket.Scan(storage.Range{Prefix: start[:1], From: start}, visit)
	if err == nil && left > 0 {
		err = s.bucket.Scan(storage.Range{Prefix: start[:1], From: start, Reverse: true}, visit)
	}

	if err != nil && !errors.Is(err, storage.ErrCorrupted) {
		return fmt.Errorf("looking for expired cutoffs: %w", err)
	}

	return nil
}
