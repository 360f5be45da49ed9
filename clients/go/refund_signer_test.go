package client

import (
	"crypto/ed25519"
	"errors"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// A flakyDevice declines its first request, signs another text at its second, and then signs off-chain messages.
type flakyDevice struct {
	KeySigner

	requests int
}

func (d *flakyDevice) SignText(text string) (intent.Signature, error) {
	d.requests++

	switch d.requests {
	case 1:
		return intent.Signature{}, errors.New("declined")
	case 2:
		return d.KeySigner.SignText("another text")
	}

	return d.KeySigner.SignText("\xffsolana offchain\x01\x01" + string(d.KeySigner[ed25519.SeedSize:]) + text)
}

func TestASignerThatFailsRefundsOnce(t *testing.T) {
	p := newPayer(t)
	order := p.receive()
	device := &flakyDevice{KeySigner: KeySigner(p.key)}
	refund := func(part string) Sent { return p.box.RefundBy(t.Context(), p.file, device, order, 0, part) }

	for range 2 {
		if got := refund(""); got.Err == nil || got.Signed != nil {
			t.Fatalf("got %+v, want an error and no intent", got)
		}
	}

	first := refund("")
	if first.failure() != nil || first.Signed.Verify(p.net) != nil {
		t.Fatalf("got %+v, want a valid refund", first)
	}

	if got := refund(""); got.Err != nil || *got.ID != *first.ID {
		t.Errorf("got %+v, want the refund %s again", got, first.ID)
	}

	if got := refund("more"); !errors.Is(got.Err, ErrRefund) || device.requests != 3 {
		t.Errorf("got %v after %d requests, want %v after 3", got.Err, device.requests, ErrRefund)
	}
}
