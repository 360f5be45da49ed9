package clearing

import (
	"errors"
	"net/http"
	"testing"

	"github.com/phantom-paradox/paradox/cli/internal/facts"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

func TestNoDebtIsSettledWithoutAReceipt(t *testing.T) {
	withMishap(t, func(m mishap) {
		r := m.planFor(m.bill(10), 0)
		m.payIn(0)
		m.node.member = m.firm.key // Its receipts are false from now on.

		_, err := r.Follow(m.t.Context(), func(wallet intent.Key, _ *facts.Rounds) facts.Sources {
			return m.sources(m.homes[1], wallet, func(*http.Request) {})
		}, facts.NewRounds(m.homes[1], m.node.net))
		if !errors.Is(err, client.ErrUnproven) {
			m.t.Errorf("got %v, want %v", err, client.ErrUnproven)
		}
	})
}
