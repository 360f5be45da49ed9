package epochs

import (
	"crypto/ed25519"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
)

// drawChange returns a change that ends an epoch. Its signer and the new member are mostly the founder.
func drawChange(random *rand.Rand, f *network.File, epoch int) ledger.Certificate {
	drawKey := func() ed25519.PrivateKey { return consensustest.NewKey("member", random.IntN(5)/4) }

	h := ledger.Header{
		Network: f.Hash(), Instance: ledger.Instance{Epoch: uint32(epoch), Height: uint64(epoch + 1)},
		Batch: ledger.BlockCID(nil), Members: slices.Clone(f.Members),
	}
	h.Members[0].Key = consensustest.Public(drawKey())

	signer := drawKey()
	sig := ed25519.Sign(signer, ledger.CommitMessage(h.Network, h.Instance, 0, h.Digest()))
	commit := ledger.MemberSignature{Member: consensustest.Public(signer), Sig: intent.Signature(sig)}
	certificate := ledger.Certificate{Body: h.Body(), Signatures: []ledger.MemberSignature{commit}}

	switch random.IntN(8) {
	case 0:
		certificate.View++
	case 1:
		certificate.Signatures[0].Sig[0]++
	}

	return certificate
}

func TestAVerifierWithMemoryAnswersLikeANewOne(t *testing.T) {
	f, _ := consensustest.NewNetwork(t, 1, func(*network.File) {})

	testseed.Each(t, 0, 5, func(t *testing.T, seed uint64) {
		var used Verifier

		random := rand.New(rand.NewPCG(seed, 0))
		seen := []ledger.Epochs{nil}

		for step := range 40 {
			chain := slices.Clone(seen[random.IntN(len(seen))])
			chain = chain[:random.IntN(len(chain)+1)]

			for range random.IntN(3) {
				chain = append(chain, drawChange(random, f, len(chain)))
			}

			seen = append(seen, chain)
			got, err := used.Verify(f, chain)
			want, wantErr := new(Verifier).Verify(f, chain)

			if (err == nil) != (wantErr == nil) || !reflect.DeepEqual(got, want) {
				t.Fatalf("step %d: got %+v, %v, want %+v, %v", step, got, err, want, wantErr)
			}
		}
	})
}
