package client_test

import (
	"crypto/ed25519"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
)

// A prefixingSigner signs a text behind a prefix.
type prefixingSigner struct {
	client.KeySigner

	prefix string
}

func (s prefixingSigner) SignText(text string) (intent.Signature, error) {
	return s.KeySigner.SignText(s.prefix + text)
}

func TestASignerSignsInEitherFormAndNoOther(t *testing.T) {
	key := client.KeySigner(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	net := &intent.Network{Name: "signers", Hash: intent.Hash{1}, MaxAge: intent.MaxAge{Default: 3600}}
	builder := draft.Builder{From: key.Address(), Signer: key.Address(), Now: time.Unix(1_800_000_000, 0)}

	cancel, err := builder.Cancel(net, 1)
	if err != nil {
		t.Fatal(err)
	}

	offchain := "\xffsolana offchain\x01\x01" + string(key[ed25519.SeedSize:])
	for prefix, want := range map[string]bool{"": true, offchain: true, "\xffsolana offchain\x00": false} {
		signed, err := client.SignIntent(prefixingSigner{key, prefix}, net, *cancel)
		if (err == nil) != want || (signed != nil && signed.Verify(net) != nil) {
			t.Errorf("behind %q: got %+v, %v, want a valid intent: %t", prefix, signed, err, want)
		}
	}
}
