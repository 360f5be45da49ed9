package intent

import (
	"crypto/ed25519"
	"crypto/sha512"
	"encoding/hex"
	"encoding/json"
	"errors"
	"os"
	"slices"
	"testing"

	"github.com/oasisprotocol/curve25519-voi/curve"
	"github.com/oasisprotocol/curve25519-voi/curve/scalar"
	voi "github.com/oasisprotocol/curve25519-voi/primitives/ed25519"
)

// A speccase is a crafted signature, in hexadecimal. Strict reports whether verify_strict accepts it.
type speccase struct {
	Name, Message, Public, Sig string
	Strict                     bool
}

// speccheck returns the twelve crafted signatures on which implementations disagree.
func speccheck(t testing.TB) []speccase {
	t.Helper()
	b, err := os.ReadFile("testdata/speccheck.json")
	if err != nil {
		t.Fatal(err)
	}
	var set struct{ Cases []speccase }
	if err := json.Unmarshal(b, &set); err != nil || len(set.Cases) != 12 {
		t.Fatalf("%d cases, %v, want 12", len(set.Cases), err)
	}
	return set.Cases
}

// TestSpeccheck verifies the crafted signatures. verify_strict accepts one of them.
func TestSpeccheck(t *testing.T) {
	for _, c := range speccheck(t) {
		msg, key, sig := unhex(t, c.Message), Key(unhex(t, c.Public)), Signature(unhex(t, c.Sig))
		if got := VerifySignature(key, msg, sig); got != c.Strict {
			t.Errorf("%s: valid %t, want %t", c.Name, got, c.Strict)
		}
	}
}

// TestKeysOfMixedOrder signs for keys that are the sum of an ordinary one and a point of small order. The equation without a cofactor holds for a few of
// the messages only.
func TestKeysOfMixedOrder(t *testing.T) {
	priv, ordinary := testKey(1)
	hash := sha512.Sum512(priv.Seed())
	hash[0], hash[31] = hash[0]&248, hash[31]&127|64
	secret, err := scalar.NewFromBytesModOrder(hash[:32])
	if err != nil {
		t.Fatal(err)
	}
	point, _ := decodePoint(ordinary)

	valid := 0
	for i, torsion := range curve.EIGHT_TORSION {
		var c curve.CompressedEdwardsY
		c.SetEdwardsPoint(curve.NewEdwardsPoint().Add(point, torsion))
		for n := range byte(16) {
			msg := []byte{byte(i), n}
			sig := signFor(t, secret, Key(c), msg)
			if VerifySignature(Key(c), msg, sig) {
				valid++
			}
		}
	}
	if valid <= 16 || valid >= 8*16 {
		t.Errorf("%d of the signatures are valid, want those of the ordinary key and some others", valid)
	}
}

// signFor signs with a secret for a key that need not be its own.
func signFor(t *testing.T, secret *scalar.Scalar, key Key, msg []byte) (sig Signature) {
	t.Helper()
	seed := sha512.Sum512(append(key[:], msg...))
	nonce, err := scalar.NewFromBytesModOrderWide(seed[:])
	if err != nil {
		t.Fatal(err)
	}
	var r curve.CompressedEdwardsY
	r.SetEdwardsPoint(curve.NewEdwardsPoint().MulBasepoint(curve.ED25519_BASEPOINT_TABLE, nonce))
	copy(sig[:], r[:])

	challenge := sha512.Sum512(slices.Concat(r[:], key[:], msg))
	h, err := scalar.NewFromBytesModOrderWide(challenge[:])
	if err != nil {
		t.Fatal(err)
	}
	h.Mul(h, secret)
	if err := h.Add(h, nonce).ToBytes(sig[32:]); err != nil {
		t.Fatal(err)
	}
	return sig
}

// TestSmallOrderR makes signatures that satisfy the equation and whose R is of small order. The owner of a key can make them, and only a strict
// rule refuses them.
func TestSmallOrderR(t *testing.T) {
	priv, key := testKey(1)
	msg, hash := []byte("anything"), sha512.Sum512(priv.Seed())
	hash[0], hash[31] = hash[0]&248, hash[31]&127|64
	secret, err := scalar.NewFromBytesModOrder(hash[:32])
	if err != nil {
		t.Fatal(err)
	}

	lax := &voi.Options{Verify: &voi.VerifyOptions{AllowSmallOrderR: true, CofactorlessVerify: true}}
	held := 0
	for _, r := range smallOrder() {
		var sig Signature
		copy(sig[:], unhex(t, r))
		challenge := sha512.Sum512(slices.Concat(sig[:32], key[:], msg))
		h, err := scalar.NewFromBytesModOrderWide(challenge[:])
		if err != nil {
			t.Fatal(err)
		}
		if err := scalar.New().Mul(h, secret).ToBytes(sig[32:]); err != nil {
			t.Fatal(err)
		}

		if voi.VerifyWithOptions(key[:], msg, sig[:], lax) {
			held++
		}
		if VerifySignature(key, msg, sig) {
			t.Errorf("R = %s is valid, want invalid", r)
		}
	}

	for _, p := range curve.EIGHT_TORSION {
		var r curve.CompressedEdwardsY
		if r.SetEdwardsPoint(p); !smallOrderR(Signature(append(r[:], make([]byte, 32)...))) {
			t.Errorf("R = %x counts as a point of large order", r[:])
		}
	}
	if held != 1 {
		t.Errorf("a lax rule accepts %d of the signatures, want that with the neutral R", held)
	}
}

func unhex(t testing.TB, s string) []byte {
	t.Helper()
	b, err := hex.DecodeString(s)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// smallOrder are the eight points of small order, and encodings of them that are not canonical.
func smallOrder() []string {
	return []string{
		"0100000000000000000000000000000000000000000000000000000000000000",
		"ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
		"0000000000000000000000000000000000000000000000000000000000000000",
		"0000000000000000000000000000000000000000000000000000000000000080",
		"26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05",
		"26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc85",
		"c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a",
		"c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac03fa",
		"eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
		"edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
		"edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
	}
}

// TestSmallOrderKeys checks that no signature is valid for a key of small order.
func TestSmallOrderKeys(t *testing.T) {
	for _, s := range smallOrder() {
		k := Key(unhex(t, s))
		if !SmallOrder(k) {
			t.Errorf("SmallOrder(%s) is false, want true", s)
		}
		for _, r := range smallOrder() {
			var sig Signature
			copy(sig[:], unhex(t, r))
			if VerifySignature(k, []byte("anything"), sig) {
				t.Errorf("the signature with A = %s, R = %s, S = 0 is valid, want invalid", s, r)
			}
		}
	}

	_, k := testKey(1)
	if SmallOrder(k) || !OnCurve(k) {
		t.Errorf("an ordinary key: small order %t, on the curve %t, want false and true", SmallOrder(k), OnCurve(k))
	}
	var off Key
	off[0] = 2 // y = 2 is on no point
	if OnCurve(off) || SmallOrder(off) {
		t.Errorf("y = 2: small order %t, on the curve %t, want false and false", SmallOrder(off), OnCurve(off))
	}
}

// TestOneText checks that a signature is not valid for another text or network.
func TestOneText(t *testing.T) {
	n := testNetwork()
	priv, from := testKey(1)
	_, to := testKey(2)
	i := Intent{Kind: Revoke, From: from, To: &to, Nonce: 1, Created: 100, Expires: 200}
	s, err := Sign(priv, n, i)
	if err != nil {
		t.Fatal(err)
	}

	if s.Network != n.Hash || s.Verify(n) != nil {
		t.Fatalf("network %s and verification %v, want %s and no error", s.Network, s.Verify(n), n.Hash)
	}
	other := testNetwork()
	other.Name = "paradox-test-2"
	requireError(t, s.Verify(other), BadSignature, "sig")
	other.Hash[0] ^= 1
	requireError(t, s.Verify(other), WrongNetwork, "network")
	s.Nonce++
	requireError(t, s.Verify(n), BadSignature, "sig")
}

func requireError(t *testing.T, err error, code Code, field string) {
	t.Helper()
	if e, ok := errors.AsType[*Error](err); !ok || e.Code != code || e.Field != field {
		t.Errorf("got %v, want %s: %s", err, code, field)
	}
}

func TestSignRefuses(t *testing.T) {
	n := testNetwork()
	priv, from := testKey(1)
	wrongKey, to := testKey(2)
	good := Intent{Kind: Revoke, From: from, To: &to, Nonce: 1, Created: 100, Expires: 200}
	for _, k := range []ed25519.PrivateKey{wrongKey, nil, priv[:10]} {
		if _, err := Sign(k, n, good); !errors.Is(err, ErrWrongSigner) {
			t.Errorf("signing with a key of %d bytes: got %v, want %v", len(k), err, ErrWrongSigner)
		}
	}
	bad := good
	bad.To = nil
	_, err := Sign(priv, n, bad)
	requireError(t, err, BadEncoding, "to")
}
