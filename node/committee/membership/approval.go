package membership

import (
	"crypto/ed25519"
	"encoding/binary"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
)

// An Approval is an operator's consent to a change of an epoch's members or rules. A later approval of the same change by the same member replaces it. One
// with Expires = Made revokes it.
type Approval struct {
	Epoch   uint32
	Change  Change
	Made    int64 // unix seconds, of the operator's clock
	Expires int64 // likewise
	From    intent.Key
	Sig     intent.Signature
}

const (
	// MaxBytes bounds an encoded approval: the longest holds an amendment of network.MaxAmendmentBytes.
	MaxBytes = 512
	// MaxLife is the longest lifetime of an approval in seconds. After a month operators have to confirm it.
	MaxLife = 30 * 24 * 3600
	// maxAhead is how far an operator's clock may be ahead of a node's, in seconds.
	maxAhead = 60
)

type wireApproval struct {
	Change  []byte `cbor:"change"`
	Epoch   uint32 `cbor:"epoch"`
	Expires uint64 `cbor:"expires"`
	From    []byte `cbor:"from"`
	Made    uint64 `cbor:"made"`
	Sig     []byte `cbor:"sig"`
}

// Sign signs an approval by an operator's member key.
func Sign(key ed25519.PrivateKey, net intent.Hash, a Approval) *Approval {
	copy(a.From[:], key.Public().(ed25519.PublicKey))
	copy(a.Sig[:], ed25519.Sign(key, a.signed(net)))
	return &a
}

func (a *Approval) signed(net intent.Hash) []byte {
	b := append([]byte("paradox/approval/1"), net[:]...)
	b = binary.LittleEndian.AppendUint32(b, a.Epoch)
	b = binary.LittleEndian.AppendUint64(b, uint64(a.Made))
	b = binary.LittleEndian.AppendUint64(b, uint64(a.Expires))
	id := a.Change.ID()
	return append(b, id[:]...)
}

// Encode returns the canonical dag-cbor of the approval.
func (a *Approval) Encode() []byte {
	return mustEncode(wireApproval{Change: a.Change.encode(), Epoch: a.Epoch, Expires: uint64(a.Expires), From: a.From[:], Made: uint64(a.Made), Sig: a.Sig[:]})
}

// Parse reads what Encode writes. It checks no signature: Verify does.
func Parse(b []byte) (*Approval, error) {
	if len(b) > MaxBytes {
		return nil, fmt.Errorf("%w: %d bytes, an approval has at most %d", ErrMalformed, len(b), MaxBytes)
	}
	var w wireApproval
	if err := decode(b, &w); err != nil {
		return nil, err
	}

	const latest = 1 << 40 // a time that no clock shows, and no sum overflows
	if len(w.From) != len(intent.Key{}) || len(w.Sig) != len(intent.Signature{}) || w.Made > w.Expires || w.Expires > latest || w.Expires-w.Made > MaxLife {
		return nil, fmt.Errorf("%w: a field is out of bounds", ErrMalformed)
	}
	c, err := parseChange(w.Change)
	if err != nil {
		return nil, err
	}
	a := &Approval{Epoch: w.Epoch, Change: *c, Made: int64(w.Made), Expires: int64(w.Expires), From: intent.Key(w.From)}
	copy(a.Sig[:], w.Sig)
	return a, nil
}

// Verify checks the signature of the operator and, if the change admits a member, that of the candidate.
func (a *Approval) Verify(net intent.Hash) error {
	if err := a.Change.Check(net); err != nil {
		return err
	}
	if !intent.VerifySignature(a.From, a.signed(net), a.Sig) {
		return fmt.Errorf("%w: %s has not signed it", ErrMalformed, a.From)
	}
	return nil
}

// replaces reports whether the approval takes the place of another one of the same change by the same member. Of two made in one second, the one
// that expires first counts: a withdrawal is not lost, and all nodes keep the same one.
func (a *Approval) replaces(old *Approval) bool {
	return a.Made > old.Made || a.Made == old.Made && a.Expires < old.Expires
}

// open reports whether the approval is valid at a time. A revoked one never is, even if clocks differ.
func (a *Approval) open(now int64) bool { return a.Made < a.Expires && now < a.Expires }

// isOld reports whether the approval, and every earlier one that it replaces, has expired whatever its lifetime.
func (a *Approval) isOld(now int64) bool { return now >= a.Made+MaxLife }
