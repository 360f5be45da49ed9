package intent

import (
	"bytes"
	"testing"
	"unsafe"
)

// Members decode every payment, so one that grew into the next size class would cost them all.
func TestADecodedPaymentIsOneAllocationOf448Bytes(t *testing.T) {
	wire := (&Signed{Intent: sample(Pay)}).Encode()

	var s *Signed

	allocations := testing.AllocsPerRun(10, func() { s, _ = Decode(wire) })
	if s == nil || s.Signer != nil || s.Memo != "" {
		t.Fatalf("got %+v, want a payment without a signer and a memo", s)
	}

	if size := unsafe.Sizeof(decoded{}); allocations != 1 || size > 448 {
		t.Errorf("got %v allocations and %d bytes, want one of at most 448", allocations, size)
	}
}

func TestTheMembersOfAShareCanHaveEitherOrderButCannotRepeat(t *testing.T) {
	v := loadVectorsLikeStanding(t, "../docs/spec/vectors/shares.json")

	s, err := Decode(unhex(t, v.Valid[0].Plain.Wire))
	if err != nil {
		t.Fatal(err)
	}

	text, err := s.JSON(&v.Network)
	if err != nil {
		t.Fatal(err)
	}

	to, amount := `"to":"`+s.Shares[0].To.String()+`"`, `"amount":"1000000"`

	for members, isValid := range map[string]bool{
		amount + "," + to: true, to + "," + to: false, to + "," + amount + "," + amount: false,
	} {
		got, err := ParseJSON(bytes.Replace(text, []byte(to+","+amount), []byte(members), 1), &v.Network)
		if (err == nil) != isValid || (isValid && !bytes.Equal(got.Encode(), s.Encode())) {
			t.Errorf("%s: got %+v, %v, want the same intent: %t", members, got, err, isValid)
		}
	}
}
