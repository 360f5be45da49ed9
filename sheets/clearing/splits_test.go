package clearing

import (
	"errors"
	"fmt"
	"net/http"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/paid"
	"github.com/phantom-paradox/paradox/sheets/paymenthistory"
)

// withSplits runs a test after another program has paid an invoice of 10 in each way that a payment with shares can.
// The node may have deleted that payment since, after the home has seen it.
func withSplits(t *testing.T, test func(mishap, *bill)) {
	for name, pay := range map[string]func(mishap, *bill){
		"less a commission": func(m mishap, b *bill) {
			m.split(m.firm, b.Number, m.firm.supplier, 9, m.outsider(m.firm), 1)
		},
		"as a share": func(m mishap, b *bill) {
			m.split(m.firm, b.Number, m.outsider(m.firm), 3, m.firm.supplier, 10)
		},
	} {
		for _, isPruned := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", pruned: ", isPruned), func(t *testing.T) {
				withMishap(t, func(m mishap) {
					b := m.bill(10)
					pay(m, b)

					if isPruned {
						m.payIn(0)
						m.pruneAll()
					}

					test(m, b)
				})
			})
		}
	}
}

func TestAPayoutDoesNotRepeatAPaymentWithShares(t *testing.T) {
	withSplits(t, func(m mishap, b *bill) {
		m.payIn(0)
		m.wantPaidOnce(b)

		m.firm.sheet = fmt.Sprintf("to,amount,reference,memo\n%s,10,private,%s", m.firm.supplier, b.Number)
		m.bills["private"] = b
		m.payIn(0)
		m.wantPaidOnce(b)
	})
}

func TestASinglePaymentFindsAPaymentWithShares(t *testing.T) {
	withSplits(t, func(m mishap, b *bill) {
		for range 2 { // The second check has a cache.
			m.wantSplitFound(m.firm, m.homes[0], b)
		}
	})
}

func TestAPlanAsksAboutAPaymentWithSharesOnce(t *testing.T) {
	withSplits(t, func(m mishap, b *bill) {
		r := m.planFor(b, 0)
		if r.Decide(true, false); !stops(r) {
			m.t.Fatalf("with --yes: got %s, want a stop", outcome(r, nil))
		}

		d := r.Debts[0]
		d.Answer(paid.SameDebt)

		if stops(r) || d.Rest > 0 || !d.PaidBy(d.Payments()[0], &m.node.intents[0].Signed.Intent) {
			m.t.Fatalf("with --paid: got %s, want it paid by that payment", outcome(r, nil))
		}

		must(r, paymenthistory.NewRounds(m.homes[0], m.node.net).Store(r.Record()))

		if r = m.planFor(b, 0); stops(r) || r.Debts[0].Rest > 0 {
			m.t.Errorf("in the next round: got %s, want nothing to pay", outcome(r, nil))
		}
	})
}

func TestAPayerIsNotAskedAboutSharesThatThePlanHasDismissed(t *testing.T) {
	withSplits(t, func(m mishap, b *bill) {
		r := m.planFor(b, 0)
		r.Debts[0].Answer(paid.OtherDebt)
		m.takePlan(r)
		m.payIn(0)

		if got := m.node.in(client.Settled); stops(r) || len(got) != 2 || got[1].Signed.Amount != 10*unit {
			m.t.Errorf("got %s and %d payments, want the debt paid in full", outcome(r, nil), len(got))
		}
	})
}

func TestDismissingSharesKeepsThePaymentsOnRecord(t *testing.T) {
	withMishap(t, func(m mishap) {
		b := m.bill(10)
		r := m.planFor(b, 0)
		r.Debts[0].Pays = 4 * unit
		must(r, paymenthistory.NewRounds(m.homes[0], m.node.net).Store(r.Record()))
		m.takePlan(r)
		m.payIn(0)
		m.split(m.firm, b.Number, m.outsider(m.firm), 3, m.firm.supplier, 1)

		r = m.planFor(b, 0)
		if r.Debts[0].Answer(paid.SameDebt); !stops(r) {
			m.t.Errorf("with --paid: got %s, want a stop, since the share does not cover the rest", outcome(r, nil))
		}

		r = m.planFor(b, 0)
		if r.Debts[0].Answer(paid.OtherDebt); stops(r) || r.Debts[0].Rest != 6*unit {
			m.t.Errorf("with --pay-again: got %s, want a rest of 6", outcome(r, nil))
		}
	})
}

func TestSharesWithAnotherMemoStopNothing(t *testing.T) {
	withMishap(t, func(m mishap) {
		b := m.bill(10)
		m.split(m.firm, "another invoice", m.firm.supplier, 10, m.outsider(m.firm), 1)

		if r := m.planFor(b, 0); stops(r) || r.Debts[0].Rest != 10*unit {
			m.t.Errorf("got %s, want the debt planned", outcome(r, nil))
		}
	})
}

func TestAReceiptExposesHiddenShares(t *testing.T) {
	withMishap(t, func(m mishap) {
		m.split(m.firm, m.bill(10).Number, m.firm.supplier, 9, m.outsider(m.firm), 1)

		for hidesShares, want := range map[bool]error{false: nil, true: client.ErrUnproven} {
			m.node.hidesShares = hidesShares
			known := must(m.sources(m.homes[0], m.firm.address, func(*http.Request) {}).Read(m.t.Context()))

			if got := known.Prove(m.t.Context(), []*paid.Payment{known.Listed(m.lastID())}); !errors.Is(got, want) {
				m.t.Errorf("with hidden shares: %t: got %v, want %v", hidesShares, got, want)
			}
		}
	})
}

func (m mishap) lastID() intent.ID { return m.node.intents[len(m.node.intents)-1].ID }
