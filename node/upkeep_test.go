package node

import (
	"bytes"
	"crypto/rand"
	"errors"
	"slices"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/ledger"
)

// lonerOwns gives the item to the loner, and returns its device.
func (s *sequence) lonerOwns() device {
	s.buy(loner, s.offer())
	s.settle()

	return s.devices[loner][0]
}

func (s *sequence) rawAsk(user int, price, nonce uint64) *intent.Signed {
	ask := intent.Intent{Kind: intent.Ask, Item: s.item, Mint: &s.file.Mints[0].Mint, Amount: price, Nonce: nonce}
	return s.signRaw(user, walletKey(user), ask)
}

// wantAsks compares the prices of all of the loner's pooled asks, whether they can be bought or not.
func (s *sequence) wantAsks(want ...uint64) {
	s.t.Helper()
	s.settle()

	var got []uint64

	for _, e := range s.lastNode().pool.OfWallet(publicOf(walletKey(loner))) {
		if e.Signed.Kind == intent.Ask {
			got = append(got, e.Signed.Amount)
		}
	}

	slices.Sort(got)

	if !slices.Equal(got, want) {
		s.t.Fatalf("the prices on offer: got %v, want %v", got, want)
	}
}

// crashInUpkeep has the loner pay without a free nonce while nothing can settle, and restarts it after the answer to
// its cancels is lost. The rivals arrive before those.
func (s *sequence) crashInUpkeep(meanwhile func(), rivals ...*intent.Signed) {
	d := s.devices[loner][0]

	s.fillWindow(loner)
	s.halt(0)
	s.meddle.Store(new(func(i *intent.Signed) {
		s.submit(1, rivals...)
		s.losing.Store(i.Kind == intent.Cancel)
	}))

	if r := d(order{Do: "spend", Amount: 1}); r.ok() {
		s.t.Fatal("a payment whose upkeep fails: got success, want an error")
	}

	s.meddle.Store(nil)
	s.must(d(order{Do: "restart"}))
	meanwhile()
	s.startNode(0)
	s.wait("the cancels have settled", func() bool { return len(s.lastNode().pool.All()) == 0 })
	s.align()
}

func TestAnUnsoldAskStopsNoPaymentAndNoRevoke(t *testing.T) {
	inBothClients(t, func(s *sequence) {
		d := s.lonerOwns()
		s.open(loner, 1)

		own := s.must(d(order{Do: "ask", Amount: 50})).ID
		repriced := s.must(d(order{Do: "ask", Amount: 60})).ID
		foreign := s.take(1, s.rawAsk(loner, 70, s.nextNonceAtTheLoner()))[0]
		before, _ := s.lastNode().pool.Get(own)

		s.spread(foreign)
		s.useNonces(loner, 0)

		r := s.must(d(order{Do: "revoke"}))
		if len(r.Displaced) != 3 || r.Displaced[0].ID != own || r.Displaced[2] != (displaced{ID: foreign}) {
			s.t.Fatalf("got the reports %v, want three, and the last without a successor", r.Displaced)
		}

		s.settled([]intent.ID{r.ID})
		s.wantAsks(50, 60)

		after, _ := s.lastNode().pool.Get(*r.Displaced[0].Successor)
		terms := *after.Signed
		terms.Nonce = before.Signed.Nonce
		terms.Sig = before.Signed.Sig

		if !bytes.Equal(terms.Encode(), before.Signed.Encode()) {
			s.t.Fatalf("the successor: got %+v, want the terms and times of %+v", after.Signed, before.Signed)
		}

		// After a second upkeep, the first ids still stand for the offers.
		s.fillWindow(loner)

		if got := s.must(d(order{Do: "spend", Amount: 1})).Displaced; len(got) != 2 {
			s.t.Fatalf("a payment without a nonce: got the reports %v, want two", got)
		}

		s.must(d(order{Do: "restart"}))
		s.settles(loner, order{Do: "cancel", ID: own})
		s.must(d(order{Do: "reprice", ID: repriced, Amount: 65}))
		s.wantAsks(65)
	})
}

// nextNonceAtTheLoner returns the loner's next nonce at its own node, which the other node may still lag behind.
func (s *sequence) nextNonceAtTheLoner() uint64 {
	wallet := publicOf(walletKey(loner))
	w, err := s.readers[1].Nonce(s.context(), wallet, wallet)
	s.check(err)

	return w.Next
}

func TestOnlyAnAskThatStillStandsComesBackAfterACrash(t *testing.T) {
	inBothClients(t, func(s *sequence) {
		d := s.lonerOwns()

		s.must(s.call(loner, order{Do: "ask", Amount: 50}))
		regretted := s.must(s.call(loner, order{Do: "ask", Amount: 60})).ID
		elsewhere := s.nextNonceAtTheLoner()

		s.must(s.call(loner, order{Do: "ask", Amount: 70}))

		// Another device's cancel arrives just before those of the upkeep.
		cancel := s.signRaw(loner, walletKey(loner), intent.Intent{Kind: intent.Cancel, Nonce: elsewhere})
		s.crashInUpkeep(func() {}, cancel)
		s.wantOffer(loner, regretted, client.Pending)
		s.settles(loner, order{Do: "end offer", ID: regretted})
		s.wantOffer(loner, regretted, client.Dropped)

		for range 2 {
			s.must(d(order{Do: "spend", Amount: 1}))
			s.wantAsks(50)
			s.must(d(order{Do: "restart"}))
		}

		// While the device is down, the wallet sells the item and buys it back.
		s.settles(loner, order{Do: "spend", Amount: 1})
		s.crashInUpkeep(func() {})

		_, free := s.nonces(loner, walletKey(loner)) // The first is the successor's.
		sale := s.take(0, s.rawAsk(loner, 9, free[1]))[0]
		s.spread(sale)
		s.buy(0, s.model.offered(sale, loner, 9))

		back := s.offer()
		buy := intent.Intent{Kind: intent.Buy, Ask: &back.id, Mint: &s.file.Mints[0].Mint, Amount: back.price}
		buy.Nonce = free[2]
		s.settled(s.take(0, s.signRaw(loner, walletKey(loner), buy)))

		if got := s.must(d(order{Do: "spend", Amount: 1})).Displaced; len(got) != 1 || got[0].Successor != nil {
			s.t.Fatalf("got the reports %v, want one without a successor", got)
		}

		s.wantAsks()
	})
}

func TestAnAskDoesNotComeBackBesideANewerPrice(t *testing.T) {
	inBothClients(t, func(s *sequence) {
		d := s.lonerOwns()

		old := s.must(s.call(loner, order{Do: "ask", Amount: 50})).ID
		s.crashInUpkeep(s.nextSecond)
		s.must(s.call(loner, order{Do: "ask", Amount: 90}))
		s.wantAsks(90)
		s.wantCode(s.await(reply{ID: old, device: s.devices[0][0]}, "settled"), intent.Cancelled)

		s.crashInUpkeep(s.nextSecond)
		s.must(d(order{Do: "lot", Amount: 100, Lifetime: 600}))
		s.spend(loner)
		s.wantAsks()
	})
}

func TestAnOfferThatFindsNoNonceStopsNoPayment(t *testing.T) {
	inBothClients(t, func(s *sequence) {
		d := s.lonerOwns()

		s.must(s.call(loner, order{Do: "ask", Amount: 50}))
		foreign := s.rawAsk(loner, 70, 0).Intent

		s.crashInUpkeep(func() {})

		// Another device pins and fills the window again before this one returns.
		foreign.Nonce = 0
		s.spread(s.take(0, s.signRaw(loner, walletKey(loner), foreign))[0])
		s.useNonces(loner, 0)

		if got := s.must(d(order{Do: "spend", Amount: 1})).Displaced; len(got) != 2 || got[0].Successor != nil {
			s.t.Fatalf("got the reports %v, want two without successors", got)
		}

		s.wantAsks()
	})
}

// sellBeforeNextIntent holds the next submission back until a sale is confirmed. A node still takes a cancel then.
func (s *sequence) sellBeforeNextIntent(ask intent.ID, price uint64) {
	buy := intent.Intent{Kind: intent.Buy, Ask: &ask, Mint: &s.file.Mints[0].Mint, Amount: price}
	signed := s.signRaw(0, walletKey(0), buy)

	s.meddle.Store(new(func(*intent.Signed) {
		s.meddle.Store(nil)
		s.take(1, signed)
		s.wait("the sale is confirmed", func() bool {
			e, pooled := s.lastNode().pool.Get(ask)
			return !pooled || e.ReservedBy != 0
		})
	}))
}

func TestANewPriceWhoseCancelLosesToASaleReportsTheSale(t *testing.T) {
	inBothClients(t, func(s *sequence) {
		d := s.lonerOwns()
		ask := s.must(s.call(loner, order{Do: "ask", Amount: 50})).ID

		s.sellBeforeNextIntent(ask, 50)
		s.wantCode(d(order{Do: "reprice", ID: ask, Amount: 60}), intent.AskTaken)
		s.wantAsks()
	})
}

func TestAnAskThatSellsBeforeItsCancelIsNotDisplaced(t *testing.T) {
	inBothClients(t, func(s *sequence) {
		d := s.lonerOwns()
		ask := s.must(s.call(loner, order{Do: "ask", Amount: 50})).ID

		s.useNonces(loner, 0)
		s.sellBeforeNextIntent(ask, 50)

		if got := s.must(d(order{Do: "spend", Amount: 1})).Displaced; len(got) != 0 {
			s.t.Fatalf("got the reports %v, want none", got)
		}

		s.wantAsks()
	})
}

func TestOtherRestingIntentsYieldTheirNonces(t *testing.T) {
	inBothClients(t, func(s *sequence) {
		s.open(loner, 1)

		b := &bid{bidder: loner, price: beyondMeans}
		s.place(b)
		s.submitBid(b)

		// The floor rises to the nonce of the uncovered bid, and stays there.
		s.useNonces(loner, 0)
		s.useNonces(loner, 0)
		s.spend(loner)

		var unpaid []*intent.Signed

		_, free := s.nonces(loner, walletKey(loner))
		for _, nonce := range free {
			unpaid = append(unpaid, s.lonerPays(nonce, beyondMeans))
		}

		for list := range slices.Chunk(unpaid, intent.MaxListLen) {
			s.take(1, list...)
		}

		s.spend(0)
		s.wait("the payment names what blocks it", func() bool {
			return strings.Contains(s.devices[loner][0](order{Do: "spend", Amount: 1}).Error, "cover or cancel it")
		})
		s.settles(loner, order{Do: "revoke"})
	})
}

func TestUpkeepMovesMoreAsksThanANodeTakesCancels(t *testing.T) {
	needs.Time(t)

	inVirtualTime(t, "window", func(s *sequence) {
		d := s.lonerOwns()

		for range 70 {
			s.must(d(order{Do: "ask", Amount: 5}))
		}

		s.useNonces(loner, 0)
		s.must(d(order{Do: "spend", Amount: 1}))
		s.wantAsks(slices.Repeat([]uint64{5}, 70)...)
	})
}

func TestAnOutboxSignsOnlyWhatItsCallerHasAllowed(t *testing.T) {
	needs.Time(t)

	inVirtualTime(t, "plain", func(s *sequence) {
		box, err := s.readers[0].OpenOutboxWith(s.t.TempDir(), client.OutboxOptions{Exempt: true})
		s.check(err)

		defer box.Close()

		key := walletKey(0)
		pay := func(nonce uint64) (*intent.Signed, error) { return s.signRaw(0, key, s.smallPayment(nonce)), nil }
		ask := func(nonce uint64) (*intent.Signed, error) { return s.rawAsk(0, 5, nonce), nil }
		sign := func(i *intent.Intent) (*intent.Signed, error) { return intent.Sign(key, s.net, *i) }
		submit := func(box *client.Outbox, draw func(uint64) (*intent.Signed, error)) error {
			_, err := box.Submit(s.context(), rand.Text(), publicOf(key), publicOf(key), draw)
			return err
		}

		s.check(submit(box, ask))
		s.useNonces(0, 0)

		if err := submit(box, pay); !errors.Is(err, client.ErrNonceWindowFull) || !strings.Contains(err.Error(), s.item) {
			s.t.Fatalf("without upkeep: got %v, want a full window and the name of the ask", err)
		}

		view := box.WithUpkeep(client.Upkeep{File: s.file, Sign: sign, NoRetry: true})
		if err := submit(view, pay); !errors.Is(err, client.ErrNonceWindowFull) {
			s.t.Fatalf("without a retry: got %v, want %v", err, client.ErrNonceWindowFull)
		}

		s.check(submit(box, pay))

		// An owner's signing function then serves the plain calls of its key.
		s.check(box.Owner(s.file, sign).SendAs(s.context(), "offer", s.rawAsk(0, 4, 1).Intent).Err)
		s.useNonces(0, 0)
		s.check(submit(box, pay))
	})
}

func TestAWindowOfAsksGivesUpOneForAPayment(t *testing.T) {
	needs.Time(t)

	inVirtualTime(t, "plain", func(s *sequence) {
		d := s.lonerOwns()
		s.must(d(order{Do: "ask", Amount: 4}))

		_, free := s.nonces(loner, walletKey(loner))
		for _, nonce := range free {
			s.take(0, s.rawAsk(loner, 5, nonce))
		}

		s.wantRefusal(loner, order{Do: "ask", Amount: 3}, "open asks hold all of them")
		s.must(d(order{Do: "spend", Amount: 1}))
		s.wantAsks(slices.Repeat([]uint64{5}, ledger.NonceWindow-1)...)
	})
}
