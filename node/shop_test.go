package node

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/test/cataloguetest"
	"github.com/phantom-paradox/paradox/test/meter"
)

// startShop starts the first node with a catalogue of the same cards for each studio.
func (c *cluster) startShop(cards map[string]cataloguetest.Card, studios ...*testWallet) {
	c.t.Helper()

	cfg := c.config(0, true)

	for _, w := range studios {
		site := c.t.TempDir()
		cataloguetest.Studio{Key: w.Key, Network: c.net, Items: cards}.Write(c.t, site)
		cfg.Settings.Catalogues.Sites = append(cfg.Settings.Catalogues.Sites, site)
	}

	if err := c.startConfig(0, cfg); err != nil {
		c.t.Fatal(err)
	}

	c.seen()
	c.wait("the catalogues", func() bool {
		return strings.Count(c.page("/market"), "<bdi>Studio</bdi>") == len(studios)
	})
}

// askOf returns an ask in the first mint, for a number of hundredths of a token.
func (c *cluster) askOf(item string, cents int) intent.Intent {
	return intent.Intent{Kind: intent.Ask, Item: item, Mint: &c.file.Mints[0].Mint, Amount: uint64(cents) * 10_000}
}

// stockUp issues numbered items under some keys in turn, and offers them at rising prices from 0.1.
func (c *cluster) stockUp(w *testWallet, count int, keys ...string) []intent.ID {
	c.t.Helper()

	names := make([]string, count)
	for n := range names {
		names[n] = fmt.Sprint(keys[n%len(keys)], n)
	}

	asks := make([]*intent.Signed, count)
	for n, item := range c.issue(w, names...) {
		asks[n] = c.sign(w, c.askOf(item, 10+n))
	}

	return c.take(0, asks...)
}

// wantText checks that the text of a page matches one pattern, and not another.
func (c *cluster) wantText(path, want, never string) {
	c.t.Helper()

	got := strings.Join(strings.Fields(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(c.page(path), " ")), " ")
	if !regexp.MustCompile(want).MatchString(got) || regexp.MustCompile(never).MatchString(got) {
		c.t.Errorf("%s: got %q, want %q and no %q", path, got, want, never)
	}
}

func TestTheShopGroupsWhatCanBeBoughtByKind(t *testing.T) {
	c := newCluster(t, 1)
	studio := c.wallet(0, 1_000_000)
	stranger := c.wallet(1, 1_000_000)
	c.startShop(map[string]cataloguetest.Card{
		"arrow-": {Name: "Arrow"}, "ds-": {Name: "Dragon Sword", Terms: "A fee applies."}, "bow": {Name: "Лук"},
	}, studio)

	arrows := c.stockUp(studio, 60, "arrow-")
	c.stockUp(stranger, 3, "ds-", "dragon-sword-", "lamp-")

	sword := c.issue(studio, "ds-0")[0]
	private := c.askOf(sword, 2)
	private.To = &stranger.Public
	c.take(0, c.sign(studio, private), c.sign(studio, c.askOf(sword, 500)), c.sign(stranger, c.askOf(sword, 1)))

	cards := "/catalogue/" + studio.Public.String()
	for _, path := range []string{"/market", cards} {
		c.wantText(path, `Arrow .* 60 offers from 0\.1 .* Dragon Sword .* 1 offer for 5 .* Лук .* No offers`, "lamp")
	}

	c.wantText("/market?name=dragon+sword", "Dragon Sword", "Arrow|not listed")
	c.wantText("/find?q=dragon+sword", "Dragon Sword", "Arrow|not listed")
	c.wantText("/find?q=lamp", "lamp-2 .* not listed here", "Arrow")
	c.wantText(cards+"?name=%D0%BB%D1%83%D0%BA", "Лук", "Arrow")
	c.wantText(cards+"?kind=ds-", `Terms: A fee applies\. Dragon Sword ds-0 from the studio .* 5 .* Buy`,
		"Buy.*Buy|not listed|Terms.*Terms")
	c.wantText("/market?listed=no", "ds-0 issued by .* not listed here", "Dragon Sword|arrow")

	if got, pages := c.browse(cards + "?kind=arrow-"); len(got) != len(arrows) || pages != 2 {
		t.Errorf("got %d arrows on %d pages, want %d on 2", len(got), pages, len(arrows))
	}

	c.settled(c.take(0, c.sign(stranger, intent.Intent{Kind: intent.Buy, Ask: &arrows[0], Mint: private.Mint,
		Amount: 100_000, Fee: intent.Fee(100_000, c.file.FeeBps)})))
	c.wantText("/market", `59 offers from 0\.11 `, "60 offers")

	seller := "/wallet/" + studio.Public.String()
	c.wantText(seller, `61 open offers .*\(arrow-0, .*0\.1 `, `Offer “ Arrow ” \(arrow-[1-9]`)

	if got, _ := c.browse("/offers/" + studio.Public.String()); len(got) != 61 {
		t.Errorf("got %d offers of the seller, want 61", len(got))
	}
}

func TestTheMarketWithoutCataloguesFindsWordsAndHidesPrivateOffers(t *testing.T) {
	c := newCluster(t, 1)
	seller := c.wallet(0, 1_000_000)
	friend := c.wallet(1, 1_000_000)
	c.startShop(nil)

	items := c.issue(seller, "Dragon_Sword", "dragon-egg")
	public := c.askOf(items[0], 500)
	public.Memo = "Official <b>"
	private := c.askOf(items[0], 1)
	private.To = &friend.Public
	c.take(0, c.sign(seller, private), c.sign(seller, public), c.sign(seller, c.askOf(items[1], 1)))

	c.wantText("/market", "The seller writes: Official &lt;b&gt;", "only to|not listed")
	c.wantText("/market?name=dragon+sword", "Dragon_Sword", "egg")
	c.wantText("/find?q=sword+dragon", "Dragon_Sword", "egg")
	c.wantText("/item/"+items[0], "Official .* only to", "egg")
	c.wantText("/api/asks?goods=items&order=price", friend.Public.String(), "unbuyable")
	c.wantText("/api/asks?name=dragon+sword", `"asks": ?\[\]`, "Dragon")
}

// A benchShop is a node on which 20 studios offer items of three kinds each.
type benchShop struct {
	*cluster

	seller *testWallet
	spare  []string // spare has items of the seller that are not on offer yet.
	times  []time.Duration
}

func newBenchShop(b *testing.B, offers, turns int, isListed bool) *benchShop {
	b.Helper()

	s := &benchShop{cluster: newCluster(b, 1)}
	card := cataloguetest.Card{Name: "Item", Picture: cataloguetest.Picture(1)}

	studios := make([]*testWallet, 21)
	for n := range studios {
		studios[n] = s.wallet(n, 1_000_000)
	}

	if isListed {
		s.startShop(map[string]cataloguetest.Card{"arrow-": card, "bow-": card, "sword-": card}, studios...)
	} else {
		s.startShop(nil)
	}

	for _, w := range studios[1:] {
		s.stockUp(w, offers/len(studios[1:]), "arrow-", "bow-", "sword-")
	}

	names := make([]string, turns)
	for n := range names {
		names[n] = fmt.Sprint("arrow-", n)
	}

	s.seller = studios[0]
	s.spare = s.issue(s.seller, names...)

	return s
}

// visit adds an offer, so that no answer can be reused, and times the market's first page.
func (s *benchShop) visit(turn int, used func() time.Duration) {
	s.take(0, s.sign(s.seller, s.askOf(s.spare[turn], 1)))

	began := used()

	s.page("/market")
	s.times = append(s.times, used()-began)
}

func (s *benchShop) medianMilliseconds() float64 {
	slices.Sort(s.times)

	return s.times[len(s.times)/2].Seconds() * 1000
}

// BenchmarkMarketPage compares the first page among 20,000 offers with that among 200, with catalogues and without.
// The times are those of the processor, for nodes and client together. Run it with -benchtime 1x.
func BenchmarkMarketPage(b *testing.B) {
	const turns = 41

	for _, form := range []string{"grid", "list"} {
		b.Run(form, func(b *testing.B) {
			small := newBenchShop(b, 200, turns, form == "grid")
			large := newBenchShop(b, 20_000, turns, form == "grid")
			m := meter.Start(b)
			used := func() time.Duration { return m.Used(b) }

			for turn := range turns {
				small.visit(turn, used)
				large.visit(turn, used)
			}

			b.ReportMetric(large.medianMilliseconds(), form+"-ms")
			b.ReportMetric(large.medianMilliseconds()/small.medianMilliseconds(), form+"-ratio")
		})
	}
}
