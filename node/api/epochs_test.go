package api

import (
	"context"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"

	goclient "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/wire"
)

// agedMembers is the size of an aged network's committee, and agedQuorum the number of a certificate's signatures.
const (
	agedMembers = 7
	agedQuorum  = 5
)

// aged is a node with one settled payment, after some changes of members.
type aged struct {
	*fake

	file   *network.File
	status wire.IntentStatus
	url    string
	// shown is the number of changes in the answer about the network.
	shown int
	// sent is the length of the last answer about the payment.
	sent atomic.Int64
}

func newAged(t testing.TB, changes int) *aged {
	t.Helper()

	var vector struct{ File *network.File }

	a := &aged{fake: newFake(t), shown: changes}
	text, err := os.ReadFile("../../docs/spec/vectors/network.json")
	a.must(err, json.Unmarshal(text, &vector))
	a.file = vector.File
	a.file.Members = agedCommittee(0)
	a.settle(changes)

	s, err := New(Config{Backend: a, Network: a.file.Intents()})
	a.must(err)

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, a.status.ID.String()) {
			a.sent.Store(0)
			w = countingWriter{ResponseWriter: w, count: &a.sent}
		}

		s.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	a.url = server.URL

	return a
}

type countingWriter struct {
	http.ResponseWriter

	count *atomic.Int64
}

func (w countingWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w countingWriter) Write(b []byte) (int, error) {
	w.count.Add(int64(len(b)))

	return w.ResponseWriter.Write(b)
}

func (a *aged) must(errs ...error) {
	a.t.Helper()

	if err := errors.Join(errs...); err != nil {
		a.t.Fatal(err)
	}
}

// agedCommittee returns the members of an epoch. Each change replaces the oldest one.
func agedCommittee(epoch int) (members []network.Member) {
	for seed := byte(epoch + 1); len(members) < agedMembers; seed++ {
		_, key := testWallet(seed)
		x, y := elliptic.P256().ScalarBaseMult([]byte{seed}) //nolint:staticcheck // Any point will do.
		vrf := network.VRFKey(elliptic.MarshalCompressed(elliptic.P256(), x, y))
		members = append(members, network.Member{Name: fmt.Sprint("member", seed), Key: key, VRF: vrf, Weight: 1})
	}

	return members
}

// certify completes the only header of an epoch, and signs it.
func (a *aged) certify(epoch int, h *ledger.Header) ledger.Certificate {
	h.Network = a.file.Hash()
	h.Instance = ledger.Instance{Epoch: uint32(epoch), Height: uint64(epoch + 1)}
	h.Batch = ledger.CID(storage.CIDOf(nil).Bytes())
	h.VRFProof = make([]byte, 81)
	c := ledger.Certificate{Body: h.Body()}

	for i := range agedQuorum {
		private, key := testWallet(byte(epoch + 1 + i))
		sig := ed25519.Sign(private, ledger.CommitMessage(h.Network, h.Instance, 0, h.Digest()))
		c.Signatures = append(c.Signatures, ledger.MemberSignature{Member: key, Sig: intent.Signature(sig)})
	}

	return c
}

func (a *aged) settle(changes int) {
	net := a.file.Intents()
	private, _ := testWallet(1)
	draft := pay(a.t, 1).Intent
	draft.Network = net.Hash
	draft.Mint = &net.Mints[0].Mint
	signed, err := intent.Sign(private, net, draft)
	a.must(err)

	id, err := signed.ID(net)
	a.must(err)

	receipt := ledger.Receipt{ID: id, Proof: ledger.Proof{Leaf: ledger.AcceptedLeaf(id), Size: 1}}
	for epoch := range changes {
		receipt.Epochs = append(receipt.Epochs, a.certify(epoch, &ledger.Header{Members: agedCommittee(epoch + 1)}))
	}

	h := &ledger.Header{Time: testTime, OutcomeRoot: sha256.Sum256(append([]byte{0}, receipt.Proof.Leaf...))}
	receipt.Certificate = a.certify(changes, h)
	a.status = wire.IntentStatus{ID: id, State: wire.Settled,
		Settled: &wire.Transactions{Transactions: []string{testSignature}, Slot: 1}}
	a.status.Accepted = &wire.Acceptance{Height: h.Height, Time: h.Time, Batch: h.Batch.String()}
	a.status.Intent, err = signed.JSON(net)
	a.must(err)

	text, err := receipt.MarshalJSON()
	a.must(err, json.Unmarshal(text, &a.status.Accepted.Proof))
}

func (a *aged) Intent(context.Context, intent.ID) (*wire.IntentStatus, error) { return &a.status, nil }

func (a *aged) Network(context.Context) (*wire.Network, error) {
	n := a.file.Intents()
	epochs := append([]wire.Epoch{}, a.status.Accepted.Proof.Epochs[:a.shown]...)

	return &wire.Network{Name: n.Name, Hash: n.Hash, Mints: n.Mints, FeeBps: n.FeeBps, MaxAge: n.MaxAge,
		Epochs: epochs}, nil
}

// client returns a client that knows the changes which the node shows.
func (a *aged) client() *goclient.Client {
	c, err := goclient.New(a.url)
	a.must(err)
	a.t.Cleanup(c.Close)

	_, err = c.Committee(a.t.Context(), a.file)
	a.must(err)

	return c
}

// read returns the verified status of the payment.
func (a *aged) read(c *goclient.Client) *goclient.IntentStatus {
	s, err := c.Intent(a.t.Context(), a.status.ID)
	a.must(err)

	_, err = c.VerifyReceipt(a.t.Context(), a.file, s)
	a.must(err)

	return s
}

func (a *aged) wantWhole(s *goclient.IntentStatus) {
	a.t.Helper()

	var got *wire.Proof

	a.must(json.Unmarshal(s.Accepted.Proof, &got))

	if want := a.status.Accepted.Proof; !reflect.DeepEqual(got, want) {
		a.t.Errorf("got the receipt %+v, want %+v", got, want)
	}
}

func TestKnownEpochsAreNotSentAndReceiptsStayWhole(t *testing.T) {
	young := newAged(t, 0)
	young.read(young.client())
	most := young.sent.Load() * 11 / 10

	for _, shown := range []int{0, 2, 5} {
		old := newAged(t, 5)
		old.shown = shown
		c := old.client()
		old.wantWhole(old.read(c))
		old.wantWhole(old.read(c))
		asked := old.sent.Load()

		for s, err := range c.Follow(t.Context(), old.status.ID) {
			old.must(err)
			old.wantWhole(s)
		}

		if streamed := old.sent.Load(); max(asked, streamed) > most {
			t.Errorf("%d shown: got %d bytes, and %d in a stream, want at most %d", shown, asked, streamed, most)
		}
	}
}

func TestKnownEpochsOfAProof(t *testing.T) {
	_, server := serve(t, newFake(t), 0)
	path := fmt.Sprintf("%s/api/rounds/7/proof/%s?known_epochs=", server.URL, idOf(t, pay(t, 7)))

	for known, want := range map[string][3]int{"": {200, 1, 0}, "9": {200, 0, 1}, "-1": {400}, "4294967296": {400}} {
		var proof wire.Proof

		answer := do2(t, path+known)
		err := json.NewDecoder(answer.Body).Decode(&proof)

		if got := [3]int{answer.StatusCode, len(proof.Epochs), proof.EpochsOmitted}; err != nil || got != want {
			t.Errorf("%q: got the status, epochs and omitted ones %v, %v, want %v", known, got, err, want)
		}
	}

	whole := &wire.IntentStatus{Confirmed: &wire.Confirmation{Epochs: make([]wire.Epoch, 3)}}
	if got := knownEpochs(2).abridgeStatus(whole).Confirmed; len(got.Epochs) != 1 || len(whole.Confirmed.Epochs) != 3 {
		t.Errorf("got %+v from %+v, want a copy with 1 of 3 epochs", got, whole.Confirmed)
	}
}

func TestAKnownEpochWithAFalseSignatureIsRefused(t *testing.T) {
	a := newAged(t, 3)
	c := a.client()

	for i, change := range a.status.Accepted.Proof.Epochs {
		s := a.read(c)
		sig := change.Certificate.Signatures[0].Sig.String()
		s.Accepted.Proof = []byte(strings.Replace(string(s.Accepted.Proof), sig, testSignature, 1))

		for range 2 {
			if _, err := c.VerifyReceipt(t.Context(), a.file, s); !errors.Is(err, ledger.ErrCertificate) {
				t.Errorf("change %d: got %v, want %v", i+1, err, ledger.ErrCertificate)
			}
		}
	}
}
