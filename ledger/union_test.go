package ledger

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/network"
)

// A growth builds the slices of one height. Its pool keeps its order, so every intent keeps its bundle.
type growth struct {
	*world
	union *Union
	due   int64
	pool  []BatchIntent
}

func (w *world) grow() *growth {
	return &growth{world: w, union: w.opening().NewUnion(""), due: w.state.Time() + 5}
}

// free pools intents, and returns the candidates that are not in the union.
func (g *growth) free(list ...BatchIntent) []Candidate {
	for _, b := range list {
		if !slices.ContainsFunc(g.pool, func(x BatchIntent) bool { return x.ID == b.ID }) {
			g.pool = append(g.pool, b)
		}
	}
	return slices.DeleteFunc(candidates(g.pool), func(c Candidate) bool { return g.union.Has(c.ID) })
}

// read reads the bundles of the pool.
func (g *growth) read(bundle CID) (out []BundleIntent, _ error) {
	for k, c := range candidates(g.pool) {
		if c.Bundle == bundle {
			out = append(out, BundleIntent{BatchIntent: g.pool[k], Size: c.Size})
		}
	}
	return out, nil
}

// extend checks a slice as a member does, from its body.
func (g *growth) extend(o *Opening, s *Slice) (*Union, error) {
	g.t.Helper()
	s, err := ParseSlice(s.Body())
	g.must(err)

	intents, err := s.Intents(g.read, &g.file.Params)
	if err != nil {
		return nil, err
	}
	return g.union.Extend(o, s, intents)
}

// lead adds what an honest leader selects from the pool, at the newest cut that the union allows.
func (g *growth) lead(list ...BatchIntent) *Selection {
	g.t.Helper()
	top, err := g.union.Top(g.opening(), g.due)
	if errors.Is(err, ErrBatch) {
		top, err = g.union.Top(g.union.Opening(), g.due)
	}
	g.must(err)

	sel, err := top.Select(g.free(list...), SelectParams{Time: top.MinTime()})
	g.must(err)
	if len(sel.Taken) == 0 {
		return sel
	}
	if g.union, err = g.extend(top.Plain(), g.union.NewSlice(top, sel)); err != nil {
		g.t.Fatalf("members refuse the slice of an honest leader: %v", err)
	}
	return sel
}

// forced returns the slice that adds intents, whatever a selection would say.
func (g *growth) forced(o *Opening, list ...BatchIntent) *Slice {
	s := &Slice{Network: g.net.Hash, Instance: g.union.Next(), Previous: g.union.tip(), Cut: o.Cut(), Time: g.due}
	g.free(list...)
	for k, c := range candidates(g.pool) {
		if slices.ContainsFunc(list, func(b BatchIntent) bool { return b.ID == g.pool[k].ID }) {
			ref := BundleRef{Bundle: c.Bundle}
			ref.Add(c.Index)
			s.Bundles, s.Bytes = mergeRefs(s.Bundles, []BundleRef{ref}), s.Bytes+uint64(c.Size)
		}
	}

	s.Root = newPart(s, list).tree.Root()
	return s
}

// execute executes the union's batch as an auditor reads it.
func (g *growth) execute() (*Result, *Input) {
	g.t.Helper()
	root, intents, size := g.union.Batch()
	parsed, err := ParseBatchRoot(root.Encode())
	g.must(err)
	read, readSize, err := parsed.Intents(g.read, g.file.Params.MaxIntents, g.file.Params.MaxBatchBytes)
	g.must(err)
	if !slices.Equal(read, intents) || readSize != size {
		g.t.Fatalf("the root has %d intents of %d bytes, want %d of %d", len(read), readSize, len(intents), size)
	}

	in := &Input{Intents: intents, Time: g.union.Time()}
	res, err := g.union.Opening().Execute(in)
	if err != nil {
		g.t.Fatalf("a union that has passed does not execute: %v", err)
	}
	return res, in
}

// leads fails the test unless a leader takes exactly the wanted intents of those that are new.
func (g *growth) leads(list []BatchIntent, want ...BatchIntent) *Selection {
	g.t.Helper()
	sel := g.lead(list...)
	for _, b := range list {
		if got, want := g.union.Has(b.ID), slices.Contains(want, b); got != want {
			g.t.Fatalf("%s %d confirmed: got %t, want %t; pending: %+v", b.Signed.Kind, b.Signed.Nonce, got, want, sel.Pending)
		}
	}
	return sel
}

func (g *growth) takes(list ...BatchIntent) { g.t.Helper(); g.leads(list, list...) }

// skips fails the test unless a leader leaves an intent pending with a code, and not for good.
func (g *growth) skips(code intent.Code, b BatchIntent, with ...BatchIntent) Skipped {
	g.t.Helper()
	sel := g.leads(append(with, b))
	got := sel.Pending[slices.IndexFunc(sel.Pending, func(s Skipped) bool { return s.ID == b.ID })]
	if got.Code != code || got.Permanent {
		g.t.Fatalf("the reason: got %+v, want %s and not permanent", got, code)
	}
	return got
}

// window plays one height: honest slices, slices of arbitrary intents, and events between them.
func (p *play) window() {
	p.chainEvents()
	g := p.grow()
	for range 1 + p.n("slices", 5) {
		if p.n("honest", 3) > 0 {
			g.lead(p.pool()...)
		} else {
			p.anySlice(g)
		}
		p.lateEvents()
	}
	if len(g.union.Intents()) == 0 {
		return
	}

	res, in := g.execute()
	for _, d := range res.Deltas {
		if got := g.union.Change(d.Wallet, d.Mint); got != d.Amount && len(res.earned) == 0 {
			p.t.Fatalf("the union changes %s by %v, want %v as its batch does", d.Wallet, got, d.Amount)
		}
	}
	p.settle(res, in)
	p.sameEntries(&p.opening().StateReader)
}

// anySlice offers a slice of a few random intents. It must pass exactly if the union executes with it.
func (p *play) anySlice(g *growth) {
	free := g.free(p.pool()...)
	var list []BatchIntent
	for k := p.n("first", len(free)); k < len(free) && len(list) <= p.n("more", 2); k++ {
		list = append(list, BatchIntent{free[k].ID, free[k].Signed})
	}
	if len(list) == 0 {
		return
	}

	o := p.opening()
	s := g.forced(o, list...)
	next, err := g.extend(o, s)
	root := g.union.root
	root.Bundles = mergeRefs(root.Bundles, s.Bundles)
	all, _, want := root.Intents(g.read, p.file.Params.MaxIntents, p.file.Params.MaxBatchBytes)
	if want == nil {
		_, want = o.Execute(&Input{Intents: all, Time: g.due})
	}

	if (err == nil) != (want == nil) {
		p.t.Fatalf("checking a slice: got %v, want %v as executing the union", err, want)
	}
	if err == nil {
		g.union = next
	}
}

func TestEveryUnionThatPassesExecutes(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		p := newPlay(t, r)
		if limits := &p.file.Params; p.n("tight limits", 2) == 0 {
			limits.MaxIntents, limits.MaxWallets = 2+p.n("max intents", 20), 2+p.n("max wallets", 6)
			limits.MaxBatchBytes = 1000 + p.n("max bytes", 9000)
			p.net = p.file.Intents()
			var err error
			p.state, err = Load(p.file, p.store)
			p.must(err)
		}

		for range 1 + p.n("heights", 4) {
			p.window()
		}
	})
}

// windowWorld has three wallets, of which only the first has money.
func windowWorld(t testing.TB, change ...func(*network.Params)) (w *world, a, b, c intent.Key) {
	f := testFile()
	f.FeeBps, f.Params.Slice, f.Params.MaxWait = 0, 100, 5000
	for _, fn := range change {
		fn(&f.Params)
	}

	w, a, b, c = newWorld(t, f), keyOf("wallet", 0), keyOf("wallet", 1), keyOf("wallet", 2)
	w.fund(a, 0, 100)
	w.fund(b, 0, 0)
	w.fund(c, 0, 0)
	return w, a, b, c
}

func TestASliceMustContinueItsUnion(t *testing.T) {
	for name, spoil := range map[string]func(g *growth, s *Slice, old *Opening) *Opening{
		"another network":    func(_ *growth, s *Slice, _ *Opening) *Opening { s.Network[0]++; return nil },
		"a skipped number":   func(_ *growth, s *Slice, _ *Opening) *Opening { s.Slice++; return nil },
		"another generation": func(_ *growth, s *Slice, _ *Opening) *Opening { s.Generation++; return nil },
		"another parent":     func(_ *growth, s *Slice, _ *Opening) *Opening { s.Previous[0]++; return nil },
		"another time":       func(_ *growth, s *Slice, _ *Opening) *Opening { s.Time++; return nil },
		"another root":       func(_ *growth, s *Slice, _ *Opening) *Opening { s.Root[0]++; return nil },
		"another size":       func(_ *growth, s *Slice, _ *Opening) *Opening { s.Bytes--; return nil },
		"an older cut":       func(_ *growth, s *Slice, old *Opening) *Opening { s.Cut = old.Cut(); return old },
		"nothing added": func(g *growth, s *Slice, _ *Opening) *Opening {
			*s = *g.forced(g.opening())

			return nil
		},
		"a confirmed intent again": func(g *growth, s *Slice, _ *Opening) *Opening {
			*s = *g.forced(g.opening(), g.union.Intents()...)
			return nil
		},
		"money that is spent": func(g *growth, s *Slice, _ *Opening) *Opening {
			*s = *g.forced(g.opening(), g.pay(keyOf("wallet", 0), keyOf("wallet", 2), 41))
			return nil
		},
		"a cut of the next generation": func(g *growth, s *Slice, _ *Opening) *Opening {
			g.request(g.file.Mints[0].Mint, 3, 1)

			g.withdraw(g.file.Mints[0].Mint, 3)
			s.Cut = g.cut
			return nil
		},
		"after the last": func(g *growth, s *Slice, _ *Opening) *Opening {
			last := g.forced(g.opening())
			last.Last = true
			var err error
			g.union, err = g.extend(g.opening(), last)
			g.must(err)
			s.Slice, s.Previous = 3, last.Digest()

			return nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			w, a, b, c := windowWorld(t)
			old := w.opening()
			w.fund(c, 0, 1)
			g := w.grow()
			g.takes(w.pay(a, b, 60))
			s := g.forced(w.opening(), w.pay(a, c, 40))
			if _, err := g.extend(w.opening(), s); err != nil {
				t.Fatalf("the slice before it is spoilt: got %v, want no error", err)
			}

			o := spoil(g, s, old)
			if o == nil {
				o = w.opening()
			}
			if _, err := g.extend(o, s); !errors.Is(err, ErrBatch) {
				t.Fatalf("got %v, want %v", err, ErrBatch)
			}
		})
	}
}

func TestAPayeeSpendsAConfirmedPaymentAtOnce(t *testing.T) {
	w, a, b, c := windowWorld(t)
	g := w.grow()
	g.takes(w.pay(a, b, 60))
	g.takes(w.pay(b, c, 50))
	g.skips(intent.Uncovered, w.pay(b, c, 11))
	g.skips(intent.Uncovered, w.pay(a, c, 41))

	entry, _, err := w.opening().Account(b, w.file.Mints[0].Mint)
	w.must(err)
	if got := g.union.Spendable(entry); got != 10 {
		t.Fatalf("spendable after the union: got %d, want 10", got)
	}
}

func TestNothingDisplacesAConfirmedIntent(t *testing.T) {
	w, a, b, c := windowWorld(t)
	lower, paid := w.pay(a, c, 100), w.pay(a, b, 100)
	g := w.grow()
	g.takes(paid)

	g.skips(intent.Uncovered, lower)
	g.skips(intent.NonceUsed, w.cancel(a, paid.Signed.Nonce))
	rival := paid.Signed.Intent
	rival.Amount = 1
	g.skips(intent.NonceUsed, w.intent(rival))
}

func TestAnItemIsSoldOnAndNotTwice(t *testing.T) {
	w, a, b, c := windowWorld(t)
	w.fund(b, 0, 100)
	w.fund(c, 0, 100)
	issue := w.issue(a, a, "sword")
	w.run(issue)
	item := issue.Signed.Item

	g, first, second := w.grow(), w.ask(a, item, 5), w.ask(a, item, 6)
	g.takes(first, w.buy(b, first))
	g.skips(intent.UnknownAsk, w.buy(c, first))
	g.skips(intent.NotTheOwner, w.buy(c, second), second)

	var sales []BatchIntent
	owners := []intent.Key{b, c}
	for k := range netting.MaxItemMoves - 1 {
		ask := w.ask(owners[k%2], item, 1)
		sales = append(sales, ask, w.buy(owners[1-k%2], ask))
	}
	g.pool = g.pool[:2] // without the refused buys, which would count as sales
	g.takes(sales...)

	ask := w.ask(c, item, 1)
	g.skips(intent.Deferred, w.buy(b, ask), ask)
	g.execute()
}

func TestSessionsWithinAHeight(t *testing.T) {
	w, a, b, _ := windowWorld(t)
	used, unused, fresh := keyOf("session", 0), keyOf("session", 1), keyOf("session", 2)
	w.run(w.session(a, used, 10, "pay"), w.session(a, unused, 10, "pay"))
	g := w.grow()
	g.takes(w.payBy(a, used, b, 6))
	if g.union.AwaitsHeight() {
		t.Fatal("a payment waits for the next height, want that it does not")
	}

	g.takes(w.revoke(a, unused))
	g.skips(intent.UnknownSession, w.payBy(a, unused, b, 1))
	if got := g.skips(intent.Deferred, w.revoke(a, used)); !got.NextHeight {
		t.Fatalf("the revoke of a key that has signed: got %+v, want it to wait for the next height", got)
	}
	g.skips(intent.UnknownSession, w.payBy(a, used, b, 1))

	g.takes(w.session(a, fresh, 10, "pay"))
	g.skips(intent.UnknownSession, w.payBy(a, fresh, b, 1))
	g.skips(intent.Deferred, w.session(a, keyOf("session", 3), 10, "pay"))
	if !g.union.AwaitsHeight() {
		t.Fatal("a new session does not wait for the next height, want that it does")
	}
	g.execute()
}

func TestASessionsVolumeCountsForTheUnion(t *testing.T) {
	w, a, b, _ := windowWorld(t)
	key := keyOf("session", 0)
	w.run(w.session(a, key, 10, "pay"))
	g := w.grow()
	g.takes(w.payBy(a, key, b, 6))
	g.skips(intent.SessionVolume, w.payBy(a, key, b, 5))
}

func TestIssuesCountForTheUnion(t *testing.T) {
	w, a, b, _ := windowWorld(t, func(p *network.Params) { p.MaxItems = 2 })
	g, issue := w.grow(), w.issue(a, a, "sword")
	g.takes(issue)
	g.skips(intent.ItemExists, w.issue(a, b, "sword"))
	ask := w.ask(a, issue.Signed.Item, 1)
	g.skips(intent.UnknownItem, ask)

	g.takes(w.issue(a, a, "shield"))
	g.skips(intent.TooLarge, w.issue(a, a, "bow"))
}

func TestLimitsCountForTheUnion(t *testing.T) {
	w, a, b, c := windowWorld(t, func(p *network.Params) { p.MaxWallets = 2 })
	g := w.grow()
	g.takes(w.pay(a, b, 1))
	g.takes(w.pay(a, b, 1))
	g.skips(intent.Deferred, w.pay(a, c, 1))

	w, a, b, _ = windowWorld(t, func(p *network.Params) { p.MaxIntents = 4 })
	g = w.grow()
	for n := 1; n <= 4; n++ {
		g.takes(w.pay(a, b, 1))
		if half, full := g.union.HalfFull(), g.union.Full(); half != (n >= 2) || full != (n == 4) {
			t.Fatalf("%d of 4 intents: got half full %t and full %t", n, half, full)
		}
	}
	g.skips(intent.Deferred, w.pay(a, b, 1))
}

func TestASliceThatTakesItsUnionOverALimitIsRefused(t *testing.T) {
	for name, limit := range map[string]func(*network.Params){
		"max_wallets":     func(p *network.Params) { p.MaxWallets = 2 },
		"max_intents":     func(p *network.Params) { p.MaxIntents = 1 },
		"max_batch_bytes": func(p *network.Params) { p.MaxBatchBytes = 500 },
	} {
		w, a, b, c := windowWorld(t, limit)
		g := w.grow()
		var err error
		g.union, err = g.extend(w.opening(), g.forced(w.opening(), w.pay(a, b, 1)))
		w.must(err)

		if _, err := g.extend(w.opening(), g.forced(w.opening(), w.pay(a, c, 1))); !errors.Is(err, ErrBatch) {
			t.Errorf("%s: got %v, want %v", name, err, ErrBatch)
		}
	}
}

func TestTheCutMovesOnlyWhileTheUnionHolds(t *testing.T) {
	w, a, b, c := windowWorld(t)
	g := w.grow()
	g.takes(w.pay(a, b, 60))
	w.fund(c, 0, 5)
	g.takes(w.pay(c, b, 5))

	kept := w.cut
	w.request(w.file.Mints[0].Mint, 1, 100)
	g.takes(w.pay(b, c, 1))
	if got := g.union.Opening().Cut(); got != kept {
		t.Fatalf("after a request for confirmed money: got cut %d, want %d", got.Number, kept.Number)
	}
	if _, err := g.extend(w.opening(), g.forced(w.opening(), w.pay(b, c, 1))); !errors.Is(err, ErrBatch) {
		t.Fatalf("a slice at the cut of the request: got %v, want %v", err, ErrBatch)
	}
}

func TestTheLargestSliceFitsItsBody(t *testing.T) {
	w, a, b, _ := windowWorld(t)
	w.fund(a, 0, 1000)
	pool := make([]Candidate, 2*maxSliceBundles)
	for k := range pool {
		p := w.pay(a, b, 1)
		pool[k] = Candidate{ID: p.ID, Signed: p.Signed, Size: 1, Bundle: BlockCID(fmt.Append(nil, k)), Index: 255}
	}

	u := w.opening().NewUnion("")
	top, err := u.Top(w.opening(), w.state.Time()+5)
	w.must(err)
	sel, err := top.Select(pool, SelectParams{Time: top.MinTime()})
	w.must(err)
	s := u.NewSlice(top, sel)
	s.Instance = Instance{Epoch: 1 << 31, Height: 1 << 62, Generation: 1 << 31, Slice: 1 << 31}
	s.Cut.Number, s.Bytes, s.View = 1<<62, 1<<62, 1<<31
	if _, err := ParseSlice(s.Body()); err != nil || len(s.Bundles) != maxSliceBundles {
		t.Fatalf("got %d bundles and %v, want %d and no error", len(s.Bundles), err, maxSliceBundles)
	}

	if _, err := top.Execute(&Input{Intents: sel.Intents, Time: top.MinTime()}); !errors.Is(err, errTop) {
		t.Fatalf("executing on top of a union: got %v, want %v", err, errTop)
	}
}
