package keys

import (
	"crypto/rand"
	"testing"
)

func TestOnlyARandomPassphraseIsSealedCheaply(t *testing.T) {
	for passphrase, want := range map[string]int{
		rand.Text(): randomWork, "SHORT": 0, "some words that only you know, and many of them": 0,
	} {
		if got, err := RandomSealWork(passphrase); got != want || (err == nil) != (want != 0) {
			t.Errorf("%q: got %d, %v, want %d", passphrase, got, err, want)
		}
	}
}
