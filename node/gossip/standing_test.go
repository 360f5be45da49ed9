package gossip

import (
	"bytes"
	"testing"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/ledger"
)

func FuzzStanding(f *testing.F) {
	seed, err := encodeStanding(ledger.Instance{Epoch: 1, Height: 2, Generation: 3},
		agreement.Standing{Voting: true, Decided: true, View: 6, Prepared: 5, Locked: 4})
	if err != nil {
		f.Fatal(err)
	}
	f.Add(seed)

	f.Fuzz(func(t *testing.T, b []byte) {
		inst, standing, err := parseStanding(b)
		if err != nil && !bytes.Equal(b, seed) {
			return
		}
		if again, err := encodeStanding(inst, standing); err != nil || !bytes.Equal(again, b) {
			t.Fatalf("encoded again: got %x, %v; want %x", again, err, b)
		}
	})
}
