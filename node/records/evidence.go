package records

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/storage"
)

const (
	// maxEvidence bounds the evidence that is kept: a committee has 21 members.
	maxEvidence = 256
	// MaxMemberEvidence bounds the evidence against one member, so that a Byzantine member cannot displace the evidence against another.
	MaxMemberEvidence = 8
)

func evidenceKey(ev *agreement.Evidence) []byte {
	key := append([]byte{evidencePrefix}, ev.A.From[:]...)
	key = binary.BigEndian.AppendUint64(key, ev.A.Instance.Height)
	key = binary.BigEndian.AppendUint32(key, ev.A.View)
	return append(key, byte(ev.A.Kind))
}

// IgnoresEvidence reports whether a piece of evidence is not needed, because the same contradiction is stored or there is enough evidence
// against the member. It returns true if the disk fails.
func (s *Store) IgnoresEvidence(ev *agreement.Evidence) bool {
	fresh, err := s.wantsEvidence(ev)
	return err != nil || !fresh
}

func (s *Store) wantsEvidence(ev *agreement.Evidence) (bool, error) {
	if have, err := s.bucket.Has(evidenceKey(ev)); err != nil || have {
		return false, err
	}
	all, own := 0, 0
	err := s.bucket.Iterate([]byte{evidencePrefix}, func(k, _ []byte) bool {
		if all++; bytes.HasPrefix(k[1:], ev.A.From[:]) {
			own++
		}
		return all < maxEvidence
	})
	return all < maxEvidence && own < MaxMemberEvidence, err
}

// AddEvidence stores a contradiction durably and reports whether it was new. It stores nothing if IgnoresEvidence returns true.
func (s *Store) AddEvidence(ev *agreement.Evidence) (fresh bool, err error) {
	if want, err := s.wantsEvidence(ev); err != nil || !want {
		return false, err
	}
	return true, s.bucket.Set(evidenceKey(ev), ev.Encode(), storage.Durable)
}

// An EvidenceReview sorts the stored evidence by whether it verifies. Earlier releases stored one vote and its copy
// with an unsigned field as a contradiction.
type EvidenceReview struct {
	// Proved and Slandered are the members with true evidence against them, and those with false evidence.
	Proved, Slandered map[intent.Key]bool

	repairs *storage.Batch
}

// ReviewEvidence checks all stored evidence with verify. It changes nothing until Apply is called.
func (s *Store) ReviewEvidence(verify func(*agreement.Evidence) error) (*EvidenceReview, error) {
	r := &EvidenceReview{Proved: map[intent.Key]bool{}, Slandered: map[intent.Key]bool{}, repairs: s.store.FreeingBatch()}
	err := s.bucket.Iterate([]byte{evidencePrefix}, func(key, stored []byte) bool {
		ev, err := agreement.DecodeStoredEvidence(stored)
		switch {
		case err != nil:
			r.repairs.Delete(s.bucket, key)
		case verify(ev) != nil:
			r.Slandered[ev.A.From] = true
			r.repairs.Delete(s.bucket, key)
		default:
			r.Proved[ev.A.From] = true
			if signed := ev.Encode(); !bytes.Equal(signed, stored) {
				r.repairs.Delete(s.bucket, key)
				r.repairs.Set(s.bucket, evidenceKey(ev), signed)
			}
		}
		return true
	})
	return r, err
}

// Apply deletes the false evidence, and takes the unsigned fields out of the true.
func (r *EvidenceReview) Apply() error {
	if r.repairs.Len() == 0 {
		return nil
	}
	return r.repairs.Commit(storage.Durable)
}

// Evidence returns all stored evidence.
func (s *Store) Evidence() ([]*agreement.Evidence, error) {
	var out []*agreement.Evidence
	var bad error
	err := s.bucket.Iterate([]byte{evidencePrefix}, func(_, v []byte) bool {
		ev, err := agreement.DecodeEvidence(v)
		if err != nil {
			bad = fmt.Errorf("kept evidence: %w", err)
			return false
		}
		out = append(out, ev)
		return true
	})
	return out, errors.Join(err, bad)
}
