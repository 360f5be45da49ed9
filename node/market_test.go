package node

import (
	"fmt"
	"html"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// page returns a page of the first node.
func (c *cluster) page(path string) string {
	c.t.Helper()

	resp := c.request(0, http.MethodGet, path, nil)

	text, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != http.StatusOK {
		c.t.Fatalf("%s: got %d, %v and %s, want a page", path, resp.StatusCode, err, text)
	}

	return string(text)
}

// browse follows the market's pages to the last. It returns the names of the goods, and the number of pages.
func (c *cluster) browse(path string) (names []string, pages int) {
	c.t.Helper()

	for {
		text := c.page(path)
		pages++

		for _, found := range regexp.MustCompile(`aria-label="Buy (\S+)`).FindAllStringSubmatch(text, -1) {
			names = append(names, found[1])
		}

		next := regexp.MustCompile(`href="([^"]+)" rel="next"`).FindStringSubmatch(text)
		if next == nil {
			return names, pages
		}

		path = html.UnescapeString(next[1])
	}
}

// issue settles new items of a wallet.
func (c *cluster) issue(w *testWallet, names ...string) (items []string) {
	c.t.Helper()

	var list []*intent.Signed

	for _, name := range names {
		item := w.Public.String() + "/" + name
		items = append(items, item)
		list = append(list, c.sign(w, intent.Intent{Kind: intent.Issue, To: &w.Public, Item: item}))
	}

	c.settled(c.take(0, list...))
	c.seen()

	return items
}

func TestTheMarketSearchesAndPagesTenThousandAsks(t *testing.T) {
	const (
		sellers = 10
		each    = 1000
	)

	c := newCluster(t, 1)
	c.start(0)

	var last *testWallet

	byPrice := make([]string, sellers*each)

	for s := range sellers {
		last = c.wallet(s, 1_000_000)
		c.seen()

		names := make([]string, each)
		for k := range names {
			names[k] = fmt.Sprintf("Sword-%d", k*sellers+s)
			byPrice[k*sellers+s] = names[k]
		}

		var asks []*intent.Signed

		for k, item := range c.issue(last, names...) {
			ask := intent.Intent{Kind: intent.Ask, Item: item, Mint: &c.file.Mints[0].Mint, Amount: uint64(5000 + k*sellers + s)}
			asks = append(asks, c.sign(last, ask))
		}

		c.take(0, asks...)
	}

	if got, pages := c.browse("/market"); !slices.Equal(got, byPrice) || pages != 200 {
		t.Errorf("got %d asks on %d pages, want %d by price on 200", len(got), pages, len(byPrice))
	}

	for query, want := range map[string][]string{
		"name=sWORD-9999":               {"Sword-9999"},
		"name=Sword-0&order=price_desc": {"Sword-0"},
		"name=axe":                      nil,
		"goods=tokens":                  nil,
		"name=-999&order=price_desc&issuer=" + last.Public.String(): {"Sword-9999", "Sword-999"},
	} {
		if got, pages := c.browse("/market?" + query); !slices.Equal(got, want) || pages != 1 {
			t.Errorf("%s: got %v on %d pages, want %v on one", query, got, pages, want)
		}
	}

	if got, pages := c.browse("/market?issuer=" + last.Public.String()); len(got) != each {
		t.Errorf("got %d asks of one issuer on %d pages, want %d", len(got), pages, each)
	}
}

func TestAConfirmedPurchaseIsTheBuyers(t *testing.T) {
	c := newClusterWith(t, 1, func(f *network.File) {
		f.WithdrawDelay = 36_000
		f.DropTime = 36_000
		f.Params.SetWindow(5*time.Minute, 1)
		f.Params.Tick = 1000 // an issue closes its height after this time
	})
	c.start(0)

	seller := c.wallet(0, 1_000_000)
	buyer := c.wallet(1, 1_000_000)
	c.seen()

	items := c.issue(seller, "axe", "sword")
	mint := &c.file.Mints[0].Mint
	ask := c.take(0, c.sign(seller, intent.Intent{Kind: intent.Ask, Item: items[1], Mint: mint, Amount: 5000}))[0]
	c.submitConfirmed(0, c.sign(buyer, intent.Intent{Kind: intent.Buy, Ask: &ask, Mint: mint, Amount: 5000,
		Fee: intent.Fee(5000, c.file.FeeBps)}))

	node := c.dial(0)

	for wallet, want := range map[intent.Key]struct {
		settled, confirmed []string
		note               string
	}{
		seller.Public: {settled: items, confirmed: items[:1], note: "its sale is confirmed"},
		buyer.Public:  {confirmed: items[1:], note: "its purchase is confirmed"},
	} {
		if got, err := node.Items(t.Context(), wallet); err != nil || !slices.Equal(got, want.settled) {
			t.Errorf("got the settled items %v, %v, want %v", got, err, want.settled)
		}

		if got, err := node.ConfirmedItems(t.Context(), wallet); err != nil || !slices.Equal(got, want.confirmed) {
			t.Errorf("got the confirmed items %v, %v, want %v", got, err, want.confirmed)
		}

		if got := c.page("/wallet/" + wallet.String()); strings.Count(got, want.note) != 1 {
			t.Errorf("got the page %s, want %q once", got, want.note)
		}
	}

	got, err := node.Item(t.Context(), items[1], "")
	if err != nil || got.Owner != seller.Public || got.ConfirmedOwner == nil || *got.ConfirmedOwner != buyer.Public {
		t.Errorf("got %+v, %v, want the seller as settled owner and the buyer as confirmed one", got, err)
	}
}
