package mempool

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash/maphash"
	"runtime"
	"slices"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// memDisk keeps records in memory and fails on request.
type memDisk struct {
	mu   sync.Mutex
	recs map[intent.ID]Record
	fail error
	gate chan struct{} // when set, Put waits for it
}

func newDisk() *memDisk { return &memDisk{recs: map[intent.ID]Record{}} }

func (d *memDisk) Put(_ context.Context, list []Record) error {
	if d.gate != nil {
		<-d.gate
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.fail != nil {
		return d.fail
	}
	for _, r := range list {
		d.recs[r.ID] = r
	}
	return nil
}

func (d *memDisk) SetBundles(list []Record) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, r := range list {
		have := d.recs[r.ID]
		have.Bundles = append(have.Bundles[:len(have.Bundles):len(have.Bundles)], r.Bundles...)
		d.recs[r.ID] = have
	}
	return nil
}

func (d *memDisk) remove(ids []intent.ID) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, id := range ids {
		delete(d.recs, id)
	}
}

func (d *memDisk) Load(fn func(Record) error) error {
	for _, r := range d.recs {
		if err := fn(r); err != nil {
			return err
		}
	}
	return nil
}

// openGate lets everything pass; poor are wallets without a balance.
type openGate struct{ poor map[intent.Key]bool }

func (g openGate) SettledHeight() uint64                               { return 0 }
func (g openGate) AdmitCheap(*intent.Intent) error                     { return nil }
func (g openGate) Admit(*intent.Intent, int64, ledger.AskLookup) error { return nil }
func (g openGate) Funded(w intent.Key) bool                            { return !g.poor[w] }
func (g openGate) Spendable(w, _ intent.Key) uint64 {
	if g.poor[w] {
		return 1 // dust
	}
	return 100
}

var testNet = &intent.Network{Name: "pool-test", Hash: intent.Hash{1},
	Mints:  []intent.Mint{{Mint: keyOf("mint", 0), Symbol: "USDC", Decimals: 6}},
	MaxAge: intent.MaxAge{Default: 3600, Ask: 3600, Session: 3600}}

func private(label string, n int) ed25519.PrivateKey {
	s := sha256.Sum256(fmt.Appendf(nil, "%s/%d", label, n))
	return ed25519.NewKeyFromSeed(s[:])
}

func keyOf(label string, n int) (k intent.Key) {
	copy(k[:], private(label, n).Public().(ed25519.PublicKey))
	return k
}

// pay is an intent of wallet w; cancel withdraws a nonce.
func pay(t testing.TB, w int, nonce, amount uint64) Candidate {
	return candidate(t, w, intent.Intent{Kind: intent.Pay, From: keyOf("w", w), To: ptr(keyOf("w", w+1)), Mint: &testNet.Mints[0].Mint,
		Amount: amount, Nonce: nonce, Created: 1000, Expires: 2000})
}

func cancel(t testing.TB, w int, nonce uint64) Candidate {
	return candidate(t, w, intent.Intent{Kind: intent.Cancel, From: keyOf("w", w), Nonce: nonce, Created: 1000, Expires: 2000})
}

func ptr[T any](v T) *T { return &v }

func candidate(t testing.TB, w int, i intent.Intent) Candidate {
	t.Helper()
	s, err := intent.Sign(private("w", w), testNet, i)
	if err != nil {
		t.Fatal(err)
	}
	id, err := s.ID(testNet)
	if err != nil {
		t.Fatal(err)
	}
	return Candidate{ID: id, Signed: s, Wire: s.Encode()}
}

func open(t testing.TB, d Disk, g Gate) *Pool {
	t.Helper()
	p, err := New(testNet, d, g)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func add(t testing.TB, p *Pool, list ...Candidate) []error {
	t.Helper()
	return p.Add(context.Background(), list, 1_500_000)
}

func code(err error) intent.Code {
	var e *intent.Error
	if errors.As(err, &e) {
		return e.Code
	}
	return ""
}

func TestANonceIsOneIntentsUntilItLeaves(t *testing.T) {
	p := open(t, newDisk(), openGate{})
	first, second := pay(t, 0, 7, 1), pay(t, 0, 7, 2)
	errs := add(t, p, first, first, second, cancel(t, 0, 7))
	if errs[0] != nil || errs[1] != nil || code(errs[2]) != intent.Equivocation || errs[3] != nil {
		t.Fatalf("got %v, want %v for the third and no error for the others", errs, intent.Equivocation)
	}
	if r, ok := p.ByNonce(first.Signed.From, first.Signed.From, 7); !ok || r.ID != first.ID {
		t.Fatalf("the cancel's rival: got %v, want %v", r.ID, first.ID)
	}
	p.Forget([]intent.ID{first.ID})
	if errs := add(t, p, second); errs[0] != nil {
		t.Fatalf("the nonce is free again, but: %v", errs[0])
	}
}

func TestWhatCannotBeStoredIsNotPooled(t *testing.T) {
	d := newDisk()
	d.fail = errors.New("no space left")
	p := open(t, d, openGate{})
	c := pay(t, 0, 1, 1)
	if errs := add(t, p, c); !errors.Is(errs[0], ErrDisk) {
		t.Fatalf("got %v, want %v", errs[0], ErrDisk)
	}
	if p.Known(c.ID) {
		t.Fatal("an intent that was not stored: it is known, want it not to be")
	}
	d.fail = nil
	if errs := add(t, p, c); errs[0] != nil {
		t.Fatalf("the second try: got %v, want no error", errs[0])
	}
}

// TestAddAcknowledgesAfterTheWrite adds one intent from two goroutines at once: neither call returns before the intent is on disk, and
// if the first could not write it, the second does.
func TestAddAcknowledgesAfterTheWrite(t *testing.T) {
	for _, firstFails := range []bool{false, true} {
		d := newDisk()
		d.gate = make(chan struct{})
		p := open(t, d, openGate{})
		c := pay(t, 0, 1, 1)
		first, second := make(chan error, 1), make(chan error, 1)
		if firstFails {
			d.fail = errors.New("no space left")
		}

		go func() { first <- p.Add(context.Background(), []Candidate{c}, 1_500_000)[0] }()
		for !p.writing(c.ID) {
			runtime.Gosched()
		}
		go func() { second <- p.Add(context.Background(), []Candidate{c, c}, 1_500_000)[1] }()
		if p.Known(c.ID) {
			t.Fatal("before the write: the intent is known, want it not to be")
		}
		if got := p.WalletNonces(c.Signed.From, c.Signed.From); len(got) != 0 {
			t.Fatalf("before the write: got the nonces %v, want none while the intent is unknown", got)
		}

		select {
		case <-first:
			t.Fatal("the first answers before the write, want it to wait")
		case <-second:
			t.Fatal("the second answers before the write, want it to wait")
		default:
		}
		d.gate <- struct{}{}
		if err := <-first; (err != nil) != firstFails {
			t.Fatalf("the first: got %v, want an error: %v, as the write fails or not", err, firstFails)
		}

		if firstFails {
			d.mu.Lock()
			d.fail = nil
			d.mu.Unlock()
			d.gate <- struct{}{}
		}
		if err := <-second; err != nil {
			t.Fatalf("the second: %v", err)
		}
		if _, ok := p.Get(c.ID); !ok {
			t.Fatal("after the write: got no intent, want it")
		}
		if got := p.WalletNonces(c.Signed.From, c.Signed.From); !got[1] {
			t.Fatalf("after the write: got the nonces %v, want 1", got)
		}
	}
}

// writing reports whether the pool is writing an intent.
func (p *Pool) writing(id intent.ID) bool {
	p.mu.RLock()
	defer p.mu.RUnlock()
	_, ok := p.pending[id]
	return ok
}

func TestBoundsOfAWallet(t *testing.T) {
	p := open(t, newDisk(), openGate{poor: map[intent.Key]bool{keyOf("w", 0): true}})
	fill := func(w, n int) (last error) {
		for k := range n {
			last = add(t, p, pay(t, w, uint64(k+1), 1))[0]
		}
		return last
	}
	if err := fill(0, MaxPerWalletEmpty); err != nil {
		t.Fatal(err)
	}

	if err := add(t, p, pay(t, 0, 9999, 1))[0]; code(err) != intent.PoolFull {
		t.Fatalf("a poor wallet's intent beyond its bound: got %v, want %v", err, intent.PoolFull)
	}
	if err := fill(1, MaxPerWalletFunded); err != nil {
		t.Fatal(err)
	}
	if err := add(t, p, pay(t, 1, 9999, 1))[0]; code(err) != intent.PoolFull {
		t.Fatalf("a funded wallet's intent beyond its bound: got %v, want %v", err, intent.PoolFull)
	}
}

// Wallets with dust cannot keep those out who can pay.
func TestThePoolsLastQuarterIsForWhatIsCovered(t *testing.T) {
	p := open(t, newDisk(), openGate{poor: map[intent.Key]bool{keyOf("w", 0): true}})
	p.most = 16
	for n := range uint64(12) {
		if err := add(t, p, pay(t, 0, n+1, 50))[0]; err != nil {
			t.Fatal(err)
		}
	}
	if err := add(t, p, pay(t, 0, 13, 50))[0]; code(err) != intent.PoolFull {
		t.Fatalf("what dust cannot cover takes the last quarter: got %v, want %v", err, intent.PoolFull)
	}
	rich := pay(t, 1, 1, 60)
	if err := add(t, p, rich)[0]; err != nil {
		t.Fatalf("what is covered finds no room: %v", err)
	}

	second := pay(t, 1, 2, 60)
	if err := add(t, p, second)[0]; code(err) != intent.PoolFull {
		t.Fatalf("its balance covers one of them: got %v, want %v", err, intent.PoolFull)
	}
	small := []Candidate{pay(t, 1, 3, 20), pay(t, 1, 4, 30)}
	if errs := p.Check(small, 1_500_000); errs[0] != nil || code(errs[1]) != intent.PoolFull {
		t.Fatalf("in a checked list: got %v, want the first admitted and the second refused, %v", errs, intent.PoolFull)
	}
	if err := add(t, p, small[0])[0]; err != nil {
		t.Fatal(err)
	}
}

func TestOnlyWhatABundleHasCarriedLongEnoughIsProposable(t *testing.T) {
	p := open(t, newDisk(), openGate{})
	a, b := pay(t, 0, 1, 1), pay(t, 0, 2, 1)
	add(t, p, a, b)
	if got := p.Unbundled(); len(got) != 2 {
		t.Fatalf("got %d intents in no bundle, want 2", len(got))
	}
	if err := p.SetBundle("x", []intent.ID{a.ID}, 100); err != nil {
		t.Fatal(err)
	}
	if got := p.Proposable(99); len(got) != 0 {
		t.Fatalf("before a bundle is old enough: got %v to propose, want none", got)
	}

	got := p.Proposable(100)
	if len(got) != 1 || got[0].ID != a.ID || got[0].Bundle != "x" {
		t.Fatalf("got %+v to propose, want %s of bundle x", got, a.ID)
	}
	p.Reserve([]intent.ID{a.ID}, 5, 200)
	if got := p.Proposable(100); len(got) != 0 {
		t.Fatalf("a held intent: got %d to propose, want 0", len(got))
	}

	if n := p.Release(5); n != 1 || len(p.Proposable(100)) != 1 {
		t.Fatalf("an undone intent: got %d freed and %d to propose, want 1 and 1", n, len(p.Proposable(100)))
	}
	p.SetReasons(map[intent.ID]*intent.Error{a.ID: {}})
	p.MarkSelected([]ledger.BatchIntent{{ID: a.ID}}) // a proposal takes it again, which is no decision yet
	if e, _ := p.Get(a.ID); e.Code != intent.Undone {
		t.Fatalf("an undone intent: got code %q, want %q", e.Code, intent.Undone)
	}
	p.SetReasons(map[intent.ID]*intent.Error{a.ID: {Code: intent.PoolFull}})
	if e, _ := p.Get(a.ID); e.Code != intent.PoolFull {
		t.Fatalf("an undone intent with a new reason: got code %q, want %q", e.Code, intent.PoolFull)
	}

	if _, empty := p.Forget([]intent.ID{a.ID}); !slices.Equal(empty, []ledger.CID{"x"}) {
		t.Fatalf("bundles that carry nothing more: got %v, want x", empty)
	}
}

// TestAgainstAModel plays random additions and removals and holds the pool, and a pool loaded from its disk, against sets.
func TestAgainstAModel(t *testing.T) {
	const wallets, nonces = 3, 4
	var all []Candidate
	for w := range wallets {
		for n := range nonces {
			all = append(all, pay(t, w, uint64(n+1), 1), pay(t, w, uint64(n+1), 2), cancel(t, w, uint64(n+1)))
		}
	}

	rapid.Check(t, func(r *rapid.T) {
		d := newDisk()
		p := open(t, d, openGate{})
		have := map[intent.ID]Candidate{}
		for range rapid.IntRange(1, 30).Draw(r, "steps") {
			c := all[rapid.IntRange(0, len(all)-1).Draw(r, "candidate")]
			if rapid.Bool().Draw(r, "remove") {
				p.Forget([]intent.ID{c.ID})
				d.remove([]intent.ID{c.ID})
				delete(have, c.ID)
				continue
			}

			clash := false
			for id, o := range have {
				clash = clash || id != c.ID && o.Signed.From == c.Signed.From && o.Signed.Nonce == c.Signed.Nonce && o.Signed.Kind == c.Signed.Kind
			}
			if err := add(t, p, c)[0]; (err != nil) != clash {
				r.Fatalf("adding %s: got %v, want an error: %v, as another has its nonce or not", c.ID, err, clash)
			}
			if !clash {
				have[c.ID] = c
			}
		}

		for _, q := range []*Pool{p, open(t, d, openGate{})} {
			if s := q.Stats(); s.Intents != len(have) {
				r.Fatalf("%d intents, want %d", s.Intents, len(have))
			}
			for id := range have {
				if !q.Known(id) {
					r.Fatalf("%s is lost, want it known", id)
				}
			}
		}
	})
}

// askGate lets a buy pass only where its ask rests.
type askGate struct{ openGate }

func (g askGate) Admit(i *intent.Intent, _ int64, asks ledger.AskLookup) error {
	if i.Kind != intent.Buy {
		return nil
	}
	if _, ok := asks(*i.Ask); !ok {
		return &intent.Error{Code: intent.UnknownAsk}
	}
	return nil
}

func askAndBuy(t *testing.T) (ask, buy Candidate) {
	t.Helper()
	mint := &testNet.Mints[0].Mint
	item := keyOf("w", 0).String() + "/sword"
	ask = candidate(t, 0, intent.Intent{Kind: intent.Ask, From: keyOf("w", 0), Mint: mint, Amount: 5, Item: item, Nonce: 1, Created: 1000, Expires: 2000})
	buy = candidate(t, 1, intent.Intent{Kind: intent.Buy, From: keyOf("w", 1), Mint: mint, Amount: 5, Ask: &ask.ID, Nonce: 1, Created: 1000, Expires: 2000})
	return ask, buy
}

func TestAnAskAndItsBuyMayComeInOneList(t *testing.T) {
	ask, buy := askAndBuy(t)
	p := open(t, newDisk(), askGate{})
	if errs := p.Check([]Candidate{buy, ask}, 1_500_000); code(errs[0]) != intent.UnknownAsk || errs[1] != nil {
		t.Fatalf("the buy first: got %v, want %v, then no error", errs, intent.UnknownAsk)
	}
	for _, errs := range [][]error{p.Check([]Candidate{ask, buy}, 1_500_000), add(t, p, ask, buy)} {
		if errs[0] != nil || errs[1] != nil {
			t.Fatalf("got %v, want no error", errs)
		}
	}
}

func TestCheckReturnsTheErrorsOfAdd(t *testing.T) {
	poor := map[intent.Key]bool{keyOf("w", 0): true}
	p := open(t, newDisk(), openGate{poor})
	var list []Candidate
	for n := range uint64(MaxPerWalletEmpty + 8) {
		list = append(list, pay(t, 0, n+1, 1))
	}

	list = append(list, pay(t, 1, 3, 1), pay(t, 1, 3, 2))
	checked := p.Check(list, 1_500_000)
	if p.Stats().Intents != 0 {
		t.Fatalf("after Check: got %d intents in the pool, want 0", p.Stats().Intents)
	}
	for i, err := range add(t, p, list...) {
		if code(err) != code(checked[i]) {
			t.Errorf("candidate %d: got %v from Check, want %v, as from Add", i, checked[i], err)
		}
	}
}

func TestFirstIsTheLowestFreeNonceThatMatches(t *testing.T) {
	p := open(t, newDisk(), openGate{})
	list := []Candidate{pay(t, 0, 9, 5), pay(t, 0, 3, 1), pay(t, 0, 5, 5), pay(t, 1, 1, 5)}
	for i, err := range add(t, p, list...) {
		if err != nil {
			t.Fatalf("intent %d: got %v, want it pooled", i, err)
		}
	}

	wallet, mint := list[0].Signed.From, *list[0].Signed.Mint
	five := func(e *Entry) bool { return e.Signed.Amount == 5 }
	if e, ok := p.First(wallet, mint, five); !ok || e.ID != list[2].ID {
		t.Errorf("got the nonce %v, want 5: 3 does not match", e.ID)
	}
	p.Reserve([]intent.ID{list[2].ID}, 1, 0)
	if e, ok := p.First(wallet, mint, five); !ok || e.ID != list[0].ID {
		t.Errorf("got %v, want the intent with nonce 9: a height has taken 5", e.ID)
	}
	if e, ok := p.First(wallet, intent.Key{1}, five); ok {
		t.Errorf("got %v of a mint that no intent has, want none", e.ID)
	}
}

func TestOnlyTheSameBytesFindAnIntent(t *testing.T) {
	disk, c := newDisk(), pay(t, 0, 1, 1)
	add(t, open(t, disk, openGate{}), c)
	p := open(t, disk, openGate{})
	if got, ok := p.ByWire(c.Wire); !ok || got.ID != c.ID {
		t.Errorf("after a restart: got %v, %t, want %s", got.ID, ok, c.ID)
	}

	forged := *c.Signed
	forged.Sig[0] ^= 1
	p.wires[maphash.Bytes(p.seed, forged.Encode())] = p.entries[c.ID]
	if got, ok := p.ByWire(forged.Encode()); ok {
		t.Errorf("another signature whose hash collides: got %s, want nothing", got.ID)
	}

	p.Forget([]intent.ID{c.ID})
	if got, ok := p.ByWire(c.Wire); ok {
		t.Errorf("after it has left: got %s, want nothing", got.ID)
	}
}

func TestNoSessionIsCheckedAgainstTheStateBeforeItsSignature(t *testing.T) {
	p := open(t, newDisk(), openGate{})
	for kind, want := range map[intent.Kind]bool{intent.Pay: true, intent.Session: false, intent.Cancel: false} {
		if _, got := p.Precheck(&intent.Signed{Intent: intent.Intent{Kind: kind}}, 0).Height(); got != want {
			t.Errorf("%s at a gate that admits all: got %t, want %t", kind, got, want)
		}
	}
}
