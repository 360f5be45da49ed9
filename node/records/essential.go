package records

import (
	"encoding/binary"
	"fmt"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

// VoteKeys selects the vote log. It changes homes only by ExportVotes.
func VoteKeys() storage.Keys { return storage.BucketKeys(votesBucket) }

// StateBucketAt is StateBucket as of a snapshot of the store.
func (s *Store) StateBucketAt(moment *storage.Snapshot) (string, error) {
	name, err := moment.Get(s.bucket, []byte{statePrefix})

	return string(name), err
}

// EssentialKeys selects the records that a node needs to continue after a settled height, and that are not history:
// the certificates that prove the state, the open height, the voids, the cutoffs and the evidence.
func (s *Store) EssentialKeys(moment *storage.Snapshot, settled uint64) (storage.Keys, error) {
	prefixes := [][]byte{
		{statePrefix}, {importingPrefix}, {originPrefix}, {cutoffPrefix}, {recoveredPrefix}, {evidencePrefix},
		{voidPrefix}, {voidIntentPrefix}, {voidByIDPrefix}, {voidByWalletPrefix},
	}
	for _, prefix := range []byte{roundPrefix, roundBodyPrefix, certificatePrefix, slicePrefix} {
		prefixes = append(prefixes, heightKey(prefix, settled+1))
	}

	err := moment.Scan(s.bucket, storage.Range{Prefix: []byte{voidPrefix}, KeysOnly: true}, func(key, _ []byte) bool {
		prefixes = append(prefixes, append([]byte{slicePrefix}, key[1:]...))

		return true
	})
	if err != nil {
		return nil, err
	}

	heights, err := s.provingHeights(settled)
	if err != nil {
		return nil, err
	}

	for _, height := range heights {
		prefixes = append(prefixes, heightKey(certificatePrefix, height))
	}

	var keys storage.Keys
	for _, prefix := range prefixes {
		keys = append(keys, storage.BucketKeys(bucketName, prefix...)...)
	}

	return keys, nil
}

// provingHeights returns a settled height, the changes of members before it, and the height of the last snapshot.
func (s *Store) provingHeights(settled uint64) ([]uint64, error) {
	if settled == 0 {
		return nil, nil
	}

	cert, err := s.Certificate(settled)
	if err != nil {
		return nil, err
	}

	if cert == nil {
		return nil, fmt.Errorf("the certificate of height %d is not here", settled)
	}

	last, err := ledger.ParseHeader(cert.Body)
	if err != nil {
		return nil, err
	}

	epochs, err := s.Epochs(last.Epoch, settled)
	if err != nil {
		return nil, err
	}

	origin, err := s.SnapshotHeight()
	if err != nil {
		return nil, err
	}

	heights := []uint64{settled, origin}

	for _, change := range epochs {
		h, err := ledger.ParseHeader(change.Body)
		if err != nil {
			return nil, err
		}

		heights = append(heights, h.Height)
	}

	return heights, nil
}

// BeginAt makes a store that has only the essential keys of a settled height like one that has imported its snapshot:
// all heights up to it are a gap.
func (s *Store) BeginAt(settled uint64) error {
	missing, err := s.MissingCutoffs()
	if err != nil {
		return err
	}

	height := binary.BigEndian.AppendUint64(nil, settled)
	batch := s.store.Batch()
	batch.Set(s.bucket, []byte{gapsPrefix}, Gaps{{First: 1, Last: settled}}.encode())
	batch.Set(s.bucket, []byte{originPrefix}, height)

	if missing.Height == 0 {
		batch.Set(s.bucket, []byte{recoveredPrefix}, height)
	}

	return batch.Commit(storage.Durable)
}
