package cli

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
)

// A marketplace is a network whose treasury is a studio, with three further wallets.
type marketplace struct {
	*payingNetwork

	buyer, seller, platform company
}

func TestAMarketplace(t *testing.T) {
	t.Parallel()

	n := newPayingNetwork(t, "--network-version=4")
	m := &marketplace{n, n.company("buyer"), n.company("seller"), n.company("platform")}
	n.fund("users", map[intent.Key]uint64{m.buyer.address: 200e6, m.seller.address: 1e6, m.platform.address: 1e6})
	n.must("contacts", "add", "platform", m.platform.address.String())

	for _, step := range []struct {
		name string
		test func(*testing.T)
	}{
		{"the network adopts version 5", m.testAdoption},
		{"bad shares are refused before anything is signed", m.testBadShares},
		{"an order is split and refunded", m.testOrder},
		{"a budget must list every share", m.testBudgetOfShares},
		{"a resale pays a royalty and a commission", m.testResale},
		{"lots and bids have the royalty", m.testAuction},
		{"totals with shares add up to the balances", m.totalsCheck()},
	} {
		t.Run(step.name, func(t *testing.T) { n.t = t; step.test(t) })
	}
}

// by returns a command that a wallet signs without being asked.
func by(c company, args ...string) []string { return append(args, "--key", c.key, "--yes") }

// order returns the command with which the buyer pays 10 to the seller.
func (m *marketplace) order(more ...string) []string {
	return by(m.buyer, append([]string{"pay", "10", "TUSD", m.seller.address.String()}, more...)...)
}

// idOf runs a command that must succeed, and returns the id of its intent.
func (m *marketplace) idOf(args ...string) string {
	m.t.Helper()

	var result submitResult

	out, said := m.outputs(append(args, "--json")...)
	if err := json.Unmarshal([]byte(out), &result); err != nil || result.State == "" {
		m.t.Fatalf("%s: got %s%s, want an intent that the node has taken", args, out, said)
	}

	return result.ID.String()
}

// gains returns a function that checks what the studio, the seller and the platform have gained since this call.
func (m *marketplace) gains() func(want ...int64) {
	read := func() (balances []int64) {
		for _, wallet := range []intent.Key{m.treasury, m.seller.address, m.platform.address} {
			balances = append(balances, int64(m.balance(wallet)))
		}

		return balances
	}
	before := read()

	return func(want ...int64) {
		m.t.Helper()
		m.awaitQuiet(m.buyer.address)

		got := read()
		for k := range got {
			got[k] -= before[k]
		}

		if !slices.Equal(got, want) {
			m.t.Errorf("studio, seller and platform: got %v, want %v", got, want)
		}
	}
}

func (m *marketplace) testAdoption(t *testing.T) {
	const remedy = "network amend --network-version 5"

	m.says(t, 2, []string{remedy}, m.order("--share=platform=10%")...)
	m.says(t, 2, []string{remedy}, m.order("--share=platform=10%", "--nonce=1")...)
	m.says(t, 2, []string{remedy, "network update"}, m.order("--share=platform=10%", "--nonce=1", "--offline")...)
	m.says(t, 2, []string{remedy}, "intent", "issue", "axe", "--royalty=5%", "--yes")

	m.must("testnet", "amend", "--network-version=5", "--home", filepath.Dir(m.home))
	m.must("network", "update", "--yes")
}

func (m *marketplace) testBadShares(t *testing.T) {
	for share, want := range map[string]string{
		"platform": "WALLET=PART", "nobody=1": "--share", "platform=1,5%": "not a percentage",
		"platform=100%": "leave nothing", "platform=11": "more than the price", "platform=-1": "not an amount",
		m.buyer.address.String() + "=1": "the wallet that pays",
	} {
		m.says(t, 2, []string{want}, m.order("--share", share)...)
	}

	m.says(t, 2, []string{"is lost"}, m.order("--share", m.file.ProgramID.String()+"=1")...)
	m.says(t, 2, []string{"at most 25%"}, "intent", "issue", "axe", "--royalty=26%", "--yes")

	stranger := payeeOf("without an entry").String()
	m.says(t, 1, []string{"wallet open " + stranger}, m.order("--share=platform=1", "--share", stranger+"=1")...)
}

func (m *marketplace) testOrder(t *testing.T) {
	gained := m.gains()
	order := m.order("--share=platform=10%", "--memo=order 7", "--reference=order 7")
	seller, platform := m.seller.address.String(), m.platform.address.String()

	lost := m.proxy(func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		forward.ServeHTTP(httptest.NewRecorder(), r)
		http.Error(w, "<html>Bad Gateway</html>", http.StatusBadGateway)
	})
	m.outputs(append(order, "--node", lost, "--timeout=3s")...)

	id := m.idOf(append(order, "--wait=settled")...)
	m.says(t, 2, []string{"belongs to another intent", "with a share of 1 TUSD for " + platform},
		m.order("--share=platform=20%", "--memo=order 7", "--reference=order 7", "--pay-again")...)
	m.elsewhere().outputs(append(order, "--wait=settled")...)
	gained(0, 9e6, 1e6)

	payees := []string{"payee    9 TUSD to " + seller, "share    1 TUSD to " + platform}
	m.says(t, 0, payees, "receipt", "verify", id)
	m.says(t, 0, payees, "intent", "show", id)
	m.says(t, 0, []string{"pay (share)", "+1 TUSD"}, "history", platform, "--kind=pay", "--direction=in")
	m.wantRequestsPaid(t)

	m.says(t, 2, []string{"more than the 1 TUSD"}, by(m.platform, "refund", id, "2", "--reference=more")...)
	m.says(t, 2, []string{"was paid to"}, "refund", id, "--yes")

	m.says(t, 0, []string{seller + " still holds 9 TUSD"}, by(m.platform, "refund", id, "--wait=settled")...)
	m.says(t, 0, []string{platform + " has refunded its part"}, by(m.seller, "refund", id, "--wait=settled")...)
	m.elsewhere().says(t, 0, []string{"has made no other"}, by(m.platform, "refund", id, "--wait=settled")...)
	gained(0, -9000, -1000) // Each has paid the fee of its refund.
}

// wantRequestsPaid checks which requests the Go client finds paid by the order.
func (m *marketplace) wantRequestsPaid(t *testing.T) {
	n := m.file.Intents()

	for size, want := range map[string]bool{"10%": true, "11%": false, "9%": false, "0%": false} {
		r, _ := client.NewRequest(n, m.seller.address, "10", "TUSD", "order 7")
		m.good(r.SetShares(n, draft.Part{To: m.platform.address, Size: size}))

		if p, err := m.node.FindPayment(t.Context(), m.file, r); err != nil || (p != nil) != want {
			t.Errorf("a share of %s: got %v and %v, want it paid: %t", size, p, err, want)
		}
	}

	own, _ := client.NewRequest(n, m.platform.address, "1", "TUSD", "order 7")
	if p, err := m.node.FindPayment(t.Context(), m.file, own); p != nil || err != nil {
		t.Errorf("the platform's own order 7: got %v and %v, want it unpaid", p, err)
	}
}

func (m *marketplace) testBudgetOfShares(t *testing.T) {
	agent := m.sessionKey("agent")
	m.must(agent.sets("5", "--wait=settled")...)
	m.says(t, 2, []string{"it lacks " + m.platform.address.String()}, agent.pays("1", "--share=platform=10%")...)

	m.must(agent.sets("5", "--to=platform", "--wait=settled")...)
	m.must(agent.pays("1", "--share=platform=10%", "--wait=settled")...)
}

func (m *marketplace) testResale(t *testing.T) {
	issue := []string{"intent", "issue", "axe", "--royalty=5%", "--to", m.seller.address.String(), "--yes"}
	m.says(t, 2, []string{"wallet open " + m.treasury.String() + " GEM"}, issue...)

	for _, mint := range m.file.Mints[1:] {
		m.must("wallet", "open", m.treasury.String(), mint.Symbol, "--yes")
	}

	m.await("the entries are counted", func() bool {
		w, err := m.node.Wallet(t.Context(), m.treasury)
		return err == nil && len(w.Entries) == len(m.file.Mints)
	})
	m.must(append(issue, "--wait=settled")...)

	axe := m.treasury.String() + "/axe"
	m.says(t, 0, []string{"a royalty of 5%"}, "items", axe)

	ask := []string{"intent", "ask", axe, "10", "TUSD", "--key", m.seller.key}
	m.says(t, 2, []string{"second wallet"}, append(ask, "--share", m.treasury.String()+"=1%")...)
	m.says(t, 2, []string{"its own part"}, append(ask, "--share", m.seller.address.String()+"=96%", "--yes")...)
	m.says(t, 2, []string{"you receive 9.5 TUSD"}, append(ask, "--nonce=9")...)
	m.says(t, 0, []string{`"amount":"500000"`}, append(ask, "--nonce=9", "--offline", "--royalty=5%", "--yes")...)

	m.atTerminal("n\n").expect(1, "you receive 9.3 TUSD", append(ask, "--share=platform=2%")...)

	gained := m.gains()
	first := m.idOf(append(ask, "--share=platform=2%", "--yes")...)
	second := m.idOf(by(m.seller, "intent", "reprice", first, "20")...)

	if again := m.idOf(by(m.seller, "intent", "reprice", first, "20")...); again != second {
		t.Errorf("a repeated new price: got %s, want %s", again, second)
	}

	royalty := "royalty  1 TUSD to " + m.treasury.String()
	m.says(t, 0, []string{`"shares":[{"to"`, `"amount":"400000"`}, "asks", "--json")
	m.atTerminal("n\n").expect(1, royalty, "intent", "buy", second, "--key", m.buyer.key)

	buy := m.idOf(by(m.buyer, "intent", "buy", second, "--wait=settled")...)
	gained(1e6, 18_600_000, 400_000)
	m.says(t, 0, []string{royalty, "seller   18.6 TUSD"}, "receipt", "verify", buy)

	var earned []uint64

	for s, err := range m.node.Shares(t.Context(), m.file, m.platform.address) {
		m.good(err)

		earned = append(earned, s.Amount)
	}

	if want := []uint64{400_000, 100_000, 1e6}; !slices.Equal(earned, want) {
		t.Errorf("got the platform's shares %v, want %v", earned, want)
	}
}

func (m *marketplace) testAuction(t *testing.T) {
	axe := m.treasury.String() + "/axe"

	link := func(args ...string) string {
		out, said := m.outputs(args...)
		if !strings.Contains(out, "&royalty=500&") || !strings.Contains(said, "royalty  5%") {
			t.Fatalf("%s: got %s%s, want a link with the royalty", args, out, said)
		}

		file := filepath.Join(t.TempDir(), "link")
		m.good(os.WriteFile(file, []byte(out), 0o600))

		return file
	}

	gained := m.gains()
	bid := link(by(m.seller, "bid", "place", axe, "10", "TUSD")...)
	m.says(t, 0, []string{"the seller 9.5 TUSD", "sold"}, by(m.buyer, "bid", "accept", bid)...)
	m.awaitQuiet(m.seller.address)
	gained(500_000, -10_010_000, 0)

	lot := link(by(m.seller, "auction", "open", axe, "20", "TUSD")...)
	bid = link(by(m.buyer, "bid", "place", lot, "30")...)
	m.says(t, 2, []string{"the seller 28.5 TUSD", "too early"}, by(m.seller, "auction", "close", lot, bid)...)
}

func TestASummaryNamesEveryPayee(t *testing.T) {
	t.Parallel()

	mint, payee, platform, issuer := intent.Key{1}, intent.Key{2}, intent.Key{3}, intent.Key{4}
	n := &intent.Network{Mints: []intent.Mint{{Mint: mint, Symbol: "GEM"}}}
	shares := []intent.Share{{To: platform, Amount: 2}, {To: issuer, Amount: 5}}

	for _, c := range []struct {
		intent intent.Intent
		want   [][2]string
	}{
		{
			intent.Intent{Kind: intent.Pay, To: &payee, Mint: &mint, Amount: 8, Shares: shares[:1]},
			[][2]string{{"pay", "10 GEM"}, {"payee", "8 GEM to " + payee.String()}, {"share", "2 GEM to " + platform.String()}},
		},
		{
			intent.Intent{Kind: intent.Ask, Item: issuer.String() + "/axe", Mint: &mint, Amount: 100, Shares: shares},
			[][2]string{{"ask", "100 GEM"}, {"you get", "93 GEM"}, {"royalty", "5 GEM to " + issuer.String()}},
		},
		{
			intent.Intent{Kind: intent.Issue, Royalty: 250},
			[][2]string{{"royalty", "2.5% of each resale, which nobody can change"}},
		},
	} {
		for _, field := range c.want {
			if got := briefFields(n, &c.intent); !slices.Contains(got, field) {
				t.Errorf("got %q, want %q in it", got, field)
			}
		}
	}
}
