package intent

import (
	"bytes"
	"crypto/ed25519"
	"testing"
)

// seedWires adds every wire form of the vectors.
func seedWires(f *testing.F, wrap func([]byte) []byte) *vectors {
	v := loadVectors(f)
	for _, c := range append(append([]vector{}, v.Valid...), v.Invalid...) {
		f.Add(wrap(c.wire(f)))
	}

	later := laterVectors(f)
	for _, c := range later.Valid {
		f.Add(wrap(unhex(f, c.Plain.Wire)))
		f.Add(wrap(unhex(f, c.Offchain.Wire)))
	}
	for _, c := range later.Wire {
		f.Add(wrap(unhex(f, c.Wire)))
	}
	return v
}

func FuzzDecode(f *testing.F) {
	v := seedWires(f, func(b []byte) []byte { return b })
	f.Fuzz(func(t *testing.T, b []byte) {
		s, err := Decode(b)
		if err != nil {
			requireCode(t, err)
			return
		}
		if got := s.Encode(); !bytes.Equal(got, b) {
			t.Fatalf("%x is accepted, but encodes to %x", b, got)
		}
		if again := reencode(t, b); !bytes.Equal(again, b) {
			t.Fatalf("%x is accepted, but go-ipld-prime encodes it to %x", b, again)
		}

		if err := s.Check(&v.Network); err != nil {
			requireCode(t, err)
			return
		}
		js, err := s.JSON(&v.Network)
		if err != nil {
			t.Fatalf("a checked intent has no JSON: %v", err)
		}
		back, err := ParseJSON(js, &v.Network)
		if err != nil || !bytes.Equal(back.Encode(), b) {
			t.Fatalf("%s reads as %v, %v, want the intent %x", js, back, err, b)
		}
	})
}

func FuzzDecodeList(f *testing.F) {
	seedWires(f, func(b []byte) []byte { return append([]byte{0x81}, b...) })
	f.Add([]byte{0x80})
	f.Add([]byte{0x81, 0x81, 0x81, 0x81, 0x81, 0x80})
	f.Fuzz(func(t *testing.T, b []byte) {
		parts, splitErr := SplitList(b)
		list, err := DecodeList(b)
		if err != nil {
			requireCode(t, err)
			return
		}

		if got := EncodeList(list); !bytes.Equal(got, b) {
			t.Fatalf("%x is accepted, but encodes to %x", b, got)
		}
		if splitErr != nil || len(parts) != len(list) {
			t.Fatalf("SplitList returns %d parts, %v, want %d", len(parts), splitErr, len(list))
		}
		for i, s := range list {
			if !bytes.Equal(parts[i], s.Encode()) {
				t.Fatalf("part %d is %x, want %x", i, parts[i], s.Encode())
			}
		}
	})
}

func FuzzParseJSON(f *testing.F) {
	v := loadVectors(f)
	for _, c := range v.Valid {
		f.Add([]byte(c.JSON))
	}
	later := laterVectors(f)
	for _, c := range later.Valid {
		f.Add([]byte(c.Plain.JSON))
	}
	for _, c := range later.JSON {
		f.Add([]byte(c.JSON))
	}
	for _, s := range []string{`{}`, `[]`, `null`, `{"v":1,"v":1}`, `{"amount":"-1"}`, `{"Amount":"1"}`, `{"actions":[["buy"]]}`, `{"v":1}{}`} {
		f.Add([]byte(s))
	}

	f.Fuzz(func(t *testing.T, b []byte) {
		s, err := ParseJSON(b, &v.Network)
		if err != nil {
			requireCode(t, err)
			return
		}
		wire := s.Encode()
		back, err := Decode(wire)
		if err != nil || !bytes.Equal(back.Encode(), wire) {
			t.Fatalf("%s is accepted as JSON, but its wire form reads as %v, %v", b, back, err)
		}
	})
}

func FuzzTexts(f *testing.F) {
	v := loadVectors(f)
	for _, c := range v.Valid {
		f.Add(c.ID.String())
		f.Add(c.Sig.String())
	}
	for _, k := range v.Keys {
		f.Add(k.Public.String())
		f.Add(k.Public.String() + "/sword-17")
		f.Add(Hash(k.Public).Hex())
	}

	f.Fuzz(func(t *testing.T, s string) {
		if k, err := ParseKey(s); err == nil && k.String() != s {
			t.Errorf("key %q is accepted, but written %q", s, k)
		}
		if h, err := ParseHash(s); err == nil && h.String() != s {
			t.Errorf("hash %q is accepted, but written %q", s, h)
		}
		if h, err := ParseHex(s); err == nil && h.Hex() != s {
			t.Errorf("hash %q is accepted, but written %q", s, h.Hex())
		}

		if id, err := ParseID(s); err == nil && id.String() != s {
			t.Errorf("id %q is accepted, but written %q", s, id)
		}
		if sig, err := ParseSignature(s); err == nil && s[len(s)-1] != '=' && sig.String() != s {
			t.Errorf("signature %q is accepted, but written %q", s, sig)
		}
		if k, name, ok := ItemIssuer(s); ok && k.String()+"/"+name != s {
			t.Errorf("item %q is accepted, but written %q", s, k.String()+"/"+name)
		}
	})
}

// FuzzVerifySignature requires that the standard library, whose rule is laxer, accepts each valid signature.
// The seeds are the crafted signatures on which implementations differ.
func FuzzVerifySignature(f *testing.F) {
	for _, c := range speccheck(f) {
		f.Add(unhex(f, c.Public), unhex(f, c.Sig), unhex(f, c.Message))
	}
	f.Fuzz(func(t *testing.T, public, signature, msg []byte) {
		var key Key
		var sig Signature
		copy(key[:], public)
		copy(sig[:], signature)
		if VerifySignature(key, msg, sig) && !ed25519.Verify(key[:], msg, sig[:]) {
			t.Fatalf("key %x, signature %x, message %x: got valid, want invalid", key, sig, msg)
		}
	})
}
