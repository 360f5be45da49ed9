package payout

import (
	"crypto/ed25519"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/intent"
)

// A slowSigner takes a second of the test's fake clock for each signature.
type slowSigner struct{ solana.PrivateKey }

func (s slowSigner) Sign(message []byte) (solana.Signature, error) {
	<-time.After(time.Second)
	return s.PrivateKey.Sign(message)
}

func TestAnExternalSignerSignsEachCancelOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		key := slowSigner{solana.PrivateKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))}
		r := &run{Payout: &Payout{Network: testNetwork(), Key: key, Now: time.Now}, cancels: map[uint64]*intent.Signed{}}
		r.Network.MaxAge.Default = 3600

		for _, nonce := range []uint64{1, 2, 1, 2, 1} {
			if got, err := r.cancelOf(nonce); err != nil || got.Nonce != nonce {
				t.Fatalf("got %+v, %v, want a cancel of nonce %d", got, err, nonce)
			}
		}

		if r.signing != 2*time.Second {
			t.Errorf("got %s of signing, want the 2s of two signatures", r.signing)
		}
	})
}
