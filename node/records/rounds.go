package records

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

// A Round is the record of a decided height, with the data for receipts and for its settlement.
type Round struct {
	Certificate ledger.Certificate
	Outcome     ledger.Outcome
	Chunks      [][]byte
	Decided     int64 // unix milliseconds, this node's clock
	Settlement  Settlement
}

// Settlement is the state of a round on chain.
type Settlement struct {
	Settled      bool
	Slot         uint64
	At           int64 // unix milliseconds, this node's clock
	Transactions []string
	// Unverified is set if the transactions are another node's word.
	Unverified bool `cbor:",omitempty"`
}

// A storedRound is a round whose outcome and chunks are empty, and stored as a roundBody. So its settlement rewrites
// little. Rounds of earlier releases have no body.
type storedRound struct {
	Round
	Body []byte `cbor:",omitempty"` // Body is the key of the body.
}

// A roundBody is the large part of a round, which its header determines.
type roundBody struct {
	Outcome ledger.Outcome
	Chunks  [][]byte
}

// Round returns the record of a decided height, nil if there is none. One that cannot be read counts as none: a
// settled height is a gap from then on, and any other is decided or fetched again.
func (s *Store) Round(height uint64) (*Round, error) {
	r, err := s.readRound(height)
	if !isDamage(err) {
		return r, err
	}

	settled, err := s.lastSettled()
	if err == nil && (height <= settled || (r != nil && r.Settlement.Settled)) {
		return nil, s.markDamaged(height)
	}
	s.index.lostBody.Store(height)
	return nil, err
}

// readRound returns a round, or nil. If only its body cannot be read, it returns the rest with the error.
func (s *Store) readRound(height uint64) (*Round, error) {
	snap, err := s.store.Snapshot()
	if err != nil {
		return nil, fmt.Errorf("reading round %d: %w", height, err)
	}
	defer snap.Close()

	var r storedRound
	if ok, err := s.getIn(snap, heightKey(roundPrefix, height), &r); err != nil || !ok {
		return nil, err
	}
	if r.Body == nil {
		return &r.Round, nil
	}

	body, err := s.readBody(snap, height, r.Body)
	if err != nil && !isDamage(err) {
		return nil, err
	}
	r.Outcome, r.Chunks = body.Outcome, body.Chunks
	return &r.Round, err
}

// Settlement returns the settlement of a decided height without reading its body. It returns nil if there is none, or
// if it cannot be read.
func (s *Store) Settlement(height uint64) (*Settlement, error) {
	r, err := s.roundWithoutBody(height)
	if r == nil {
		return nil, err
	}
	return &r.Settlement, nil
}

// DecidedAt returns when a height was decided, in unix milliseconds, without reading its body. It returns 0 if the
// height is not decided, or if it cannot be read.
func (s *Store) DecidedAt(height uint64) (int64, error) {
	r, err := s.roundWithoutBody(height)
	if r == nil {
		return 0, err
	}
	return r.Decided, nil
}

// roundWithoutBody returns the small part of a round, or nil.
func (s *Store) roundWithoutBody(height uint64) (*storedRound, error) {
	var r storedRound
	ok, err := s.get(heightKey(roundPrefix, height), &r)
	if err != nil && !isDamage(err) {
		return nil, err
	}
	if !ok {
		return nil, nil
	}
	return &r, nil
}

// PutRound stores a decided round durably.
func (s *Store) PutRound(height uint64, r *Round) error {
	batch := s.store.Batch()
	err := s.SetRound(batch, height, r)
	if err == nil {
		err = batch.Commit(storage.Durable)
	}
	if err != nil {
		return fmt.Errorf("storing round %d: %w", height, err)
	}
	return nil
}

// SetRound adds a round to a write batch. The outcome and the chunks of a settled round are not written again if they
// are stored for the same header.
func (s *Store) SetRound(batch *storage.Batch, height uint64, r *Round) error {
	digest := sha256.Sum256(r.Certificate.Body)
	short := storedRound{Round: *r, Body: append(heightKey(roundBodyPrefix, height), digest[:]...)}
	short.Outcome, short.Chunks = ledger.Outcome{}, nil

	stored := false
	bodies := storage.Range{Prefix: heightKey(roundBodyPrefix, height), KeysOnly: true}
	err := s.bucket.Scan(bodies, func(key, _ []byte) bool {
		if bytes.Equal(key, short.Body) {
			stored = true
		} else if !bytes.HasPrefix(key, short.Body) {
			batch.Delete(s.bucket, key)
		}
		return true
	})
	if err != nil {
		return fmt.Errorf("looking for round %d: %w", height, err)
	}

	if !stored || !r.Settlement.Settled || s.index.lostBody.Load() == height {
		if err := s.setBody(batch, short.Body, r); err != nil {
			return fmt.Errorf("encoding round %d: %w", height, err)
		}
	}

	data, err := cbor.Marshal(&short)
	if err != nil {
		return fmt.Errorf("encoding round %d: %w", height, err)
	}
	batch.Set(s.bucket, heightKey(roundPrefix, height), data)
	s.setCertificate(batch, height, &r.Certificate)
	return nil
}

// deleteRound adds the deletion of a round and its body to a write batch.
func (s *Store) deleteRound(batch *storage.Batch, height uint64) error {
	batch.Delete(s.bucket, heightKey(roundPrefix, height))
	return s.deletePrefix(batch, heightKey(roundBodyPrefix, height))
}

func (s *Store) setCertificate(batch *storage.Batch, height uint64, c *ledger.Certificate) {
	batch.Set(s.bucket, heightKey(certificatePrefix, height), c.Encode())
}

// DeleteRound deletes a round that the chain undid.
func (s *Store) DeleteRound(height uint64) error {
	batch := s.store.Batch()
	if err := s.deleteRound(batch, height); err != nil {
		return err
	}
	batch.Delete(s.bucket, heightKey(certificatePrefix, height))
	return batch.Commit(storage.Durable)
}

// EncodedCertificate returns the encoded certificate of a height, nil if there is none. Certificates are stored
// separately from rounds, because peers ask for many of them and a round of ten thousand intents has megabytes.
func (s *Store) EncodedCertificate(height uint64) ([]byte, error) {
	data, err := s.bucket.Get(heightKey(certificatePrefix, height))
	if err != nil {
		return nil, fmt.Errorf("reading the certificate of height %d: %w", height, err)
	}
	if data != nil {
		return data, nil
	}

	// Rounds of older versions contain their certificates.
	r, err := s.Round(height)
	if err != nil || r == nil {
		return nil, err
	}
	return r.Certificate.Encode(), nil
}

// Certificate returns the certificate of a height, nil if there is none.
func (s *Store) Certificate(height uint64) (*ledger.Certificate, error) {
	data, err := s.EncodedCertificate(height)
	if err != nil || data == nil {
		return nil, err
	}
	c, err := ledger.ParseCertificate(data)
	if err != nil {
		return nil, fmt.Errorf("the certificate of height %d: %w", height, err)
	}
	return c, nil
}

// Epochs returns the certificates that changed the members, up to the height settled. It returns an error unless their number is epoch.
// Those that came with a snapshot can be false.
func (s *Store) Epochs(epoch uint32, settled uint64) (ledger.Epochs, error) {
	var list ledger.Epochs
	for after := uint64(0); uint32(len(list)) < epoch; {
		c, height, err := s.ChangeOf(uint32(len(list)), after, settled)
		if err != nil {
			return nil, err
		}
		if c == nil {
			break
		}

		list = append(list, *c)
		after = height
	}

	if uint32(len(list)) != epoch {
		return nil, fmt.Errorf("%d certificates of changes of members are here, the state is of epoch %d", len(list), epoch)
	}
	return list, nil
}

// SnapshotHeight returns the height of the last snapshot that this node took, 0 if it took none.
func (s *Store) SnapshotHeight() (uint64, error) {
	v, err := s.bucket.Get([]byte{originPrefix})
	if err != nil || len(v) != 8 {
		return 0, err
	}
	return binary.BigEndian.Uint64(v), nil
}

// StateBucket returns the name of the bucket with the settled state, "" if none was ever named.
func (s *Store) StateBucket() (string, error) {
	name, err := s.bucket.Get([]byte{statePrefix})
	return string(name), err
}

// Importing reports whether the import of a snapshot has begun and not ended.
func (s *Store) Importing() (bool, error) { return s.bucket.Has([]byte{importingPrefix}) }

// BeginImport notes durably that the import of a snapshot has begun.
func (s *Store) BeginImport() error {
	return s.bucket.Set([]byte{importingPrefix}, nil, storage.Durable)
}

// AbortImport notes durably that the import was aborted.
func (s *Store) AbortImport() error {
	return s.bucket.Delete([]byte{importingPrefix}, storage.Durable)
}

// FinishImport stores the certificates of a snapshot and ends its import, in one durable write. epochs are the certificates that changed the
// members; last is the certificate of the snapshot's height; bucket is the name of the one that holds the state from now on.
//
// The heights that the snapshot skips become a gap. The records of older heights stay.
func (s *Store) FinishImport(epochs ledger.Epochs, last *ledger.Certificate, bucket string) error {
	h, err := ledger.ParseHeader(last.Body)
	if err != nil {
		return err
	}
	batch := s.store.Batch()
	skipped, err := s.skipThrough(batch, h.Height)
	if err != nil {
		return err
	}

	for i := range epochs {
		h, err := ledger.ParseHeader(epochs[i].Body)
		if err != nil {
			return err
		}
		if h.Height >= skipped { // The changes are not proved, so they replace no certificate of an older height.
			s.setCertificate(batch, h.Height, &epochs[i])
		}
	}

	s.setCertificate(batch, h.Height, last)
	batch.Set(s.bucket, []byte{originPrefix}, binary.BigEndian.AppendUint64(nil, h.Height))
	batch.Set(s.bucket, []byte{statePrefix}, []byte(bucket))
	batch.Delete(s.bucket, []byte{importingPrefix})
	return batch.Commit(storage.Durable)
}
