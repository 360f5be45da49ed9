package picture

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/phantom-paradox/paradox/netting"
)

// texts checks that a picture is well-formed XML and returns what it says.
func texts(t *testing.T, svg []byte) string {
	t.Helper()
	var said strings.Builder
	dec := xml.NewDecoder(strings.NewReader(string(svg)))
	for {
		token, err := dec.Token()
		if errors.Is(err, io.EOF) {
			return said.String()
		}

		if err != nil {
			t.Fatalf("%v in %s", err, svg)
		}
		if c, ok := token.(xml.CharData); ok {
			said.Write(c)
			said.WriteByte('|')
		}
	}
}

func TestPictureOfALoopSaysThatNothingIsLeft(t *testing.T) {
	f := netting.NewFlows("USDC", true)
	f.Add("Alice", "Bob", 100)
	f.Add("Bob", "Carol", 100)
	f.Add("Carol", "Alice", 100)
	said := texts(t, SVG(f, Labels{Title: "Round <7> & more"}))
	for _, want := range []string{"Round <7> & more", "100 %", "300 USDC", "0 USDC", "Nothing", "Alice", "Alice to Bob", "3 payments between 3 wallets"} {
		if !strings.Contains(said, want) {
			t.Errorf("the picture does not say %q: %s", want, said)
		}
	}
}

func TestFeesAreNotPayments(t *testing.T) {
	f := netting.NewFlows("USDC", true)
	for _, pair := range [][2]string{{"Alice", "Bob"}, {"Bob", "Alice"}} {
		f.Add(pair[0], pair[1], 100)
		f.AddFee(pair[0], "Fred", 1)
	}

	for _, want := range []string{"2 payments between 2 wallets, plus 2 USDC in fees", "Alice to fee account"} {
		if got := string(SVG(f, Labels{})); !strings.Contains(got, want) {
			t.Errorf("got %s, want %q in it", got, want)
		}
	}

	f.Add("Alice", "Fred", 5)

	if f.Payments != 3 || f.Wallets() != 3 {
		t.Errorf("after a payment to the fee account: got %d payments and %d wallets, want 3 and 3", f.Payments, f.Wallets())
	}
}

func TestPictureFitsAnyNumberOfWallets(t *testing.T) {
	for _, n := range []int{0, 1, 2, 3, 11, 12, 13, 14, 300, 3000} {
		f := netting.NewFlows("", true)
		rng := rand.New(rand.NewPCG(1, uint64(n)))
		for i := range 4 * n {
			f.Add(fmt.Sprintf("wallet %d", i%n), fmt.Sprintf("\x00wallet & %d", rng.IntN(n)), rng.Uint64N(math.MaxUint64))
		}
		svg := SVG(f, Labels{})
		said := texts(t, svg)
		if strings.Contains(string(svg), "NaN") || strings.Contains(string(svg), "Inf") {
			t.Errorf("%d wallets: a number is not one", n)
		}

		if len(svg) > 100_000 {
			t.Errorf("%d wallets: got %d bytes, want at most 100000", n, len(svg))
		}
		if got, want := strings.Contains(said, "others"), f.Wallets() > MaxNamed; got != want {
			t.Errorf("%d wallets: got a part of the others: %v, want %v, in %s", n, got, want, said)
		}
		d := &drawing{layout: wide(), flows: f, labels: Labels{Name: shorten}}
		d.choose()
		d.measure()
		if h := d.heightAt(d.scale, outOf); h > d.columnHeight+1 {
			t.Errorf("%d wallets: got a column of height %g, want at most %g", n, h, d.columnHeight+1)
		}
	}
}

func TestNumbers(t *testing.T) {
	for _, c := range []struct {
		v              netting.Int128
		decimals       int
		group, compact string
	}{
		{netting.FromUint64(0), 0, "0", "0"},
		{netting.FromUint64(1_500_000), 6, "1.5", "1.5"},
		{netting.FromUint64(5), 6, "0.000005", "<0.01"},
		{netting.FromUint64(99_999), 0, "99,999", "99,999"},
		{netting.FromUint64(1_234_567), 0, "1,234,567", "1.23 m"},
		{netting.FromUint64(999_999), 0, "999,999", "1.00 m"},
		{netting.FromUint64(math.MaxUint64), 0, "1.844×10¹⁹", "1.84×10¹⁹"},
		{netting.FromUint64(math.MaxUint64), 9, "18,446,744,073.709551615", "18.4 bn"},
	} {
		if g, k := Group(c.v, c.decimals), Compact(c.v, c.decimals); g != c.group || k != c.compact {
			t.Errorf("%s with %d decimals: %q and %q, want %q and %q", c.v, c.decimals, g, k, c.group, c.compact)
		}
	}
}

// A page's drawing links its wallets, has no style sheet of its own, and a phone's is taller than wide.
func TestEmbeddedAndNarrow(t *testing.T) {
	f := netting.NewFlows("USDC", true)
	f.Add("Alice", "Bob", 100)
	f.Add("Bob", "Alice", 40)
	svg := string(SVG(f, Labels{Narrow: true, Embedded: true, Link: func(wallet string) string { return "/wallet/" + wallet + `"><script>` }}))
	texts(t, []byte(svg))
	for _, want := range []string{`<a href="/wallet/Alice&quot;&gt;&lt;script&gt;">`, `viewBox="0 0 600 `, `role="group"`} {
		if !strings.Contains(svg, want) {
			t.Errorf("got %s, want %s in it", svg, want)
		}
	}

	if strings.Contains(svg, "<style") {
		t.Errorf("got %s, want no style sheet, which the policy of the page forbids", svg)
	}
	if own := string(SVG(f, Labels{})); !strings.Contains(own, "prefers-color-scheme:dark") {
		t.Errorf("got %s, want a style sheet for dark mode", own)
	}
}

// A phone's drawing has room for the labels on both sides, also in a wide font such as DejaVu Sans.
func TestNarrowLabelsFit(t *testing.T) {
	f := netting.NewFlows("USDC", true)
	f.Add("CGwx1kh64VAZFQFwQ6yjVy8iUEnTc41SESdRrix1QqMQ", "GMoJWxnLG5M3WkoUxTVGvkPxjR3CrfkTqvC2bGzkWWGM", 4_450_000_000)
	svg := string(SVG(f, Labels{Narrow: true}))

	labels := regexp.MustCompile(`<text x="([\d.]+)" [^>]*text-anchor="(start|end)"><tspan font-weight="600">([^<]+)</tspan><tspan [^>]*>([^<]+)<`).FindAllStringSubmatch(svg, -1)
	if len(labels) != 4 {
		t.Fatalf("got %d labels, want 4: %s", len(labels), svg)
	}
	for _, l := range labels {
		room, err := strconv.ParseFloat(l[1], 64)
		if err != nil {
			t.Fatal(err)
		}
		if l[2] == "start" {
			room = narrow().width - room
		}

		const bold, plain = 0.77, 0.58 // mean advances of these letters, in parts of the size
		size := narrow().text
		width := 13*size*bold*float64(utf8.RuneCountInString(l[3])) + 6 + 12*size*plain*float64(len(l[4]))
		if width > room {
			t.Errorf("%s %s: got %.0f of room, want %.0f", l[3], l[4], room, width)
		}
	}
}

// A drawing does not boast of what netting did not save.
func TestNothingSavedIsNotPraised(t *testing.T) {
	empty, straight := netting.NewFlows("USDC", true), netting.NewFlows("USDC", true)
	straight.Add("Alice", "Bob", 100)
	for want, f := range map[string]*netting.Flows{"nothing was owed": empty, "nothing cancels": straight} {
		if said := texts(t, SVG(f, Labels{})); !strings.Contains(said, want) || strings.Contains(said, "need not move") {
			t.Errorf("got %s, want %q and no praise", said, want)
		}
	}
}

func TestASmallPaymentIsMarkedAmongMany(t *testing.T) {
	f := netting.NewFlows("USDC", true)
	for i := range 500 {
		f.Add(fmt.Sprint("w", i), fmt.Sprint("w", (i+1)%500), 1_000_000)
	}

	f.Add("Alice", "Bob", 1)

	for labels, want := range map[*Labels]int{{}: 0, {Payer: "Alice", Payee: "Bob"}: 1} {
		svg := string(SVG(f, *labels))
		if named, marked := strings.Count(svg, "Alice to Bob"), strings.Count(svg, "data-marked"); named != want ||
			marked != want {
			t.Errorf("payer %q: got %d named and %d marked ribbons, want %d", labels.Payer, named, marked, want)
		}
	}
}
