package batch_test

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// wantTaken checks how many intents a leader selects from what its pool offers.
func (m *market) wantTaken(want int) {
	if got := m.selectFrom(m.pool.Proposable(0)).Intents; len(got) != want {
		m.Fatalf("got %d intents, want %d", len(got), want)
	}
}

// move pools a payment of 2 by wallet 1 with a share of 1 for wallet 3, or a purchase that does the same.
func (m *market) move(isSale bool) {
	money, goods := m.file.Mints[0].Mint, m.file.Mints[1].Mint
	shares := []intent.Share{{To: intent.Key{4}, Amount: 1}}

	if !isSale {
		m.add(1, intent.Intent{Kind: intent.Pay, To: &intent.Key{3}, Mint: &money, Amount: 1, Shares: shares})
		return
	}

	m.emit(ledger.Event{Tag: ledger.EventDeposit, Mint: goods, Entry: 2, Amount: 1})
	ask := m.add(2, intent.Intent{
		Kind: intent.Ask, Mint: &money, Amount: 2, Item: goods.String(), Quantity: 1, Shares: shares,
	})
	m.add(1, intent.Intent{Kind: intent.Buy, Mint: &money, Amount: 2, Ask: &ask})
}

func TestAParkedWalletSpendsItsShareInTheSameHeight(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := newMarket(t)
		money := m.file.Mints[0].Mint
		m.emit(ledger.Event{Tag: ledger.EventDeposit, Mint: money, Entry: 1, Amount: 2})
		m.add(3, intent.Intent{Kind: intent.Pay, To: &intent.Key{3}, Mint: &money, Amount: 1})
		m.pool.Park(m.selectFrom(m.pool.Proposable(0)).Pending, m.pool.Version())

		asks := m.draw("asks", 0, 1)
		m.move(asks == 1)
		m.wantTaken(2 + asks)
	})
}

func TestAPaymentBehindASplitIsSelectedOnceAPayeeCloses(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := newMarket(t)
		money := m.file.Mints[0].Mint
		m.emit(ledger.Event{Tag: ledger.EventDeposit, Mint: money, Entry: 1, Amount: 1})
		m.move(m.draw("asks", 0, 1) == 1)
		m.add(1, intent.Intent{Kind: intent.Pay, To: &intent.Key{3}, Mint: &money, Amount: 1})
		m.pool.Park(m.selectFrom(m.pool.Proposable(0)).Pending, m.pool.Version())
		m.wantTaken(0)

		m.emit(ledger.Event{Tag: ledger.EventRequest, Mint: money, Entry: 3, Amount: ledger.Everything})
		m.wantTaken(1)
	})
}
