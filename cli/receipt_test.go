package cli

import (
	"bytes"
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ipfs/go-cid"
	"github.com/ipld/go-car/v2"
	carstorage "github.com/ipld/go-car/v2/storage"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/storage"
)

// A decidedPayment is a payment that the committee of a test network accepted in height 3, and the proofs of it.
type decidedPayment struct {
	id      intent.ID
	batch   ledger.CID
	network string // file
	receipt []byte
	status  []byte // with the intent beside the receipt
	car     []byte
	bare    []byte // the CAR without the certificate
}

func newDecidedPayment(t *testing.T, s *shell) *decidedPayment {
	t.Helper()
	dir := filepath.Join(s.home, "keys")
	member, err := keys.Create(dir)
	must(t, err)
	public, err := member.Public()
	must(t, err)

	d := &decidedPayment{network: filepath.Join(s.home, "net.json")}
	args := s.createArgs(d.network)
	for i := range args {
		if args[i] == "--member" { // alice alone is the committee
			args = append(args[:i:i], append([]string{"--member", fmt.Sprintf("alice:%s:%s:1", public.Member, public.VRF)}, args[i+4:]...)...)
			break
		}
	}

	s.expect(0, "founds", args...)
	f, err := readNetwork(d.network)
	must(t, err)
	net := f.Intents()

	payer := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{7}, ed25519.SeedSize))
	to := intent.Key{9}
	signed, err := intent.Sign(payer, net, intent.Intent{Network: net.Hash, Kind: intent.Pay, From: publicOf(payer), To: &to, Mint: &net.Mints[0].Mint,
		Amount: 1_500_000, Nonce: 1, Created: 1_800_000_000, Expires: 1_800_000_600})
	must(t, err)
	d.id, err = signed.ID(net)
	must(t, err)

	bundle := intent.EncodeList([]*intent.Signed{signed})
	ref := ledger.BundleRef{Bundle: ledger.BlockCID(bundle)}
	ref.Add(0)
	root := &ledger.BatchRoot{Network: net.Hash, Height: 3, Bundles: []ledger.BundleRef{ref}}
	d.batch = root.CID()
	tree := (&ledger.Outcome{Accepted: []intent.ID{d.id}}).Tree()
	h := &ledger.Header{Network: net.Hash, Instance: ledger.Instance{Height: 3}, Time: 1_800_000_001, Leader: public.Member, Batch: d.batch, Count: 1, OutcomeRoot: tree.Root()}
	cert := ledger.Certificate{Body: h.Body(), Signatures: []ledger.MemberSignature{{Member: public.Member,
		Sig: intent.Signature(ed25519.Sign(member.Member, ledger.CommitMessage(net.Hash, h.Instance, 0, h.Digest())))}}}

	d.receipt, err = json.Marshal(&ledger.Receipt{ID: d.id, Proof: *tree.Proof(0), Certificate: cert})
	must(t, err)
	text, err := signed.JSON(net)
	must(t, err)
	d.status = fmt.Appendf(nil, `{"id":%q,"state":"settled","intent":%s,"accepted":{"height":3,"proof":%s}}`, d.id, text, d.receipt)
	d.bare = carOf(t, root.Encode(), bundle)
	whole := bytes.NewBuffer(bytes.Clone(d.bare))
	must(t, storage.AppendCAR(whole, cert.Encode()))
	d.car = whole.Bytes()
	return d
}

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

func TestAReceiptIsVerifiedWithTheNetworkFileAlone(t *testing.T) {
	s := newShell(t)
	d := newDecidedPayment(t, s)
	file := func(name string, content []byte) string {
		path := filepath.Join(s.home, name)
		must(t, os.WriteFile(path, content, 0o600))
		return path
	}
	verify := func(code int, says, path string) string {
		t.Helper()
		return s.expect(code, says, "receipt", "verify", path, "--network", d.network)
	}

	out := verify(0, "the committee accepted this intent in height 3", file("receipt.json", d.receipt))
	for _, want := range []string{"by alice: weight 1 of 1", "Not proved:", "that height 3 is final on chain: --rpc URL", "what the intent says"} {
		if !strings.Contains(out, want) {
			t.Errorf("receipt verify prints no %q:\n%s", want, out)
		}
	}
	verify(0, "amount: 1500000 (1.5 USD)", file("status.json", d.status))
	verify(0, ", expires ", file("dated.json", d.status))
	verify(0, "the committee accepted all of them in height 3", file("batch.car", d.car))
	verify(4, "no certificate of the committee", file("bare.car", d.bare))

	changed := bytes.Replace(d.receipt, []byte(d.id.String()), []byte(intent.ID{5}.String()), 1)
	verify(4, "the receipt does not hold", file("changed.json", changed))
	verify(4, "the intent beside the receipt", file("other.json", bytes.Replace(d.status, []byte(`"1500000"`), []byte(`"2500000"`), 1)))
	flipped := bytes.Clone(d.car)
	flipped[len(flipped)-1] ^= 1
	verify(2, "neither a receipt (JSON) nor the CAR", file("flipped.car", flipped))
	verify(2, "it is not a receipt", file("empty.json", []byte("{")))
	verify(2, "it has no header", file("intent.json", []byte(`{"kind":"pay"}`)))
	verify(2, "there is no file nothing.json", "nothing.json")

	var report struct {
		Height    uint64
		Signers   []struct{ Name string }
		NotProved []string `json:"not_proved"`
	}
	must(t, json.Unmarshal([]byte(s.expect(0, "", "receipt", "verify", file("again.json", d.receipt), "--network", d.network, "--json")), &report))
	if report.Height != 3 || len(report.Signers) != 1 || report.Signers[0].Name != "alice" || len(report.NotProved) != 2 {
		t.Errorf("--json: got %+v, want height 3, signed by alice, two things not proved", report)
	}
}

func TestAReceiptIsFetchedAndNotTrusted(t *testing.T) {
	s := newShell(t)
	d := newDecidedPayment(t, s)
	status := d.status
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/api/batches/") {
			w.Write(d.car)
			return
		}
		w.Write(status)
	}))
	defer node.Close()
	args := []string{"receipt", "verify", d.id.String(), "--network", d.network, "--node", node.URL}
	s.expect(0, "the intent is signed by its wallet", args...)
	s.expect(0, "1 intent, with valid signatures", "receipt", "verify", d.batch.String(), "--network", d.network, "--node", node.URL)

	args[2] = intent.ID{5}.String()
	s.expect(4, "the proof of something else", args...)
	args[2] = d.id.String()
	status = fmt.Appendf(nil, `{"id":%q,"state":"pending"}`, d.id)
	s.expect(4, "its state is pending", args...)
	status = bytes.Replace(d.status, []byte(`"leaf":"01`), []byte(`"leaf":"02`), 1)
	s.expect(4, "the receipt does not hold", args...)
	node.Close()
	s.expect(3, "is a node running there", args...)
}
