package proof

import (
	"bytes"
	"cmp"
	"crypto/ed25519"
	"encoding/hex"
	"encoding/json"
	"errors"
	"flag"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/ipfs/go-cid"
	"github.com/ipld/go-car/v2"
	carstorage "github.com/ipld/go-car/v2/storage"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/storage"
)

// A proofVector is a file that a person checks, and what that tells: a report, or how the refusal begins.
type proofVector struct {
	Name    string  `json:"name"`
	Text    string  `json:"text,omitempty"` // the file, if it is JSON
	Hex     string  `json:"hex,omitempty"`  // the file, if it is a CAR
	Report  *Report `json:"report,omitempty"`
	Refused string  `json:"refused,omitempty"`
}

// A proofWorld is a committee whose keys the test has. It accepted two payments in height 3, one from each of two bundles.
type proofWorld struct {
	t       *testing.T
	file    *network.File
	keys    []ed25519.PrivateKey // of the members
	signed  []*intent.Signed
	ids     []intent.ID
	bundles [][]byte
	root    *ledger.BatchRoot
	tree    *ledger.Tree
}

func newProofWorld(t *testing.T) *proofWorld {
	t.Helper()
	var v struct{ File json.RawMessage }
	b, err := os.ReadFile("../../../docs/spec/vectors/network.json")
	must(t, err)
	must(t, json.Unmarshal(b, &v))
	w := &proofWorld{t: t}
	w.file, err = network.Parse(v.File)
	must(t, err)
	for k := range w.file.Members {
		key := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{byte(k + 1)}, ed25519.SeedSize))
		w.keys = append(w.keys, key)
		w.file.Members[k].Key = publicOf(key)
	}

	for nonce := range uint64(3) {
		w.signed = append(w.signed, w.pay(nonce+1))
	}
	w.bundles = [][]byte{intent.EncodeList(w.signed[:2]), intent.EncodeList(w.signed[2:])}
	w.root = w.rootOf(w.ref(0, 1), w.ref(1, 0))
	for _, s := range w.signed[1:] {
		id, err := s.ID(w.file.Intents())
		must(t, err)
		w.ids = append(w.ids, id)
	}

	leaves := slices.SortedFunc(slices.Values(w.ids), func(a, b intent.ID) int { return bytes.Compare(a[:], b[:]) })
	w.tree = (&ledger.Outcome{Accepted: leaves}).Tree()
	return w
}

func (w *proofWorld) pay(nonce uint64) *intent.Signed {
	net := w.file.Intents()
	payer := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{101}, ed25519.SeedSize))
	to := publicOf(ed25519.NewKeyFromSeed(bytes.Repeat([]byte{102}, ed25519.SeedSize)))
	s, err := intent.Sign(payer, net, intent.Intent{Network: net.Hash, Kind: intent.Pay, From: publicOf(payer), To: &to, Mint: &net.Mints[0].Mint,
		Amount: 1_500_000, Fee: 1_500, Nonce: nonce, Created: 1_800_000_000, Expires: 1_800_000_600, Memo: "order 7"})
	must(w.t, err)
	return s
}

func (w *proofWorld) ref(bundle int, taken ...int) ledger.BundleRef {
	r := ledger.BundleRef{Bundle: ledger.BlockCID(w.bundles[bundle])}
	for _, i := range taken {
		r.Add(i)
	}
	return r
}

func (w *proofWorld) rootOf(refs ...ledger.BundleRef) *ledger.BatchRoot {
	slices.SortFunc(refs, func(a, b ledger.BundleRef) int { return cmp.Compare(a.Bundle, b.Bundle) })
	return &ledger.BatchRoot{Network: w.file.Hash(), Height: 3, Previous: previousBatch(), Bundles: refs}
}

// previousBatch is the batch of height 2, in which no file needs to look.
func previousBatch() ledger.CID { return ledger.BlockCID([]byte("another batch")) }

// header returns the header of the batch in an epoch.
func (w *proofWorld) header(epoch uint32) *ledger.Header {
	size := len(w.root.Encode())
	for _, s := range w.signed[1:] { // the two that the batch takes
		size += len(s.Encode())
	}
	return &ledger.Header{Network: w.file.Hash(), Instance: ledger.Instance{Epoch: epoch, Height: 3}, Time: 1_800_000_060, Leader: w.file.Members[0].Key,
		Batch: w.root.CID(), Count: 2, Bytes: uint64(size), OutcomeRoot: w.tree.Root()}
}

// certify returns the certificate of a header with the signatures of these members, by their place in the network file.
func (w *proofWorld) certify(h *ledger.Header, members ...int) ledger.Certificate {
	c := ledger.Certificate{Body: h.Body()}
	msg := ledger.CommitMessage(h.Network, h.Instance, 0, h.Digest())
	for _, k := range members {
		c.Signatures = append(c.Signatures, ledger.MemberSignature{Member: w.file.Members[k].Key, Sig: intent.Signature(ed25519.Sign(w.keys[k], msg))})
	}
	return c
}

// change returns the certificate of height 2, after which only the last three members vote.
func (w *proofWorld) change() ledger.Certificate {
	h := w.header(0)
	h.Height, h.Batch, h.Members = 2, previousBatch(), w.file.Members[1:]
	return w.certify(h, 1, 2, 3)
}

// receipt returns the JSON of the first payment's receipt.
func (w *proofWorld) receipt(c ledger.Certificate, epochs ...ledger.Certificate) string {
	at := 0
	for !bytes.Equal(w.tree.Proof(at).Leaf, ledger.AcceptedLeaf(w.ids[0])) {
		at++
	}
	b, err := json.Marshal(&ledger.Receipt{ID: w.ids[0], Proof: *w.tree.Proof(at), Certificate: c, Epochs: epochs})
	must(w.t, err)
	return string(b)
}

// status returns what a node answers about the first payment.
func (w *proofWorld) status(receipt string) string {
	text, err := w.signed[1].JSON(w.file.Intents())
	must(w.t, err)
	return `{"id":"` + w.ids[0].String() + `","state":"settled","intent":` + string(text) + `,"accepted":{"height":3,"proof":` + receipt + `}}`
}

// claims returns a status with fields that the receipt does not prove.
func (w *proofWorld) claims(receipt string) string {
	return `{"received":1,"confirmed":{"time":2},"settled":{"time":3},` + w.status(receipt)[1:]
}

// beside returns a receipt with the first payment as a further field.
func (w *proofWorld) beside(receipt string) string {
	text, err := w.signed[1].JSON(w.file.Intents())
	must(w.t, err)

	return `{"intent":` + string(text) + `,` + receipt[1:]
}

// archive returns a CAR of a batch root, blocks and certificates.
func (w *proofWorld) archive(root *ledger.BatchRoot, blocks [][]byte, certificates ...ledger.Certificate) []byte {
	out := bytes.NewBuffer(carOf(w.t, root.Encode()))
	for k := range certificates {
		blocks = append(slices.Clip(blocks), certificates[k].Encode())
	}
	for _, b := range blocks {
		must(w.t, storage.AppendCAR(out, b))
	}
	return out.Bytes()
}

func (w *proofWorld) texts() []proofVector {
	cert := w.certify(w.header(0), 1, 2, 3)
	receipt := w.receipt(cert)
	elsewhere := w.header(0)
	elsewhere.Network[0] ^= 1

	const notHeld = "check failed: the receipt does not hold: "
	return []proofVector{
		{Name: "a receipt", Text: receipt},
		{Name: "a receipt after a change of members", Text: w.receipt(w.certify(w.header(1), 2, 3), w.change())},
		{Name: "the answer of a node, with the intent", Text: w.status(receipt)},

		{Name: "a receipt of another network", Text: w.receipt(w.certify(elsewhere, 1, 2, 3)), Refused: notHeld},
		{Name: "a receipt without the change of members", Text: w.receipt(w.certify(w.header(1), 2, 3)), Refused: notHeld},
		{Name: "a receipt with too few signatures", Text: w.receipt(w.certify(w.header(0), 0, 1, 2)), Refused: notHeld},
		{Name: "a receipt of another intent", Text: strings.ReplaceAll(receipt, w.ids[0].String(), w.ids[1].String()), Refused: notHeld},
		{Name: "a receipt whose path is cut", Text: strings.Replace(receipt, `"path":["`, `"path":[],"was":["`, 1), Refused: notHeld},
		{Name: "an intent of another amount beside the receipt", Text: strings.Replace(w.status(receipt), `"1500000"`, `"1600000"`, 1),
			Refused: "check failed: the intent beside the receipt: "},

		{Name: "a receipt with a later release's field", Text: strings.Replace(receipt, `{`, `{"amount":"9",`, 1)},
		{Name: "a receipt whose copies are edited", Text: strings.ReplaceAll(receipt, `"height":3`, `"height":4`),
			Refused: notHeld + "it has been altered: what was signed differs from the fields header.height, height"},
		{Name: "an answer with another height", Text: strings.Replace(w.status(receipt), `"height":3`, `"height":4`, 1),
			Refused: "check failed: the answer beside the receipt: what was signed differs from the field accepted.height"},
		{Name: "an answer with the node's own claims", Text: w.claims(receipt)},
		{Name: "an intent beside a bare receipt", Text: w.beside(receipt)},
		{Name: "an answer with a capitalised field", Text: strings.Replace(w.status(receipt), `"accepted":{"height":3`,
			`"Accepted":{"height":4`, 1), Refused: "bad input: it is not a receipt: "},

		{Name: "an answer without a proof", Text: `{"accepted":{"height":3}}`, Refused: "bad input: it names a height and has no proof"},
		{Name: "a receipt that is cut", Text: receipt[:len(receipt)/2], Refused: "bad input: it is not a receipt: "},
	}
}

func (w *proofWorld) archives() []proofVector {
	cert := w.certify(w.header(0), 1, 2, 3)
	whole := w.archive(w.root, w.bundles, cert)
	flipped := bytes.Clone(whole)
	flipped[len(flipped)/2] ^= 1
	elsewhere := *w.root
	elsewhere.Network[0] ^= 1

	forged := *w.signed[2]
	forged.Sig[0] ^= 1
	w.bundles = append(w.bundles, intent.EncodeList(w.signed), intent.EncodeList([]*intent.Signed{&forged}))
	two, both := w.bundles[:2], w.bundles[1:3]
	longest := append(bytes.Clone(whole), 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f) // a block of 4 TiB

	const unreadable, notHeld = "bad input: it is neither a receipt (JSON) nor the CAR of a batch: ", "check failed: the batch does not hold: "
	files := []struct {
		name, refused string
		car           []byte
	}{
		{"a batch", "", whole},
		{"a batch after a change of members", "", w.archive(w.root, two, w.change(), w.certify(w.header(1), 2, 3))},
		{"a batch without a certificate", "", w.archive(w.root, two)},
		{"a batch with every block twice", "", w.archive(w.root, slices.Concat(two, two), cert, cert)},

		{"an empty file", unreadable, nil},
		{"a batch that is cut", unreadable, whole[:len(whole)-1]},
		{"a batch with a flipped bit", unreadable, flipped},
		{"a batch with a block of 4 TiB", unreadable, longest},

		{"a batch of another network", notHeld, w.archive(&elsewhere, two, cert)},
		{"a batch without one of its bundles", notHeld, w.archive(w.root, two[:1], cert)},
		{"a batch that takes an intent twice", notHeld, w.archive(w.rootOf(w.ref(1, 0), w.ref(2, 2)), both, cert)},
		{"a batch that takes more than a bundle has", notHeld, w.archive(w.rootOf(w.ref(1, 1)), both, cert)},
		{"a batch with a forged intent", notHeld, w.archive(w.rootOf(w.ref(3, 0)), w.bundles[3:], cert)},

		{"a batch with too few signatures", "check failed: the certificate does not hold: ", w.archive(w.root, two, w.certify(w.header(0), 0, 1, 2))},
	}

	out := make([]proofVector, len(files))
	for k, f := range files {
		out[k] = proofVector{Name: f.name, Hex: hex.EncodeToString(f.car), Refused: f.refused}
	}
	return out
}

// TestProofVectors pins docs/spec/vectors/proofs.json: what a check of a receipt or an exported batch tells. The JavaScript packages tell the same.
func TestProofVectors(t *testing.T) {
	w := newProofWorld(t)
	cases := slices.Concat(w.texts(), w.archives())
	for k := range cases {
		c := &cases[k]
		file := []byte(c.Text)
		if c.Text == "" {
			var err error
			file, err = hex.DecodeString(c.Hex)
			must(t, err)
		}

		report, err := Verify(w.file, file)
		switch {
		case c.Refused == "" && err != nil:
			t.Errorf("%s: got %v, want a report", c.Name, err)
		case c.Refused != "" && (err == nil || !strings.HasPrefix(refusal(err), c.Refused)):
			t.Errorf("%s: got %v, want %q", c.Name, err, c.Refused)
		case err == nil:
			c.Report = report
		}
	}

	got, err := json.MarshalIndent(map[string]any{"network": w.file, "cases": cases}, "", " ")
	must(t, err)
	const path = "../../../docs/spec/vectors/proofs.json"
	if *update {
		must(t, os.WriteFile(path, append(got, '\n'), 0o644))
	}
	want, err := os.ReadFile(path)
	must(t, err)
	if !bytes.Equal(append(got, '\n'), want) {
		t.Errorf("%s is not what the code gives; run go test ./cli/internal/proof -run TestProofVectors -update", path)
	}
}

var update = flag.Bool("update", false, "rewrite docs/spec/vectors/proofs.json")

// refusal returns an error as the vectors have it, beginning with its class.
func refusal(err error) string {
	if errors.Is(err, usererr.Input) {
		return usererr.Input.Error() + ": " + err.Error()
	}
	return err.Error()
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func publicOf(k ed25519.PrivateKey) intent.Key { return intent.Key(k.Public().(ed25519.PublicKey)) }

// carOf returns a CARv1 whose root is the first block.
func carOf(t *testing.T, blocks ...[]byte) []byte {
	t.Helper()
	var out bytes.Buffer
	id := func(b []byte) cid.Cid { return cid.MustParse(ledger.BlockCID(b).String()) }
	w, err := carstorage.NewWritable(&out, []cid.Cid{id(blocks[0])}, car.WriteAsCarV1(true))
	must(t, err)
	for _, b := range blocks {
		must(t, w.Put(t.Context(), id(b).KeyString(), b))
	}
	must(t, w.Finalize())
	return out.Bytes()
}
