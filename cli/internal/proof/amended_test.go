package proof

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"fmt"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/test/crafted"
)

// takeOnly makes the batch take one intent, and returns it with the certificate of some members.
func (w *proofWorld) takeOnly(s *intent.Signed, signers ...int) (status, batch []byte) {
	id, err := s.ID(w.file.Intents())
	must(w.t, err)

	w.signed = []*intent.Signed{nil, s}
	w.ids = []intent.ID{id}
	w.bundles = [][]byte{intent.EncodeList(w.signed[1:])}
	w.root = w.rootOf(w.ref(0, 0))
	w.tree = (&ledger.Outcome{Accepted: w.ids}).Tree()

	certificate := w.certify(w.header(0), signers...)

	return []byte(w.status(w.receipt(certificate))), w.archive(w.root, w.bundles, certificate)
}

func wantUpdate(t *testing.T, name string, f *network.File, data []byte) {
	t.Helper()

	_, err := Verify(f, data)

	hasRemedy := strings.Contains(fmt.Sprint(err), "paradox network update")
	if !errors.Is(err, client.ErrUnreadable) || errors.Is(err, usererr.Check) || !hasRemedy {
		t.Errorf("%s: got %v, want it unreadable, with the remedy", name, err)
	}
}

func payerKey() ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(bytes.Repeat([]byte{101}, ed25519.SeedSize))
}

func TestAPaymentInAnAddedMintIsUnreadableAndNotFalse(t *testing.T) {
	w := newProofWorld(t)
	founders := w.file
	mint := &intent.Mint{Mint: intent.Key{42}, Symbol: "ADDED"}

	var err error

	w.file, err = founders.Amended(network.Adoption{Height: 1, Time: founders.Time, Mint: mint})
	must(t, err)

	draft := w.pay(1).Intent
	draft.Mint = &mint.Mint

	paid, err := intent.Sign(payerKey(), w.file.Intents(), draft)
	must(t, err)

	status, batch := w.takeOnly(paid, 1, 2, 3)
	wantUpdate(t, "the receipt", founders, status)
	wantUpdate(t, "the batch", founders, batch)

	_, forged := w.takeOnly(paid, 1)
	if _, err := Verify(founders, forged); !errors.Is(err, usererr.Check) {
		t.Errorf("a batch without a quorum: got %v, want it false", err)
	}
}

func TestACraftedPaymentIsNotFalseByAFileOfVersion2(t *testing.T) {
	w := newProofWorld(t)
	w.file.Version = network.StrictVersion

	paid := w.pay(1)
	text, _ := paid.Text(w.file.Intents())
	paid.Sig, _ = crafted.Sign(crafted.KeyOf(payerKey()), crafted.Multiple(1, 1), []byte(text))

	status, batch := w.takeOnly(paid, 1, 2, 3)
	if _, err := Verify(w.file, status); err != nil {
		t.Errorf("the receipt: got %v, want it to hold", err)
	}

	wantUpdate(t, "the batch", w.file, batch)
}
