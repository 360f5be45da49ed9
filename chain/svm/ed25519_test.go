package svm

import (
	"context"
	"crypto/ed25519"
	"crypto/sha512"
	"encoding/hex"
	"encoding/json"
	"math/big"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
)

// ed25519SO is the program that calls program/ed25519: ED25519_SO is how the build tries a new one.
func ed25519SO(t *testing.T) string {
	so := os.Getenv("ED25519_SO")
	if so == "" {
		so = "../../program/ed25519.so"
	}
	path, err := filepath.Abs(so)
	must(t, err)
	return path
}

// A verifier runs program/ed25519 on the virtual machine.
type verifier struct {
	*testing.T
	ctx   context.Context
	s     *Server
	id    solana.PublicKey
	payer solana.PrivateKey
	count uint32
}

func newVerifier(t *testing.T) *verifier {
	t.Helper()
	needs.SVM(t)

	ctx, cancel := context.WithTimeout(t.Context(), deadline)
	t.Cleanup(cancel)
	v := &verifier{T: t, ctx: ctx, id: key("verifier").PublicKey(), payer: key("payer")}

	s, err := Start(ctx, Config{Dir: serverDir, Control: true, Programs: map[solana.PublicKey]string{v.id: ed25519SO(t)}})
	must(t, err)
	t.Cleanup(func() { must(t, s.Close()) })
	v.s = s
	must(t, s.SetAccounts(ctx, Account{Key: v.payer.PublicKey(), Owner: solana.SystemProgramID, Lamports: 1000 * sol}))
	return v
}

// A signer is a key and what it signed.
type signer struct {
	key       intent.Key
	signature intent.Signature
}

func signs(k solana.PrivateKey, message []byte) signer {
	return signer{intent.Key(k.PublicKey()), sign(k, message)}
}

// instruction has the program verify signatures over one message.
func (v *verifier) instruction(message []byte, signed ...signer) solana.Instruction {
	data := append([]byte{byte(len(message))}, message...)
	for _, s := range signed {
		data = append(append(data, s.signature[:]...), s.key[:]...)
	}
	return solana.NewInstruction(v.id, nil, data)
}

// transaction is a version-1 transaction of the instruction, unlike those before.
func (v *verifier) transaction(ix solana.Instruction) []byte {
	v.Helper()
	v.count++
	hash := solana.Hash{byte(v.count), byte(v.count >> 8), byte(v.count >> 16)}
	limits := solana.TransactionConfig{}.WithComputeUnitLimit(1_000_000).WithLoadedAccountsDataSizeLimit(1 << 20)

	tx, err := solana.NewTransaction([]solana.Instruction{ix}, hash, solana.TransactionPayer(v.payer.PublicKey()),
		solana.TransactionMessageVersion(solana.MessageVersionV1), solana.TransactionV1Config(limits))
	must(v, err)
	_, err = tx.Sign(func(solana.PublicKey) *solana.PrivateKey { return &v.payer })
	must(v, err)
	raw, err := tx.MarshalBinary()
	must(v, err)
	return raw
}

// A signedCase is a signature over a message, however it was made.
type signedCase struct {
	name    string
	message []byte
	signer
}

// compare runs every case on the virtual machine and holds it against intent.VerifySignature. It returns how many hold.
func (v *verifier) compare(cases []signedCase) (held int) {
	v.Helper()
	for chunk := range slices.Chunk(cases, 200) {
		txs := make([][]byte, len(chunk))
		for i, c := range chunk {
			txs[i] = v.transaction(v.instruction(c.message, c.signer))
		}
		out, err := v.s.Execute(v.ctx, txs)
		must(v, err)

		for i, c := range chunk {
			r := out.Results[i]
			if _, code, ok := r.Custom(); r.Failed() && (!ok || code != 1) {
				v.Fatalf("%s: want a verdict, got %s\n%v", c.name, r.Err, r.Logs)
			}

			want := intent.VerifySignature(c.key, c.message, c.signature)
			if got := !r.Failed(); got != want {
				v.Errorf("%s: the program accepts: %v, want %v, as intent.VerifySignature\nkey %x\nmessage %x\nsignature %x",
					c.name, got, want, c.key, c.message, c.signature)
			}
			if want {
				held++
			}
		}
	}
	return held
}

// speccheck are the crafted signatures on which libraries part ("Taming the many EdDSAs"), as package intent keeps them.
func speccheck(t *testing.T) []signedCase {
	t.Helper()
	raw, err := os.ReadFile("../../intent/testdata/speccheck.json")
	must(t, err)
	var set struct {
		Cases []struct{ Name, Message, Public, Sig string }
	}
	must(t, json.Unmarshal(raw, &set))
	equal(t, len(set.Cases), 12)

	bytesOf := func(s string) []byte {
		b, err := hex.DecodeString(s)
		must(t, err)
		return b
	}
	out := make([]signedCase, len(set.Cases))
	for i, c := range set.Cases {
		signed := signer{intent.Key(bytesOf(c.Public)), intent.Signature(bytesOf(c.Sig))}
		out[i] = signedCase{c.Name, bytesOf(c.Message), signed}
	}
	return out
}

// order is L, the order of the base point.
func order() *big.Int {
	rest, _ := new(big.Int).SetString("27742317777372353535851937790883648493", 10)
	return rest.Add(rest, new(big.Int).Lsh(big.NewInt(1), 252))
}

// little is a number in 32 little-endian bytes.
func little(n *big.Int) []byte {
	b := n.FillBytes(make([]byte, 32))
	slices.Reverse(b)
	return b
}

func TestEd25519IsTheNetworksRule(t *testing.T) {
	t.Parallel()
	v := newVerifier(t)
	cases := speccheck(t)
	random := rand.New(rand.NewPCG(1, 2))

	// Every length of a message, so that every place of the padding is tried; each once as signed and once with a bit turned.
	for length := range 175 + 1 {
		message := make([]byte, length)
		for i := range message {
			message[i] = byte(random.Uint32())
		}

		good := signedCase{"random", message, signs(key("signer", length), message)}
		bad := good
		if at := random.IntN(96 * 8); at < 64*8 {
			bad.name, bad.signature[at/8] = "a bit of the signature", bad.signature[at/8]^1<<(at%8)
		} else {
			bad.name, bad.key[at/8-64] = "a bit of the key", bad.key[at/8-64]^1<<(at%8)
		}
		cases = append(cases, good, bad)
	}
	cases = append(cases, crafted()...)

	if held := v.compare(cases); held < 176 || held > 200 {
		t.Errorf("%d of %d signatures hold, want those that were made honestly and few others", held, len(cases))
	}
}

// crafted are signatures that a lax verifier accepts: S not below L, and R or key of small order in every encoding.
func crafted() []signedCase {
	message := make([]byte, 100)
	honest := signs(key("crafted"), message)
	var out []signedCase

	s := slices.Clone(honest.signature[32:])
	slices.Reverse(s)
	large := honest
	copy(large.signature[32:], little(new(big.Int).Add(new(big.Int).SetBytes(s), order())))
	out = append(out, signedCase{"S + L", message, large})

	for _, point := range smallOrderEncodings() {
		// For a key of small order some S = r with R = [r]B holds for one hash in eight; for R of small order S = k·a does.
		for i := range byte(16) {
			text := append([]byte{i}, message...)
			out = append(out, signedCase{"a key of small order", text, forgedForKey(point, i)}, signedCase{"R of small order", text, smallR(point, text, key("crafted"))})
		}
	}
	return out
}

// smallOrderEncodings are all encodings of points of small order, with either sign.
func smallOrderEncodings() []intent.Key {
	var out []intent.Key
	for _, text := range []string{
		"0000000000000000000000000000000000000000000000000000000000000000", "0100000000000000000000000000000000000000000000000000000000000000",
		"26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05", "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a",
		"ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f", "edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
		"eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
	} {
		b, err := hex.DecodeString(text)
		if err != nil {
			panic(err) // they are constants
		}

		k := intent.Key(b)
		out = append(out, k)
		k[31] |= 0x80
		out = append(out, k)
	}
	return out
}

// forgedForKey is (R, r) with R = [r]B, which holds without the cofactor whenever the hash is a multiple of the point's order.
func forgedForKey(point intent.Key, i byte) signer {
	private := key("nonce", i)
	scalar := secret(private)
	out := signer{key: point}
	copy(out.signature[:32], private[32:])
	copy(out.signature[32:], little(scalar))
	return out
}

// smallR is (R, k·a) for a point R of small order: it holds with R the identity, and with the cofactor for all.
func smallR(point intent.Key, text []byte, private solana.PrivateKey) signer {
	out := signer{key: intent.Key(private[32:])}
	copy(out.signature[:32], point[:])

	hash := sha512.Sum512(slices.Concat(point[:], private[32:], text))
	slices.Reverse(hash[:])
	k := new(big.Int).SetBytes(hash[:])
	copy(out.signature[32:], little(k.Mod(k.Mul(k, secret(private)), order())))
	return out
}

// secret is a private key's scalar, modulo L.
func secret(private solana.PrivateKey) *big.Int {
	hash := sha512.Sum512(private[:ed25519.SeedSize])
	scalar := hash[:32]
	scalar[0] &= 248
	scalar[31] = scalar[31]&127 | 64
	slices.Reverse(scalar)
	n := new(big.Int).SetBytes(scalar)
	return n.Mod(n, order())
}

// The units decide whether a certificate fits one transaction.
func TestEd25519Units(t *testing.T) {
	t.Parallel()
	v := newVerifier(t)
	message := make([]byte, 100) // a COMMIT's

	for _, c := range []struct {
		signatures int
		most       uint64
	}{{1, 17_000}, {15, 196_000}, {21, 272_000}} {
		var signed []signer
		for i := range c.signatures {
			signed = append(signed, signs(key("member", i), message))
		}
		out, err := v.s.Execute(v.ctx, [][]byte{v.transaction(v.instruction(message, signed...))})
		must(t, err)

		r := out.Results[0]
		if r.Failed() || r.Units > c.most {
			t.Errorf("%d signatures: want at most %d units, got %d, error %s", c.signatures, c.most, r.Units, r.Err)
		}
		t.Logf("%d signatures: %d units", c.signatures, r.Units)
	}
}
