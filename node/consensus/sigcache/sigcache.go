// Package sigcache verifies each signature of a round once. A vote is checked before it is relayed and
// again by the agreement machine, and it comes back inside repetitions and certificates.
package sigcache

import (
	"crypto/sha256"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/phantom-paradox/paradox/intent"
)

// Size bounds the valid signatures that a Cache remembers. It holds the votes of several views.
const Size = 2048

// A Cache remembers valid signatures. It is safe for concurrent use.
type Cache struct {
	verify func(intent.Key, []byte, intent.Signature) bool
	valid  *lru.Cache[intent.Hash, struct{}]
}

// New returns an empty cache.
func New() *Cache {
	valid, _ := lru.New[intent.Hash, struct{}](Size) // it fails for sizes below one only
	return &Cache{verify: intent.VerifySignature, valid: valid}
}

// Verify reports what [intent.VerifySignature] does.
func (c *Cache) Verify(key intent.Key, message []byte, sig intent.Signature) bool {
	id := sha256.Sum256(append(append(append(make([]byte, 0, 256), key[:]...), sig[:]...), message...))
	if c.valid.Contains(id) {
		return true
	}
	if !c.verify(key, message, sig) {
		return false
	}
	c.valid.Add(id, struct{}{})
	return true
}
