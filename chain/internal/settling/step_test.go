package settling

import (
	"bytes"
	"testing"

	"github.com/fxamacker/cbor/v2"
)

// TestStepsInTheJournal: a step is journalled as its text, and reads back.
func TestStepsInTheJournal(t *testing.T) {
	for text, want := range map[string]step{
		"certify":   {kind: stepCertify},
		"apply 0":   {kind: stepApply},
		"apply 17":  {kind: stepApply, chunk: 17},
		"unapply 3": {kind: stepUnapply, chunk: 3},
		"drop":      {kind: stepDrop},
	} {
		kept, err := cbor.Marshal(text)
		if err != nil {
			t.Fatal(err)
		}

		var got step
		if err := cbor.Unmarshal(kept, &got); err != nil || got != want {
			t.Errorf("%q reads as %+v, %v, want %+v", text, got, err, want)
		}
		if again, err := cbor.Marshal(want); err != nil || !bytes.Equal(again, kept) {
			t.Errorf("%+v is written as %x, %v, want %x", want, again, err, kept)
		}
	}
	for _, text := range []string{"", "apply", "apply -", "apply 1 ", "certify 1", "drop it"} {
		if got, err := parseStep(text); err == nil {
			t.Errorf("%q reads as %+v, want an error", text, got)
		}
	}
}
