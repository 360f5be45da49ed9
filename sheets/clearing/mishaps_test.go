package clearing

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/paid"
	"github.com/phantom-paradox/paradox/sheets/paymenthistory"
)

// A mishap is an economy in which the test directs one firm.
type mishap struct {
	*economy

	firm *firm
}

// uncovered is more than the firm of a mishap can pay.
const uncovered = 5000

func withMishap(t *testing.T, test func(mishap)) {
	synctest.Test(t, func(t *testing.T) {
		e := newEconomy(t, 0)
		e.node.deposit(e.firms[0].address, 100*unit)
		test(mishap{economy: e, firm: e.firms[0]})
	})
}

// bill makes a new invoice the firm's sheet, with its number as the reference.
func (m mishap) bill(total int) *bill {
	b := m.newInvoice(m.firm)
	b.Total = total
	m.firm.sheet = fmt.Sprintf("to,amount,reference\n%s,%d,%s", m.firm.supplier, b.Total, b.Number)

	return b
}

// planFor plans a new round of one invoice, and makes its sheet the firm's.
func (m mishap) planFor(b *bill, home int) *Round {
	m.rounds++
	o := Options{Network: m.node.net, Mint: m.node.net.Mints[0].Symbol, Name: fmt.Sprint(m.rounds)}
	r := must(readWith(o, "", fmt.Sprintf("%s%s,%s,%d,%s", header, m.firm.address, m.firm.supplier, b.Total, b.Number)))

	must(r.Follow(m.t.Context(), func(wallet intent.Key, _ *paymenthistory.Rounds) paymenthistory.Sources {
		return m.sources(m.homes[home], wallet, func(*http.Request) {})
	}, paymenthistory.NewRounds(m.homes[home], m.node.net)))
	m.takePlan(r)

	return r
}

func (m mishap) payIn(home int) { m.pay(m.t.Context(), m.firm, m.homes[home], func(*http.Request) {}) }

// payUnseen pays in the first home, which is killed before it has the node's answer.
func (m mishap) payUnseen() {
	ctx, kill := context.WithCancel(m.t.Context())
	defer kill()

	m.pay(ctx, m.firm, m.homes[0], func(r *http.Request) {
		if r.Method == http.MethodPost {
			kill()
		}
	})
}

// payAround pays in the first home, and calls act after the node has answered some requests for the history.
func (m mishap) payAround(reads int, act func()) {
	m.pay(m.t.Context(), m.firm, m.homes[0], func(r *http.Request) {
		if !strings.HasSuffix(r.URL.Path, "/history") {
			return
		}

		if reads--; reads == 0 {
			act()
		}
	})
}

// awaitExpiry lets virtual time pass until some seconds after the latest payment's expiry.
func (m mishap) awaitExpiry(seconds int64) {
	time.Sleep(time.Until(time.Unix(m.node.intents[len(m.node.intents)-1].Signed.Expires+seconds, 0)))
	m.node.settle()
}

func (m mishap) pruneAll() { m.node.pruned = m.node.opening.SettledHeight() }

func (m mishap) wantPaidOnce(b *bill) {
	m.t.Helper()
	m.enterPayments()

	if b.received != b.Total {
		m.t.Errorf("got %d paid, want %d", b.received, b.Total)
	}
}

// readsBeforeSigning is how often a payout asks for the history: twice for its plan, and twice before it signs.
const readsBeforeSigning = 4

func TestTwoHomesCompeteForTheNonceOfADeadPayment(t *testing.T) {
	for _, isDroppedEarly := range []bool{false, true} {
		withMishap(t, func(m mishap) {
			m.bill(uncovered)
			m.payIn(0)

			if isDroppedEarly {
				m.node.intents[0].state = client.Dropped
			} else {
				m.awaitExpiry(1)
			}

			b := m.bill(10)
			m.payAround(readsBeforeSigning, func() { m.payIn(1) })
			m.wantPaidOnce(b)
		})
	}
}

func TestTwoHomesWithDifferentNoncesPayOnce(t *testing.T) {
	for first := range 2 {
		withMishap(t, func(m mishap) {
			m.bill(uncovered)
			m.payIn(0)
			m.node.intents = nil // The node has never received it, so only the first home skips its nonce.

			b := m.bill(10)
			if first == 1 {
				m.homes[0], m.homes[1] = m.homes[1], m.homes[0]
			}

			m.payAround(readsBeforeSigning, func() { m.payIn(1) })
			m.wantPaidOnce(b)

			m.payIn(0)
			m.wantPaidOnce(b)
		})
	}
}

// billWithDifferentNonces returns an invoice for which the first home will skip the nonce that the second takes.
func (m mishap) billWithDifferentNonces() *bill {
	m.bill(uncovered)
	m.payIn(0)
	m.node.intents = nil

	return m.bill(10)
}

func TestALostWarningOfARivalIsRepeated(t *testing.T) {
	withMishap(t, func(m mishap) {
		b := m.billWithDifferentNonces()
		m.node.losesFirstAnswers = true

		m.payAround(readsBeforeSigning, func() { m.payIn(1) })
		m.wantPaidOnce(b)
	})
}

func TestAPrunedRivalIsNotRepeated(t *testing.T) {
	withMishap(t, func(m mishap) {
		b := m.billWithDifferentNonces()
		m.payAround(readsBeforeSigning, func() { m.payIn(1) })
		m.awaitExpiry(7200)
		m.pruneAll()

		m.payIn(0)
		m.wantPaidOnce(b)
	})
}

func TestADeadRivalDoesNotStopAPayout(t *testing.T) {
	withMishap(t, func(m mishap) {
		m.billWithDifferentNonces()

		b := m.bill(uncovered + 1)
		m.payIn(0)
		m.awaitExpiry(7200)
		m.node.deposit(m.firm.address, 3*uncovered*unit)

		m.payIn(1)
		m.wantPaidOnce(b)
	})
}

func TestARenewalDoesNotRepeatAnotherHomesPayment(t *testing.T) {
	for reads := 1; reads <= readsBeforeSigning; reads++ {
		withMishap(t, func(m mishap) {
			m.bill(uncovered)
			m.payIn(0)

			b := m.bill(uncovered + 1) // Its nonce is the second, and the other home will take the first.
			m.payIn(0)
			m.awaitExpiry(7200)
			m.node.deposit(m.firm.address, 3*uncovered*unit)

			m.payAround(reads, func() { m.payIn(1) })
			m.wantPaidOnce(b)
		})
	}
}

func TestASessionKeysPaymentDoesNotExplainAPrunedOne(t *testing.T) {
	withMishap(t, func(m mishap) {
		b := m.payNew(1)
		m.pruneAll()

		bySession := *m.node.intents[0].Signed
		bySession.Signer = &intent.Key{1}
		bySession.To = &intent.Key{2}
		bySession.Memo = ""

		listed := &admitted{state: client.Settled, height: m.node.pruned + 1}
		listed.Signed = &bySession
		m.node.intents = append(m.node.intents, listed)

		m.payIn(0)

		listed.state = client.Dropped // The firm's books do not have it.

		m.wantPaidOnce(b)
	})
}

func TestAPrunedPaymentOfAKilledPayoutIsNotRepeated(t *testing.T) {
	withMishap(t, func(m mishap) {
		b := m.bill(10)
		m.planFor(b, 0)
		m.payUnseen()
		m.awaitExpiry(600)
		m.pruneAll()

		// The user's word on the missing heights is not about this invoice.
		s := m.sources(m.homes[0], m.firm.address, func(*http.Request) {})
		must(s, must(s.Account(m.t.Context(), nil, time.Second)).AcceptIncomplete())

		m.wantPaidOnce(m.payNew(0))

		for range 2 { // The second check has a cache.
			m.wantSinglePaymentsStopped(m.firm, m.homes[0])
		}

		r := m.planFor(b, 0)
		if !stops(r) {
			m.t.Errorf("got %s, want a stop", outcome(r, nil))
		}

		if r.Debts[0].Answer(paid.SameDebt); stops(r) || r.Debts[0].Pays > 0 {
			m.t.Errorf("with --paid: got %s, want nothing to pay", outcome(r, nil))
		}

		m.planFor(b, 1) // This home knows nothing of the payment.
		m.payIn(0)
		m.wantPaidOnce(b)
	})
}

// payNew pays a new invoice in a home.
func (m mishap) payNew(home int) *bill {
	b := m.bill(7)
	m.payIn(home)

	return b
}

func TestAnExpiredPaymentDoesNotStopPlans(t *testing.T) {
	withMishap(t, func(m mishap) {
		m.payNew(0)

		b := m.bill(uncovered)
		m.payIn(0)
		m.awaitExpiry(600)
		m.node.intents = m.node.intents[:1] // It is as if the node had never admitted it.

		for step, act := range []func(){
			func() {}, // The nonce is free.
			func() {
				must(m.sources(m.homes[0], m.firm.address, func(*http.Request) {}).Account(m.t.Context(), nil, time.Second))
				m.node.pruned = 0
				m.wantPaidOnce(m.payNew(1)) // Another home uses the nonce.
			},
		} {
			act()
			m.pruneAll()

			if r := m.planFor(b, 0); stops(r) || r.Debts[0].Pays != uncovered*unit {
				m.t.Errorf("step %d: got %s, want the debt planned", step, outcome(r, nil))
			}
		}
	})
}

func TestTheLoserOfARaceDoesNotStopPlans(t *testing.T) {
	withMishap(t, func(m mishap) {
		b := m.bill(10)
		m.payAround(readsBeforeSigning, func() {
			time.Sleep(time.Second) // The two homes sign different intents.
			m.payIn(1)
		})
		time.Sleep(2 * time.Hour)

		if r := m.planFor(b, 0); len(m.strays) == 0 || stops(r) || r.Debts[0].Pays > 0 {
			m.t.Errorf("got %s after %d lost payments, want nothing to pay after one", outcome(r, nil), len(m.strays))
		}
	})
}

func TestADeadPaymentDoesNotExplainAnotherHomesNonce(t *testing.T) {
	withMishap(t, func(m mishap) {
		m.bill(uncovered)
		m.payIn(0)
		m.awaitExpiry(600)

		b := m.payNew(1)
		m.pruneAll()
		m.payIn(0)
		m.wantPaidOnce(b)
	})
}

func TestANewPaymentDoesNotExplainAPrunedOne(t *testing.T) {
	withMishap(t, func(m mishap) {
		b := m.payNew(1)
		m.pruneAll()
		m.payAround(1, func() { m.payNew(1) })
		m.wantPaidOnce(b)
	})
}

func TestASinglePaymentHeedsARoundThatPaidNothing(t *testing.T) {
	withMishap(t, func(m mishap) {
		s := m.sources(m.homes[0], m.firm.address, func(*http.Request) {})
		b := m.bill(100)

		r := m.planFor(b, 0)
		r.Debts[0].Pays = 60 * unit
		must(r, s.Rounds.Store(r.Record()))
		m.takePlan(r)
		m.payIn(0)

		b.Total = 10 // The books have that payment, and one of 30 by bank.
		must(r, s.Rounds.Store(m.planFor(b, 0).Record()))

		for amount, want := range map[uint64]paid.Action{10: paid.Pay, 11: paid.Stop} {
			part := paid.Transfer{To: m.firm.supplier, Mint: r.Debts[0].Mint, Amount: amount * unit}
			known := must(s.ReadPayee(m.t.Context(), part.To))
			v := must(known.JudgeOne(m.t.Context(), paid.Debt{Transfer: part, Reference: b.Number, Invoice: b.Number}))

			if got := paid.Decide(v, paid.Situation{Command: paid.SinglePayment}).Action; got != want {
				m.t.Errorf("for %d: got %s, want %s", amount, got, want)
			}
		}
	})
}

func TestAnAccountedPaymentDoesNotExplainTheNonceOfAPrunedOne(t *testing.T) {
	withMishap(t, func(m mishap) {
		m.payNew(1)
		m.payNew(0)

		b := m.payNew(1)
		m.pruneAll()
		m.payIn(0)
		m.wantPaidOnce(b)
	})
}
