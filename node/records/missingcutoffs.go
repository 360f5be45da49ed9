package records

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

// MaxCutoffIntents bounds the intents of a cutoff that passes between nodes. A key and its wallet can each pool one
// window of nonces.
const MaxCutoffIntents = 4 * ledger.NonceWindow

// MissingCutoffs names the snapshot up to which a node may lack cutoffs. With the zero value it lacks none.
type MissingCutoffs struct {
	Height uint64
	// Time is that of the height, in unix seconds.
	Time int64
}

// MissingCutoffs returns the node's last snapshot, whichever release took it, unless its cutoffs are recovered. Like
// [Store.Cutoff], it takes a damaged record for absent.
func (s *Store) MissingCutoffs() (MissingCutoffs, error) {
	missing, err := s.readMissingCutoffs()
	if isDamage(err) {
		return MissingCutoffs{}, nil
	}

	return missing, err
}

func (s *Store) readMissingCutoffs() (none MissingCutoffs, _ error) {
	origin, err := s.SnapshotHeight()
	if err != nil || origin == 0 {
		return none, err
	}

	recovered, err := s.bucket.Get([]byte{recoveredPrefix})
	if err != nil || (len(recovered) == 8 && binary.BigEndian.Uint64(recovered) >= origin) {
		return none, err
	}

	cert, err := s.Certificate(origin)
	if err != nil || cert == nil {
		return none, err
	}

	h, err := ledger.ParseHeader(cert.Body)
	if err != nil {
		return none, fmt.Errorf("%w: %w", errDecode, err)
	}

	return MissingCutoffs{Height: origin, Time: h.Time}, nil
}

// SetCutoffsRecovered notes durably that no more is to be learnt of some missing cutoffs.
func (s *Store) SetCutoffsRecovered(missing MissingCutoffs) error {
	batch := s.store.Batch()
	batch.Set(s.bucket, []byte{recoveredPrefix}, binary.BigEndian.AppendUint64(nil, missing.Height))

	return batch.Commit(storage.Durable)
}

// A HashedCutoff is a cutoff with the hash of its subject, which is all that a node stores of that.
type HashedCutoff struct {
	ledger.Cutoff

	Subject [sha256.Size]byte
}

// EachCutoff visits the cutoffs in the order of their hashes, from one on, until visit returns false.
func (s *Store) EachCutoff(from []byte, visit func(HashedCutoff) bool) error {
	start := append([]byte{cutoffPrefix}, from...)

	return s.bucket.Scan(storage.Range{Prefix: start[:1], From: start}, func(key, value []byte) bool {
		var c storedCutoff
		if len(key) != 1+sha256.Size || cbor.Unmarshal(value, &c) != nil {
			return true
		}

		return visit(HashedCutoff{Cutoff: c.Cutoff, Subject: [sha256.Size]byte(key[1:])})
	})
}

// LockCutoffs keeps other writers of cutoffs out. A writer holds it from its first read until its commit.
func (s *Store) LockCutoffs() (unlock func()) {
	s.cutoffs.Lock()

	return s.cutoffs.Unlock
}

// AddCutoffs adds another node's cutoffs to the stored ones, as far as they can be among the missing. lifetime is the
// longest of an intent, in seconds.
func (s *Store) AddCutoffs(list []HashedCutoff, missing MissingCutoffs, lifetime int64) error {
	defer s.LockCutoffs()()

	batch := s.store.Batch()

	for _, reported := range list {
		key := append([]byte{cutoffPrefix}, reported.Subject[:]...)

		var c storedCutoff
		if _, err := s.get(key, &c); err != nil && !isDamage(err) {
			return err
		}

		c.Cutoff = c.WithReported(reported.Cutoff, missing.Time)
		c.Intents = withFurther(c.Intents, reported.Intents)
		c.Expires = max(c.Expires, missing.Time+lifetime)

		data, err := cbor.Marshal(c)
		if err != nil {
			return fmt.Errorf("encoding a cutoff: %w", err)
		}

		batch.Set(s.bucket, key, data)
	}

	return batch.Commit(storage.Buffered)
}

// withFurther returns all known ids, and as many further ones as MaxCutoffIntents allows.
func withFurther(known, further []intent.ID) []intent.ID {
	room := max(0, MaxCutoffIntents-len(known))
	all := slices.Concat(known, further[:min(len(further), room)])
	slices.SortFunc(all, func(a, b intent.ID) int { return bytes.Compare(a[:], b[:]) })

	return slices.Compact(all)
}
