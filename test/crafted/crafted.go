// Package crafted makes the Ed25519 signatures on which verifiers disagree, for tests and simulators. They have points
// of small order as parts of the key or of R, and only the holder of a key can make them.
package crafted

import (
	"crypto/ed25519"
	"crypto/sha512"
	"slices"

	"github.com/oasisprotocol/curve25519-voi/curve"
	"github.com/oasisprotocol/curve25519-voi/curve/scalar"
)

// Torsions is the number of points of small order. They are the multiples of one point T.
const Torsions = 8

// A Point is [Secret]B + [Torsion]T, where B is the base point. It is an ordinary point if Torsion is 0, and of small
// order if Secret is 0.
type Point struct {
	Secret  *scalar.Scalar
	Torsion int
}

// KeyOf returns the public point of an ordinary key (RFC 8032, section 5.1.5).
func KeyOf(key ed25519.PrivateKey) Point {
	hash := sha512.Sum512(key.Seed())
	hash[0] &= 248
	hash[31] = hash[31]&127 | 64

	secret, _ := scalar.NewFromBytesModOrder(hash[:32]) // It fails only for another length.

	return Point{Secret: secret}
}

// Multiple returns the point [n]B + [torsion]T.
func Multiple(n uint64, torsion int) Point {
	return Point{Secret: scalar.NewFromUint64(n), Torsion: torsion}
}

// Bytes returns the canonical encoding of the point.
func (p Point) Bytes() [32]byte {
	sum := curve.NewEdwardsPoint().MulBasepoint(curve.ED25519_BASEPOINT_TABLE, p.Secret)
	sum.Add(sum, curve.EIGHT_TORSION[p.Torsion])

	return *curve.NewCompressedEdwardsY().SetEdwardsPoint(sum)
}

// Sign returns a signature with a chosen R, for which the equation holds when it is multiplied by 8. isExact reports
// whether it also holds without that factor. Two signatures with one R reveal the key's secret.
func Sign(key, r Point, message []byte) (sig [64]byte, isExact bool) {
	keyBytes := key.Bytes()
	rBytes := r.Bytes()
	hash := sha512.Sum512(slices.Concat(rBytes[:], keyBytes[:], message))

	// The library fails only for other lengths than these.
	k, _ := scalar.NewFromBytesModOrderWide(hash[:])
	kBytes, _ := k.MarshalBinary()
	s, _ := k.Add(k.Mul(k, key.Secret), r.Secret).MarshalBinary()

	return [64]byte(slices.Concat(rBytes[:], s)), (r.Torsion+int(kBytes[0])*key.Torsion)%Torsions == 0
}
