package clearing

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/sheets/openitems"
	"github.com/phantom-paradox/paradox/sheets/payout"
)

// besideHonest lets only the node "liar" mislabel.
type besideHonest struct{ liar *mislabelling }

func (b besideHonest) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Host == "liar" {
		return b.liar.RoundTrip(r)
	}

	return b.liar.connection.RoundTrip(r)
}

// wantRow checks the state that a plan in the second home gives the firm's row.
func (m mishap) wantRow(want payout.State, lie func(*client.Happening), first, second string) {
	m.t.Helper()

	s := m.sources(m.homes[1], m.firm.address, nil)
	liar := &mislabelling{connection{m.node, func(*http.Request) {}}, lie, false}
	node := must(client.New(first, second)).WithTransport(besideHonest{liar})
	sheet := must(payout.ReadMapped(strings.NewReader(m.firm.sheet), s.Network, "USDC", openitems.Options{}, nil))

	p := &payout.Payout{
		Sheet: sheet, Network: s.Network, Node: node, Outbox: openHomeOutbox(node, s.Dir), Chain: m.vault, Dir: s.Dir,
		Rounds: s.Rounds, Key: solana.PrivateKey(m.firm.key), Allow: payout.Allow{OffCurve: true}, Now: time.Now,
	}
	defer p.Outbox.Close()

	if _, err := p.Plan(m.t.Context()); err != nil || sheet.Rows[0].State != want {
		m.t.Errorf("at %s and %s: got %s, %v, want %s", first, second, sheet.Rows[0].State, err, want)
	}
}

func TestAReceiptDecidesBetweenTwoNodes(t *testing.T) {
	withMishap(t, func(m mishap) {
		m.bill(10)
		m.payIn(0)

		m.wantRow(payout.Paid, leavesOut, "liar", "honest")
		m.wantRow(payout.Paid, leavesOut, "honest", "liar")
		m.wantRow(payout.Paid, func(x *client.Happening) { x.Memo = "INV-0" }, "liar", "honest")

		next := m.bill(20)
		m.wantRow(payout.Unpaid, func(x *client.Happening) {
			x.Memo = next.Number
			x.Amount = new(uint64(20 * unit))
		}, "honest", "liar")
	})
}

// openHomeOutbox opens an outbox as the commands do.
func openHomeOutbox(node *client.Client, dir string) *client.Outbox {
	return must(node.OpenOutboxWith(dir, client.OutboxOptions{Exempt: true}))
}
