package node

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/history/retention"
	"github.com/phantom-paradox/paradox/node/webhook"
	"github.com/phantom-paradox/paradox/wire"
)

// A gappedNode is a member that holds heights 1 to 3 and 8 to 10. Each height is one payment from
// the payer to the shop, with the memo "order HEIGHT".
type gappedNode struct {
	*cluster
	past        *archived
	payer, shop *testWallet
	orders      []*intent.Signed // orders[h] is the payment of height h.
	client      *client.Client
}

// order settles one more payment without the node.
func (g *gappedNode) order() {
	now := time.Now().Unix()
	g.payer.Nonce++
	s := g.signAs(g.payer.Key, intent.Intent{
		Kind: intent.Pay, From: g.payer.Public, To: &g.shop.Public, Mint: &g.file.Mints[0].Mint, Amount: 10,
		Fee: intent.Fee(10, g.net.FeeBps), Memo: fmt.Sprint("order ", len(g.orders)), Nonce: g.payer.Nonce,
		Created: now, Expires: now + 600,
	})
	g.orders = append(g.orders, s)
	g.past.grow(s)
}

// newGappedNode lets the member replay three heights, take the state of height 7 from an observer
// that has only that, and replay three more.
func newGappedNode(t *testing.T) *gappedNode {
	t.Helper()
	c := newCluster(t, 1)
	g := &gappedNode{cluster: c, payer: c.wallet(0, 1_000_000), shop: c.wallet(1, 0), orders: []*intent.Signed{nil}}
	g.past = c.past(0, nil, nil)
	start := func() { c.start(0) }
	replay := func(height uint64, start func()) {
		for uint64(len(g.orders)) <= height {
			g.order()
		}
		host := g.past.archive(int(height), true, g.past.honest)
		start()
		c.agreed(height)
		g.past.must(host.Close())
		c.peers = nil
	}

	replay(3, start)
	c.halt(0)
	replay(7, c.observer)
	c.deleteThrough(1, 7)
	start()
	c.agreed(7)
	c.halt(1)
	c.halt(0)
	replay(10, start)

	var err error
	g.client, err = client.New(c.nodes[0].api.Addr().String())
	g.past.must(err)
	t.Cleanup(g.client.Close)
	return g
}

// deleteThrough deletes a node's heights up to one, also those that its pruner would spare.
func (c *cluster) deleteThrough(i int, last uint64) {
	c.t.Helper()
	n := c.nodes[i]
	for height := uint64(1); height <= last; height++ {
		cert, err := n.records.Certificate(height)
		if err != nil {
			c.t.Fatal(err)
		}
		h, err := ledger.ParseHeader(cert.Body)
		if err != nil {
			c.t.Fatal(err)
		}

		err = errors.Join(n.records.PruneHeight(height, nil), n.blocks.Unpin(batch.PinOwner(height), h.Batch),
			n.blocks.DeleteUnpinned(c.t.Context(), h.Batch))
		if err != nil {
			c.t.Fatal(err)
		}
	}
}

func (g *gappedNode) page(path string) string {
	g.t.Helper()
	r, err := http.Get(g.client.Address() + path)
	g.past.must(err)
	defer http.DefaultClient.CloseIdleConnections()
	b, err := io.ReadAll(r.Body)
	g.past.must(errors.Join(err, r.Body.Close()))
	return string(b)
}

func TestEveryReaderNamesAHoleInTheHistory(t *testing.T) {
	g := newGappedNode(t)

	t.Run("history", g.checkHistory)
	t.Run("events before the hole", g.checkEarlierEvents)
	t.Run("references", g.checkReferences)
	t.Run("rounds, receipts and statements", g.checkRounds)
	t.Run("pages and tables", g.checkPages)
	t.Run("a payment that is sent again", g.checkResubmission)
}

// hole returns the heights that the node does not keep.
func (*gappedNode) hole() []wire.Gap { return []wire.Gap{{First: 4, Last: 7}} }

func (g *gappedNode) checkHistory(t *testing.T) {
	ctx, be := t.Context(), g.nodes[0].backend

	h, err := be.History(ctx, g.shop.Public, wire.HistoryFilter{Kind: "pay"}, wire.Page{Limit: 50})
	if err != nil {
		t.Fatal(err)
	}

	var got []string
	for _, x := range h.History {
		got = append(got, x.Memo)
		if x.Balance == nil || *x.Balance != 10*x.Height {
			t.Errorf("the balance after height %d: got %v, want %d", x.Height, x.Balance, 10*x.Height)
		}
	}
	want := []string{"order 10", "order 9", "order 8", "order 3", "order 2", "order 1"}
	if !slices.Equal(got, want) || !slices.Equal(h.Missing, g.hole()) || h.First != 8 {
		t.Errorf("got %q without %v, want %q without %v", got, h.Missing, want, g.hole())
	}
}

func (g *gappedNode) checkEarlierEvents(t *testing.T) {
	ctx, be := t.Context(), g.nodes[0].backend

	h, err := be.History(ctx, g.payer.Public, wire.HistoryFilter{Kind: "deposit"}, wire.Page{Limit: 50})
	if err != nil || len(h.History) != 1 || h.History[0].Height != 1 || h.Missing != nil {
		t.Errorf("got %+v, %v; want one deposit of height 1, and nothing missing", h, err)
	}
}

func (g *gappedNode) checkReferences(t *testing.T) {
	for name, c := range map[string]struct {
		to         intent.Key
		memo       string
		since      time.Time
		found      int
		incomplete bool
	}{
		"in the hole":               {g.shop.Public, "order 5", time.Time{}, 0, true},
		"before it":                 {g.shop.Public, "order 2", time.Time{}, 1, true},
		"a later order":             {g.shop.Public, "order 11", time.Now().Add(time.Hour), 0, false},
		"a wallet without an entry": {intent.Key{9}, "order 5", time.Time{}, 0, false},
	} {
		found, incomplete := 0, false

		for _, err := range g.client.PaymentsSince(t.Context(), g.file, c.to, c.memo, c.since) {
			if _, incomplete = errors.AsType[*client.IncompleteError](err); err == nil {
				found++
			} else if !incomplete {
				t.Fatal(err)
			}
		}
		if found != c.found || incomplete != c.incomplete {
			t.Errorf("%s: got %d payments, incomplete: %v; want %d, %v", name, found, incomplete, c.found, c.incomplete)
		}
	}
}

func (g *gappedNode) checkRounds(t *testing.T) {
	ctx, be := t.Context(), g.nodes[0].backend

	list, err := be.Rounds(ctx, wire.Page{Limit: 50})
	if err != nil || len(list.Rounds) != 6 || !slices.Equal(list.Missing, g.hole()) {
		t.Errorf("got the rounds %+v, %v; want six, without %v", list, err, g.hole())
	}

	for height := uint64(1); height <= 10; height++ {
		id, err := g.orders[height].ID(g.net)
		g.past.must(err)
		_, receipt := be.Proof(ctx, height, id)
		_, statement := be.Statement(ctx, height, g.shop.Public, wire.Page{Limit: 1})
		missing := height >= 4 && height <= 7
		for _, err := range []error{receipt, statement} {
			if pruned(err) != missing || !missing && err != nil {
				t.Errorf("height %d: got %v, want it pruned: %v", height, err, missing)
			}
		}
	}
}

func (g *gappedNode) checkPages(t *testing.T) {
	wallet := "/api/wallets/" + g.shop.Public.String()

	for _, path := range []string{
		"/wallet/" + g.shop.Public.String(), "/rounds", wallet + "/history?format=csv",
		wallet + "/history?" + url.Values{"format": {"csv"}, "all": {"true"}, "limit": {"1"}}.Encode(),
	} {
		if got := g.page(path); strings.Count(got, "does not keep heights 4 to 7") != 1 {
			t.Errorf("%s: got %s, want it to name heights 4 to 7 once", path, got)
		}
	}
}

func (g *gappedNode) checkResubmission(t *testing.T) {
	other := g.orders[5].Intent
	other.Created, other.Expires = time.Now().Unix()+20, time.Now().Unix()+600
	unpaid := other
	unpaid.Nonce, unpaid.Created, unpaid.Expires = 99, time.Now().Unix()-300, time.Now().Unix()-1

	list := []*intent.Signed{g.orders[5], g.orders[2], g.signAs(g.payer.Key, other), g.signAs(g.payer.Key, unpaid)}
	got, err := g.client.Submit(t.Context(), list)
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"pruned", "settled", "nonce_used", "expired"} {
		if string(got[i].Code)+string(got[i].State) != want {
			t.Errorf("intent %d: got %+v, want %s", i, got[i], want)
		}
	}
	if !strings.Contains(got[0].Detail, "archive") || strings.Contains(got[0].Detail, "next free") {
		t.Errorf("got the advice %q, want it to ask an archive", got[0].Detail)
	}
}

// A shopService records the heights that a webhook delivers while it is up.
type shopService struct {
	*httptest.Server
	up      atomic.Bool
	mu      sync.Mutex
	heights []uint64
}

func newShopService(t *testing.T) *shopService {
	s := &shopService{}
	s.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var m webhook.Message
		if err := json.NewDecoder(r.Body).Decode(&m); err != nil || !s.up.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}

		s.mu.Lock()
		defer s.mu.Unlock()
		s.heights = append(s.heights, m.Data.Height)
	}))
	t.Cleanup(s.Close)
	return s
}

func (s *shopService) has(want ...uint64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Equal(slices.Compact(slices.Sorted(slices.Values(s.heights))), want)
}

func withWebhook(cfg *Config, address string, wallet *testWallet) {
	w := &cfg.Settings.Webhook
	w.URL, w.Wallets, w.Secret = address, []string{wallet.Public.String()}, "whsec_"+strings.Repeat("A", 32)
}

// fromTheStart makes a node's webhook begin with height 1.
func fromTheStart(t *testing.T, cfg *Config) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(cfg.Settings.Home, "webhook"), []byte("0\n"), 0o600); err != nil {
		t.Fatal(err)
	}
}

func (c *cluster) waitForCheck(i int, name string, state wire.HealthState, detail string) {
	c.t.Helper()
	c.wait(fmt.Sprintf("the check %s is %s and says %q", name, state, detail), func() bool {
		h, err := c.nodes[i].backend.Health(c.t.Context())
		return err == nil && slices.ContainsFunc(h.Checks, func(x wire.Check) bool {
			return x.Name == name && x.Status == state && strings.Contains(x.Detail, detail)
		})
	})
}

func TestAWebhookGetsSkippedHeightsFromAnArchive(t *testing.T) {
	shop := newShopService(t)
	g := newGappedNode(t)
	g.halt(0)
	cfg := g.config(0, true)
	withWebhook(&cfg, shop.URL, g.shop)
	fromTheStart(t, &cfg)
	shop.up.Store(true)
	g.past.must(g.startConfig(0, cfg))

	g.wait("the held heights are delivered", func() bool { return shop.has(1, 2, 3, 8, 9, 10) })
	g.waitForCheck(0, "webhook", wire.Degraded, "heights 4 to 7")

	g.halt(0)
	g.past.archive(11, true, g.past.honest)
	cfg.Settings.P2P.Bootstrap = g.addresses()
	g.past.must(g.startConfig(0, cfg))
	g.wait("all heights are delivered", func() bool { return shop.has(1, 2, 3, 4, 5, 6, 7, 8, 9, 10) })
	g.waitForCheck(0, "webhook", wire.Healthy, "at height 10")
}

func TestThePrunerWaitsForAWebhookWithinTheBoundInBytes(t *testing.T) {
	shop := newShopService(t)
	c := newCluster(t, 1)
	payee := c.wallet(1, 0)
	h := c.past(12, c.wallet(0, 1_000_000), payee)
	host := h.archive(0, true, h.honest)
	c.exits()
	cfg := c.config(0, true)
	withWebhook(&cfg, shop.URL, payee)
	fromTheStart(t, &cfg)
	h.must(c.startConfig(0, cfg))
	c.agreed(12)
	h.must(host.Close())

	n := c.nodes[0]
	c.wait("a call fails", func() bool { return strings.Contains(c.detailOf(n.backend, "webhook"), "status 503") })
	n.pruner.SetLimits(retention.Limits{Heights: 8})
	h.must(n.pruner.Apply(t.Context())) // without a bound in bytes it shares nothing with the running pruner
	c.wantKept(n, 1, true)

	n.pruner.SetLimits(retention.Limits{Bytes: 1})
	c.wait("the bound in bytes deletes heights", func() bool { return n.pruner.Report().First == 5 })
	c.waitForCheck(0, "webhook", wire.Degraded, "heights 1 to 4") // Until then a call for height 1 can be under way.
	shop.up.Store(true)
	c.wait("the held heights are delivered", func() bool { return shop.has(5, 6, 7, 8, 9, 10, 11, 12) })
	c.waitForCheck(0, "webhook", wire.Degraded, "heights 1 to 4")
}

func TestAnArchiveThatLacksHeightsSaysSo(t *testing.T) {
	c, h := memberWithHistory(t)
	c.pruneMember()
	c.halt(0)
	cfg := c.config(0, true)
	cfg.Settings.History.Archive, cfg.Settings.History.URL = true, "https://archive.example.org"
	h.must(c.startConfig(0, cfg))
	c.waitForCheck(0, "archive", wire.Degraded, "heights 1 to 4")

	c.observer()
	finder := c.nodes[1].archives
	c.wait("the observer knows the member", func() bool { return len(finder.URLsFor(firstKept)) == 1 })
	if got := finder.URLsFor(firstKept - 1); got != nil || finder.Peers(t.Context())[0].Archive {
		t.Errorf("got the archives %v and the peers %+v, want no archive", got, finder.Peers(t.Context()))
	}
}
