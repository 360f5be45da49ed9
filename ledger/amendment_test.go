package ledger

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/network"
)

func addedMint(n int) *intent.Mint {
	return &intent.Mint{Mint: keyOf("added mint", n), Symbol: fmt.Sprint("NEW", n), Decimals: 2}
}

// adoption returns the input of a height that adopts an amendment.
func (w *world) adoption(a network.Amendment) *Input {
	in := w.input()
	in.Members = w.state.Members()
	in.Amendment = &a

	return in
}

// adopt settles a height that adopts an amendment, and returns its certificate. The world's file stays as it is.
func (w *world) adopt(a network.Amendment) *Certificate {
	w.t.Helper()

	in := w.adoption(a)
	r, err := w.opening().Execute(in)
	w.must(err)

	h := w.header(r, in)
	w.settle(r, in)
	w.net = w.state.File().Intents()

	if provisional := r.State(h.Digest()); !reflect.DeepEqual(provisional.File(), w.state.File()) {
		w.t.Fatalf("got the provisional rules %+v, want %+v", provisional.File(), w.state.File())
	}

	if a.Mint != nil {
		w.open(w.file.FeeOwner, a.Mint.Mint)
	}

	return certify(h, 0, 0, 0, 1, 2)
}

func TestAPooledPaymentThatOutlastsANoticeIsNotTaken(t *testing.T) {
	w := newWorld(t, testFile())
	w.deposit(w.file.Mints[0].Mint, w.open(alice, w.file.Mints[0].Mint), 1e9)
	w.open(bob, w.file.Mints[0].Mint)

	notice := w.file.LeastNotice()
	payUntil := func(expires int64) BatchIntent {
		return w.intent(intent.Intent{
			Kind: intent.Pay, From: alice, To: &bob, Mint: &w.file.Mints[0].Mint, Amount: 1e6,
			Nonce: 1, Created: expires - 100, Expires: expires,
		})
	}

	ends := w.input().Time + notice
	last, late := payUntil(ends), payUntil(ends+1)
	w.adopt(network.Amendment{FeeBps: new(w.file.FeeBps + 1), Notice: notice})

	for want, b := range map[bool]BatchIntent{true: last, false: late} {
		in := w.input(b)
		in.Time = ends - 10

		if _, err := w.opening().Execute(in); (err == nil) != want {
			t.Errorf("a payment until %d, at a rate until %d: got %v, want valid: %t", b.Signed.Expires, ends, err, want)
		}
	}
}

func TestAnAmendmentNeedsAHeightOfItsOwn(t *testing.T) {
	w := funded(t)

	for name, spoil := range map[string]func(*Input){
		"with an intent":     func(in *Input) { in.Intents = []BatchIntent{w.pay(alice, bob, 1)} },
		"with other members": func(in *Input) { in.Members = testMembers(0, 5) },
		"in another order":   func(in *Input) { in.Members = slices.Concat(in.Members[1:], in.Members[:1]) },
		"that does not fit":  func(in *Input) { in.Amendment.MaxItems = 1 },
		"that is empty":      func(in *Input) { in.Amendment = &network.Amendment{} },
		"without members": func(in *Input) {
			w.request(w.file.Mints[0].Mint, 1, 1) // It allows an empty height.

			in.Members = nil
		},
	} {
		in := w.adoption(network.Amendment{MaxItems: 2048})
		spoil(in)

		if _, err := w.opening().Execute(in); !errors.Is(err, ErrBatch) {
			t.Errorf("an amendment %s: got %v, want %v", name, err, ErrBatch)
		}
	}
}

func TestTheStateDigestCoversTheAmendment(t *testing.T) {
	w := funded(t)

	first, err := w.opening().Execute(w.adoption(network.Amendment{MaxItems: 2048}))
	w.must(err)

	second, err := w.opening().Execute(w.adoption(network.Amendment{MaxItems: 2049}))
	w.must(err)

	if first.StateDigest == second.StateDigest {
		t.Errorf("got the digest %s for two amendments, want two digests", first.StateDigest)
	}
}

func TestOnlyTheStateDecidesTheRules(t *testing.T) {
	w := funded(t)

	claimed, err := w.file.Preview(&network.Amendment{Mint: addedMint(9), SettlerBps: network.MaxFeeBps})
	w.must(err)

	for _, step := range []func(){
		func() {},
		func() { w.run(w.pay(alice, bob, 1)) },
		func() { w.adopt(network.Amendment{Mint: addedMint(1)}) },
	} {
		step()

		s, err := Load(claimed, w.store)
		w.must(err)

		want := w.state.File().JSON()
		if got := s.File().JSON(); !bytes.Equal(got, want) || s.File().Params.SettlerBps != 0 {
			t.Errorf("height %d: got the rules %s, want %s", s.Height(), got, want)
		}
	}
}

func TestARollbackUndoesAnAdoption(t *testing.T) {
	w := funded(t)
	w.run(w.pay(alice, bob, 1))

	in := w.adoption(network.Amendment{Mint: addedMint(1)})
	r, err := w.opening().Execute(in)
	w.must(err)

	h := w.header(r, in)
	r.State(h.Digest())

	w.gen++
	w.emit(Event{Tag: EventDropped, Height: h.Height, Digest: h.Digest(), Generation: w.gen})
	w.run(w.pay(alice, bob, 1))

	if f := w.state.File(); len(f.Amendments) != 0 || len(f.Mints) != 2 || len(w.state.head.encode()) != headBytes {
		t.Errorf("got %+v, want the founders' rules and a head without a count", f)
	}
}

func TestASnapshotCarriesTheAmendments(t *testing.T) {
	w := funded(t)
	epochs := Epochs{*w.adopt(network.Amendment{Version: network.Version})}
	c := w.adopt(network.Amendment{Mint: addedMint(1)})

	var (
		b  bytes.Buffer
		to MemStore
	)

	w.must(w.state.Export(&b, c))

	_, err := Import(w.file, epochs, &b, &to)
	w.must(err)

	s, err := Load(w.file, &to)
	w.must(err)
	w.sameTables(w.state, s)

	if f := s.File(); f.Version != network.Version || len(f.Mints) != 3 || !f.AdoptedAt(2) {
		t.Errorf("got the rules %s, want both amendments", f.JSON())
	}
}

// drawAmendment returns an amendment that fits.
func drawAmendment(r *rand.Rand, f *network.File) (a network.Amendment) {
	for a == (network.Amendment{}) {
		switch r.IntN(5) {
		case 0:
			a.Mint = addedMint(len(f.Mints))
		case 1:
			a.MaxIntents = f.Params.MaxIntents + 1 + r.IntN(8)
			a.MaxBatchBytes = f.Params.MaxBatchBytes + 4096
		case 2:
			a.MaxWallets = f.Params.MaxWallets + 1
			a.MaxItems = f.Params.MaxItems + 1
		case 3:
			a.SettlerBps = f.Params.SettlerBps + 1 + r.Int64N(100)
		case 4:
			if f.Version < network.Version {
				a.Version = network.Version
			}
		}
	}

	return a
}

// runFullBatch settles as many signed payments as the rules allow, in drawn mints, and returns their export.
func (w *world) runFullBatch(r *rand.Rand) *BatchExport {
	var (
		rules   = w.state.File()
		key     = memberKey(77)
		payer   = intent.Key(key.Public().(ed25519.PublicKey))
		ref     BundleRef
		batch   []BatchIntent
		bundled []*intent.Signed
	)

	for _, m := range rules.Mints {
		if len(w.entries[m.Mint]) == 1 {
			w.deposit(m.Mint, w.open(payer, m.Mint), 1e9)
			w.open(bob, m.Mint)
		}
	}

	for k := range rules.Params.MaxIntents {
		mint := rules.Mints[r.IntN(len(rules.Mints))].Mint
		b := w.intent(intent.Intent{Kind: intent.Pay, From: payer, To: &bob, Mint: &mint, Amount: 5000})

		signed, err := intent.Sign(key, w.net, b.Signed.Intent)
		w.must(err)

		ref.Add(k)

		batch = append(batch, b)
		bundled = append(bundled, signed)
	}

	w.run(batch...)

	bundle := intent.EncodeList(bundled)
	ref.Bundle = BlockCID(bundle)
	root := &BatchRoot{Network: w.net.Hash, Height: w.state.Height(), Bundles: []BundleRef{ref}}

	return &BatchExport{Root: root.CID(), Blocks: map[CID][]byte{root.CID(): root.Encode(), ref.Bundle: bundle}}
}

func TestTheNewestFileVerifiesEveryEarlierBatch(t *testing.T) {
	for seed := range testseed.Range(t, 1, 6) {
		f := testFile()
		f.CodeHash = intent.Hash{1}
		f.Cluster = intent.Hash{2}
		f.Params.MaxIntents = 2
		f.Params.MaxBatchBytes = network.MinBatchBytes

		w := newWorld(t, f)
		w.settlers = []intent.Key{bob}
		r := rand.New(rand.NewPCG(seed, 0))
		exports := []*BatchExport{w.runFullBatch(r)}

		for range 6 {
			w.adopt(drawAmendment(r, w.state.File()))
			exports = append(exports, w.runFullBatch(r))

			newest, err := network.Parse(w.state.File().JSON())
			if err != nil || newest.Hash() != f.Hash() {
				t.Fatalf("got %v, want a file with the hash %s", err, f.Hash())
			}

			for _, export := range exports {
				if _, _, err := export.Intents(newest); err != nil {
					t.Fatalf("after %+v: got %v, want a valid batch", newest.Amendments, err)
				}
			}
		}

		if got := recompute(t, w.state.table); got != w.state.Digest() {
			t.Errorf("got the digest %s, want %s", got, w.state.Digest())
		}
	}
}
