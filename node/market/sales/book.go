package sales

import (
	"cmp"
	"maps"
	"math/big"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/node/batch"
)

const (
	// keptSales is how many sales are kept of each kind and each studio, in each mint. A small chart shows no more.
	keptSales     = 20
	secondsPerDay = 24 * 60 * 60
)

// A Sale is a settled purchase of an item, at a fixed price or by a bid.
type Sale struct {
	// ID is that of the buy.
	ID   intent.ID
	Item string
	// Time is that of its height, in unix seconds.
	Time int64
	Mint intent.Key
	// Price and Royalty are in base units. The royalty is a part of the price.
	Price, Royalty uint64
	// IsResale is set unless the item's issuer has sold it.
	IsResale bool

	height uint64
	place  int // place is the index of the buy in its batch.
}

func newestFirst(a, b Sale) int {
	return cmp.Or(cmp.Compare(b.height, a.height), cmp.Compare(b.place, a.place))
}

// Totals are the sums of a studio's sales in one mint. Amounts are in base units.
type Totals struct {
	FirstSales, Resales       uint64
	FirstVolume, ResaleVolume big.Int
	Royalties                 big.Int
}

func (t *Totals) addSale(s Sale) {
	count, volume := &t.FirstSales, &t.FirstVolume
	if s.IsResale {
		count, volume = &t.Resales, &t.ResaleVolume
	}

	*count++

	volume.Add(volume, new(big.Int).SetUint64(s.Price))
	t.Royalties.Add(&t.Royalties, new(big.Int).SetUint64(s.Royalty))
}

func (t *Totals) add(more *Totals) {
	t.FirstSales += more.FirstSales
	t.Resales += more.Resales
	t.FirstVolume.Add(&t.FirstVolume, &more.FirstVolume)
	t.ResaleVolume.Add(&t.ResaleVolume, &more.ResaleVolume)
	t.Royalties.Add(&t.Royalties, &more.Royalties)
}

// A subject is a kind of a studio's items, or all of them if its kind is empty.
type subject struct {
	issuer intent.Key
	kind   string
}

// A dailyKey names the totals of a studio in one mint on one day, which is counted from 1970.
type dailyKey struct {
	mint intent.Key
	day  int64
}

// A book has the sales of the heights from first to last. It has read none while first is above last.
type book struct {
	set *catalogue.Set

	first, last uint64
	// since is the time of the first height. No height after the last had settled by until. Both are 0 while unknown.
	since, until int64

	// latest has at most keptSales sales for each subject and mint, newest first.
	latest map[subject]map[intent.Key][]Sale
	// daily has the totals of each issuer, for little more than Days days.
	daily map[intent.Key]map[dailyKey]*Totals
}

func newBook(set *catalogue.Set, settled uint64) *book {
	return &book{
		set: set, first: settled + 1, last: settled,
		latest: map[subject]map[intent.Key][]Sale{}, daily: map[intent.Key]map[dailyKey]*Totals{},
	}
}

// covers reports whether the book lacks no height between a time and its last height.
func (b *book) covers(from int64) bool { return b.first == 1 || (b.first <= b.last && b.since < from) }

// addNewer adds the height after the last.
func (b *book) addNewer(h Height) {
	b.last++
	b.since = cmp.Or(b.since, h.Time)
	b.addHeight(b.last, h)
}

// addEarlier adds the height before the first.
func (b *book) addEarlier(h Height) {
	b.first--
	b.since = h.Time
	b.addHeight(b.first, h)
}

func (b *book) addHeight(height uint64, h Height) {
	b.until = max(b.until, h.Time)
	asks := batch.Asks(h.Intents)

	for place, taken := range h.Intents {
		buy := taken.Signed
		if buy.Kind != intent.Buy || asks[*buy.Ask] == nil {
			continue
		}

		ask := asks[*buy.Ask]

		issuer, _, isItem := intent.ItemIssuer(ask.Item)
		if isItem && b.set.Studio(issuer) != nil {
			b.addSale(issuer, Sale{
				ID: taken.ID, Item: ask.Item, Time: h.Time, Mint: *buy.Mint, Price: buy.Amount,
				Royalty: ask.ShareOf(issuer), IsResale: ask.From != issuer, height: height, place: place,
			})
		}
	}
}

func (b *book) addSale(issuer intent.Key, s Sale) {
	b.totalsOf(issuer, dailyKey{mint: s.Mint, day: s.Time / secondsPerDay}).addSale(s)
	b.keep(subject{issuer: issuer}, s)

	if kind, ok := b.set.Find(s.Item); ok {
		b.keep(subject{issuer: issuer, kind: kind.Key}, s)
	}
}

// totalsOf returns an issuer's totals of a day. When it adds them, it deletes those that no later page needs.
func (b *book) totalsOf(issuer intent.Key, key dailyKey) *Totals {
	if b.daily[issuer] == nil {
		b.daily[issuer] = map[dailyKey]*Totals{}
	}

	days := b.daily[issuer]
	if days[key] == nil {
		maps.DeleteFunc(days, func(old dailyKey, _ *Totals) bool { return old.day < key.day-Days })
		days[key] = new(Totals)
	}

	return days[key]
}

// keep adds a sale to those of a subject, if it is among the latest.
func (b *book) keep(of subject, s Sale) {
	if b.latest[of] == nil {
		b.latest[of] = map[intent.Key][]Sale{}
	}

	list := b.latest[of][s.Mint]
	if at, _ := slices.BinarySearchFunc(list, s, newestFirst); at < keptSales {
		b.latest[of][s.Mint] = slices.Insert(list[:min(len(list), keptSales-1)], at, s)
	}
}
