package clearing

import (
	"errors"
	"net/http"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/paid"
	"github.com/phantom-paradox/paradox/sheets/paymenthistory"
)

func TestNoDebtIsSettledWithoutAReceipt(t *testing.T) {
	withMishap(t, func(m mishap) {
		r := m.planFor(m.bill(10), 0)
		m.payIn(0)
		m.node.member = m.firm.key // Its receipts are false from now on.

		_, err := r.Follow(m.t.Context(), func(wallet intent.Key, _ *paymenthistory.Rounds) paymenthistory.Sources {
			return m.sources(m.homes[1], wallet, func(*http.Request) {})
		}, paymenthistory.NewRounds(m.homes[1], m.node.net))
		if !errors.Is(err, client.ErrUnproven) {
			m.t.Errorf("got %v, want %v", err, client.ErrUnproven)
		}
	})
}

// hiding is a connection on which the node with the name "liar" lists no payments.
type hiding struct{ connection }

func (h hiding) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Host == "liar" {
		r = r.Clone(r.Context())
		r.URL.RawQuery = "limit=1&kind=ask"
	}

	return h.connection.RoundTrip(r)
}

func TestOneOfSeveralNodesHidesNoClearedInvoice(t *testing.T) {
	withMishap(t, func(m mishap) {
		b := m.bill(10)
		m.planFor(b, 0)
		m.payIn(0)

		s := m.sources(m.homes[1], m.firm.address, nil)
		s.Node = must(client.New("liar", "b")).WithTransport(hiding{connection{m.node, func(*http.Request) {}}})
		whole := paid.Transfer{To: m.firm.supplier, Mint: m.node.net.Mints[0].Mint, Amount: 10 * unit}

		known := must(s.ReadPayee(m.t.Context(), whole.To))
		v := must(known.JudgeOne(m.t.Context(), paid.Debt{Transfer: whole, Reference: b.Number, Invoice: b.Number}))

		got := paid.Decide(v, paid.Situation{Command: paid.SinglePayment}).Action
		if got != paid.Stop || s.Node.Address() != "http://liar" {
			m.t.Errorf("got %s at %s, want a stop, and the first node still preferred", got, s.Node.Address())
		}
	})
}
