package addressbook

import (
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

func TestAnIssuerCanBeAContact(t *testing.T) {
	bob := intent.Key{8}
	for text, want := range map[string]string{
		"bob/sword": bob.String() + "/sword", "carol/sword": "carol/sword", "bob": "bob",
	} {
		if got := (Book{"bob": bob}).Item(text); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}
