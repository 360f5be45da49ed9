package batch_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// newCrowdedMeter returns a network without fees, in which a stranger has enough refused payments to be postponed. The
// stranger is the last wallet.
func newCrowdedMeter(t *testing.T, wallets int) (m *meter, first int) {
	m = meterOf(newRig(t, func(f *network.File) { f.FeeBps = 0 }))
	first = m.wallets(wallets, 1)

	stranger := m.wallet(1)
	for range 520 {
		m.take(stranger, m.payment(first, beyondMeans))
	}

	m.height()

	return m, first
}

func (m *meter) wantSettled(id intent.ID) {
	m.t.Helper()

	if !slices.Contains(m.settled, id) {
		e, _ := m.pool.Get(id)
		m.t.Errorf("got an intent that waits with %q, want it settled without a review", e.Code)
	}
}

// Companies sign debts in turns, and the clock stands still. Each height must take what the whole pool would give.
func TestStrangersDelayNoLoopOfOthers(t *testing.T) {
	const companies = 5

	for seed := range uint64(4) {
		r := rand.New(rand.NewPCG(seed, 11))
		m, first := newCrowdedMeter(t, companies)
		model := &history{rig: m.rig}

		for step := range 12 {
			from := r.IntN(companies)
			to := (from + 1 + r.IntN(2)) % companies

			for range 1 + r.IntN(20) {
				m.take(first+from, m.payment(first+to, 10))
			}

			want := len(m.settled) + len(model.naive(model.everything(), 0).Taken)
			m.height()

			if len(m.settled) != want {
				t.Fatalf("seed %d, step %d: got %d settled payments, want %d", seed, step, len(m.settled), want)
			}

			m.postponeAll()
		}
	}
}

// Each company pays the next in small sums, so the last list reaches more than a single payment would.
func TestALongListClosesALargeLoopAtOnce(t *testing.T) {
	const companies, debts = 10, 100

	m, first := newCrowdedMeter(t, companies)

	var last intent.ID

	for k := range companies {
		m.postponeAll()

		for range debts {
			last = m.take(first+k, m.payment(first+(k+1)%companies, 10))
		}
	}

	m.height()
	m.wantSettled(last)
}

func TestALoopThatWasLeftAloneIsNotPostponed(t *testing.T) {
	const debts, instalments = 900, 10

	m, first := newCrowdedMeter(t, 3)
	for range debts {
		m.take(first, m.payment(first+1, 10))
	}

	m.take(first+1, m.payment(first+2, 10*debts))
	m.postponeAll()

	for range 10 {
		m.now += 1000
		m.height()
	}

	var last intent.ID
	for range instalments {
		last = m.take(first+2, m.payment(first, 10*debts/instalments))
		m.height()
	}

	m.wantSettled(last)
}

func TestAPostponedBuySettlesWhenItsSellerGetsTheGoods(t *testing.T) {
	for _, byDeposit := range []bool{true, false} {
		m, seller := newCrowdedMeter(t, 3)
		buyer := seller + 1
		supplier := seller + 2

		deposit := func(wallet int) {
			m.emit(ledger.Event{Tag: ledger.EventDeposit, Mint: *m.mint(1), Entry: uint32(wallet), Amount: 5})
		}

		tokens := m.mint(1).String()
		ask := m.take(seller, intent.Intent{Kind: intent.Ask, Mint: m.mint(0), Amount: 1, Item: tokens, Quantity: 5})
		buy := m.take(buyer, intent.Intent{Kind: intent.Buy, Mint: m.mint(0), Amount: 1, Ask: &ask})
		m.postponeAll()

		if byDeposit {
			deposit(seller)
		} else {
			deposit(supplier)
			m.take(supplier, intent.Intent{Kind: intent.Pay, Mint: m.mint(1), Amount: 5, To: new(walletKey(seller))})
		}

		m.height()
		m.wantSettled(buy)
	}
}

func TestPostponedPaymentsSettleOnceThoseBeforeThemAreCancelled(t *testing.T) {
	const cancelled = 20

	m, _ := newCrowdedMeter(t, 1)
	rich := m.wallet(1 << 20)
	debtor := m.wallet(1)

	m.take(rich, m.payment(0, 1))
	m.height() // The height that counts a deposit wakes its wallet.

	var last intent.ID
	for range 600 {
		last = m.take(debtor, m.payment(0, 10))
	}

	m.postponeAll()

	for n := range uint64(cancelled) {
		m.take(debtor, intent.Intent{Kind: intent.Cancel, Nonce: n + 1})
	}

	m.height()
	m.take(rich, m.payment(debtor, 6000))
	m.height()
	m.wantSettled(last)
}

func TestBuysThatHaveLeftDoNotCountAsWaiters(t *testing.T) {
	const others = 16

	m, seller := newCrowdedMeter(t, 2+others)

	tokens := m.mint(1).String()
	ask := m.take(seller, intent.Intent{Kind: intent.Ask, Mint: m.mint(0), Amount: 1, Item: tokens, Quantity: 5})

	var buys []intent.ID
	for k := range 1 + others {
		buys = append(buys, m.take(seller+1+k, intent.Intent{Kind: intent.Buy, Mint: m.mint(0), Amount: 1, Ask: &ask}))
	}

	m.postponeAll()
	m.pool.Forget(buys[1:])

	m.emit(ledger.Event{Tag: ledger.EventDeposit, Mint: *m.mint(1), Entry: uint32(seller), Amount: 5})
	m.height()
	m.wantSettled(buys[0])
}

// Each item is a subject of its own, with few waiters.
func TestADepositWakesFewBuysOfManyMissingItems(t *testing.T) {
	const items, buyers, most = 100, 10, 200

	m, seller := newCrowdedMeter(t, 1+buyers)

	for n := range items {
		item := fmt.Sprint(walletKey(seller), "/", n)
		m.pool.SetGate(laxGate{fundsGate{m.op}})
		ask := m.take(seller, intent.Intent{Kind: intent.Ask, Mint: m.mint(0), Amount: 1, Item: item})

		for k := range buyers {
			m.take(seller+1+k, intent.Intent{Kind: intent.Buy, Mint: m.mint(0), Amount: 1, Ask: &ask})
		}
	}

	m.postponeAll()
	m.emit(ledger.Event{Tag: ledger.EventDeposit, Mint: *m.mint(0), Entry: uint32(seller), Amount: 1})

	if got := len(m.pool.Proposable(m.now)); got > most {
		t.Errorf("got %d candidates, want at most %d", got, most)
	}
}

func TestABuySettlesIfTheGoodsComeWhileASelectionPostponesIt(t *testing.T) {
	m, seller := newCrowdedMeter(t, 2)
	deposit := ledger.Event{Tag: ledger.EventDeposit, Mint: *m.mint(1), Entry: uint32(seller), Amount: 3}

	tokens := m.mint(1).String()
	ask := m.take(seller, intent.Intent{Kind: intent.Ask, Mint: m.mint(0), Amount: 1, Item: tokens, Quantity: 5})
	buy := m.take(seller+1, intent.Intent{Kind: intent.Buy, Mint: m.mint(0), Amount: 1, Ask: &ask})
	m.postponeAll()
	m.emit(deposit)

	_, finish := (&history{rig: m.rig}).dryRun()
	m.emit(deposit)
	finish()

	m.height()
	m.wantSettled(buy)
}

func TestStrangersWhoFillASelectionDelayNoSmallLoop(t *testing.T) {
	const room, chain, payers = 200, 600, 4

	m := meterOf(newRig(t, func(f *network.File) {
		f.Params.MaxIntents = room
		f.FeeBps = 0
	}))
	first := m.wallets(3, 1)
	payer := m.wallets(payers, 1)
	stranger := m.wallets(chain+1, 1)

	for k := range chain {
		m.take(stranger+k, m.payment(stranger+k+1, 1000))
	}

	m.take(first, m.payment(first+1, 10))
	m.take(first+1, m.payment(first+2, 10))
	m.height()
	m.postponeAll()

	for k := range payers {
		m.take(payer+k, m.payment(stranger+k*chain/payers, 10))
	}

	closing := m.take(first+2, m.payment(first, 10))
	m.height()
	m.wantSettled(closing)
}

func TestPostponedPaymentsSettleOnceThePayeeBeforeThemCloses(t *testing.T) {
	for _, ahead := range []int{1, 16} {
		m, _ := newCrowdedMeter(t, 1)
		payer := m.wallet(10)
		leaver := m.wallet(0)

		for range ahead {
			m.take(payer, m.payment(leaver, 100))
		}

		behind := m.take(payer, m.payment(0, 1))
		m.postponeAll()

		m.emit(ledger.Event{Tag: ledger.EventRequest, Mint: *m.mint(0), Entry: uint32(leaver), Amount: ledger.Everything})
		m.height()
		m.wantSettled(behind)
	}
}
