package sales

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"log/slog"
	"math"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/test/cataloguetest"
	"github.com/phantom-paradox/paradox/wire"
)

// A world is a node's settled history and its clock, with their index.
type world struct {
	*Index

	set    *catalogue.Set
	issuer intent.Key

	now       int64
	heights   []Height // heights begins with height 1.
	isMissing map[uint64]bool
	isBehind  bool

	// sold has all sales of the studio's items, in their order.
	sold  []Sale
	reads int
}

func setOf(t testing.TB, keys ...string) *catalogue.Set {
	t.Helper()

	studio := cataloguetest.Studio{
		Key: ed25519.NewKeyFromSeed(make([]byte, 32)), Network: &intent.Network{Name: "test"},
		Items: map[string]cataloguetest.Card{},
	}
	for _, key := range keys {
		studio.Items[key] = cataloguetest.Card{Name: key}
	}

	return catalogue.NewSet([]*catalogue.Studio{studio.Open(t)}, nil)
}

func newWorld(set *catalogue.Set) *world {
	w := &world{set: set, issuer: intent.Key(set.Studios()[0].Signed.Issuer), now: 2e9, isMissing: map[uint64]bool{}}
	w.restart()

	return w
}

func (w *world) restart() {
	w.Index = New(Config{
		Catalogues: func() *catalogue.Set { return w.set },
		Settled:    func() (uint64, bool) { return uint64(len(w.heights)), !w.isBehind },
		Clock:      func() time.Time { return time.Unix(w.now, 0) },
		Logger:     slog.New(slog.DiscardHandler),
		Read: func(_ context.Context, height uint64) (Height, error) {
			w.reads++

			if w.isMissing[height] {
				return Height{}, wire.ErrNotFound
			}

			return w.heights[height-1], nil
		},
	})
}

// settle adds a height with some sales, of which it completes the time, the id and the item's issuer. It also has a
// sale of a stranger's item of the same name.
func (w *world) settle(list ...Sale) {
	h := Height{Time: w.now}

	for _, s := range list {
		stranger := intent.Key{8}
		copied := Sale{Item: stranger.String() + "/" + s.Item, Mint: s.Mint, Price: 1}
		h.Intents = append(h.Intents, intentsOf(copied, stranger, 2*len(w.sold))...)

		s.Item, s.Time = w.issuer.String()+"/"+s.Item, w.now
		h.Intents = append(h.Intents, intentsOf(s, w.issuer, 2*len(w.sold)+1)...)
		s.ID, s.height, s.place = h.Intents[len(h.Intents)-1].ID, uint64(len(w.heights)+1), len(h.Intents)-1
		w.sold = append(w.sold, s)
	}

	h.Size = len(h.Intents)
	w.heights = append(w.heights, h)
}

func intentsOf(s Sale, issuer intent.Key, serial int) []ledger.BatchIntent {
	askID := intent.ID{1, byte(serial), byte(serial >> 8), byte(serial >> 16)}
	buyID := askID
	buyID[0] = 2

	ask := intent.Intent{Kind: intent.Ask, From: issuer, Item: s.Item, Mint: &s.Mint, Amount: s.Price}
	if s.IsResale {
		ask.From = intent.Key{9}
		ask.Shares = []intent.Share{{To: intent.Key{7}, Amount: 1}, {To: issuer, Amount: s.Royalty}}
	}

	buy := intent.Intent{Kind: intent.Buy, Ask: &askID, Mint: &s.Mint, Amount: s.Price}

	return []ledger.BatchIntent{
		{ID: askID, Signed: &intent.Signed{Intent: ask}}, {ID: buyID, Signed: &intent.Signed{Intent: buy}},
	}
}

// catchUp makes steps until one reads nothing.
func (w *world) catchUp() {
	for before := -1; before != w.reads; {
		before = w.reads
		w.step(context.Background())
	}
}

// within returns the sales of a span, newest first. It fails if the index has not been able to read all of the span.
func (w *world) within(t rapid.TB, span *Span) []Sale {
	t.Helper()

	holds := func(height uint64, at int64) bool {
		return span != nil && height >= span.FirstHeight && at >= span.From && at <= span.To
	}

	for height := range w.isMissing {
		if holds(height, w.heights[height-1].Time) {
			t.Fatalf("got the span %+v, want one without the missing height %d", span, height)
		}
	}

	list := slices.DeleteFunc(slices.Clone(w.sold), func(s Sale) bool { return !holds(s.height, s.Time) })
	slices.Reverse(list)

	return list
}

// latestOf returns the first sales of a list in each mint.
func latestOf(list []Sale) (out []Sale) {
	counts := map[intent.Key]int{}

	for _, s := range list {
		if counts[s.Mint]++; counts[s.Mint] <= keptSales {
			out = append(out, s)
		}
	}

	return out
}

// check compares the reports with the sales that lie in the span which they state.
func (w *world) check(t rapid.TB) {
	t.Helper()

	got := w.Studio(w.issuer)
	all := w.within(t, got.Span)

	if want := latestOf(all); !slices.Equal(got.Latest, want) {
		t.Fatalf("the studio's sales in %+v: got %+v, want %+v", got.Span, got.Latest, want)
	}

	want := map[intent.Key][5]uint64{}

	for _, s := range all {
		sums := want[s.Mint]
		if s.IsResale {
			sums[2], sums[3], sums[4] = sums[2]+1, sums[3]+s.Price, sums[4]+s.Royalty
		} else {
			sums[0], sums[1] = sums[0]+1, sums[1]+s.Price
		}

		want[s.Mint] = sums
	}

	sums := map[intent.Key][5]uint64{}
	for mint, x := range got.Totals {
		sums[mint] = [5]uint64{
			x.FirstSales, x.FirstVolume.Uint64(), x.Resales, x.ResaleVolume.Uint64(), x.Royalties.Uint64(),
		}
	}

	if fmt.Sprint(sums) != fmt.Sprint(want) {
		t.Fatalf("the totals in %+v: got %v, want %v", got.Span, sums, want)
	}

	for _, kind := range w.set.Studios()[0].Kinds() {
		want := latestOf(slices.DeleteFunc(slices.Clone(all), func(s Sale) bool {
			match, _ := w.set.Find(s.Item)

			return match.Key != kind.Key
		}))
		if got := w.Kind(w.issuer, kind.Key).Latest; !slices.Equal(got, want) {
			t.Fatalf("the sales of %s: got %+v, want %+v", kind.Key, got, want)
		}
	}
}

func drawSale(t *rapid.T) Sale {
	s := Sale{
		Item:  rapid.SampledFrom([]string{"axe-1", "axe-gold-1", "bow-1"}).Draw(t, "item"),
		Mint:  intent.Key{rapid.ByteRange(1, 2).Draw(t, "mint")},
		Price: rapid.Uint64Range(10, 1000).Draw(t, "price"), IsResale: rapid.Bool().Draw(t, "is resale"),
	}
	if s.IsResale {
		s.Royalty = s.Price / 20
	}

	return s
}

func TestFiguresAreThoseOfTheSpanThatTheyState(t *testing.T) {
	sets := []*catalogue.Set{setOf(t, "axe-"), setOf(t, "axe-", "axe-gold-", "bow-")}
	pauses := rapid.SampledFrom([]int64{0, 1, 3600, secondsPerDay, 11 * secondsPerDay})

	rapid.Check(t, func(t *rapid.T) {
		w := newWorld(sets[0])
		settle := func(t *rapid.T) { w.settle(rapid.SliceOfN(rapid.Custom(drawSale), 0, 30).Draw(t, "sales")...) }

		t.Repeat(map[string]func(*rapid.T){
			"settle":  settle,
			"wait":    func(t *rapid.T) { w.now += pauses.Draw(t, "pause") },
			"restart": func(*rapid.T) { w.restart() },
			"publish": func(t *rapid.T) { w.set = rapid.SampledFrom(sets).Draw(t, "set") },
			"skip": func(t *rapid.T) {
				settle(t)
				w.isMissing[uint64(len(w.heights))] = true
			},
			"look": func(t *rapid.T) {
				w.step(t.Context())
				w.check(t)

				want := Span{From: firstDay(time.Unix(w.now, 0)), To: w.now}
				if got := w.span(); len(w.isMissing) == 0 && (got == nil || *got != want) {
					t.Fatalf("got the span %+v of a whole history, want %+v", got, want)
				}
			},
		})
	})
}

func TestTheSpanEndsAtTheLastHeightOfANodeThatIsBehind(t *testing.T) {
	w := newWorld(setOf(t, "axe-"))
	w.isBehind = true
	w.catchUp()

	if got := w.span(); got != nil {
		t.Errorf("before the first height: got the span %+v, want none", got)
	}

	w.settle(Sale{Item: "axe-1", Price: 1})
	w.now += 3600
	w.catchUp()

	if got := w.span(); got == nil || got.To != w.now-3600 {
		t.Errorf("got the span %+v, want one that ends at %d", got, w.now-3600)
	}
}

func TestAHeightThatComesBackIsRead(t *testing.T) {
	w := newWorld(setOf(t, "axe-"))
	w.settle(Sale{Item: "axe-1", Price: math.MaxInt64}, Sale{Item: "axe-2", Price: math.MaxInt64})
	w.settle(Sale{Item: "axe-3", Price: math.MaxInt64})
	w.isMissing[1] = true
	w.catchUp()

	if got := w.span(); got == nil || got.FirstHeight != 2 {
		t.Errorf("got the span %+v, want one from height 2", got)
	}

	clear(w.isMissing)

	w.now += int64(retryPause.Seconds())
	w.catchUp()

	const want = "27670116110564327421"
	if got := w.Studio(w.issuer).Totals[intent.Key{}].FirstVolume.String(); got != want {
		t.Errorf("got a volume of %s, want %s", got, want)
	}
}

func TestAStartReadsABoundedPartOfALongHistory(t *testing.T) {
	w := newWorld(setOf(t, "axe-"))
	w.heights = slices.Repeat([]Height{{Time: w.now}}, 2*pastWork/heightWork)

	w.step(t.Context())

	if want := stepWork / heightWork; w.reads != want {
		t.Errorf("got %d reads in one step, want %d", w.reads, want)
	}

	w.catchUp()

	const want = pastWork / heightWork
	if got := w.span(); w.reads != want || got.FirstHeight != want+1 {
		t.Errorf("got %d reads and the span %+v, want %d and a span from height %d", w.reads, got, want, want+1)
	}
}

// busyWorld returns a world in which a studio has sold some thousand items in the last days.
func busyWorld(t testing.TB, thousands int) *world {
	t.Helper()

	w := newWorld(setOf(t, "axe-"))

	for range 50 * thousands {
		w.now += int64((Days - 2) * secondsPerDay / (50 * thousands))
		w.settle(slices.Repeat([]Sale{{Item: "axe-1", Price: 100, Royalty: 5, IsResale: true}}, 20)...)
		w.step(t.Context())

		w.heights[len(w.heights)-1].Intents = nil
	}

	return w
}

func (w *world) visit() {
	w.Kind(w.issuer, "axe-")
	w.Studio(w.issuer)
}

func TestAPageCostsTheSameAfterManySales(t *testing.T) {
	few, many := busyWorld(t, 1), busyWorld(t, 10)

	if got, want := testing.AllocsPerRun(5, many.visit), testing.AllocsPerRun(5, few.visit); got > want {
		t.Errorf("got %v allocations after 10,000 sales, want at most the %v after 1,000", got, want)
	}

	if many.reads != len(many.heights) {
		t.Errorf("got %d reads, want one for each of %d heights, and none for a page", many.reads, len(many.heights))
	}

	many.check(t)
}

// BenchmarkReports measures the figures of a kind's page and of a studio's together.
func BenchmarkReports(b *testing.B) {
	for _, thousands := range []int{1, 200} {
		b.Run(fmt.Sprint(thousands, "000 sales"), func(b *testing.B) {
			w := busyWorld(b, thousands)

			for b.Loop() {
				w.visit()
			}
		})
	}
}
