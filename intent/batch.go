package intent

import (
	"crypto/rand" //nolint:depguard // No sender may predict the weights, and no verdict depends on them.
	"crypto/sha512"
	"hash"

	lru "github.com/hashicorp/golang-lru/v2"
	"github.com/oasisprotocol/curve25519-voi/curve"
	"github.com/oasisprotocol/curve25519-voi/curve/scalar"
)

const (
	// weightBytes is the size of a signature's random weight. A batch with an invalid signature holds for at most one
	// value of that weight, so with a probability of 2^-128.
	weightBytes = 16
	// cachedKeys bounds the decoded keys that a Verifier keeps, at about 330 bytes each.
	cachedKeys = 16_384
)

// A keyCache has the points of the latest signing keys, since decoding one takes a fifth of a signature's time. Each
// has passed decodeStrictly, and never changes.
type keyCache struct {
	points *lru.Cache[Key, *curve.EdwardsPoint]
}

func newKeyCache(keys int) keyCache {
	points, _ := lru.New[Key, *curve.EdwardsPoint](keys) // It fails only for sizes below one.

	return keyCache{points}
}

// point returns the point of a key, unless the cofactored rule refuses the key.
func (c keyCache) point(key Key) (*curve.EdwardsPoint, bool) {
	if p, ok := c.points.Get(key); ok {
		return p, true
	}

	p := new(curve.EdwardsPoint)
	if !decodeStrictly(p, curve.CompressedEdwardsY(key)) {
		return nil, false
	}

	c.points.Add(key, p)

	return p, true
}

// decodeStrictly sets p, and reports whether the encoding is the canonical one of a point that is not of small order.
func decodeStrictly(p *curve.EdwardsPoint, encoding curve.CompressedEdwardsY) bool {
	if !encoding.IsCanonicalVartime() || isSmallOrderEncoding(encoding) {
		return false
	}

	_, err := p.SetCompressedY(&encoding)

	return err == nil
}

// A batch is the equation of several signatures (R, S) by keys A under the cofactored rule:
//
//	[8](Σ [z]R + Σ [z·k]A − [Σ z·S]B) = 0
//
// Each signature has its own random weight z, and k is SHA-512(R ‖ A ‖ message). The coefficients of one key are added
// up first, so that the key is multiplied once. They are reduced modulo L, which changes the sum only by a point of
// small order. The factor 8 removes that point, so the strict rule can have no batch.
type batch struct {
	keys keyCache
	hash hash.Hash
	sum  [sha512.Size]byte // sum is room for a result of hash.

	// The terms are [scalars[i]]points[i].
	scalars []*scalar.Scalar
	points  []*curve.EdwardsPoint

	ofBase scalar.Scalar          // ofBase is Σ z·S.
	ofKey  map[Key]*scalar.Scalar // ofKey has Σ z·k for each key.
}

// A summand has the values of one signature that the terms of a batch point to.
type summand struct {
	r     curve.EdwardsPoint
	z, zk scalar.Scalar
}

// allHold reports whether all signatures of a list are valid under the cofactored rule.
func allHold(list []Unverified, keys keyCache) bool {
	weights := make([]byte, weightBytes*len(list))
	_, _ = rand.Read(weights) // It never fails.

	terms := 2*len(list) + 1
	b := &batch{
		keys: keys, hash: sha512.New(), ofKey: make(map[Key]*scalar.Scalar, len(list)),
		scalars: make([]*scalar.Scalar, 0, terms), points: make([]*curve.EdwardsPoint, 0, terms),
	}

	summands := make([]summand, len(list))
	for i, u := range list {
		if !b.add(&summands[i], u, [weightBytes]byte(weights[weightBytes*i:])) {
			return false
		}
	}

	b.addTerm(scalar.New().Neg(&b.ofBase), curve.ED25519_BASEPOINT_POINT)

	return new(curve.EdwardsPoint).MultiscalarMulVartime(b.scalars, b.points).IsSmallOrder()
}

// add adds a signature with a weight, and keeps its values in m. It returns false if the rule refuses S, R or the key.
func (b *batch) add(m *summand, u Unverified, weight [weightBytes]byte) bool {
	key, r := u.Signed.SigningKey(), u.Signed.Sig[:32]

	var s scalar.Scalar
	if _, err := s.SetCanonicalBytes(u.Signed.Sig[32:]); err != nil || !decodeStrictly(&m.r, [32]byte(r)) {
		return false
	}

	b.hash.Reset()
	b.hash.Write(r)
	b.hash.Write(append(b.sum[:0], key[:]...))
	b.hash.Write(u.Signed.Form.message(key, u.Text))

	var k scalar.Scalar
	if _, err := k.SetBytesModOrderWide(b.hash.Sum(b.sum[:0])); err != nil {
		return false
	}

	var padded [scalar.ScalarSize]byte
	copy(padded[:], weight[:])

	if _, err := m.z.SetBits(padded[:]); err != nil {
		return false
	}

	b.addTerm(&m.z, &m.r)
	b.ofBase.Add(&b.ofBase, s.Mul(&m.z, &s))

	return b.addToKey(key, m.zk.Mul(&m.z, &k))
}

// addToKey adds to the coefficient of a key, and keeps zk if that is new. It returns false if the rule refuses the key.
func (b *batch) addToKey(key Key, zk *scalar.Scalar) bool {
	if sum, ok := b.ofKey[key]; ok {
		sum.Add(sum, zk)

		return true
	}

	a, ok := b.keys.point(key)
	if ok {
		b.ofKey[key] = zk
		b.addTerm(zk, a)
	}

	return ok
}

func (b *batch) addTerm(s *scalar.Scalar, p *curve.EdwardsPoint) {
	b.scalars, b.points = append(b.scalars, s), append(b.points, p)
}
