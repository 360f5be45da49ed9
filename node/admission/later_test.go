package admission_test

import (
	"bytes"
	"errors"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/admission"
)

// Only ErrUnknown makes a node warn its operator that a peer runs a later release.
func TestABundleOfALaterReleaseIsUnknown(t *testing.T) {
	d := newFixture(t)
	version := func(v byte) []byte { return []byte{0x61, 'v', v} }
	data := bytes.Replace(intent.EncodeList(d.payments(1)), version(1), version(intent.NewestVersion+1), 1)

	if _, err := d.CheckBundle(t.Context(), data); !errors.Is(err, admission.ErrUnknown) {
		t.Errorf("got %v, want %v", err, admission.ErrUnknown)
	}
}

func TestAStandingSessionBeforeVersion4IsIgnored(t *testing.T) {
	d := newFixture(t)
	d.Network.Standing = false

	pay := d.payments(1)[0]
	opening := &intent.Signed{Intent: intent.Intent{
		Network: pay.Network, Kind: intent.Session, From: pay.From, To: pay.To, Mint: pay.Mint, MaxVolume: 1,
		Actions: []intent.Action{"pay"}, Nonce: 1, Created: pay.Created, Expires: pay.Expires, Ends: pay.Expires,
	}}

	_, err := d.CheckBundle(t.Context(), intent.EncodeList([]*intent.Signed{opening}))
	if !errors.Is(err, admission.ErrIgnored) || !intent.IsLaterVersion(err) {
		t.Errorf("got %v, want %v for its version", err, admission.ErrIgnored)
	}
}

func TestSharesBeforeVersion5AreIgnored(t *testing.T) {
	d := newFixture(t)
	d.Network.Splits = false

	split := d.payments(1)[0]
	split.Shares = []intent.Share{{To: intent.Key{9}, Amount: 1}}

	_, err := d.CheckBundle(t.Context(), intent.EncodeList([]*intent.Signed{split}))
	if !errors.Is(err, admission.ErrIgnored) || !intent.IsLaterVersion(err) {
		t.Errorf("got %v, want %v for its version", err, admission.ErrIgnored)
	}
}
