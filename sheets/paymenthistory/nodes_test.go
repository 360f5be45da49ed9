package paymenthistory

import (
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// distantNodes serve histories by the names of their hosts, in a second per answer. They have no receipts.
type distantNodes map[string]*listingNode

func (nodes distantNodes) RoundTrip(r *http.Request) (*http.Response, error) {
	select {
	case <-r.Context().Done():
		return nil, r.Context().Err()
	case <-time.After(time.Second):
	}

	w := httptest.NewRecorder()

	switch node := nodes[r.URL.Host]; {
	case strings.HasSuffix(r.URL.Path, "/history"):
		node.ServeHTTP(w, r)
	case strings.HasSuffix(r.URL.Path, "/nonce"):
		fmt.Fprintf(w, `{"floor": "%d", "next": "%d"}`, node.claims, node.claims+1)
	case strings.HasSuffix(r.URL.Path, node.status.ID.String()):
		json.NewEncoder(w).Encode(node.status)
	default:
		fmt.Fprintf(w, `{"synced": true, "height": %d}`, node.claims)
	}

	return w.Result(), nil
}

func (nodes distantNodes) sources(t *testing.T, first string, others ...string) Sources {
	c, _ := client.New(first, others...)

	n := &intent.Network{Mints: []intent.Mint{{}}}

	return Sources{Node: c.WithTransport(nodes), Network: n, Dir: t.TempDir(), Now: time.Now}
}

func TestEndlessPagesOfOneNodeHoldUpNoReading(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes := distantNodes{"endless": {emptyPages: math.MaxInt}, "long": {height: 3, emptyPages: 30}}

		f, err := nodes.sources(t, "endless", "long").Read(t.Context())
		if err != nil || len(f.listed) != 3 || f.Incomplete != "" {
			t.Errorf("got %+v, %v, want the three payments of the honest node", f, err)
		}
	})
}

func TestAHomeBelievesNoPaymentThatItHasNotedWithoutAReceipt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const height = maxVouched + 1

		node := &listingNode{height: height}
		s := distantNodes{"liar": node}.sources(t, "liar")

		_, first := s.Account(t.Context(), nil, time.Minute)
		node.set(height, height)

		f, err := s.Account(t.Context(), nil, time.Minute)
		if err := errors.Join(first, err); err != nil {
			t.Fatal(err)
		}

		for _, id := range []intent.ID{{1}, {2}} {
			if err := f.Prove(t.Context(), []*paid.Payment{f.Payment(id)}); !errors.Is(err, client.ErrUnproven) {
				t.Errorf("the payment of height %d: got %v, want %v", id[0], err, client.ErrUnproven)
			}
		}
	})
}

func TestOneOfSeveralNodesHidesNoFalsePaymentBehindTrueOnes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes := distantNodes{"liar": {height: maxVouched + 1}, "honest": {}}

		f, err := nodes.sources(t, "liar", "honest").Read(t.Context())
		if err != nil {
			t.Fatal(err)
		}

		oldest := intent.ID{1}
		for id := range f.listed {
			f.remembered[id] = id != oldest // These need no receipt.
		}

		m := new(memory)
		if err := f.vouchFor(t.Context(), m, m.exchange(f)); err != nil || !m.Unproven[oldest.String()] {
			t.Errorf("got %v unproven, %v, want the oldest payment", m.Unproven, err)
		}
	})
}

func TestASecondNodeAddsNoPaymentThatTheHomeHasTakenUnchecked(t *testing.T) {
	id := intent.ID{1}

	for name, m := range map[string]*memory{
		"unknown":        {},
		"without a memo": {Payments: []paid.Payment{{ID: id, State: client.Settled}}},
		"unproven": {
			Payments: []paid.Payment{{ID: id, State: client.Settled, Memo: "INV-1"}},
			Unproven: map[string]bool{id.String(): true},
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := distantNodes{"honest": {}, "liar": {height: 1}}.sources(t, "honest", "liar")
			if err := m.write(s.Dir); err != nil {
				t.Fatal(err)
			}

			if f, err := s.ReadPayee(t.Context(), intent.Key{}); err != nil || f.Payment(id) != nil {
				t.Errorf("%s: got %+v, %v, want no payment", name, f, err)
			}
		})
	}
}

func TestTwoCompleteHistoriesOutvoteAPaymentWithoutAReceipt(t *testing.T) {
	nodes := distantNodes{"first": {height: 1}, "same": {height: 1}, "pruned": {height: 1, pruned: 1}, "b": {}, "c": {}}

	for others, want := range map[string]bool{
		"b c": false, "b": true, "b same": true, "b pruned": true, "pruned b": true,
	} {
		synctest.Test(t, func(t *testing.T) {
			f, err := nodes.sources(t, "first", strings.Fields(others)...).ReadPayee(t.Context(), intent.Key{})
			if err != nil {
				t.Fatal(err)
			}

			if got := f.Listed(intent.ID{1}) != nil; got != want {
				t.Errorf("beside %s: got listed: %t, want %t", others, got, want)
			}
		})
	}
}

func TestAPaymentThatOneNodeCallsPendingNeedsItsSignature(t *testing.T) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	network := &intent.Network{Name: "test", Mints: []intent.Mint{{Mint: intent.Key{1}, Symbol: "T"}}}
	payment := intent.Intent{
		Kind: intent.Pay, From: intent.Key(key[ed25519.SeedSize:]), To: &intent.Key{2}, Mint: &intent.Key{1},
		Amount: 5, Memo: "INV-1", Nonce: 1, Created: 1, Expires: 2,
	}

	for name, alter := range map[string]func(*intent.Signed, *client.Happening){
		"true":         func(*intent.Signed, *client.Happening) {},
		"forged":       func(s *intent.Signed, _ *client.Happening) { s.Sig[0]++ },
		"another memo": func(_ *intent.Signed, row *client.Happening) { row.Memo = "INV-2" },
	} {
		synctest.Test(t, func(t *testing.T) {
			signed, err := intent.Sign(key, network, payment)
			if err != nil {
				t.Fatal(err)
			}

			id, _ := signed.ID(network)
			row := client.Happening{
				ID: &id, State: client.Pending, Counterparty: signed.To, Mint: signed.Mint, Amount: &signed.Amount, Memo: "INV-1",
			}
			alter(signed, &row)

			text, _ := signed.JSON(network)
			first := &listingNode{pending: []client.Happening{row}, status: client.IntentStatus{ID: id, Intent: text}}
			s := distantNodes{"first": first, "b": {}, "c": {}}.sources(t, "first", "b", "c")
			s.Network = network
			s.Wallet = payment.From

			f, err := s.ReadPayee(t.Context(), *payment.To)
			if want := name == "true"; err != nil || (f.Listed(id) != nil) != want {
				t.Errorf("%s: got %+v, %v, want it listed: %v", name, f.Listed(id), err, want)
			}
		})
	}
}

func TestAnInventedPaymentExplainsNoNonceAtTheNextNode(t *testing.T) {
	for _, memo := range []string{"", "invented"} {
		synctest.Test(t, func(t *testing.T) {
			invented := client.Happening{
				ID: &intent.ID{9}, State: client.Settled, Height: 1, Memo: memo,
				Counterparty: new(intent.Key), Mint: new(intent.Key), Amount: new(uint64(1)),
			}
			nodes := distantNodes{
				"liar": {pending: []client.Happening{invented}}, "honest": {height: 1, pruned: 1, claims: 1},
			}
			s := nodes.sources(t, "liar", "honest")

			_, first := s.Account(t.Context(), nil, time.Minute)
			s.Node.PreferNext()

			f, err := s.Account(t.Context(), nil, time.Minute)
			if err := errors.Join(first, err); err != nil {
				t.Fatal(err)
			}

			if !f.Blind {
				t.Errorf("with the memo %q: got all nonces explained, want a blind reading", memo)
			}
		})
	}
}

// listing returns a complete reading that has some payments.
func listing(payments ...paid.Payment) *Facts {
	f := &Facts{listed: map[intent.ID]*paid.Payment{}, remembered: map[intent.ID]bool{}}
	for _, p := range payments {
		f.listed[p.ID] = &p
	}

	return f
}

func TestAnHonestNodeCorrectsWhatNoReceiptHasCovered(t *testing.T) {
	want := paid.Payment{State: client.Settled, Height: 3, Memo: "INV-1"}

	for name, lie := range map[string]paid.Payment{
		"no memo":        {State: client.Settled, Height: 3},
		"a later height": {State: client.Settled, Height: 1000, Memo: "INV-1"},
	} {
		m := new(memory)
		for _, p := range []paid.Payment{lie, want, lie} {
			f := listing(p)
			for range m.exchange(f) {
				m.noteProven(f, map[string]bool{p.ID.String(): p.Height == want.Height})
			}
		}

		pruned := listing()
		pruned.lastMissing = want.Height
		m.exchange(pruned)

		if got := pruned.Listed(want.ID); got == nil || got.Memo != want.Memo {
			t.Errorf("%s: got %+v, want the payment of %s", name, got, want.Memo)
		}
	}
}

func TestACompleteHistoryTakesNothingFromTheMemory(t *testing.T) {
	invented := paid.Payment{State: client.Settled, Height: 0, Memo: "INV-1"}
	honest := listing()

	m := new(memory)
	m.exchange(listing(invented))
	m.exchange(honest)

	if got := honest.Listed(invented.ID); got != nil {
		t.Errorf("got %+v, want no payment", got)
	}
}

func TestInventedPaymentsDisplaceNoOthers(t *testing.T) {
	payment := func(id byte, height uint64, memo string) paid.Payment {
		return paid.Payment{ID: intent.ID{id}, State: client.Settled, Height: height, Memo: memo}
	}

	m := new(memory)
	read := func(p paid.Payment, hasReceipt bool) {
		f := listing(p)
		m.exchange(f)
		m.noteProven(f, map[string]bool{p.ID.String(): hasReceipt})
		m.trim(3)
	}

	read(payment(1, 1, "INV-1"), true)
	read(payment(2, 2, "INV-2"), false)

	for k := range byte(4) {
		read(payment(10+k, 1000, ""), true)
		read(payment(20+k, 1000, "INV-0"), false)
	}

	read(payment(3, 3, "INV-3"), true)

	var got string
	for _, p := range m.Payments {
		got += " " + p.Memo
	}

	if want := " INV-3 INV-1 INV-2"; got != want || len(m.Unproven) != 1 {
		t.Errorf("got%s, with %d unproven, want%s, with one", got, len(m.Unproven), want)
	}
}

func TestAFalseHeightPutsNoProvenPaymentInDoubt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := &memory{Payments: []paid.Payment{{State: client.Settled, Height: 3, Memo: "INV-1"}}}
		f := listing(paid.Payment{State: client.Settled, Height: 2, Memo: "INV-1"})
		f.Sources = distantNodes{"liar": {}, "honest": {}}.sources(t, "liar", "honest")

		err := f.vouchFor(t.Context(), m, m.exchange(f))
		if err != nil || len(m.Unproven) > 0 || m.Payments[0].Height != 3 {
			t.Errorf("got %+v, %v, want the memory unchanged", m, err)
		}
	})
}

func TestAPaymentWithoutAMemoKeepsItsLowestHeight(t *testing.T) {
	m := new(memory)
	for _, height := range []uint64{1000, 3, 1000} {
		m.exchange(listing(paid.Payment{State: client.Settled, Height: height}))
	}

	if got := m.Payments[0].Height; got != 3 {
		t.Errorf("got height %d, want 3", got)
	}
}
