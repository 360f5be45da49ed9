package pages

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/market/listings"
	"github.com/phantom-paradox/paradox/node/market/sales"
	"github.com/phantom-paradox/paradox/wire"
)

func TestAKindHasPricesInEachMint(t *testing.T) {
	usd, gem := intent.Key{1}, intent.Key{2}
	l := &leaf{network: &wire.Network{Mints: []intent.Mint{{Mint: usd, Symbol: "USD"}, {Mint: gem, Symbol: "GEM"}}}}
	report := sales.Report{Latest: []sales.Sale{
		{Mint: gem, Price: 3}, {Mint: usd, Price: 15}, {Mint: usd, Price: 30},
		{Mint: gem, Price: 3}, {Mint: usd, Price: 10},
	}}
	offers := []*listings.Offer{{Signed: &intent.Signed{Intent: intent.Intent{Mint: &gem, Amount: 4}}}}

	const (
		ofUSD = "last 15 USD, lowest , 10 USD to 30 USD: 0.0%/100.0% 50.0%/0.0% 100.0%/75.0%; "
		ofGEM = "last 3 GEM, lowest 4 GEM, 3 GEM to 3 GEM: 0.0%/50.0% 100.0%/50.0%; "
	)

	for only, want := range map[*intent.Key]string{nil: ofUSD + ofGEM + "5 sales", &gem: ofGEM + "2 sales"} {
		l.Search.filter.Mint = only
		figures := l.kindFigures(report, offers)

		var got strings.Builder

		for _, p := range figures.Prices {
			fmt.Fprintf(&got, "last %s, lowest %s, %s to %s:", p.Last, p.Lowest, p.Chart.Low, p.Chart.High)

			for _, at := range p.Chart.Points {
				fmt.Fprintf(&got, " %s/%s", at.X, at.Y)
			}

			got.WriteString("; ")
		}

		if fmt.Fprint(&got, len(figures.Recent), " sales"); got.String() != want {
			t.Errorf("got %q, want %q", got.String(), want)
		}
	}
}

func TestAPageSaysWhatItsFiguresCover(t *testing.T) {
	site, err := New(Config{Files: os.DirFS("..")})
	if err != nil {
		t.Fatal(err)
	}

	for span, want := range map[*sales.Span]string{
		nil:                                   "has not read any recent sales",
		{From: 86400, To: 90000}:              "from 2 Jan 1970, 00:00 UTC to 2 Jan 1970, 01:00 UTC.</p>",
		{From: 60, To: 90000, FirstHeight: 7}: "height 7</a> (1 Jan 1970, 00:01 UTC) to 2 Jan 1970, 01:00 UTC. This node",
	} {
		var got strings.Builder

		err := site.templates.ExecuteTemplate(&got, "recent-sales", &leaf{Shop: shop{Sales: &salesFigures{Span: span}}})
		if err != nil || !strings.Contains(got.String(), want) {
			t.Errorf("got %q and %v, want %q", got.String(), err, want)
		}

		if claims := strings.Contains(got.String(), "Nothing was sold"); claims != (span != nil) {
			t.Errorf("got %q, want a claim that nothing was sold only with a span", got.String())
		}
	}
}
