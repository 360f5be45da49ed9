package pages

import (
	"fmt"
	"math/big"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/market/listings"
	"github.com/phantom-paradox/paradox/node/market/sales"
)

// What things sell for, on the pages of a kind and of a studio.

// pageSales is how many sales a page lists.
const pageSales = 10

// salesFigures are the settled sales of a kind or a studio.
type salesFigures struct {
	// Span is nil if the node has read no recent height.
	Span *sales.Span
	// Recent has the latest sales, newest first.
	Recent []sales.Sale
	// Prices belongs to a kind and Takings to a studio. Each has an element for each mint with a sale.
	Prices  []prices
	Takings []takings
}

// prices are those of a kind in one mint. Lowest is empty if nobody offers the kind, and Chart is nil for one sale.
type prices struct {
	Symbol       string
	Last, Lowest string
	LastTime     int64
	Chart        *chart
}

// takings are the totals of a studio in one mint, with amounts as text.
type takings struct {
	Symbol                            string
	Sales, FirstSales, Resales        uint64
	Volume, FirstVolume, ResaleVolume string
	Royalties                         string
}

// figuresOf returns what the pages of kinds and studios have in common. It keeps to one mint, unless that is nil.
func figuresOf(r sales.Report, only *intent.Key) *salesFigures {
	recent := r.Latest
	if only != nil {
		recent = salesIn(recent, *only)
	}

	return &salesFigures{Span: r.Span, Recent: recent[:min(len(recent), pageSales)]}
}

func salesIn(list []sales.Sale, mint intent.Key) []sales.Sale {
	return slices.DeleteFunc(slices.Clone(list), func(s sales.Sale) bool { return s.Mint != mint })
}

// kindFigures returns the figures of a kind, in the mint that the page's search selects or in all.
func (l *leaf) kindFigures(r sales.Report, cheapest []*listings.Offer) *salesFigures {
	only := l.Search.filter.Mint
	out := figuresOf(r, only)

	for _, m := range l.network.Mints {
		list := salesIn(r.Latest, m.Mint)
		if len(list) == 0 || (only != nil && *only != m.Mint) {
			continue
		}

		p := prices{Symbol: m.Symbol, Last: l.Money(m.Mint, list[0].Price), LastTime: list[0].Time}
		p.Chart = l.chartOf(list)

		if at := slices.IndexFunc(cheapest, func(o *listings.Offer) bool { return *o.Mint == m.Mint }); at >= 0 {
			p.Lowest = l.priceOf(cheapest[at].Signed)
		}

		out.Prices = append(out.Prices, p)
	}

	return out
}

// studioFigures returns the figures of a studio. The page's search selects its cards, and leaves these as they are.
func (l *leaf) studioFigures(r sales.Report) *salesFigures {
	out := figuresOf(r, nil)

	for _, m := range l.network.Mints {
		if t := r.Totals[m.Mint]; t != nil {
			out.Takings = append(out.Takings, takings{
				Symbol: m.Symbol, Sales: t.FirstSales + t.Resales, FirstSales: t.FirstSales, Resales: t.Resales,
				Volume:      l.Money(m.Mint, new(big.Int).Add(&t.FirstVolume, &t.ResaleVolume)),
				FirstVolume: l.Money(m.Mint, &t.FirstVolume), ResaleVolume: l.Money(m.Mint, &t.ResaleVolume),
				Royalties: l.Money(m.Mint, &t.Royalties),
			})
		}
	}

	return out
}

// Money returns base units as an amount with the symbol of its mint.
func (l *leaf) Money(mint intent.Key, amount any) string {
	return l.Amount(mint, amount) + " " + l.Symbol(&mint)
}

// A chart shows the prices of some sales at equal distances, the oldest first.
type chart struct {
	// High and Low label the top and the bottom. They are equal if all prices are.
	High, Low string
	Points    []point
	// From and To are the times of the first and the last sale.
	From, To int64
}

// A point is a sale in a chart. Its coordinates, and those of the point before it, are percentages.
type point struct {
	sales.Sale

	X, Y, FromX, FromY string
}

// chartOf returns the chart of some sales in one mint, which come newest first. It is nil for fewer than two.
func (l *leaf) chartOf(list []sales.Sale) *chart {
	if len(list) < 2 {
		return nil
	}

	low, high := list[0].Price, list[0].Price
	for _, s := range list {
		low, high = min(low, s.Price), max(high, s.Price)
	}

	last := len(list) - 1
	mint := list[0].Mint
	c := &chart{High: l.Money(mint, high), Low: l.Money(mint, low), From: list[last].Time, To: list[0].Time}

	for k, s := range slices.Backward(list) {
		depth := 0.5
		if high > low {
			depth = float64(high-s.Price) / float64(high-low)
		}

		p := point{Sale: s, X: percentage(float64(last-k) / float64(last)), Y: percentage(depth)}
		if k < last {
			before := c.Points[len(c.Points)-1]
			p.FromX, p.FromY = before.X, before.Y
		}

		c.Points = append(c.Points, p)
	}

	return c
}

func percentage(fraction float64) string { return fmt.Sprintf("%.1f%%", 100*fraction) }
