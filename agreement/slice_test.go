package agreement_test

import (
	"bytes"
	"testing"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

func TestSlicesComeBeforeTheirHeader(t *testing.T) {
	order := []ledger.Instance{
		{Height: 1, Slice: 1}, {Height: 1, Slice: 2}, {Height: 1, Slice: 1<<32 - 1}, {Height: 1},
		{Height: 1, Generation: 1, Slice: 1}, {Height: 1, Generation: 1}, {Height: 2, Slice: 1},
	}
	for i, a := range order {
		for j, b := range order {
			if got, want := agreement.CompareInstances(a, b), min(1, max(-1, i-j)); got != want {
				t.Errorf("%+v against %+v: got %d, want %d", a, b, got, want)
			}
		}
	}
}

func TestAVoteCountsForOneSliceOnly(t *testing.T) {
	for kind := agreement.Propose; kind <= agreement.RoundChange; kind++ {
		var signed [][]byte
		for number := range uint32(3) {
			m := &agreement.Message{Vote: agreement.Vote{Kind: kind, Instance: ledger.Instance{Height: 1, Slice: number}}}
			read, err := agreement.DecodeMessage(m.Encode())
			if err != nil || read.Vote != m.Vote {
				t.Fatalf("decoding: got %+v, %v, want %+v", read, err, m)
			}

			for other, b := range signed {
				if bytes.Equal(b, m.SigningBytes(intent.Hash{1})) {
					t.Errorf("a %v signs the same bytes for slices %d and %d, want others", kind, other, number)
				}
			}
			signed = append(signed, m.SigningBytes(intent.Hash{1}))
		}
	}
}
