package intent

import (
	"bytes"
	"hash/maphash"

	lru "github.com/hashicorp/golang-lru/v2"
)

// A Verifier verifies the signatures of intents by the rule of VerifySignature, and remembers the last valid intents. An intent reaches a node in several
// ways, such as in a bundle and in a proposal, and is rendered, hashed and verified only the first time. A Verifier is for one network, and safe for
// concurrent use.
type Verifier struct {
	seed  maphash.Seed                 // random, so that a stranger cannot make wire hashes collide
	valid *lru.Cache[uint64, verified] // by the hash of their wire bytes
}

type verified struct {
	id     ID
	signed *Signed
}

// NewVerifier returns a verifier that remembers a number of valid intents, at least one. Each takes
// about 150 bytes beside the intent itself.
func NewVerifier(intents int) *Verifier {
	valid, _ := lru.New[uint64, verified](max(1, intents)) // it fails for sizes below one only
	return &Verifier{seed: maphash.MakeSeed(), valid: valid}
}

// ByWire returns the intent with exactly these wire bytes, signature included, if Verify has found it valid and still remembers it.
func (v *Verifier) ByWire(wire []byte) (id ID, s *Signed, ok bool) {
	known, ok := v.valid.Peek(maphash.Bytes(v.seed, wire))
	if !ok || !bytes.Equal(known.signed.AppendEncode(make([]byte, 0, MaxBytes)), wire) {
		return ID{}, nil, false
	}
	return known.id, known.signed, true
}

// Verify checks the signature over the text, as Signed.Verify does, for callers that have rendered the text and hashed it: id must be TextID(text).
// The intent must have passed Check, and must not change afterwards.
func (v *Verifier) Verify(id ID, s *Signed, wire, text []byte) error {
	if err := s.VerifyText(text); err != nil {
		return err
	}
	v.valid.Add(maphash.Bytes(v.seed, wire), verified{id, s})
	return nil
}
