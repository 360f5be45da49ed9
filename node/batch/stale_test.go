package batch_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// newCrowdedMeter returns a network without fees, in which a stranger has many refused payments. Its pool has the
// default options, so it must postpone nothing.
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

	for seed := range testseed.Range(t, 0, 4) {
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

			m.refuseUntilStale()
		}
	}
}

func TestALongListClosesALargeLoopAtOnce(t *testing.T) {
	const companies, debts = 10, 100

	m, first := newCrowdedMeter(t, companies)

	var last intent.ID

	for k := range companies {
		m.refuseUntilStale()

		for range debts {
			last = m.take(first+k, m.payment(first+(k+1)%companies, 10))
		}
	}

	m.height()
	m.wantSettled(last)
}

func TestAStaleBuySettlesWhenItsSellerGetsTheGoods(t *testing.T) {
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
		m.refuseUntilStale()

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

func TestStalePaymentsSettleOnceThoseBeforeThemAreCancelled(t *testing.T) {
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

	m.refuseUntilStale()

	for n := range uint64(cancelled) {
		m.take(debtor, intent.Intent{Kind: intent.Cancel, Nonce: n + 1})
	}

	m.height()
	m.take(rich, m.payment(debtor, 6000))
	m.height()
	m.wantSettled(last)
}
