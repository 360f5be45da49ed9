package intent

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"os"
	"testing"
)

// offchainVector is a case of docs/spec/vectors/offchain.json: a valid vector of testdata/intents.json, signed in the other form.
type offchainVector struct {
	Name    string          `json:"name"`
	ID      ID              `json:"id"` // that of the plain form
	Message string          `json:"message"`
	Sig     Signature       `json:"sig"`
	Wire    string          `json:"wire"`
	JSON    json.RawMessage `json:"json"`
}

func TestGoldenOffchain(t *testing.T) {
	const path = "../docs/spec/vectors/offchain.json"
	v := loadVectors(t)
	var want []offchainVector
	for _, c := range v.Valid {
		plain, err := Decode(c.wire(t))
		if err != nil {
			t.Fatal(err)
		}

		s, err := SignAs(Offchain, v.private(t, plain.SigningKey()), &v.Network, plain.Intent)
		if err != nil {
			t.Fatal(err)
		}

		b, err := s.JSON(&v.Network)
		if err != nil {
			t.Fatal(err)
		}
		message := Offchain.message(s.SigningKey(), []byte(c.Text))
		want = append(want, offchainVector{c.Name, c.ID, hex.EncodeToString(message), s.Sig, hex.EncodeToString(s.Encode()), b})
	}

	b, err := json.MarshalIndent(want, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	b = append(b, '\n')
	if *update {
		if err := os.WriteFile(path, b, 0o644); err != nil {
			t.Fatal(err)
		}
	}

	got, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(got, b) {
		t.Errorf("%s is not what the tests make; run them with -update and read the difference", path)
	}
}

// An intent that is signed in either form is the same intent, and a signature holds in its own form only.
func TestNoSignatureHoldsInTwoForms(t *testing.T) {
	v := loadVectors(t)
	for _, c := range v.Valid {
		s, err := Decode(c.wire(t))
		if err != nil {
			t.Fatal(err)
		}
		key := v.private(t, s.SigningKey())

		for _, form := range []Form{PlainText, Offchain} {
			signed, err := SignAs(form, key, &v.Network, s.Intent)
			if err != nil {
				t.Fatal(err)
			}
			if err := validate(signed.Encode(), &v.Network); err != nil {
				t.Errorf("%s, form %d: got %v, want no error", c.Name, form, err)
			}
			if id, err := signed.ID(&v.Network); err != nil || id != c.ID {
				t.Errorf("%s, form %d: got id %s, %v, want %s", c.Name, form, id, err, c.ID)
			}

			relabelled := *signed
			relabelled.Form = 1 - form
			requireError(t, validate(relabelled.Encode(), &v.Network), BadSignature, "sig")
			if relabelled.SameSignature(signed) {
				t.Errorf("%s: the same signature in another form counts as the same, want it to be another", c.Name)
			}
		}
	}
}

// A version that is not known is refused, so that a later form is no surprise to an old node.
func TestUnknownForms(t *testing.T) {
	wire := loadVectors(t).Valid[0].wire(t)
	for _, version := range []byte{0, 2, 4, 5, 6, 7, 8, 23} {
		bad := bytes.Replace(wire, []byte{0x61, 'v', 1}, []byte{0x61, 'v', version}, 1)
		_, err := Decode(bad)
		requireError(t, err, BadEncoding, "v")
		if got, want := IsLaterVersion(err), version > 7; got != want {
			t.Errorf("version %d: got %v for whether it is a later one, want %v", version, got, want)
		}
	}
}
