package network

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/big"
	"math/rand/v2"
	"os"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/test/crafted"
)

const signaturesPath = "../docs/spec/vectors/signatures.json"

// A signatureTable has crafted payments for a network file.
type signatureTable struct {
	File  *File           `json:"file"`
	Hash  intent.Hash     `json:"hash"`
	Cases []signatureCase `json:"cases"`
}

type signatureCase struct {
	Name  string `json:"name"`
	Wire  string `json:"wire"`
	Valid bool   `json:"valid"`

	intent.Unverified `json:"-"`
}

// craft returns a payment of a key with a chosen R, and whether its equation holds without the cofactor.
func craft(t *testing.T, n *intent.Network, from, r crafted.Point, nonce uint64) (*intent.Signed, bool) {
	t.Helper()

	s := &intent.Signed{Intent: intent.Intent{
		Network: n.Hash, Kind: intent.Pay, From: from.Bytes(), To: new(key(0x21)), Mint: &n.Mints[1].Mint,
		Amount: 1_000_000, Nonce: nonce, Created: 1_763_800_000, Expires: 1_763_800_060,
	}}
	s.Fee = intent.Fee(s.Amount, n.FeeBps)

	text, err := s.AppendText(nil, n)
	if err != nil {
		t.Fatal(err)
	}

	sig, isExact := crafted.Sign(from, r, text)
	s.Sig = sig

	return s, isExact
}

// addOrder adds the order of the group to S, which leaves the equation true.
func addOrder(sig *intent.Signature) {
	order, _ := new(big.Int).SetString("1000000000000000000000000000000014def9dea2f79cd65812631a5cf5d3ed", 16)

	s := sig[32:]
	slices.Reverse(s)
	order.Add(order, new(big.Int).SetBytes(s)).FillBytes(s)
	slices.Reverse(s)
}

// newSignatureTable derives each verdict from how the signature was made, and asks no verifier.
func newSignatureTable(t *testing.T, version int) signatureTable {
	t.Helper()

	f := example()
	f.Version = version
	n := f.Intents()
	table := signatureTable{File: f, Hash: n.Hash}

	add := func(name string, s *intent.Signed, valid bool) {
		text, _ := s.AppendText(nil, n)
		u := intent.Unverified{ID: intent.TextID(text), Signed: s, Wire: s.Encode(), Text: text}
		table.Cases = append(table.Cases, signatureCase{name, hexOf(u.Wire), valid, u})
	}

	for _, inKey := range []int{0, 1, 2, 4} {
		for inR := range crafted.Torsions {
			s, isExact := craft(t, n, crafted.Multiple(7, inKey), crafted.Multiple(8, inR), 1)
			add(fmt.Sprintf("A has %d T and R has %d T", inKey, inR), s, isExact || version == 3)
		}
	}

	for torsion := range crafted.Torsions {
		s, _ := craft(t, n, crafted.Multiple(0, torsion), crafted.Multiple(8, 0), 1)
		add(fmt.Sprintf("A is %d T", torsion), s, false)

		s, _ = craft(t, n, crafted.Multiple(7, 0), crafted.Multiple(0, torsion), 1)
		add(fmt.Sprintf("R is %d T", torsion), s, false)
	}

	beyondField := append(append([]byte{0xf0}, bytes.Repeat([]byte{0xff}, 30)...), 0x7f) // y is p + 3

	for _, inR := range []int{0, 1} {
		for _, c := range []struct {
			name   string
			change func(*intent.Signed)
		}{
			{"S is changed", func(s *intent.Signed) { s.Sig[40]++ }},
			{"S has L added", func(s *intent.Signed) { addOrder(&s.Sig) }},
			{"R is not canonical", func(s *intent.Signed) { copy(s.Sig[:], beyondField) }},
			{"A is not canonical", func(s *intent.Signed) { copy(s.From[:], beyondField) }},
			{"R is not a point", func(s *intent.Signed) { copy(s.Sig[:], append([]byte{2}, make([]byte, 31)...)) }},
			{"the form is changed", func(s *intent.Signed) { s.Form = intent.Offchain }},
			{"the nonce is changed", func(s *intent.Signed) { s.Nonce++ }},
		} {
			s, _ := craft(t, n, crafted.Multiple(7, 0), crafted.Multiple(8, inR), 1)
			c.change(s)
			add(fmt.Sprintf("R has %d T, and then %s", inR, c.name), s, false)
		}
	}

	return table
}

func TestTheTableOfSignaturesIsCurrent(t *testing.T) {
	want, err := json.MarshalIndent([]signatureTable{newSignatureTable(t, 2), newSignatureTable(t, 3)}, "", " ")
	if err != nil {
		t.Fatal(err)
	}

	if want = append(want, '\n'); *update {
		if err := os.WriteFile(signaturesPath, want, 0o600); err != nil {
			t.Fatal(err)
		}
	}

	if got, err := os.ReadFile(signaturesPath); err != nil || !bytes.Equal(got, want) {
		t.Errorf("got another %s (%v), want the one that -update writes", signaturesPath, err)
	}
}

func TestASignatureHasOneVerdictAloneAndInAnyList(t *testing.T) {
	for _, version := range []int{2, 3} {
		table := newSignatureTable(t, version)
		n := table.File.Intents()

		var valid []signatureCase

		for _, c := range table.Cases {
			if err := c.Signed.Verify(n); (err == nil) != c.Valid {
				t.Errorf("version %d, %s: got %v, want valid %t", version, c.Name, err, c.Valid)
			}

			if c.Valid {
				valid = append(valid, c)
			}
		}

		// Each case is the only doubtful one of its list, so that no other makes the batch fail.
		random := rand.New(rand.NewPCG(1, 2))

		for i, c := range table.Cases {
			cases := make([]signatureCase, []int{1, 2, 3, 5, 17}[i%5]+250*(i%16/15))
			for k := range cases {
				cases[k] = valid[random.IntN(len(valid))]
			}

			cases[random.IntN(len(cases))] = c
			checkList(t, n, cases)
			checkList(t, n, []signatureCase{valid[0], c, c, valid[1]})
		}

		checkList(t, n, table.Cases)
	}
}

func checkList(t *testing.T, n *intent.Network, cases []signatureCase) {
	t.Helper()

	var list []intent.Unverified
	for _, c := range cases {
		list = append(list, c.Unverified)
	}

	verifier := intent.NewVerifier(n, len(list))

	for i, err := range verifier.Verify(list) {
		c := cases[i]
		if _, _, isKnown := verifier.ByWire(c.Unverified.Wire); (err == nil) != c.Valid || isKnown != c.Valid {
			t.Errorf("cofactored %t, %s in a list of %d: got %v and remembered %t, want valid %t",
				n.Cofactored, c.Name, len(list), err, isKnown, c.Valid)
		}
	}
}

func TestVersion3ChangesOnlyTheDigestOfTheRest(t *testing.T) {
	strict := example()
	cofactored := example()
	cofactored.Version = 3

	want := layout(cofactored, cofactored.Rest())
	if got := cofactored.Hash(); got != want || got == strict.Hash() {
		t.Errorf("got the hash %s, want %s, which version 2 does not have", got, want)
	}

	for version, isRead := range map[int]bool{2: true, 3: true, 4: true, 5: true, 6: false} {
		cofactored.Version = version
		if _, err := Parse(cofactored.JSON()); (err == nil) != isRead {
			t.Errorf("version %d: got %v, want it read %t", version, err, isRead)
		}
	}
}
