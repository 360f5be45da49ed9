package netting

import (
	"testing"

	"pgregory.net/rapid"
)

func TestStatementAddsUp(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := drawCase(t)
		if !uniqueIDs(c) {
			return
		}

		o := Net(c)
		for _, w := range []string{"w0", "w1", "FEE"} {
			delta := map[string]Int128{}
			for _, d := range o.Deltas {
				if d.Wallet == w {
					delta[d.Asset] = d.Amount
				}
			}

			for _, l := range Statement(c, o, w) {
				if got := l.Closing.Sub(l.Opening); l.Asset[0] == 'u' && got != delta[l.Asset] {
					t.Fatalf("%s: got a change of %s in %s, want the outcome's, %s", w, got, l.Asset, delta[l.Asset])
				}
				if l.Closing != l.Opening.Add(l.In).Sub(l.Out) || l.Closing.Sign() < 0 {
					t.Fatalf("%s: got %+v, want a closing that adds up and is 0 or more", w, l)
				}
			}
		}
	})
}

func TestLoops(t *testing.T) {
	c, err := ParseCase(loadVectors(t)[0].Case)
	if err != nil {
		t.Fatal(err)
	}
	loops := Loops(c, Net(c))
	if len(loops) != 1 || loops[0].Gross != FromUint64(300) || loops[0].Cancelled != FromUint64(300) || len(loops[0].Wallets) != 3 || loops[0].Flows != 3 {
		t.Fatalf("got loops %+v, want one of 3 wallets, with all of 300 cancelled", loops)
	}
	c.Moves = append(c.Moves, Move{ID: "t4", From: "A", To: "D", Asset: "U", Amount: 7, Nonce: 2},
		Move{ID: "t5", From: "B", To: "C", Asset: "U", Amount: 5, Nonce: 2})
	for i := range c.Balances {
		c.Balances[i].Amount = 50
	}

	loops = Loops(c, Net(c))
	if len(loops) != 1 || loops[0].Gross != FromUint64(305) || loops[0].Cancelled != FromUint64(300) || loops[0].Flows != 4 {
		t.Fatalf("got loops %+v, want one of 4 flows, with 300 of 305 cancelled", loops)
	}
	chain := &Case{Balances: []Balance{{"w", "U", 1}}}
	from := "w"
	for i := range 100_000 { // no recursion over a chain
		to := name("w", i)
		chain.Moves = append(chain.Moves, Move{ID: name("t", i), From: from, To: to, Asset: "U", Amount: 1, Nonce: 1})
		from = to
	}
	if loops := Loops(chain, Net(chain)); len(loops) != 0 {
		t.Fatalf("a chain: got loops %+v, want none", loops)
	}
}
