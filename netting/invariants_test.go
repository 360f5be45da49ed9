package netting

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// The invariants of docs/spec/netting.md, each recomputed here from the case and the outcome alone.

func drawCase(t *rapid.T) *Case {
	rng := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 12))
	s := randomShape(rng)
	s.moves = rapid.IntRange(1, 60).Draw(t, "moves")
	return s.random(rng)
}

// drawPayments draws payments only, of what S0 and S1 let pass: there the greatest set is unique.
func drawPayments(t *rapid.T, most int) *Case {
	rng := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 13))
	s := randomShape(rng)
	s.sales, s.sessions, s.dirty, s.items = false, false, false, 0
	s.wallets, s.moves = 2+rng.IntN(4), rapid.IntRange(1, most).Draw(t, "moves")
	return s.random(rng)
}

// taken returns the accepted moves of a case without hand-made id clashes.
func taken(c *Case, o *Outcome) []Move {
	in := map[string]bool{}
	for _, id := range o.Accepted {
		in[id] = true
	}
	var list []Move
	for _, m := range c.Moves {
		if in[m.ID] {
			list = append(list, m.normalized())
			in[m.ID] = false // duplicates once
		}
	}
	return list
}

func (c *Case) withMoves(moves []Move) *Case {
	d := *c
	d.Moves = moves
	return &d
}

func uniqueIDs(c *Case) bool {
	first := map[string]Move{}
	for _, m := range c.Moves {
		if old, ok := first[m.ID]; ok && !reflect.DeepEqual(old, m.normalized()) {
			return false
		}
		first[m.ID] = m.normalized()
	}
	return true
}

func TestConservationAndSolvency(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := drawCase(t)
		if !uniqueIDs(c) {
			return
		}
		o := Net(c)
		r := &readable{c: c, unique: map[string]string{}, opening: map[account]Int128{}}
		r.open()
		end, total := map[account]Int128{}, map[string]Int128{}
		for a, amount := range r.opening {
			end[a] = amount
		}

		for item, owner := range r.unique {
			end[account{owner, item}] = FromUint64(1)
		}
		for _, m := range taken(c, o) {
			r.effect(&readableMove{Move: m}, func(a account, d Int128) { end[a] = end[a].Add(d) })
		}

		for _, d := range o.Deltas {
			total[d.Asset] = total[d.Asset].Add(d.Amount)
			if got := r.opening[account{d.Wallet, d.Asset}].Add(d.Amount); got != end[account{d.Wallet, d.Asset}] {
				t.Fatalf("%s ends with %s %s, want %s, as its moves add up", d.Wallet, got, d.Asset, end[account{d.Wallet, d.Asset}])
			}
		}
		for asset, sum := range total {
			if sum != (Int128{}) {
				t.Fatalf("%s is not conserved: %s", asset, sum)
			}
		}

		holders := map[string]int{}
		for a, amount := range end {
			if amount.Sign() < 0 {
				t.Fatalf("%v ends at %s, want 0 or more", a, amount)
			}
			if _, item := r.unique[a.asset]; item && amount == FromUint64(1) {
				holders[a.asset]++
			}
		}

		for _, w := range o.Owners {
			if holders[w.Item] != 1 || end[account{w.Owner, w.Item}] != FromUint64(1) {
				t.Fatalf("item %s has %d holders, want one, %s", w.Item, holders[w.Item], w.Owner)
			}
			if want := r.unique[w.Item]; w.Before != want {
				t.Fatalf("item %s was owned by %s, want %s", w.Item, w.Before, want)
			}
		}
		checkOwners(t, c, o)
	})
}

func checkOwners(t *rapid.T, c *Case, o *Outcome) {
	for _, w := range o.Owners {
		bought := w.Owner == w.Before
		for _, m := range taken(c, o) {
			bought = bought || m.Kind == Sale && m.Item == w.Item && m.From == w.Owner
		}
		if !bought {
			t.Fatalf("%s owns %s and never bought it", w.Owner, w.Item)
		}
	}
}

func TestIdempotent(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := drawCase(t)
		if !uniqueIDs(c) {
			return
		}

		o := Net(c)
		again := Net(c.withMoves(taken(c, o)))
		if len(again.Rejected) > 0 || !reflect.DeepEqual(again.Accepted, o.Accepted) || !reflect.DeepEqual(again.Deltas, o.Deltas) ||
			!reflect.DeepEqual(again.Owners, o.Owners) {
			t.Fatalf("the accepted moves alone: got %s, want them all, with the same deltas and owners: %s", again.JSON(), o.JSON())
		}
		pooled := Net(c.withMoves(append(slices.Clone(c.Moves), c.Moves...)))
		if string(pooled.JSON()) != string(o.JSON()) {
			t.Fatalf("every move twice: got %s, want %s", pooled.JSON(), o.JSON())
		}
	})
}

func TestAcceptedPassStaticRules(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := drawCase(t)
		if !uniqueIDs(c) {
			return
		}

		o := Net(c)
		moves := taken(c, o)
		nonces, asks, spent := map[nonceOf]bool{}, map[string]bool{}, map[session]Int128{}
		for _, m := range moves {
			n := nonceOf{session{m.From, m.Signer}, m.Nonce}
			if m.From == m.To || nonces[n] || m.Ask != "" && asks[m.Ask] {
				t.Fatalf("accepted %+v, want no move to its own wallet, and each nonce and ask used once", m)
			}
			nonces[n], asks[m.Ask] = true, true
			if m.Asset == "u0" {
				spent[n.session] = spent[n.session].AddUint64(m.Amount).AddUint64(m.Fee)
			}
		}

		for _, f := range append(slices.Clone(c.Floors), c.Used...) {
			if f.Signer == "" {
				f.Signer = f.Wallet
			}
			if nonces[nonceOf{session{f.Wallet, f.Signer}, f.Nonce}] {
				t.Fatalf("accepted a move with the nonce of %+v, want it rejected", f)
			}
		}
		for _, l := range c.Limits {
			if got := spent[session{l.Wallet, l.Signer}]; got.Cmp(FromUint64(l.Max)) > 0 {
				t.Fatalf("a session spent %s, want at most its limit: %+v", got, l)
			}
		}
	})
}

func TestDisjointBatchesAdd(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, b := drawCase(t), drawCase(t)
		b.Seed = a.Seed
		rename(b)
		a.FeeAccount = "FEE" // a shared fee account only ever gains: no move pays from it
		b.FeeAccount = "FEE"
		both := &Case{Seed: a.Seed, FeeAccount: "FEE", Limits: append(slices.Clone(a.Limits), b.Limits...),
			Balances: append(slices.Clone(a.Balances), b.Balances...), Items: append(slices.Clone(a.Items), b.Items...),
			Floors: append(slices.Clone(a.Floors), b.Floors...), Used: append(slices.Clone(a.Used), b.Used...),
			Moves: append(slices.Clone(a.Moves), b.Moves...)}

		x, y, o := Net(a), Net(b), Net(both)
		accepted := append(slices.Clone(x.Accepted), y.Accepted...)
		slices.Sort(accepted)
		rejected := append(slices.Clone(x.Rejected), y.Rejected...)
		slices.SortStableFunc(rejected, func(a, b Rejection) int {
			return cmp.Or(strings.Compare(a.ID, b.ID), cmp.Compare(a.Reason, b.Reason))
		})
		if !slices.Equal(accepted, o.Accepted) || !sameRejections(rejected, o.Rejected) {
			t.Fatalf("together: got %s, want what they give apart:\n%s\n%s", o.JSON(), x.JSON(), y.JSON())
		}
	})
}

// rename makes all names of a case its own, in the same order as before.
func rename(c *Case) {
	fix := func(s *string) {
		if *s != "" {
			*s = "z" + *s
		}
	}
	for i := range c.Moves {
		m := &c.Moves[i]
		for _, s := range []*string{&m.ID, &m.From, &m.Signer, &m.To, &m.Asset, &m.Item, &m.Ask} {
			fix(s)
		}
		m.Shares = slices.Clone(m.Shares) // Duplicates have the same list.
		for k := range m.Shares {
			fix(&m.Shares[k].To)
		}
	}
	for i := range c.Balances {
		fix(&c.Balances[i].Wallet)
		fix(&c.Balances[i].Asset)
	}

	for i := range c.Items {
		fix(&c.Items[i].Item)
		fix(&c.Items[i].Owner)
	}
	for i := range c.Limits {
		fix(&c.Limits[i].Wallet)
		fix(&c.Limits[i].Signer)
		fix(&c.Limits[i].Asset)
	}
	for _, marks := range [][]NonceMark{c.Floors, c.Used} {
		for i := range marks {
			fix(&marks[i].Wallet)
			fix(&marks[i].Signer)
		}
	}
}

func sameRejections(a, b []Rejection) bool {
	return slices.EqualFunc(a, b, func(x, y Rejection) bool { return x.ID == y.ID && x.Reason == y.Reason })
}

// prefixes calls fn with every set of moves that holds a prefix of each debtor's queue.
func prefixes(c *Case, fn func(in []Move)) {
	queues := map[account][]Move{}
	r := &readable{c: c, unique: map[string]string{}, opening: map[account]Int128{}}
	r.collapse()
	for _, m := range r.moves { // payments of one signer each: nonces are unique within a queue
		a := account{m.From, m.Asset}
		queues[a] = append(queues[a], m.Move)
	}
	var accounts []account
	for a := range queues {
		accounts = append(accounts, a)
	}

	var choose func(i int, in []Move)
	choose = func(i int, in []Move) {
		if i == len(accounts) {
			fn(in)
			return
		}
		q := queues[accounts[i]]
		for n := 0; n <= len(q); n++ {
			choose(i+1, append(in[:len(in):len(in)], q[:n]...))
		}
	}
	choose(0, nil)
}

func covered(c *Case, in []Move) bool {
	r := &readable{c: c.withMoves(in), unique: map[string]string{}, opening: map[account]Int128{}}
	r.open()
	r.collapse()
	for _, left := range r.ending() {
		if left.Sign() < 0 {
			return false
		}
	}
	return true
}

func TestPaymentsAreTheGreatestPrefixSet(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := drawPayments(t, 12)
		o := Net(c)
		dropped := map[string]bool{}
		for _, r := range o.Rejected {
			dropped[r.ID] = r.Reason == Insolvent
			if !dropped[r.ID] {
				return // something that S0 refuses slipped into the draw (an empty payment)
			}
		}

		best, ours := 0, false
		prefixes(c, func(in []Move) {
			if len(in) < best || !covered(c, in) {
				return
			}
			same := len(in) == len(o.Accepted)
			for _, m := range in {
				same = same && !dropped[m.ID]
			}

			ours = ours && len(in) == best || same
			best = len(in)
		})
		if best != len(o.Accepted) || !ours {
			t.Fatalf("the engine takes %d moves, want the %d that brute force takes, of %s", len(o.Accepted), best, c.JSON())
		}
	})
}

func TestPaymentsFundsAndLaterOnesEvictNothing(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := drawPayments(t, 40)
		before := Net(c)
		rng := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "more"), 14))
		m := c.Moves[rng.IntN(len(c.Moves))]
		more := c.withMoves(append(slices.Clone(c.Moves), Move{ID: "late", From: m.From, To: "FEE", Asset: m.Asset, Amount: 1, Nonce: 1 << 40}))
		richer := *c

		richer.Balances = append(slices.Clone(c.Balances), Balance{m.From, m.Asset, 1 + rng.Uint64N(30)})
		for what, o := range map[string]*Outcome{"a later move": Net(more), "funds": Net(&richer)} {
			for _, id := range before.Accepted {
				if !slices.Contains(o.Accepted, id) {
					t.Fatalf("%s evicted %s, want it accepted as before, of %s", what, id, c.JSON())
				}
			}
		}
	})
}

// Explanations must be true: where the first of a cut tail is explained, it needs more than there is.
func TestExplanationsAddUp(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := drawCase(t)
		for _, r := range Net(c).Rejected {
			if text := r.Explanation.Text(r.Reason); text == "" {
				t.Fatalf("%s, rejected as %s, has no explanation, want one", r.ID, r.Reason)
			}
			if r.Reason == Insolvent || r.Reason == ItemConflict || r.Reason == OverLimit {
				if r.Explanation.Needs.Cmp(r.Explanation.Has) <= 0 || r.Explanation.Wallet == "" {
					t.Fatalf("%s, rejected as %s: got %q, want a wallet that needs more than it has, in %s", r.ID, r.Reason, r.Explanation.Text(r.Reason), c.JSON())
				}
			}
		}
	})
}

func TestExplanationOfVector3(t *testing.T) {
	c, err := ParseCase(loadVectors(t)[2].Case)
	if err != nil {
		t.Fatal(err)
	}
	var lines []string
	for _, r := range Net(c).Rejected {
		lines = append(lines, fmt.Sprint(r.ID, ": ", r.Explanation.Text(r.Reason)))
	}
	want := []string{"t3: A U: needs 20, has 10 after t1, t2", "t4: D U: needs 20, has 0"}
	if !slices.Equal(lines, want) {
		t.Fatalf("got explanations %q, want %q", lines, want)
	}
}
