package ledger

import (
	"bytes"
	"crypto/ed25519"
	"encoding/hex"
	"encoding/json"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// certifySlice signs commits of a view as the members at some places do, for the slice with a number.
func certifySlice(s *Slice, number, view uint32, base int, places ...int) *Certificate {
	c, inst := &Certificate{Body: s.Body(), View: view}, s.Instance
	inst.Slice = number
	for _, k := range places {
		key := memberKey(base + k)
		c.Signatures = append(c.Signatures, MemberSignature{
			Member: intent.Key(key.Public().(ed25519.PublicKey)),
			Sig:    intent.Signature(ed25519.Sign(key, CommitMessage(s.Network, inst, view, s.Digest()))),
		})
	}
	return c
}

// testConfirmation returns a confirmation from the second slice of a height after a change of members.
func testConfirmation(t testing.TB) (*network.File, *Slice, *Confirmation) {
	w, a, b, _ := windowWorld(t)
	in := w.input()
	in.Members = testMembers(10, 4)
	res, err := w.opening().Execute(in)
	w.must(err)
	change := certify(w.header(res, in), 0, 0, 0, 1, 2, 3)
	w.settle(res, in)

	g := w.grow()
	g.takes(w.pay(a, b, 1))
	paid := w.pay(a, b, 2)
	g.takes(paid, w.pay(a, b, 3), w.pay(a, b, 4), w.pay(a, b, 5), w.pay(b, a, 6))
	if c := g.union.Confirmation(paid.ID); c != nil {
		t.Fatalf("a slice that is only proposed: got %+v, want no confirmation", c)
	}

	s := g.union.Newest()
	c := g.union.Certified(certifySlice(s, 2, 1, 10, 0, 1, 3)).Confirmation(paid.ID)
	c.Epochs = Epochs{*change}
	return w.file, s, c
}

// spoiltConfirmations returns confirmations that must not verify, by what is wrong with them.
func spoiltConfirmations(t testing.TB) map[string]*Confirmation {
	out := map[string]*Confirmation{}
	for name, spoil := range map[string]func(s Slice, c *Confirmation){
		"another intent":          func(_ Slice, c *Confirmation) { c.ID[0]++ },
		"another path":            func(_ Slice, c *Confirmation) { c.Proof.Path[0][0]++ },
		"no quorum":               func(s Slice, c *Confirmation) { c.Certificate = *certifySlice(&s, 2, 1, 10, 0, 2) },
		"one member twice":        func(s Slice, c *Confirmation) { c.Certificate = *certifySlice(&s, 2, 1, 10, 0, 1, 1) },
		"votes for a header":      func(s Slice, c *Confirmation) { c.Certificate = *certifySlice(&s, 0, 1, 10, 0, 1, 3) },
		"votes for another slice": func(s Slice, c *Confirmation) { c.Certificate = *certifySlice(&s, 1, 1, 10, 0, 1, 3) },
		"votes of another view":   func(_ Slice, c *Confirmation) { c.Certificate.View++ },
		"a later time":            func(s Slice, c *Confirmation) { s.Time++; c.Certificate.Body = s.Body() },
		"no epochs":               func(_ Slice, c *Confirmation) { c.Epochs = nil },
		"the former members": func(s Slice, c *Confirmation) {
			c.Certificate, c.Epochs = *certifySlice(&s, 2, 1, 0, 0, 1, 2, 3), nil
		},
		"another network": func(s Slice, c *Confirmation) {
			s.Network[0]++

			c.Certificate = *certifySlice(&s, 2, 1, 10, 0, 1, 3)
		},
	} {
		_, s, c := testConfirmation(t)
		spoil(*s, c)
		out[name] = c
	}
	return out
}

func TestAConfirmationVerifiesWithTheNetworkFileAlone(t *testing.T) {
	f, want, c := testConfirmation(t)
	text, err := json.Marshal(c)
	if err != nil {
		t.Fatal(err)
	}
	var read Confirmation
	if err := json.Unmarshal(text, &read); err != nil {
		t.Fatal(err)
	}

	got, err := read.Verify(f)
	if err != nil || got.Digest() != want.Digest() || got.Until(f) != want.Time+5 {
		t.Fatalf("got %+v, %v, want %+v, which counts for a window after its time", got, err, want)
	}
	if _, err := c.Certificate.Verify(f.Hash(), testMembers(10, 4)); err == nil {
		t.Fatal("the certificate of a slice passes for that of a header, want an error")
	}

	for name, c := range spoiltConfirmations(t) {
		if _, err := c.Verify(f); err == nil {
			t.Errorf("%s: got no error, want one", name)
		}
	}
}

func TestGoldenConfirmation(t *testing.T) {
	f, s, c := testConfirmation(t)
	oracle(t, s.Body())
	golden(t, "confirmation", map[string]any{
		"network": json.RawMessage(f.JSON()), "network_hash": f.Hash(), "confirmation": c,
		"digest": s.Digest().Hex(), "until": s.Until(f), "refused": spoiltConfirmations(t),
		"commit": hex.EncodeToString(CommitMessage(s.Network, s.Instance, c.Certificate.View, s.Digest())),
	})
}

func FuzzParseSlice(f *testing.F) {
	_, s, c := testConfirmation(f)
	f.Add(s.Body())
	f.Add(c.Certificate.Encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		if s, err := ParseSlice(b); err == nil && !bytes.Equal(s.Body(), b) {
			t.Fatalf("the slice encodes as %x, want %x", s.Body(), b)
		}
		if c, err := ParseSliceCertificate(b); err == nil && !bytes.Equal(c.Encode(), b) {
			t.Fatalf("the certificate encodes as %x, want %x", c.Encode(), b)
		}
	})
}

func FuzzConfirmation(f *testing.F) {
	file, want, c := testConfirmation(f)
	text, err := json.Marshal(c)
	if err != nil {
		f.Fatal(err)
	}

	f.Add(text)
	f.Fuzz(func(t *testing.T, b []byte) {
		var read Confirmation
		if json.Unmarshal(b, &read) != nil {
			return
		}
		if s, err := read.Verify(file); err == nil && s.Digest() != want.Digest() {
			t.Fatalf("slice %+v verifies, want only %+v", s, want)
		}
	})
}
