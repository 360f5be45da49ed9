package intent

import (
	"bytes"
	"hash/maphash"
	"sync"
)

// A Verifier verifies the signatures of intents by the rule of VerifySignature, and remembers the last valid intents. An intent reaches a node in several
// ways, such as in a bundle and in a proposal, and is rendered, hashed and verified only the first time. A Verifier is for one network, and safe for
// concurrent use.
type Verifier struct {
	keys *KeyCache
	seed maphash.Seed // random, so that a stranger cannot make wire hashes collide

	mu     sync.RWMutex
	recent []verified     // a ring
	oldest int            // index in recent
	wires  map[uint64]int // wire hash -> index in recent
}

type verified struct {
	id       ID
	signed   *Signed
	wireHash uint64
}

// NewVerifier returns a verifier that remembers what can be computed once for a number of keys, as NewKeyCache does, and a number of valid
// intents. Each takes 80 bytes beside the intent itself. Both numbers are at least one.
func NewVerifier(keys, intents int) *Verifier {
	return &Verifier{keys: NewKeyCache(keys), seed: maphash.MakeSeed(), recent: make([]verified, max(1, intents)), wires: map[uint64]int{}}
}

// ByWire returns the intent with exactly these wire bytes, signature included, if Verify has found it valid and still remembers it.
func (v *Verifier) ByWire(wire []byte) (id ID, s *Signed, ok bool) {
	hash := maphash.Bytes(v.seed, wire)
	v.mu.RLock()
	at, ok := v.wires[hash]
	known := v.recent[at]
	v.mu.RUnlock()

	if !ok || !bytes.Equal(known.signed.AppendEncode(make([]byte, 0, MaxBytes)), wire) {
		return ID{}, nil, false
	}
	return known.id, known.signed, true
}

// Verify checks the signature over the text, as Signed.Verify does, for callers that have rendered the text and hashed it: id must be TextID(text).
// The intent must have passed Check, and must not change afterwards.
func (v *Verifier) Verify(id ID, s *Signed, wire, text []byte) error {
	if err := s.VerifyText(text, v.keys); err != nil {
		return err
	}

	hash := maphash.Bytes(v.seed, wire)
	v.mu.Lock()
	defer v.mu.Unlock()
	if _, ok := v.wires[hash]; ok {
		return nil // a concurrent call was first
	}
	delete(v.wires, v.recent[v.oldest].wireHash)
	v.recent[v.oldest], v.wires[hash] = verified{id, s, hash}, v.oldest
	v.oldest = (v.oldest + 1) % len(v.recent)
	return nil
}
