package sigcache

import (
	"crypto/ed25519"
	"fmt"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

func TestOnlyTheSameSignatureIsRemembered(t *testing.T) {
	private := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	key, message := intent.Key(private[ed25519.SeedSize:]), []byte("a vote")
	sig := intent.Signature(ed25519.Sign(private, message))
	other := intent.Key(ed25519.NewKeyFromSeed(key[:])[ed25519.SeedSize:])
	forged := sig
	forged[40]++

	c := New()
	for range 2 {
		got := []bool{
			c.Verify(key, message, sig), c.Verify(other, message, sig),
			c.Verify(key, []byte("a veto"), sig), c.Verify(key, message, forged),
		}
		if want := "[true false false false]"; fmt.Sprint(got) != want {
			t.Errorf("got %v for the vote, another key, another message and another signature, want %s", got, want)
		}
	}

	c.verify = nil // verifying again would panic
	if !c.Verify(key, message, sig) || c.valid.Len() != 1 {
		t.Errorf("got %d signatures that are remembered, want only the valid one", c.valid.Len())
	}
}
