package node

import (
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/wire"
)

// Of real nodes, at every height and for every wallet: the statement adds up, begins where the one before ended, and the last
// ends with the balance that the wallet has.
func TestStatementsAddUp(t *testing.T) {
	c := newClusterWith(t, 2, func(f *network.File) { f.FeeBps, f.Params.SettlerBps = 1000, 5000 })
	c.start(0)
	c.start(1)
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.vault.LandedBy(b.Public)
	c.seen()
	mint := c.file.Mints[0].Mint
	for k := range 3 {
		c.settled(c.take(0, c.pay(a, b, 1000), c.pay(b, a, 10)))
		c.agreed(uint64(k) + 1)
		c.vault.Deposit(mint, 2, 500) // b's entry
		c.seen()
	}

	top := c.agreed(3)
	for n, node := range c.nodes {
		for _, w := range []intent.Key{a.Public, b.Public, c.file.FeeOwner} {
			last, deposited := uint64(0), netting.Int128{}
			for h := uint64(1); h <= top.Height; h++ {
				s, err := node.backend.Statement(t.Context(), h, w, wire.Page{Limit: 50})
				if err != nil || len(s.Balances) == 0 {
					t.Fatalf("node %d, height %d: got statement %+v, %v, want a balance", n, h, s, err)
				}

				l := s.Balances[0]
				opening, closing := netting.FromUint64(l.Opening), netting.FromUint64(l.Closing)
				moved := netting.Int128(l.Deposited).Sub(netting.Int128(l.Withdrawn))
				if l.Before != last || netting.FromUint64(l.Before).Add(moved) != opening {
					t.Fatalf("node %d, height %d: got %+v, want it to begin with %d and to open with what came and went added", n, h, l, last)
				}
				if opening.Add(netting.Int128(l.In)).Sub(netting.Int128(l.Out)) != closing {
					t.Fatalf("node %d, height %d: got %+v, want its transfers to lead from opening to closing", n, h, l)
				}
				if pay := landingPay(l); h > 1 && (w == b.Public && pay != 50 || w == c.file.FeeOwner && pay != -50) || w == a.Public && pay != 0 {
					t.Errorf("node %d, height %d: %s has %d for landing the height before, want 50 for the settler and -50 for the fee owner", n, h, w, pay)
				}
				last, deposited = l.Closing, deposited.Add(netting.Int128(l.Deposited))
			}

			e, _, err := top.State.Account(w, mint)
			if err != nil || e.Balance != last {
				t.Fatalf("node %d: the statements of %s end with %d, it has %d, %v", n, w, last, e.Balance, err)
			}
			if w == a.Public && deposited != netting.FromUint64(1_000_000) {
				t.Errorf("the payer's deposits add up to %s, want 1000000", deposited)
			}
		}
	}
	c.badStatements(t, top.Height, a.Public)
}

// landingPay returns what a line has for landing the height before.
func landingPay(l wire.StatementLine) int64 {
	if l.Landing == nil {
		return 0
	}
	return netting.Int128(*l.Landing).Big().Int64()
}

// badStatements asks for what has no statement.
func (c *cluster) badStatements(t *testing.T, top uint64, w intent.Key) {
	t.Helper()
	base := "http://" + c.nodes[0].api.Addr().String() + "/api/rounds/"
	for path, want := range map[string]int{"1/wallets/x": 400, "0/wallets/" + w.String(): 400, fmt.Sprintf("%d/wallets/%s", top+9, w): 404,
		"1/wallets/" + w.String() + "?after=x": 400, "1/wallets/" + w.String(): http.StatusOK} {
		if got := status(t, base+path); got != want {
			t.Errorf("%s: got status %d, want %d", path, got, want)
		}
	}
}

func TestAProvisionalHeightHasNoStatement(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	c.vault.Refuse(true)
	c.take(0, c.pay(a, b, 1000))
	c.wait("the height is decided", func() bool {
		_, err := c.nodes[0].backend.Round(t.Context(), 1)
		return err == nil
	})
	one := wire.Page{Limit: 1}
	if _, err := c.nodes[0].backend.Statement(t.Context(), 1, a.Public, one); !errors.Is(err, wire.ErrNotSettled) {
		t.Errorf("got %v, want %v", err, wire.ErrNotSettled)
	}
}

// A sale, an item and a withdrawal, read page by page through the client, by the buyer, the seller and who gets the fees.
func TestStatementsOfATrade(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)
	buyer, maker := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	cl, mint := c.dial(0), c.file.Mints[0].Mint
	item := maker.Public.String() + "/sword"
	c.settled(c.hand(cl, c.sign(maker, intent.Intent{Kind: intent.Issue, To: &maker.Public, Item: item})))
	c.seen() // an outcome is recorded before new intents are checked against it
	ask := c.sign(maker, intent.Intent{Kind: intent.Ask, Mint: &mint, Amount: 5000, Item: item})
	askID := c.hand(cl, ask)[0]

	fee := intent.Fee(5000, c.file.FeeBps)
	bought := c.hand(cl, c.sign(buyer, intent.Intent{Kind: intent.Buy, Mint: &mint, Amount: 5000, Fee: fee, Ask: &askID}))
	c.settled(bought)
	height := func(id intent.ID) uint64 {
		s, err := cl.Intent(t.Context(), id)
		if err != nil || s.Accepted == nil {
			t.Fatalf("intent %s: got %+v, %v, want it accepted", id, s, err)
		}
		return s.Accepted.Height
	}

	statement := func(h uint64, w intent.Key) (*client.Statement, client.StatementLine) {
		s, err := cl.Statement(t.Context(), h, w)
		if err != nil || len(s.Balances) != 1 {
			t.Fatalf("height %d: got %+v, %v, want no error and one balance", h, s, err)
		}
		return s, s.Balances[0]
	}

	sale := height(bought[0])
	s, l := statement(sale, buyer.Public)
	if l.Out.String() != fmt.Sprint(5000+fee) || !l.In.Zero() || l.Closing != 1_000_000-5000-fee ||
		!slices.Equal(s.Gained, []string{item}) || len(s.Given) > 0 {
		t.Errorf("the buyer: got %+v, want %d out, nothing in, and %s gained", s, 5000+fee, item)
	}
	if x := s.Intents[len(s.Intents)-1]; x.Direction != client.Outward || x.Item != item || x.ID != bought[0] || *x.Counterparty != maker.Public {
		t.Errorf("the buyer's intent: got %+v, want direction %v, item %v, id %v and counterparty %v", x, client.Outward, item, bought[0], maker.Public)
	}

	s, l = statement(sale, maker.Public)
	if l.In.String() != "5000" || !l.Out.Zero() || l.Opening != 0 || l.Closing != 5000 ||
		!slices.Equal(s.Given, []string{item}) || len(s.Gained) > 0 {
		t.Errorf("the seller: got %+v, want 5000 in, after nothing, and %s given", s, item)
	}
	s, l = statement(sale, c.file.FeeOwner)
	if l.In.String() != fmt.Sprint(fee) || s.Intents[0].Direction != client.FeeOnly {
		t.Errorf("who gets the fees: got %+v, want in %v and direction %v", s, fmt.Sprint(fee), client.FeeOnly)
	}

	c.vault.Withdraw(mint, 1, 250) // the buyer's entry
	c.seen()
	var many []*intent.Signed
	for range 5 {
		many = append(many, c.pay(buyer, maker, 10))
	}
	paid := c.hand(cl, many...)
	c.settled(paid)
	first := height(paid[0])
	_, l = statement(first, buyer.Public)
	if l.Withdrawn.String() != "250" || l.Before != 1_000_000-5000-fee || l.Opening != l.Before-250 {
		t.Errorf("after a withdrawal: got %+v, want withdrawn \"250\", before %v and opening %v", l, 1_000_000-5000-fee, l.Before-250)
	}
	c.statementPages(t, first, buyer.Public)
}

// statementPages reads a statement's intents by one, two and all, and expects the same each time.
func (c *cluster) statementPages(t *testing.T, height uint64, w intent.Key) {
	t.Helper()
	whole := read[client.Statement](c, 0, fmt.Sprintf("/api/rounds/%d/wallets/%s?limit=200", height, w))
	for _, limit := range []int{1, 2} {
		var got []client.StatementIntent
		after := ""
		for range len(whole.Intents) + 1 {
			page := read[client.Statement](c, 0, fmt.Sprintf("/api/rounds/%d/wallets/%s?limit=%d&after=%s", height, w, limit, after))
			if len(page.Intents) > limit {
				t.Errorf("got %d intents on a page, want at most %d", len(page.Intents), limit)
			}

			got = append(got, page.Intents...)
			if after = page.Next; after == "" {
				break
			}
		}
		if after != "" || len(got) == 0 || !reflect.DeepEqual(got, whole.Intents) {
			t.Errorf("in pages of %d: got intents %+v and %q behind them, want all: %+v", limit, got, after, whole.Intents)
		}
	}
}
