package intent

import (
	"crypto/sha512"
	"sync/atomic"

	lru "github.com/hashicorp/golang-lru/v2"
	"github.com/oasisprotocol/curve25519-voi/curve"
	"github.com/oasisprotocol/curve25519-voi/curve/scalar"
)

const (
	// tableAfter is the number of valid signatures of a key after which its table is made. Making one takes as long as four verifications and saves nearly
	// half of each, so a key that never signs again costs an eighth more than without tables.
	tableAfter = 32
	// maxTables is the number of keys with a table, of 41 kB each.
	maxTables = 256
)

// A KeyCache verifies signatures by the rule of VerifySignature. For the keys that sign most, it keeps
// tables that save nearly half of the work. It is safe for concurrent use.
type KeyCache struct {
	keys   *lru.Cache[Key, *atomic.Uint32]               // valid signatures since a key came in or got a table
	tables *lru.Cache[Key, *curve.EdwardsBasepointTable] // of the negated keys
}

// NewKeyCache returns a cache that counts the signatures of a number of keys, at least one. The tables
// take up to 10 MB.
func NewKeyCache(keys int) *KeyCache { return newKeyCache(keys, maxTables) }

func newKeyCache(keys, tables int) *KeyCache {
	c := &KeyCache{}
	c.keys, _ = lru.New[Key, *atomic.Uint32](max(1, keys)) // it fails for sizes below one only
	c.tables, _ = lru.New[Key, *curve.EdwardsBasepointTable](max(1, tables))
	return c
}

// VerifySignature reports what the function of the same name does.
func (c *KeyCache) VerifySignature(key Key, msg []byte, sig Signature) bool {
	if smallOrderR(sig) {
		return false
	}
	if table, ok := c.tables.Get(key); ok {
		return verifyByTable(table, key, msg, sig)
	}

	if !VerifySignature(key, msg, sig) {
		return false
	}
	valid, ok := c.keys.Get(key)
	if !ok {
		valid = new(atomic.Uint32)
		c.keys.Add(key, valid)
	}

	if valid.Add(1) == tableAfter {
		c.addTable(key)
		valid.Store(0)
	}
	return true
}

// addTable makes the table of a key that has a valid signature: it is a point of the curve, and not of small order.
func (c *KeyCache) addTable(key Key) {
	if p, ok := decodePoint(key); ok {
		c.tables.Add(key, curve.NewEdwardsBasepointTable(p.Neg(p)))
	}
}

// verifyByTable evaluates the equation R = S·B − k·A of RFC 8032, section 5.1.7, without a cofactor, as the rule demands. Both products come from tables of
// multiples. table is that of −A.
func verifyByTable(table *curve.EdwardsBasepointTable, key Key, msg []byte, sig Signature) bool {
	s, err := scalar.NewFromCanonicalBytes(sig[32:])
	if err != nil {
		return false
	}

	var digest [sha512.Size]byte
	h := sha512.New()
	h.Write(sig[:32])
	h.Write(key[:])
	h.Write(msg)
	k, err := scalar.NewFromBytesModOrderWide(h.Sum(digest[:0]))
	if err != nil {
		return false
	}

	var sum, product curve.EdwardsPoint
	sum.MulBasepoint(curve.ED25519_BASEPOINT_TABLE, s)
	product.MulBasepoint(table, k)
	var r curve.CompressedEdwardsY
	r.SetEdwardsPoint(sum.Add(&sum, &product))
	return string(r[:]) == string(sig[:32])
}
