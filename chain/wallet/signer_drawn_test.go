package wallet

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/internal/testseed"
)

// A deviceKey is an external signer. A faulty one changes the message before it signs.
type deviceKey struct {
	solana.PrivateKey

	isFaulty bool
}

func (k deviceKey) Sign(message []byte) (solana.Signature, error) {
	if k.isFaulty {
		message[len(message)-1]++
	}

	return k.PrivateKey.Sign(message)
}

// randomUnit returns a unit with up to four signers and size bytes of data, and the error that signing it must give.
func randomUnit(random *rand.Rand, size int) (u *unit, want error) {
	var (
		signers  []Signer
		accounts solana.AccountMetaSlice
	)

	for range 1 + random.IntN(4) {
		key := solana.PrivateKey(ed25519.NewKeyFromSeed(fmt.Appendf(nil, "%032d", random.Uint64())))
		accounts.Append(solana.NewAccountMeta(key.PublicKey(), random.IntN(2) == 0, true))

		switch random.IntN(6) {
		case 0:
			signers = append(signers, deviceKey{PrivateKey: key, isFaulty: true})
			want = ErrBadSignature
		case 1, 2:
			signers = append(signers, deviceKey{PrivateKey: key})
		default:
			signers = append(signers, key)
		}
	}

	ix := solana.NewInstruction(solana.MemoProgramID, accounts, make([]byte, size))

	return &unit{payer: signers[0], signers: signers[1:], instructions: []solana.Instruction{ix}}, want
}

func TestAnyMixOfSignersGivesValidSignaturesOrAnError(t *testing.T) {
	for seed := range testseed.Range(t, 0, 30) {
		u, want := randomUnit(rand.New(rand.NewPCG(seed, 0)), 8)

		tx, err := legacyTransaction(solana.Hash{1}, u.payer.PublicKey(), budget{}, u.instructions)
		if err != nil {
			t.Fatal(err)
		}

		got := u.addSignatures(tx)
		if got == nil {
			got = tx.VerifySignatures()
		}

		if !errors.Is(got, want) {
			t.Fatalf("got %v, want %v", got, want)
		}
	}
}

func TestSignersGetALegacyTransactionUpToItsLastByte(t *testing.T) {
	const size = 200 // From 128 bytes on, the prefix with the data's length has a constant size.

	for seed := range testseed.Range(t, 0, 5) {
		u, _ := randomUnit(rand.New(rand.NewPCG(seed, 0)), size)

		raw, err := legacyBytes(solana.Hash{1}, u.payer.PublicKey(), budget{units: 200_000, fee: 5000}, u.instructions)
		if err != nil {
			t.Fatal(err)
		}

		for total, want := range map[int]bool{1232: true, 1233: false} {
			u, _ = randomUnit(rand.New(rand.NewPCG(seed, 0)), size+total-len(raw))
			if got := fitsLegacy(u.payer.PublicKey(), u.instructions); got != want {
				t.Fatalf("%d bytes: got fits %t, want %t", total, got, want)
			}
		}
	}
}
