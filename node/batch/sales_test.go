package batch_test

import (
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// A coveredSale is a covered buy of a covered ask, beside ten wallets of one base unit.
type coveredSale struct {
	*rig
	seller, strangers int
	ask               intent.Intent
	askID             intent.ID
}

// offer pools an ask and a buy of it.
func (s *coveredSale) offer(seller, buyer int, ask intent.Intent) {
	id := s.take(seller, ask)
	s.take(buyer, intent.Intent{Kind: intent.Buy, Mint: ask.Mint, Amount: ask.Amount, Ask: &id})
}

// buy returns a buy of the seller's ask.
func (s *coveredSale) buy() intent.Intent {
	return intent.Intent{Kind: intent.Buy, Mint: s.mint(0), Amount: s.ask.Amount, Ask: &s.askID}
}

func (s *coveredSale) unownedSales() {
	fake := s.ask
	fake.Amount = 1
	for k := range 1000 {
		s.offer(s.strangers+k%5, s.strangers+5+k%5, fake)
	}
}

func (s *coveredSale) buysBeyondTheirSession() {
	rich, key := s.wallet(600), intent.Key{99}
	s.emit(ledger.Event{Tag: ledger.EventDelegated, Mint: *s.mint(0), Entry: uint32(rich),
		Delegation: ledger.Delegation{Key: key, Actions: 7, Volume: 900, End: 1 << 30}})
	first, buy := s.payment(0, 899), s.buy()
	first.Signer, buy.Signer = &key, &key

	s.take(rich, first)
	for range 200 {
		s.take(rich, buy)
	}
}

func (s *coveredSale) buysBehindUnfundedPayments() {
	for range 20 {
		rich := s.wallet(600)
		s.take(rich, s.payment(0, 1<<40))
		s.take(rich, s.buy())
	}
}

// buysAtTheEndOfAFullBatch are covered, but their wallet's earlier turns use up the room.
func (s *coveredSale) buysAtTheEndOfAFullBatch() {
	rich := s.wallet(1_000_000)
	for range 60 {
		s.take(rich, s.payment(s.strangers, 1))
	}
	for range 15 {
		s.take(rich, s.buy())
	}
}

func TestSalesThatCannotSettleBlockNoCoveredSale(t *testing.T) {
	for name, c := range map[string]struct {
		room  int
		block func(*coveredSale)
	}{
		"sales by wallets without the item": {10_000, (*coveredSale).unownedSales},
		"buys beyond their session":         {10_000, (*coveredSale).buysBeyondTheirSession},
		"buys behind unfunded payments":     {10_000, (*coveredSale).buysBehindUnfundedPayments},
		"buys that find no room":            {40, (*coveredSale).buysAtTheEndOfAFullBatch},
	} {
		for _, tokens := range []bool{false, true} {
			w := newRig(t, func(f *network.File) { f.Params.MaxIntents = c.room })

			s := &coveredSale{rig: w, seller: w.wallets(2, 1_000_000), strangers: w.wallets(10, 1)}
			s.ask = intent.Intent{Kind: intent.Ask, Mint: w.mint(0), Amount: 500, Item: w.item(s.seller)}
			if tokens {
				w.emit(ledger.Event{Tag: ledger.EventDeposit, Mint: *w.mint(1), Entry: uint32(s.seller), Amount: 5})
				s.ask.Item, s.ask.Quantity = w.mint(1).String(), 5
			}
			s.askID = w.take(s.seller, s.ask)
			c.block(s)
			buy := w.take(s.seller+1, s.buy())

			for seed := range 10 {
				sel, err := w.x.Select(w.op, w.now/1000, w.seed(seed), "")
				w.must(err)
				w.both(sel)
				if !takes(sel, buy) {
					t.Errorf("%s, tokens %t, seed %d: got a batch without the covered buy, want it", name, tokens, seed)
				}
			}
		}
	}
}
