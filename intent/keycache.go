package intent

// A KeyCache verifies signatures as VerifySignature does, and keeps nothing.
//
// Deprecated: Use [VerifySignature].
type KeyCache struct{}

// NewKeyCache returns a KeyCache.
//
// Deprecated: Use [VerifySignature].
func NewKeyCache(int) *KeyCache { return &KeyCache{} }

// VerifySignature reports what the function of the same name does.
func (*KeyCache) VerifySignature(key Key, msg []byte, sig Signature) bool {
	return VerifySignature(key, msg, sig)
}
