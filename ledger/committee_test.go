package ledger

import (
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// A succession is a network whose members have changed at the heights 10 and 20, and one payment.
type succession struct {
	file *network.File
	paid BatchIntent
	tree *Tree
	now  int64
	// epochs is the true chain. fork is one that the founders have signed later, to keep their seats.
	epochs, fork Epochs
	newest       Committee
}

// The first member key of each true epoch.
const founders, seconds, thirds = 0, 10, 20

func newSuccession(t *testing.T) *succession {
	w, a, b, _ := windowWorld(t)
	s := &succession{file: w.file, paid: w.pay(a, b, 2), now: startTime + 100}

	// Clients check the payer's signature, which the world leaves out.
	payer, draft := memberKey(99), s.paid.Signed.Intent
	draft.From = intent.Key(payer.Public().(ed25519.PublicKey))
	signed, err := intent.Sign(payer, w.file.Intents(), draft)
	w.must(err)
	s.paid.Signed = signed
	s.paid.ID, err = signed.ID(w.file.Intents())
	w.must(err)

	s.tree = (&Outcome{Accepted: []intent.ID{s.paid.ID}}).Tree()
	s.newest = Committee{Epoch: 2, Members: testMembers(thirds, 4)}

	change := func(epoch uint32, by, to int) Certificate {
		h := s.header(epoch, 10*uint64(epoch+1), startTime+10*int64(epoch+1))
		h.Members = testMembers(to, 4)
		return *certify(h, 0, by, 0, 1, 2, 3)
	}
	s.epochs = Epochs{change(0, founders, seconds), change(1, seconds, thirds)}
	s.fork = Epochs{change(0, founders, founders), change(1, founders, founders), change(2, founders, founders)}
	return s
}

func (s *succession) header(epoch uint32, height uint64, at int64) *Header {
	h := testHeader(s.file)
	h.Instance, h.View, h.Time, h.OutcomeRoot = Instance{Epoch: epoch, Height: height}, 0, at, s.tree.Root()
	return h
}

// A committeeCase is a valid proof of the payment, and what a verifier that knows the true chain makes of it.
type committeeCase struct {
	Name         string        `json:"name"`
	Confirmation *Confirmation `json:"confirmation,omitempty"`
	Receipt      *Receipt      `json:"receipt,omitempty"`
	// Reaches reports whether it passes with the newest committee as the least.
	Reaches bool `json:"reaches"`
	// Client is "holds", "lapsed", "refused" or "ahead".
	Client string `json:"client"`
}

func (s *succession) cases() []committeeCase {
	confirm := func(epochs Epochs, by int, height uint64, ahead int64) *Confirmation {
		slice := &Slice{
			Network: s.file.Hash(), Instance: Instance{Epoch: uint32(len(epochs)), Height: height, Slice: 1},
			Time: s.now + ahead, Root: s.tree.Root(),
		}
		cert := certifySlice(slice, 1, 0, by, 0, 1, 2, 3)
		return &Confirmation{ID: s.paid.ID, Proof: *s.tree.Proof(0), Certificate: *cert, Epochs: epochs}
	}
	accept := func(epochs Epochs, by int, height uint64, at int64) *Receipt {
		cert := certify(s.header(uint32(len(epochs)), height, at), 0, by, 0, 1, 2, 3)
		return &Receipt{ID: s.paid.ID, Proof: *s.tree.Proof(0), Certificate: *cert, Epochs: epochs}
	}

	most := s.file.Params.MaxWait/1000 + tolerance
	return []committeeCase{
		{"a current confirmation", confirm(s.epochs, thirds, 21, most), nil, true, "holds"},
		{"a confirmation too far ahead", confirm(s.epochs, thirds, 21, most+1), nil, true, "ahead"},
		{"a confirmation by the founders", confirm(nil, founders, 21, 0), nil, false, "refused"},
		{"a confirmation on a fork", confirm(s.fork, founders, 31, 0), nil, false, "refused"},
		{"a confirmation from a node that is behind", confirm(s.epochs[:1], seconds, 20, 0), nil, false, "lapsed"},
		{"a current receipt", nil, accept(s.epochs, thirds, 21, s.now), true, "holds"},
		{"an old receipt", nil, accept(nil, founders, 10, startTime+10), false, "holds"},
		{"a receipt of a height after its epoch", nil, accept(nil, founders, 11, startTime), false, "refused"},
		{"a receipt of a time after its epoch", nil, accept(nil, founders, 5, startTime+11), false, "refused"},
		{"a receipt of a time before its intent", nil, accept(nil, founders, 5, startTime-tolerance-1), false, "refused"},
		{"a receipt on a fork", nil, accept(s.fork[:2], founders, 21, s.now), false, "refused"},
	}
}

func TestAVerifierBelievesNoCommitteeBeforeTheLeast(t *testing.T) {
	s := newSuccession(t)
	for _, c := range s.cases() {
		verify := func(least Committee) error {
			if c.Receipt != nil {
				_, err := c.Receipt.VerifyFrom(s.file, least)
				return err
			}
			_, err := c.Confirmation.VerifyFrom(s.file, least)
			return err
		}

		if err := verify(Committee{}); err != nil {
			t.Errorf("%s, without a least committee: got %v, want no error", c.Name, err)
		}
		if err := verify(s.newest); c.Reaches && err != nil || !c.Reaches && !errors.Is(err, ErrPastCommittee) {
			t.Errorf("%s: got %v, want it to pass: %t", c.Name, err, c.Reaches)
		}
	}
}

func TestASliceIsDueWithinAWindowAndTheTolerance(t *testing.T) {
	f := newSuccession(t).file
	for ahead, want := range map[int64]bool{-100: true, 35: true, 36: false, 1 << 30: false} {
		s := &Slice{Time: startTime + ahead}
		if err := s.CheckAhead(f, time.Unix(startTime, 0)); (err == nil) != want {
			t.Errorf("%d s ahead, with a window of 5 s: got %v, want it to pass: %t", ahead, err, want)
		}
	}
}

func TestGoldenCommittees(t *testing.T) {
	s := newSuccession(t)
	epochs, errEpochs := s.epochs.toJSON()
	fork, errFork := s.fork.toJSON()
	signed, errSigned := s.paid.Signed.JSON(s.file.Intents())
	if err := errors.Join(errEpochs, errFork, errSigned); err != nil {
		t.Fatal(err)
	}

	golden(t, "committees", map[string]any{
		"network": json.RawMessage(s.file.JSON()), "network_hash": s.file.Hash(), "now": s.now,
		"id": s.paid.ID, "intent": json.RawMessage(signed), "batch": testHeader(s.file).Batch.String(),
		"epoch": s.newest.Epoch, "members": s.newest.Members, "epochs": epochs, "fork": fork, "cases": s.cases(),
	})
}

func FuzzParseEpochs(f *testing.F) {
	file, _, c := testConfirmation(f)
	list, _ := c.Epochs.toJSON() // the bodies are valid
	text, _ := json.Marshal(list)
	f.Add(text)

	f.Fuzz(func(t *testing.T, b []byte) {
		epochs, err := ParseEpochs(b)
		if err != nil {
			return
		}
		members, epoch, err := epochs.Members(file)
		if reach := epochs.Reach(file, Committee{epoch, members}); err == nil && reach != nil {
			t.Fatalf("a verified chain: got %v, want it to reach its own committee", reach)
		}
	})
}
